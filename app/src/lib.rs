//! Countersign in the browser: server-rendered pages, and the islands among them that react.
//!
//! Every page is a complete document and works without JavaScript. Small parts react through custom elements in `public/`,
//! which only pages that have them load. `npm run types` in `end2end` checks their types. An island loads the wasm, so
//! only the preview of the policy editor is one: it runs the rules in the browser. The server draws that preview until
//! the wasm is there.
//!
//! Two builds of one crate. `ssr` is linked into the server and holds everything. `islands` is the
//! wasm, which holds the islands, the server functions they call, and nothing of the pages.

#[macro_use(t)]
extern crate words;

words::track!();

pub mod components;
pub mod form;
pub mod islands;
pub mod kit;
pub mod refused;
pub mod server_functions;

#[cfg(feature = "ssr")]
pub mod actions;
#[cfg(feature = "ssr")]
pub mod manual;
#[cfg(feature = "ssr")]
pub mod moment;
#[cfg(feature = "ssr")]
pub mod page;
#[cfg(feature = "ssr")]
pub mod pages;
#[cfg(feature = "ssr")]
pub mod routes;
#[cfg(feature = "ssr")]
pub mod session;
#[cfg(feature = "ssr")]
pub mod shell;
#[cfg(feature = "ssr")]
pub mod status;

pub use refused::Refused;

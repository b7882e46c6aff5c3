//! Countersign's web UI: server-rendered pages and their interactive islands.
//!
//! Every page is a complete document and works without JavaScript. What reacts in the browser is in [`islands`]. The
//! scripts in `public/` connect pages to the browser's own interfaces and fetch server-rendered parts. `npm run types`
//! in `end2end` type-checks them.
//!
//! The crate has two builds. `ssr` contains everything and is linked into the server. `islands` is the wasm bundle,
//! which contains only the islands and the server functions that they call.

#[macro_use(t)]
extern crate words;

words::track!();

pub mod app_error;
pub mod components;
pub mod form;
pub mod islands;
pub mod kit;
pub mod server_functions;

#[cfg(feature = "ssr")]
pub mod actions;
#[cfg(feature = "ssr")]
pub mod manual;
#[cfg(feature = "ssr")]
pub mod moment;
#[cfg(feature = "ssr")]
pub mod onboarding;
#[cfg(feature = "ssr")]
pub mod page;
#[cfg(feature = "ssr")]
pub mod pages;
#[cfg(feature = "ssr")]
pub mod recipes;
#[cfg(feature = "ssr")]
pub mod routes;
#[cfg(feature = "ssr")]
pub mod session;
#[cfg(feature = "ssr")]
pub mod shell;
#[cfg(feature = "ssr")]
pub mod status;

pub use app_error::AppError;

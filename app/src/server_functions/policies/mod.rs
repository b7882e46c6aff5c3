//! Server functions and form types for policies.

pub mod applies_to;
#[cfg(feature = "ssr")]
pub mod archive;
#[cfg(feature = "ssr")]
pub mod compare;
#[cfg(feature = "ssr")]
pub mod create;
pub mod editor_facts;
pub mod form;
pub mod preview;
pub mod protected;
#[cfg(feature = "ssr")]
pub mod render_preview;
#[cfg(feature = "ssr")]
pub mod replay;
#[cfg(feature = "ssr")]
pub mod restore;
#[cfg(feature = "ssr")]
pub mod save;

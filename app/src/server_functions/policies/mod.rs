//! Server functions and form types for policies.

#[cfg(feature = "ssr")]
pub mod archive;
pub mod binding;
#[cfg(feature = "ssr")]
pub mod compare;
#[cfg(feature = "ssr")]
pub mod create;
pub mod editor_facts;
pub mod environment_choice;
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

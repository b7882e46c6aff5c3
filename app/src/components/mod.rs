//! The components that pages are built from. They know the domain, but don't load data.

#[cfg(feature = "ssr")]
pub mod accounts;
#[cfg(feature = "ssr")]
pub mod app_layout;
#[cfg(feature = "ssr")]
pub mod audit_status;
#[cfg(feature = "ssr")]
pub mod break_glass;
#[cfg(feature = "ssr")]
pub mod comparison;
#[cfg(feature = "ssr")]
pub(crate) mod datalist;
pub mod editor;
#[cfg(feature = "ssr")]
pub mod events;
#[cfg(feature = "ssr")]
pub(crate) mod file_text;
#[cfg(feature = "ssr")]
pub mod insights;
#[cfg(feature = "ssr")]
pub mod markdown;
#[cfg(feature = "ssr")]
pub mod notifications;
#[cfg(feature = "ssr")]
mod one_time_secret;
#[cfg(feature = "ssr")]
pub mod payload;
#[cfg(feature = "ssr")]
pub mod people;
#[cfg(feature = "ssr")]
pub mod picker;
#[cfg(feature = "ssr")]
pub mod plain_text;
#[cfg(feature = "ssr")]
pub mod policies;
#[cfg(feature = "ssr")]
pub mod replays;
#[cfg(feature = "ssr")]
pub mod requests;
#[cfg(feature = "ssr")]
pub mod resources;
#[cfg(feature = "ssr")]
pub mod schedules;
#[cfg(feature = "ssr")]
pub mod settings;
#[cfg(feature = "ssr")]
pub mod shell;
#[cfg(feature = "ssr")]
pub mod simulations;
#[cfg(feature = "ssr")]
pub mod zones;

#[cfg(feature = "ssr")]
pub use one_time_secret::{ForgetSecretScript, OneTimeSecretCard};

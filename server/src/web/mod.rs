//! Handlers and middleware for browsers: pages, forms and static files.

pub mod account;
pub mod base_path;
pub(crate) mod downloads;
pub mod files;
mod flash;
pub mod forms;
pub mod headers;
pub mod health;
pub(crate) mod issuer;
pub mod live;
pub mod manual;
pub mod outage;
pub mod pages;
pub mod payload;
pub mod shortcuts;
pub mod single_sign_on;
pub mod theme;
mod unsent;

//! `countersign login` and `countersign logout`.
//!
//! An API token is for pipelines: it can open and claim requests, but can't review them. A login session can also
//! review. Both can be saved for the same server.

mod by_browser;
mod confirm;
mod secret;
mod sign_in;
mod sign_out;

pub use confirm::with_step_up;
pub use sign_in::{Args as LoginArgs, CurrentIdentity, run as login};
pub use sign_out::{Args as LogoutArgs, run as logout};

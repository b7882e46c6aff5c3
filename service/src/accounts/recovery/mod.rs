//! Password reset through a one-time link.
//!
//! | file | purpose |
//! |---|---|
//! | `request.rs` | email a link to a user who forgot their password |
//! | `admin_link.rs` | create a link that the server's administrator gives to the user |
//! | `reset.rs` | set the new password, with either kind of link |
//!
//! Only the person who opens the link knows the new password.

mod admin_link;
mod request;
mod reset;

pub use admin_link::link_by_administrator;
pub use request::request;
pub(super) use request::{build_reset_mail, required_provider};
pub use reset::{reset, show};

use crate::System;
use chrono::TimeDelta;

const EMAILED_LINK_TTL: TimeDelta = TimeDelta::hours(1);

/// Lifetime of a link from an administrator. It's longer, because the recipient might be away.
const ADMIN_LINK_TTL: TimeDelta = TimeDelta::hours(24);

fn reset_url(system: &System, secret: &str) -> String {
    format!("{}/login/reset-password/{secret}", system.base_url())
}

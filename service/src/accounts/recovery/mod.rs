//! Password reset through a one-time link.
//!
//! | file | purpose |
//! |---|---|
//! | `request.rs` | email a link to a user who forgot their password |
//! | `admin_link.rs` | create a link that an administrator gives to the user |
//! | `reset.rs` | set the new password, with either kind of link |
//!
//! Only the person who opens the link knows the new password.

mod pass_on;
mod request;
mod reset;

pub use pass_on::{link_by_administrator, link_for};
pub use request::request;
pub(super) use request::{mailed_link, provider_of};
pub use reset::{reset, show};

use crate::System;
use chrono::TimeDelta;

const MAILED_LASTS: TimeDelta = TimeDelta::hours(1);

/// Lifetime of a link from an administrator. It's longer, because the recipient might be away.
const PASSED_ON_LASTS: TimeDelta = TimeDelta::hours(24);

fn url(system: &System, secret: &str) -> String {
    format!("{}/login/reset-password/{secret}", system.base_url())
}

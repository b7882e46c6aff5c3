//! In-app notifications about requests. [`governance::audience::audience`] decides who is notified, and the
//! notifications are stored together with the request ([`crate::store::requests`]). Only people have notifications, not
//! API tokens.

mod alerts;
pub mod late;
mod list;
mod preferences;
mod read;
pub(crate) mod upkeep;

pub use alerts::{list_alerts, open_session, read_alerts};
pub use list::{Bell, UNREAD_MOST, bell, list, unread};
pub use preferences::{preferences, set_preferences};
pub use read::{mark_read, open_request};

use crate::{Caller, Error};

fn own(caller: &Caller) -> Result<(), Error> {
    caller.in_person(t!(errors.have_notifications))
}

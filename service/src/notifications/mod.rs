//! In-app notifications about requests. [`governance::delivery::audience::audience`] decides who is notified, and the
//! notifications are stored together with the request ([`crate::store::requests`]). Only people have notifications, not
//! API tokens.

mod alerts;
pub mod late;
mod list;
mod preferences;
mod read;
pub(crate) mod upkeep;

pub use alerts::{list_alerts, mark_alerts_read, mark_session_alerts_read};
pub use list::{MAX_UNREAD_COUNT, NotificationBell, bell, list};
pub use preferences::{preferences, set_preferences};
pub use read::{mark_read, mark_request_read};

use crate::{Caller, Error};

fn reject_tokens(caller: &Caller) -> Result<(), Error> {
    caller.require_in_person(t!(errors.have_notifications))
}

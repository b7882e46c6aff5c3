//! Operations on a request that waits for people: review, comment, ask, nudge, re-evaluate or cancel. Reminders
//! belong here, too.

pub(super) mod ask;
pub(super) mod cancel;
pub(super) mod comment;
pub(super) mod nudge;
pub(super) mod reevaluate;
pub(super) mod reminders;
pub(super) mod request_changes;
pub(super) mod review;
pub(super) mod review_many;
pub(super) mod warnings;

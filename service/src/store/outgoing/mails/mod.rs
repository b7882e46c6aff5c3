//! The outbox table of emails to members (see [`super::lease`]). A mail waits until it's sent, dropped or given up.

mod due;
mod enqueue;
mod status;
mod transitions;

pub use due::{lease, lock_due, members_with_due, newest_unattempted, postpone, postpone_due};
pub use enqueue::enqueue_test;
pub(in crate::store) use enqueue::{enqueue_alerts, enqueue_notification, load_email_opt_outs};
pub use status::{MailCounts, counts, list_failed};
pub use transitions::{discard, fail_overdue, purge, retry, settle};

use crate::Error;
use crate::store::entities::mails as rows;
use governance::Timestamp;
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use messages::mail::MailPurpose;
use rows::Column as C;
use uuid::Uuid;

/// The mail waits for its first attempt or a retry.
const WAITING: &str = "waiting";
/// The mail server accepted the mail.
const SENT: &str = "sent";
/// Sending failed, and won't be retried.
const FAILED: &str = "failed";
/// The mail became unnecessary before it was sent: its notification was read, handled or turned off.
const DROPPED: &str = "dropped";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mail {
    pub id: Uuid,
    pub organization: OrganizationId,
    pub member: MemberId,
    /// The request that the mail is about.
    pub request: Option<RequestId>,
    /// The event that the mail is about. `None` for time-based mails and membership changes.
    pub event: Option<EventId>,
    pub occasion: MailPurpose,
    /// The number of attempts that were started.
    pub attempts: u32,
    pub created_at: Timestamp,
    pub last_error: Option<String>,
}

fn from_row(row: rows::Model) -> Result<Mail, Error> {
    Ok(Mail {
        id: row.id,
        organization: OrganizationId(row.organization_id),
        member: MemberId(row.member_id),
        request: row.request_id.map(RequestId),
        event: row.event_id.map(EventId),
        occasion: row.occasion.parse().map_err(|_| Error::internal("a stored mail has an unknown occasion"))?,
        attempts: row.attempts.unsigned_abs(),
        created_at: row.created_at,
        last_error: row.last_error,
    })
}

//! The outbox table of webhook deliveries (see [`super::lease`]). A delivery waits until it's delivered, cancelled, or
//! dead, which means that it was given up.

mod attempts;
mod due;
mod erasure;
mod lists;
mod queue;
mod state;

pub use attempts::{attempts, last_attempted_by_webhook, last_attempts};
pub use due::{due, lease, new_test, postpone, set_body, webhooks_with_due};
pub(in crate::store) use erasure::{clear_bodies, erase};
pub use lists::{get, list};
pub(in crate::store) use queue::enqueue;
pub use queue::enqueue_test;
pub use state::{cancel, cancel_leased, count_consecutive_dead, delete, purge, retry, settle};

use crate::Error;
use crate::store::database::json;
use crate::store::entities::{deliveries as rows, delivery_attempts};
use governance::Timestamp;
use governance::ids::{DeliveryId, EventId, OrganizationId, WebhookId};
use messages::webhooks::DeliveryState;
use rows::Column as C;

/// A stored delivery of one event to one webhook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivery {
    pub id: DeliveryId,
    pub organization: OrganizationId,
    pub webhook: WebhookId,
    /// `None` for a test delivery.
    pub event: Option<EventId>,
    /// The request body, identical for all attempts. `None` before the first attempt.
    pub body: Option<String>,
    pub state: DeliveryState,
    /// The number of attempts started.
    pub attempts: u32,
    /// The number of attempts before the last manual retry. They no longer count towards the retry limit.
    pub attempts_before_retry: u32,
    pub created_at: Timestamp,
    /// The time of the next attempt, if the delivery is waiting.
    pub next_at: Option<Timestamp>,
    pub delivered_at: Option<Timestamp>,
}

fn from_row(row: rows::Model) -> Result<Delivery, Error> {
    Ok(Delivery {
        id: DeliveryId(row.id),
        organization: OrganizationId(row.organization_id),
        webhook: WebhookId(row.webhook_id),
        event: row.event_id.map(EventId),
        body: row.body,
        state: json::parse_variant(&row.state)?,
        attempts: row.attempts.unsigned_abs(),
        attempts_before_retry: row.forgiven.unsigned_abs(),
        created_at: row.created_at,
        next_at: row.next_at,
        delivered_at: row.delivered_at,
    })
}

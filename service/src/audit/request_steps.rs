//! Reads who opened and decided some requests, for a page of the log that shows only their later events.

use crate::store::audit::log;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::wire::events::EventView;

/// The kinds that matter besides those that lead to a state.
const KINDS: [EventKind; 5] = [
    EventKind::RequestOpened,
    EventKind::RequestReviewed,
    EventKind::ReviewRetracted,
    EventKind::RequestReevaluated,
    EventKind::RequestReopened,
];

/// Returns the events that changed these requests' reviews or states, the newest first. Needs `audit.read`.
#[operation]
pub async fn request_steps(system: &System, caller: &Caller, requests: &[RequestId]) -> Result<Vec<EventView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut kinds = EventKind::ALL.to_vec();
    kinds.retain(|kind| KINDS.contains(kind) || kind.resulting_state().is_some());
    log::for_requests(&tx, caller.organization, requests, &kinds, &roster).await
}

//! Puts a requested change of policies into words, while the policies that it refers to are still the current ones.
//!
//! A change that never ran keeps the description that it had when its request was created.

use crate::Error;
use crate::blocking::blocking;
use crate::store::Tx;
use governance::gate::Gate;
use governance::{Facts, Payload, Request, Timestamp};

/// Adds the words to the next event, which must be the request's opening. A change that runs at once needs none, because
/// it has its own events.
pub(super) async fn add_to_evidence(
    tx: &Tx,
    request: &Request,
    payload: Option<&Payload>,
    facts: &Facts,
    now: Timestamp,
) -> Result<(), Error> {
    let (Gate::Pending, Some(payload)) = (request.gate, payload) else { return Ok(()) };
    let Some(set) = request.requested_changes(payload, now) else { return Ok(()) };
    let facts = facts.clone();
    let proposed = blocking(move || set.planned(&facts, now)).await?;
    tx.evidence().propose(proposed);
    Ok(())
}

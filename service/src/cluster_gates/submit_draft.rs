//! Opens the request for a draft, with a reason.

use super::draft;
use crate::memory::MAX_WAIT;
use crate::store::cluster_gates::permits;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::check_text;
use governance::{Refusal, Violation};

/// Opens the request under the draft's ID. Needs `requests.manage`, unless it's the caller's own draft. `count` is the
/// number of changes that the caller has seen. If the request is open already, nothing happens.
///
/// Fails with [`Error::Conflict`] if further changes have joined the draft.
#[operation]
pub async fn submit_draft(
    system: &System,
    caller: &Caller,
    id: RequestId,
    count: i32,
    reason: &str,
) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsOpen)?;
    let reason = check_text("reason", reason)?;
    let read = draft::read(system, caller.organization, id, MAX_WAIT).await?;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, caller.organization).await?;
    let permit = permits::find(&tx, caller.organization, id).await?.ok_or(Refusal::RequestNotFound)?;
    draft::check_can_manage(&permit, caller.member, &facts)?;
    let Some(read) = read.filter(|_| permit.stage.is_draft()) else { return Ok(()) };
    if [permit.count, read.permit.count] != [count; 2] {
        return Err(Error::Conflict(t!(cluster_gate.draft_changed).to_owned()));
    }
    match draft::open(&tx, system, permit, &read.proposal, &read.summary, &reason, &facts).await {
        Ok(_) => tx.commit().await,
        Err(Error::Refused(Refusal::Violations(violations)))
            if violations.iter().all(Violation::is_reason_required) =>
        {
            // A missing ticket is reported in its policy's words, which have an example.
            let tickets = violations.into_iter().filter(|violation| violation.code != "reason-required");
            let message = tickets.map(|ticket| ticket.message).next();
            Err(Error::field("reason", message.unwrap_or_else(|| t!(cluster_gate.reason_missing).to_owned())))
        }
        Err(error) => Err(error),
    }
}

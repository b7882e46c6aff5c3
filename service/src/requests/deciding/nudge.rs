//! Nudges the approvers of a stale request.

use crate::blocking::blocking;
use crate::requests::transition::apply_transition;
use crate::store::organization::facts;
use crate::store::requests;
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;

/// Nudges the members whose approvals can still complete a stale request. Needs `requests.manage`, unless it's the
/// caller's own request. Not available to tokens.
///
/// Fails if the request is closed, isn't stale, was nudged recently, or can no longer reach its quorum.
#[operation]
pub async fn nudge(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_in_person(t!(errors.nudge))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.reader(), id, system.now()).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let now = system.now();
    if request.state_at(now) == StateName::Pending {
        request.check_can_manage(caller.member, &facts)?;
        request.check_nudge_timing(now)?;
    }
    // Compute the recipients before taking any lock.
    let sender = caller.member;
    let recipients = blocking(move || request.nudge_recipients(sender, &facts.roster)).await?;
    apply_transition(system, caller, id, |request, facts| {
        Ok(request.nudge(facts, caller.member, recipients, system.now())?)
    })
    .await
}

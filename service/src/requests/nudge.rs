//! Nudges the approvers of a stale request.

use super::act::act;
use crate::blocking::blocking;
use crate::store::{facts, requests};
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::RequestId;
use governance::wire::requests::RequestView;

/// Nudges the members whose approvals can still complete a stale request. Needs `requests.manage`, unless it's the
/// caller's own request. Not available to tokens.
///
/// Fails if the request is closed, isn't stale, was nudged recently, or can no longer reach its quorum.
#[tracing::instrument(skip_all)]
pub async fn nudge(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.in_person(t!(errors.nudge))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.organization, id, system.now()).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let now = system.now();
    if request.state_at(now) == StateName::Pending {
        request.acts_for(caller.member, &facts)?;
        request.nudge_due(now)?;
    }
    // Compute the recipients before taking any lock.
    let by = caller.member;
    let whom = blocking(move || request.nudged(by, &facts.roster)).await?;
    act(system, caller, id, |request, facts| Ok(request.nudge(facts, caller.member, whom, system.now())?)).await
}

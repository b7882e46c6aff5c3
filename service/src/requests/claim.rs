//! Claiming an approved request, once.

use super::execute;
use super::payload_digest::Presented;
use crate::store::idempotency::{once, recall, remember};
use crate::store::{executions, requests};
use crate::{Caller, Error, Idempotency, System};
use governance::ids::{ClaimId, RequestId};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{ClaimBody, ClaimView};
use governance::{Executor, Refusal};

/// Claims a request for execution: one's own, or any with `requests.manage`. What Countersign
/// executes itself is carried out by the claim. With `allow_older`, that a newer request for the same has run since the
/// approval is no obstacle. A repeat with the same key has the claim of before, so that an
/// answer which was lost can be asked for again.
///
/// # Errors
/// Not approved, already claimed, [`Refusal::ExecutorInCharge`], or [`Refusal::Violations`] with all that stands in the way; a
/// refusal for violations is recorded.
#[tracing::instrument(skip_all)]
pub async fn claim(
    system: &System,
    caller: &Caller,
    id: RequestId,
    body: ClaimBody,
    key: Option<&Idempotency>,
) -> Result<ClaimView, Error> {
    caller.scope(TokenScope::RequestsClaim)?;
    let presented = Presented::of(system, caller, id, body.payload_digest).await?;
    let presented = &presented;
    let allow_older = body.allow_older;
    once(key, || async {
        let tx = system.store.write_as(caller).await?;
        let (loaded, facts) = requests::load_with_facts(&tx, caller.organization, id, system.now()).await?;
        if let Some(claimed) = recall(&tx, caller, key).await? {
            return Ok(ClaimView { claim_id: ClaimId(claimed) });
        }
        if let Some(execution) = executions::attached(&tx, id, &loaded.attached).await? {
            loaded.request.acts_for(caller.member, &facts)?;
            return Err(Refusal::ExecutorInCharge(execution.of).into());
        }
        let loaded = if allow_older {
            let allowed = loaded.request.clone().allow_older(&facts, caller.actor(), system.now())?;
            match allowed {
                Some(outcome) => requests::record(&tx, &loaded, &outcome, &facts).await?,
                None => loaded,
            }
        } else {
            loaded
        };
        let claim_id: ClaimId = system.new_id();
        let by_us = loaded.request.action.executor() == Executor::Countersign;
        let answer = if by_us && presented.digest == loaded.request.digest {
            execute::run(&tx, system, loaded, facts, caller.actor(), claim_id).await?.1
        } else {
            let request = loaded.request.clone();
            let decision = request.claim(&facts, caller.actor(), claim_id, presented.digest, system.now())?;
            requests::record(&tx, &loaded, &decision.outcome, &facts).await?;
            decision.answer.map(|_| ()).map_err(|refusal| presented.advise(refusal).into())
        };
        if answer.is_ok() {
            remember(&tx, caller, key, claim_id.0, system.now()).await?;
        }
        tx.commit().await?;
        answer.map(|()| ClaimView { claim_id })
    })
    .await
}

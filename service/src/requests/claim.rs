//! Claims an approved request. A request can be claimed only once.

use super::payload_digest::PresentedDigest;
use super::{execute, waits};
use crate::store::executions;
use crate::store::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, Idempotency, System};
use governance::ids::{ClaimId, RequestId};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{ClaimBody, ClaimView};
use governance::{Executor, Refusal};

/// Claims a request in order to run it. Needs `requests.manage`, unless it's the caller's own request. If Countersign
/// is the executor, the claim also runs the request. With `allow_older`, the claim succeeds even if a newer request for
/// the same action and target has run since the approval. A repeat with the same idempotency key returns the same
/// claim, so a lost response can be recovered.
///
/// Fails with [`Refusal::ExecutorInCharge`] if an executor runs the request, or with [`Refusal::Violations`] listing
/// everything that blocks the claim. A refusal for violations is recorded.
#[operation]
pub async fn claim(
    system: &System,
    caller: &Caller,
    id: RequestId,
    body: ClaimBody,
    key: Option<&Idempotency>,
) -> Result<ClaimView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let presented = PresentedDigest::resolve(system, caller, id, body.payload_digest).await?;
    let presented = &presented;
    let allow_older = body.allow_older;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        let mut current = RequestWithFacts::load(&tx, caller.reader(), id, system.now()).await?;
        let RequestWithFacts { loaded, facts } = &current;
        if let Some(claimed) = find_created(&tx, caller, key).await? {
            return Ok(ClaimView { claim_id: ClaimId(claimed) });
        }
        if loaded.request.is_access() {
            if !loaded.request.is_requested_by(caller.member) {
                return Err(Error::Conflict(t!(cluster_gate.access_not_own).to_owned()));
            }
        } else if loaded.request.admission.is_some() {
            return Err(Error::Conflict(t!(cluster_gate.runs_on_cluster).to_owned()));
        }
        if let Some(execution) = executions::find_if_hinted(&tx, id, &loaded.hints).await? {
            loaded.request.check_can_manage(caller.member, facts)?;
            return Err(Refusal::ExecutorInCharge(execution.executor_label).into());
        }
        if allow_older && let Some(outcome) = loaded.request.clone().allow_older(facts, caller.actor(), system.now())? {
            current = current.record(&tx, &outcome, system.now()).await?;
        }
        let (claim_id, request): (ClaimId, _) = (system.new_id(), &current.loaded.request);
        let runs_in_countersign = request.action.executor() == Executor::Countersign;
        let answer = if runs_in_countersign && presented.digest == request.digest {
            execute::claim_and_run(&tx, system, current, caller.actor(), claim_id).await?.1
        } else {
            let decision =
                request.clone().claim(&current.facts, caller.actor(), claim_id, presented.digest, system.now())?;
            let recorded = current.record(&tx, &decision.outcome, system.now()).await?;
            if decision.answer.is_ok() && recorded.loaded.request.is_access() {
                crate::cluster_gates::access::start(&tx, caller, &recorded.loaded.request, system.now()).await?;
            }
            waits::update(&tx, recorded, system.now()).await?;
            decision.answer.map(|_| ()).map_err(|refusal| presented.add_advice(refusal).into())
        };
        if answer.is_ok() {
            record_created(&tx, caller, key, claim_id.0, system.now()).await?;
        }
        tx.commit().await?;
        answer.map(|()| ClaimView { claim_id })
    })
    .await
}

//! Reports the result of running a claimed request.

use crate::requests::transition::{commit_with_view, record_outcome};
use crate::store::outgoing::executions;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::support::machine_text::{Truncation, storable};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestView, ResultBody, ResultStatus};
use governance::{Permission, Refusal};

/// Reports whether a claimed request succeeded or failed. Needs `requests.manage`, unless it's the caller's own
/// request. If an executor claimed the request, its callback reports the result, and reporting here always needs
/// `requests.manage`.
///
/// Fails with [`Refusal::ClaimNotFound`], [`Refusal::ExecutorInCharge`], or [`Refusal::Closed`] for a second report.
#[operation]
pub async fn report(system: &System, caller: &Caller, id: RequestId, body: ResultBody) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let detail = storable(body.detail.trim(), Truncation::BothEnds);
    let result = match body.status {
        ResultStatus::Succeeded => Ok(detail),
        ResultStatus::Failed => Err(detail),
    };

    let tx = system.store.write_as(caller).await?;
    let current = RequestWithFacts::load(&tx, caller.reader(), id, system.now()).await?;
    let (request, facts) = (&current.loaded.request, &current.facts);
    request.check_can_manage(caller.member, facts)?;
    if request.admission.is_some() && !request.is_access() {
        return Err(Error::Conflict(t!(cluster_gate.runs_on_cluster).to_owned()));
    }
    if let Some(execution) = executions::find_if_hinted(&tx, id, &current.loaded.hints).await?
        && execution.claim.is_some()
        && !facts.roster.has_permission(caller.member, Permission::RequestsManage)
    {
        return Err(Refusal::ExecutorInCharge(execution.executor_label).into());
    }

    let outcome = request.clone().report(facts, caller.actor(), body.claim_id, result, system.now())?;
    let done = record_outcome(&tx, system, current, &outcome).await?;
    commit_with_view(tx, system, caller, done).await
}

//! Reports the result of running a claimed request.

use crate::requests::transition::apply_transition;
use crate::store::outgoing::executions;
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
    // A claim never changes owner, so it's safe to read this before the write transaction.
    let execution = executions::find_by_request(&system.store.read_autocommit().await?, id).await?;
    let executor = execution.filter(|execution| execution.claim.is_some()).map(|execution| execution.executor_label);
    apply_transition(system, caller, id, |request, facts| {
        request.check_can_manage(caller.member, facts)?;
        match executor {
            _ if request.admission.is_some() && !request.is_access() => {
                Err(Error::Conflict(t!(cluster_gate.runs_on_cluster).to_owned()))
            }
            Some(executor_name) if !facts.roster.has_permission(caller.member, Permission::RequestsManage) => {
                Err(Refusal::ExecutorInCharge(executor_name).into())
            }
            _ => Ok(request.report(facts, caller.actor(), body.claim_id, result, system.now())?),
        }
    })
    .await
}

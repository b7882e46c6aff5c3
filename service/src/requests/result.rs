//! Reports the result of running a claimed request.

use super::act::act;
use crate::store::executions;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::machine_text::{Keep, storable};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestView, ResultBody, ResultStatus};
use governance::{Permission, Refusal};

/// Reports whether a claimed request succeeded or failed. Needs `requests.manage`, unless it's the caller's own
/// request. If an executor claimed the request, its callback reports the result, and reporting here always needs
/// `requests.manage`.
///
/// Fails with [`Refusal::ClaimNotFound`], [`Refusal::ExecutorInCharge`], or [`Refusal::Closed`] for a second report.
#[tracing::instrument(skip_all)]
pub async fn report(system: &System, caller: &Caller, id: RequestId, body: ResultBody) -> Result<RequestView, Error> {
    caller.scope(TokenScope::RequestsClaim)?;
    let detail = storable(body.detail.trim(), Keep::BothEnds);
    let result = match body.status {
        ResultStatus::Succeeded => Ok(detail),
        ResultStatus::Failed => Err(detail),
    };
    // A claim never changes owner, so it's safe to read this before the write transaction.
    let execution = executions::of_request(&system.store.read_single().await?, id).await?;
    let executor = execution.filter(|execution| execution.claim.is_some()).map(|execution| execution.of);
    act(system, caller, id, |request, facts| {
        request.acts_for(caller.member, facts)?;
        match executor {
            Some(of) if !facts.roster.may(caller.member, Permission::RequestsManage) => {
                Err(Refusal::ExecutorInCharge(of).into())
            }
            _ => Ok(request.report(facts, caller.actor(), body.claim_id, result, system.now())?),
        }
    })
    .await
}

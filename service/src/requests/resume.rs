//! Retries handing an approved request to its executor.

use super::view::ViewContext;
use crate::blocking::blocking;
use crate::store::{executions, requests};
use crate::{Caller, Error, System};
use governance::execution::{ExecutionProgress, ExecutionState};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;
use governance::{Executor, StateName};

/// Retries claiming an approved request for its executor, after the claim was refused. Needs `requests.manage`, unless
/// it's the caller's own request. Nothing has been sent yet, and all checks run again.
///
/// Fails with [`Error::Conflict`] if the request isn't approved, has no executor, or is already being sent.
#[operation]
pub async fn resume(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let tx = system.store.write_as(caller).await?;
    let (loaded, facts) = requests::load_with_facts(&tx, caller.organization, id, system.now()).await?;
    loaded.request.check_can_manage(caller.member, &facts)?;
    let found = executions::find_by_request(&tx, id).await?;
    let locked = match &found {
        Some(execution) => executions::lock(&tx, execution.id).await?,
        None => None,
    };
    let approved = loaded.request.state_at(system.now()) == StateName::Approved;
    let is_resumable = |execution: &executions::Execution| {
        execution.state == ExecutionState::Failed && execution.claim.is_none() && approved
    };
    let Some(mut execution) = locked.filter(is_resumable) else {
        let has_no_executor = found.is_none() || loaded.request.action.executor() != Executor::Caller;
        let message = if has_no_executor { t!(requests.no_executor) } else { t!(requests.no_attempt_needed) };
        return Err(Error::Conflict(message.to_owned()));
    };
    execution.set_progress(ExecutionProgress::waiting(execution.progress().limit));
    (execution.next_at, execution.ended_at, execution.last_error) = (Some(system.now()), None, None);
    executions::update(&tx, &execution).await?;
    let outcome = loaded.request.clone().resume(&facts, caller.actor(), system.now())?;
    let resumed = requests::record(&tx, &loaded, &outcome, &facts).await?;
    let context = ViewContext::load(&tx, system, caller, &resumed.request, resumed.hints).await?;
    tx.commit().await?;
    blocking(move || context.build_view(&resumed.request, &facts)).await
}

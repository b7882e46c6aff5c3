//! Lets an approved request go on that waits for its turn, or that couldn't be handed to its executor.

use crate::requests::transition::{commit_with_view, record_outcome};
use crate::store::Tx;
use crate::store::outgoing::executions;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{LoadedRequest, queue};
use crate::{Caller, Error, System};
use governance::delivery::execution::{ExecutionProgress, ExecutionState};
use governance::ids::RequestId;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;
use governance::{Executor, StateName, Timestamp};

/// Retries a refused claim for a request's executor, or else lets the request run without waiting for its turn. Needs
/// `requests.manage`, unless it's the caller's own request. Nothing has been sent yet, and all other checks run again.
///
/// Fails with [`Error::Conflict`] if neither holds the request.
#[operation]
pub async fn resume(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let (tx, now) = (system.store.write_as(caller).await?, system.now());
    let RequestWithFacts { mut loaded, facts } = RequestWithFacts::load(&tx, caller.reader(), id, now).await?;
    let skipped = loaded.request.clone().skip_turn(&facts, caller.actor(), now)?;
    let outcome = match skipped {
        _ if retry_execution(&tx, &loaded, now).await? => loaded.request.clone().resume(&facts, caller.actor(), now)?,
        Some(outcome) => {
            queue::skip_turn(&tx, id, now).await?;
            loaded.hints.skipped_turn_at = Some(now);
            outcome
        }
        None => {
            let has_executor = loaded.hints.has_execution && loaded.request.action.executor() == Executor::Caller;
            let message = if has_executor { t!(requests.no_attempt_needed) } else { t!(requests.no_executor) };
            return Err(Error::Conflict(message.to_owned()));
        }
    };
    let done = record_outcome(&tx, system, RequestWithFacts { loaded, facts }, &outcome).await?;
    commit_with_view(tx, system, caller, done).await
}

/// Queues the execution of an approved request again if its claim was refused. Returns whether it was.
pub(crate) async fn retry_execution(tx: &Tx, loaded: &LoadedRequest, now: Timestamp) -> Result<bool, Error> {
    let Some(found) = executions::find_by_request(tx, loaded.request.id).await? else { return Ok(false) };
    let is_refused = |execution: &executions::Execution| {
        execution.state == ExecutionState::Failed
            && execution.claim.is_none()
            && loaded.request.state_at(now) == StateName::Approved
    };
    let Some(mut execution) = executions::lock(tx, found.id).await?.filter(is_refused) else { return Ok(false) };
    execution.set_progress(ExecutionProgress::waiting(execution.progress().limit));
    (execution.next_at, execution.ended_at, execution.last_error) = (Some(now), None, None);
    executions::update(tx, &execution).await?;
    Ok(true)
}

//! Reads executors and their executions.

use super::{begin_read, execution_view, view};
use crate::store::outgoing::{executions as store, executors};
use crate::{Caller, Error, System};
use governance::Place;
use governance::ids::ExecutorId;
use governance::wire::executors::{ExecutionRow, ExecutorView};

/// Returns all executors, oldest first, without their secrets.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ExecutorView>, Error> {
    let (tx, resources) = begin_read(system, caller).await?;
    let all = executors::list(&tx, caller.organization).await?;
    Ok(all.into_iter().map(|executor| view(system, executor, &resources)).collect())
}

/// Returns the executor of a project or cluster, if it has one.
#[operation]
pub async fn find_for_place(system: &System, caller: &Caller, place: Place) -> Result<Option<ExecutorView>, Error> {
    let (tx, resources) = begin_read(system, caller).await?;
    let all = executors::list(&tx, caller.organization).await?;
    let found = all.into_iter().find(|executor| executor.place == place);
    Ok(found.map(|executor| view(system, executor, &resources)))
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: ExecutorId) -> Result<ExecutorView, Error> {
    let (tx, resources) = begin_read(system, caller).await?;
    Ok(view(system, executors::get(&tx, caller.organization, id).await?, &resources))
}

/// Returns up to `limit` of an executor's executions, newest first.
#[operation]
pub async fn executions(
    system: &System,
    caller: &Caller,
    id: ExecutorId,
    limit: u64,
) -> Result<Vec<ExecutionRow>, Error> {
    let (tx, _) = begin_read(system, caller).await?;
    executors::get(&tx, caller.organization, id).await?;
    let rows = store::list_for_executor(&tx, id, limit).await?.into_iter().map(|(summary, execution)| ExecutionRow {
        request: summary.request,
        action: summary.action,
        verb: summary.verb,
        target: summary.target,
        created_at: execution.created_at,
        execution: execution_view(&execution),
    });
    Ok(rows.collect())
}

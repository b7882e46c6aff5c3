//! Deletes an executor.

use super::begin_write;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::outgoing::{executions, executors as store};
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::ExecutorId;

/// Deletes an executor. Unsent requests become claimable by callers again. The executor can still report on requests
/// that it has acknowledged, and those it hasn't acknowledged fail.
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: ExecutorId) -> Result<(), Error> {
    let (tx, resources) = begin_write(system, caller).await?;
    let executor = store::lock(&tx, caller.organization, id).await?;
    executions::withdraw_all(&tx, id).await?;
    store::delete(&tx, id).await?;
    events::record(
        &tx,
        system,
        caller,
        EventSubject::for_executor(executor.place, &resources),
        EventDetail::ExecutorDeleted,
    )
    .await?;
    tx.commit().await
}

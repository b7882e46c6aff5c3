//! Finds and leases due executions.

use super::{C, Execution, from_row, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::outgoing::lease;
use governance::Timestamp;
use governance::delivery::execution::ExecutionState;
use governance::ids::{ExecutionId, ExecutorId, OrganizationId, RequestId};
use sea_orm::sea_query::ExprTrait;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;

/// An execution that a worker has to claim, send or fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DueExecution {
    pub id: ExecutionId,
    pub organization: OrganizationId,
    pub request: RequestId,
    pub state: ExecutionState,
    /// `None` if the executor has been deleted.
    pub executor: Option<ExecutorId>,
}

/// Returns the due executions of all organizations, the longest due first, and then in the order of their
/// opening. Skips the executors in `busy`.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64, busy: &[ExecutorId]) -> Result<Vec<DueExecution>, Error> {
    let found: Vec<(Uuid, Uuid, Uuid, String, Option<Uuid>)> = rows::Entity::find()
        .select_only()
        .columns([C::Id, C::OrganizationId, C::RequestId, C::State, C::ExecutorId])
        .filter(C::ExecutorId.is_null().or(C::ExecutorId.is_not_in(busy.iter().map(|id| id.0))))
        .filter(C::NextAt.lte(now))
        .order_by_asc(C::NextAt)
        .order_by_asc(C::RequestId)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    let due = found.into_iter().map(|(id, organization, request, state, executor)| {
        let (id, organization, request) = (ExecutionId(id), OrganizationId(organization), RequestId(request));
        Ok(DueExecution {
            id,
            organization,
            request,
            state: json::parse_variant(&state)?,
            executor: executor.map(ExecutorId),
        })
    });
    due.collect()
}

/// Leases an execution for sending until `until`. Returns `None` if it's no longer due.
///
/// Waits for a locked row instead of skipping it. The lock's holder might only be reading, and then no one would send
/// the execution in this round.
pub async fn lease(tx: &Tx, id: ExecutionId, now: Timestamp, until: Timestamp) -> Result<Option<Execution>, Error> {
    let found = rows::Entity::find_by_id(id.0)
        .filter(C::State.eq(ExecutionState::Sent.into_str()))
        .filter(C::NextAt.lte(now))
        .lock_exclusive()
        .one(&**tx)
        .await?;
    let Some(row) = found else { return Ok(None) };
    lease::lease::<rows::Entity>(tx, &[id.0], until).await?;
    from_row(tx, rows::Model { attempts: row.attempts + 1, next_at: Some(until), ..row }).map(Some)
}

/// Delays a due execution until `until`, unless its state has changed since it was found.
pub async fn postpone(tx: &Tx, due: DueExecution, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    lease::postpone::<rows::Entity>(tx, C::Id.eq(due.id.0).and(C::State.eq(due.state.into_str())), now, until).await
}

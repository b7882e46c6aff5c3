//! Creates, ends and withdraws executions as their requests change.

use super::{C, Execution, find_by_request, lock, rows, to_row, update};
use crate::store::Tx;
use crate::store::entities::requests;
use crate::store::outgoing::executors;
use crate::store::requests::LoadedRequest;
use crate::{Error, OrInternal};
use governance::delivery::execution::{ExecutionState, ExecutorRoute, GiveUpReason};
use governance::event::EventDetail;
use governance::ids::{ExecutionId, ExecutorId, OrganizationId, RequestId};
use governance::request::{Outcome, Request, State};
use governance::{Action, Executor, Facts, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QuerySelect};
use uuid::Uuid;

/// Updates a request's execution to match an outcome. An approval queues an execution if an executor is responsible, a
/// wait delays it, a result ends it, and a lost approval withdraws it. Returns `true` if the request has an execution, or had one that
/// was withdrawn.
pub(in crate::store) async fn sync_with_request(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<&LoadedRequest>,
    outcome: &Outcome,
    facts: &Facts,
) -> Result<bool, Error> {
    let request = &outcome.request;
    let had_execution = before.is_some_and(|before| before.hints.has_execution);
    if request.action.executor() != Executor::Caller {
        return Ok(had_execution);
    }
    let wait_before = before.and_then(|before| before.request.wait);
    let before = before.map(|before| before.request.state.name());
    let approved = outcome.events().iter().any(|event| matches!(event.detail, EventDetail::RequestApproved { .. }));
    if approved && let State::Approved { at, .. } = &request.state {
        // Break-glass can approve a request whose execution is queued already, or was refused.
        if had_execution {
            withdraw(tx, request.id).await?;
        }
        return Ok(enqueue(tx, organization, request, *at, facts).await? || had_execution);
    }
    if !had_execution {
        return Ok(false);
    }
    match &request.state {
        State::Succeeded { at, detail, .. } => {
            end(tx, request.id, ExecutionState::Succeeded, *at, detail, None).await?
        }
        State::Failed { at, detail, .. } => {
            end(tx, request.id, ExecutionState::Failed, *at, detail, outcome.given_up()).await?;
        }
        State::Approved { lapses_at, .. } if request.wait != wait_before => {
            let now = outcome.events().last().map(|event| event.at);
            set_claim_time(tx, request.id, request.wait.map_or(now, |wait| wait.until.or(Some(*lapses_at)))).await?;
        }
        State::Approved { .. } | State::Executing { .. } => {}
        _ if before == Some(StateName::Approved) => withdraw(tx, request.id).await?,
        _ => {}
    }
    Ok(true)
}

/// Sets when Countersign next tries to claim a request whose execution is queued.
pub async fn set_claim_time(tx: &Tx, request: RequestId, at: Option<Timestamp>) -> Result<(), Error> {
    let queued = rows::Entity::update_many()
        .filter(C::RequestId.eq(request.0))
        .filter(C::State.eq(ExecutionState::Waiting.into_str()));
    queued.col_expr(C::NextAt, Expr::value(at)).exec(&**tx).await?;
    Ok(())
}

/// Queues an execution for the responsible executor. Returns `false` if there is none.
async fn enqueue(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    at: Timestamp,
    facts: &Facts,
) -> Result<bool, Error> {
    let executors = executors::list(tx, organization).await?;
    let Some(executor) = executors::find_for_request(&executors, request, &facts.resources) else { return Ok(false) };
    let execution = Execution {
        id: ExecutionId(Uuid::now_v7()),
        organization,
        request: request.id,
        executor: Some(executor.id),
        executor_label: executor.place.describe(&facts.resources),
        host: executor.host(),
        url: None,
        state: ExecutionState::Waiting,
        attempts: 0,
        limit_minutes: executor.limit_minutes,
        claim: None,
        callback_hash: None,
        body: None,
        detail: String::new(),
        given_up: None,
        last_status: None,
        last_error: None,
        created_at: at,
        next_at: Some(at),
        deadline: None,
        acknowledged_at: None,
        ended_at: None,
    };
    to_row(tx, &execution)?.into_active_model().insert(&**tx).await?;
    Ok(true)
}

/// Ends a request's execution and stores the reported `detail`. If Countersign gave up on the executor (`given_up`),
/// keeps the executor's last message instead.
async fn end(
    tx: &Tx,
    request: RequestId,
    state: ExecutionState,
    at: Timestamp,
    detail: &str,
    given_up: Option<GiveUpReason>,
) -> Result<(), Error> {
    let Some(found) = find_by_request(tx, request).await? else { return Ok(()) };
    let Some(mut execution) = lock(tx, found.id).await? else { return Ok(()) };
    execution.end(state, at);
    execution.given_up = given_up;
    if given_up.is_none() {
        detail.clone_into(&mut execution.detail);
    }
    update(tx, &execution).await
}

/// Deletes a request's execution unless it's already claimed. Callers can then claim the request themselves.
pub async fn withdraw(tx: &Tx, request: RequestId) -> Result<(), Error> {
    let query = rows::Entity::delete_many().filter(C::RequestId.eq(request.0)).filter(C::ClaimId.is_null());
    query.exec(&**tx).await?;
    Ok(())
}

/// Withdraws all unclaimed executions of an executor that is being deleted.
pub async fn withdraw_all(tx: &Tx, executor: ExecutorId) -> Result<(), Error> {
    let query = rows::Entity::delete_many().filter(C::ExecutorId.eq(executor.0)).filter(C::ClaimId.is_null());
    query.exec(&**tx).await?;
    Ok(())
}

/// Withdraws an executor's unclaimed executions for actions that it no longer handles.
pub async fn withdraw_unhandled(tx: &Tx, route: &ExecutorRoute) -> Result<(), Error> {
    let query = rows::Entity::find().filter(C::ExecutorId.eq(route.id.0)).filter(C::ClaimId.is_null());
    let unclaimed = query.all(&**tx).await?.into_iter().map(|row| row.request_id);
    let query = requests::Entity::find()
        .select_only()
        .columns([requests::Column::Id, requests::Column::Action])
        .filter(requests::Column::Id.is_in(unclaimed));
    let actions: Vec<(Uuid, String)> = query.into_tuple().all(&**tx).await?;
    for (request, action) in actions {
        if !route.handles(action.parse::<Action>().or_internal()?) {
            withdraw(tx, RequestId(request)).await?;
        }
    }
    Ok(())
}

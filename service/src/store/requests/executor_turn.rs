//! Finds the request that an executor gets before another one. The order is [`ExecutorTurn`].

use super::contenders::COUNTS_AS;
use super::search::likely;
use super::{LoadedRequest, queue, read_loaded};
use crate::store::entities::executions::{self, Column as E};
use crate::store::entities::requests::{self as rows, Column as C};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::ids::RequestId;
use governance::timing::queue::{ExecutorTurn, QueuePosition};
use governance::{Facts, Request, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, JoinType, QueryFilter, QuerySelect};
use uuid::Uuid;

/// A request that an executor has, or is to get.
struct Unfinished {
    id: RequestId,
    turn: ExecutorTurn,
    is_running: bool,
}

/// Adds the executor's order to a request's position `in_queue`. Needs no query for a request without an executor.
#[boxed]
pub(in crate::store) async fn position(
    tx: &Tx,
    loaded: &LoadedRequest,
    in_queue: QueuePosition,
    facts: &Facts,
    now: Timestamp,
) -> Result<QueuePosition, Error> {
    let request = &loaded.request;
    if !loaded.hints.has_execution || request.target.environment.is_none() || !request.is_due(facts, now) {
        return Ok(in_queue);
    }
    let all = list_unfinished(tx, loaded).await?;
    let Some(own_place) = all.iter().position(|one| one.id == request.id) else { return Ok(in_queue) };
    let position = in_queue.for_executor(loaded.counts_as());
    if position.is_held() || loaded.hints.skipped_turn_at.is_some() || is_opened_in_session(request, facts, now) {
        return Ok(position);
    }
    if let Some(running) = all.iter().find(|other| other.is_running) {
        return Ok(position.behind_at_executor(running.turn.number()));
    }
    for earlier in &all[..own_place] {
        let other = read_loaded(tx, Reader::system(loaded.organization), earlier.id, now).await?;
        if can_run(tx, &other, facts, now).await? {
            return Ok(position.behind_at_executor(earlier.turn.number()));
        }
    }
    Ok(position)
}

/// The holder's own request never waits, even if it's an ordinary one because the session had nothing to skip.
fn is_opened_in_session(request: &Request, facts: &Facts, now: Timestamp) -> bool {
    let Facts { sessions, resources, roster, .. } = facts;
    let session = sessions.covering(&request.opener(), request.action, &[request.target], resources, roster, now);
    session.is_some_and(|session| session.started_at <= request.opened_at)
}

/// A request that something else holds keeps no one waiting.
async fn can_run(tx: &Tx, other: &LoadedRequest, facts: &Facts, now: Timestamp) -> Result<bool, Error> {
    let request = &other.request;
    if request.state_at(now) != StateName::Approved || !request.claim_violations(facts, now).is_empty() {
        return Ok(false);
    }
    Ok(!queue::position(tx, other, facts, now).await?.for_executor(other.counts_as()).is_held())
}

/// Returns the requests in the same environment, in their order.
async fn list_unfinished(tx: &Tx, loaded: &LoadedRequest) -> Result<Vec<Unfinished>, Error> {
    let request = executions::Entity::belongs_to(rows::Entity).from(E::RequestId).to(C::Id);
    let is_here =
        Condition::all().add(C::OrganizationId.eq(loaded.organization.0)).add(queue::on_target(loaded.request.target));
    let found: Vec<(Uuid, i64, String, String, Option<Uuid>)> = executions::Entity::find()
        .select_only()
        .column(C::Id)
        .column(C::Number)
        .expr_as(Expr::cust(COUNTS_AS), "counts_as")
        .columns([C::State, C::SessionId])
        .join(JoinType::InnerJoin, request.into())
        // Only unfinished executions have this time, so its index skips the past.
        .filter(E::NextAt.gt(Timestamp::UNIX_EPOCH))
        .filter(likely(is_here))
        .into_tuple()
        .all(&**tx)
        .await?;
    let mut all = Vec::new();
    for (id, number, action, state, session) in found {
        let turn = ExecutorTurn::new(number.unsigned_abs(), action.parse().or_internal()?, session.is_some());
        all.push(Unfinished { id: RequestId(id), turn, is_running: state == StateName::Executing.into_str() });
    }
    all.sort_by_key(|one| one.turn);
    Ok(all)
}

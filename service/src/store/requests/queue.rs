//! Finds the requests that waited together with an approved one. The rules are in [`governance::Request::find_queue_position`].

use super::{LoadedRequest, artifacts, contenders, from_rows, superseding};
use crate::store::database::json;
use crate::store::entities::claims;
use crate::store::entities::requests::{self as rows, Column as C};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::ids::RequestId;
use governance::request::State;
use governance::timing::queue::{QueuePosition, QueueRun};
use governance::{Action, Executor, Facts, StateName, Target, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, JoinType, QueryFilter, QueryOrder, QuerySelect, QueryTrait};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Limits the approved requests that are checked, for each thing that they change. The newest decide.
const MAX_COMPARED_REQUESTS: usize = 20;

/// The id, number, state, action and supersede key, and the times at which it stopped waiting, skipped its turn and was
/// claimed.
type Entry = (Uuid, i64, String, String, Option<String>, Timestamp, Option<Timestamp>, Option<Timestamp>);

/// A request that never waited joins only the queue of its own action, and none if it replaces older ones. So an
/// ordinary release costs no query.
#[boxed]
pub(in crate::store) async fn position(
    tx: &Tx,
    loaded: &LoadedRequest,
    facts: &Facts,
    now: Timestamp,
) -> Result<QueuePosition, Error> {
    let (organization, request, hints) = (loaded.organization, &loaded.request, &loaded.hints);
    let can_queue = request.takes_turns() && (hints.has_waited || !request.definition.replaces_older);
    let approved_at = match request.state {
        State::Approved { at, .. } if can_queue && request.is_due(facts, now) => at,
        _ => return Ok(QueuePosition::default()),
    };
    let own_actions = Action::BUILT_IN.into_iter().filter(|action| action.executor() == Executor::Countersign);
    let claim = rows::Entity::belongs_to(claims::Entity).from(C::Id).to(claims::Column::RequestId);
    let query = rows::Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::StateDetail, C::Action, C::SupersedeKey, C::WaitedUntil, C::SkippedTurnAt])
        .column(claims::Column::ClaimedAt)
        .join(JoinType::LeftJoin, claim.into())
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::WaitedUntil.gte(approved_at))
        .filter(on_target(request.target))
        .filter(C::Id.ne(request.id.0))
        .apply_if(request.definition.replaces_older.then_some(request.id), |query, id| {
            query.filter(contenders::is_not_apart_from(id))
        })
        .filter(C::Admission.is_null())
        .filter(Condition::any().add(C::AwaitedSessionId.is_null()).add(C::SessionId.is_not_null()))
        .filter(C::Action.is_not_in(own_actions.map(|action| action.key().to_owned())))
        .apply_if((!hints.has_waited).then_some(request.action), |query, action| {
            query.filter(C::Action.eq(action.key()))
        });
    let mut found: Vec<Entry> = query.into_tuple().all(&**tx).await?;
    // Sorting in SQL would let the database prefer the index of all requests.
    found.sort_by_key(|(_, number, .., claimed_at)| (*claimed_at, *number));
    let (mut runs, mut open, mut moved_at) = (Vec::new(), BTreeMap::<Option<String>, Vec<Uuid>>::new(), None);
    for (id, number, state, action, key, waited_until, skipped_turn_at, claimed_at) in found {
        let (number, state): (u64, State) = (u64::try_from(number).or_internal()?, json::deserialize(&state)?);
        moved_at = moved_at.max(claimed_at.or(Some(waited_until).filter(|at| *at <= now)));
        if claimed_at.is_some() {
            runs.push(QueueRun::new(number, state, key.unwrap_or(action), skipped_turn_at));
        } else if state.name() == StateName::Approved && (key.is_some() || number < request.number) {
            open.entry(key).or_default().push(id);
        }
    }
    let ids: Vec<Uuid> = open.into_values().flat_map(|ids| ids.into_iter().rev().take(MAX_COMPARED_REQUESTS)).collect();
    let mut approved = Vec::new();
    if !ids.is_empty() {
        let found = rows::Entity::find().filter(C::Id.is_in(ids)).order_by_asc(C::Number).all(&**tx).await?;
        approved = from_rows(tx, Reader::system(organization), found, now).await?;
    }
    for other in &mut approved {
        let Some(cutoff) = other.cutoff(true) else { continue };
        other.history = artifacts::load_history(tx, organization, other).await?;
        other.ran_since = superseding::find_newer_run(tx, organization, other, cutoff, now).await?;
    }
    Ok(request.find_queue_position(
        &runs,
        &approved,
        moved_at.unwrap_or(approved_at),
        hints.skipped_turn_at,
        facts,
        now,
    ))
}

/// An environment is one target, whichever cluster a request names with it.
pub(in crate::store) fn on_target(target: Target) -> Condition {
    let is = |column: C, id: Option<Uuid>| id.map_or(column.is_null(), |id| column.eq(id));
    let environment = Condition::all().add(is(C::EnvironmentId, target.environment.map(|id| id.0)));
    if target.environment.is_some() {
        return environment;
    }
    environment
        .add(is(C::ProjectId, target.project.map(|id| id.0)))
        .add(is(C::ClusterId, target.cluster.map(|id| id.0)))
}

/// Lets a request go ahead of its queue. Later ones still wait for it.
pub async fn skip_turn(tx: &Tx, id: RequestId, now: Timestamp) -> Result<(), Error> {
    rows::Entity::update_many().col_expr(C::SkippedTurnAt, Expr::value(now)).filter(C::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

/// Makes a request that has only waited for its executor part of the queue, until its deadline.
pub async fn join(tx: &Tx, loaded: &mut LoadedRequest) -> Result<(), Error> {
    if !std::mem::replace(&mut loaded.hints.has_waited, true) {
        let update = rows::Entity::update_many().col_expr(C::WaitedUntil, Expr::value(loaded.request.state.deadline()));
        update.filter(C::Id.eq(loaded.request.id.0)).exec(&**tx).await?;
    }
    Ok(())
}

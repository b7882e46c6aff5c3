//! Queries for requests with the same action and target, among which a newer one supersedes older ones. The rules are
//! in [`governance::Request`].

use super::search::likely;
use super::{LoadedRequest, fetch_ids, load_for_update, same_run};
use crate::store::entities::{claims, requests};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::ids::{OrganizationId, RequestId};
use governance::request::{Request, StateName};
use governance::{Action, Superseding, Timestamp};
use sea_orm::sea_query::{Expr, JoinType, Query, SelectStatement, SubQueryStatement, UnionType};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, Order, QueryFilter, QueryOrder, QueryResult, QuerySelect,
    QueryTrait, Select,
};
use uuid::Uuid;

/// Loads the pending requests that `new` supersedes: all of them in order of number if they are to be cancelled, or
/// only the newest if they are to be marked. The organization must be locked.
pub async fn load_superseded(
    tx: &Tx,
    organization: OrganizationId,
    new: &Request,
    mode: Superseding,
    now: Timestamp,
) -> Result<Vec<LoadedRequest>, Error> {
    let Some(supersede_key) = new.supersede_key() else { return Ok(Vec::new()) };
    let number = i64::try_from(new.number).or_internal()?;
    let waiting = select_superseded(organization, supersede_key, number, now).filter(same_run::is_apart_from(new.id));
    let spared = (!new.is_rollback()).then(|| Action::RollbackExecute.key());
    let waiting = waiting.apply_if(spared, |query, action| query.filter(likely(requests::Column::Action.ne(action))));
    let rows = match mode {
        // The older pending requests were already marked as superseded, and there can be thousands.
        Superseding::Mark => waiting.order_by_desc(requests::Column::Number).limit(1),
        Superseding::Cancel => waiting.order_by_asc(requests::Column::Number),
    };
    let rows = fetch_ids(tx, rows).await?;
    // One query per request is cheap compared with the writes that follow.
    let mut loaded = Vec::with_capacity(rows.len());
    for (_, id) in rows {
        loaded.push(load_for_update(tx, Reader::system(organization), id, now).await?);
    }
    Ok(loaded)
}

/// Builds the query for [`load_superseded`].
pub fn select_superseded(
    organization: OrganizationId,
    supersede_key: String,
    number: i64,
    now: Timestamp,
) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SupersedeKey.eq(supersede_key))
        .filter(requests::Column::Number.lt(number))
        .filter(requests::Column::State.eq(StateName::Pending.word()))
        .filter(requests::Column::Deadline.gt(now))
}

/// Returns the id and number of the request that last changed the same thing, and didn't fail. It's a newer one that
/// was claimed from `since` on, any that break-glass let through since `request` was opened, or `outage_record`.
pub(crate) async fn find_newer_run(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    since: Option<Timestamp>,
    outage_record: Option<RequestId>,
) -> Result<Option<(RequestId, u64)>, Error> {
    use requests::Column as C;
    let has_run = StateName::ALL.into_iter().filter(|state| state.has_run()).map(StateName::word);
    let claim = requests::Entity::belongs_to(claims::Entity).from(C::Id).to(claims::Column::RequestId);
    let runs = requests::Entity::find()
        .select_only()
        .columns([C::Id, C::Number])
        .column(claims::Column::ClaimedAt)
        .join(JoinType::InnerJoin, claim.into())
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in(has_run))
        .filter(same_run::is_apart_from(request.id));
    let mut parts = Vec::from_iter(outage_record.map(|record| runs.clone().filter(C::Id.eq(record.0))));
    if let Some((supersede_key, since)) = request.supersede_key().zip(since) {
        let number = i64::try_from(request.number).or_internal()?;
        // Two parts, so that each has an index that skips the target's past. `||` keeps the second from using the first's.
        let newer = runs.clone().filter(C::SupersedeKey.eq(&supersede_key)).filter(C::Number.gt(number));
        parts.push(newer.filter(claims::Column::ClaimedAt.gte(since)));
        let let_through = runs.filter(C::WaitedUntil.gte(request.opened_at)).filter(C::SessionId.is_not_null());
        parts.push(let_through.filter(Expr::cust("aim || ''").eq(supersede_key)));
    }
    let mut parts = parts.into_iter().map(QueryTrait::into_query);
    let Some(mut query) = parts.next() else { return Ok(None) };
    query.unions(parts.map(|part| (UnionType::All, part)));
    let found: Result<Vec<(Uuid, i64, Timestamp)>, _> =
        tx.query_all(&query).await?.iter().map(QueryResult::try_get_many_by_index).collect();
    let last = found?.into_iter().max_by_key(|(_, number, claimed_at)| (*claimed_at, *number));
    last.map(|(id, number, _)| Ok((RequestId(id), u64::try_from(number).or_internal()?))).transpose()
}

/// Sets the key of a request that a process of an earlier release has just opened. Its key names its own action.
pub(crate) async fn catch_up_key(tx: &Tx, request: &Request) -> Result<(), Error> {
    let update =
        requests::Entity::update_many().col_expr(requests::Column::SupersedeKey, request.supersede_key().into());
    update.filter(requests::Column::Id.eq(request.id.0)).exec(&**tx).await?;
    Ok(())
}

/// Extends a query of requests: joins each pending request with the newest request that supersedes it.
pub(in crate::store) fn join_superseding_request(query: &mut SelectStatement, now: Expr) {
    use requests::Column as C;
    let outer = |column: C| Expr::col((requests::Entity, column));
    let candidate = |column: C| Expr::col(("ahead", column));
    let superseding_states = StateName::ALL.into_iter().filter(|state| state.can_supersede()).map(StateName::word);
    let has_run = StateName::ALL.into_iter().filter(|state| state.has_run()).map(StateName::word);
    let rollback = Action::RollbackExecute.key();
    let mut newest = Query::select();
    newest
        .expr(candidate(C::Id))
        .from_as(requests::Entity, "ahead")
        .and_where(outer(C::State).eq(StateName::Pending.word()))
        .and_where(candidate(C::OrganizationId).eq(outer(C::OrganizationId)))
        .and_where(candidate(C::SupersedeKey).eq(outer(C::SupersedeKey)))
        .and_where(candidate(C::Number).gt(outer(C::Number)))
        .and_where(candidate(C::State).is_in(superseding_states))
        .and_where(
            outer(C::Action).ne(rollback).or(candidate(C::Action).eq(rollback)).or(candidate(C::State).is_in(has_run)),
        )
        .and_where(candidate(C::AwaitedSessionId).is_null().or(candidate(C::SessionId).is_not_null()))
        .and_where(same_run::is_part_with("ahead").not())
        .and_where(candidate(C::Deadline).is_null().or(candidate(C::Deadline).gt(now)))
        .order_by(("ahead", C::Number), Order::Desc)
        .limit(1);
    let is_newest = Expr::col(("newer", C::Id)).eq(Expr::from(SubQueryStatement::from(newest)));
    query
        .expr_as(Expr::col(("newer", C::Id)), "newer_id")
        .expr_as(Expr::col(("newer", C::Number)), "newer_number")
        .join_as(JoinType::LeftJoin, requests::Entity, "newer", is_newest);
}

/// Reads the id and number of the request that [`join_superseding_request`] joined to a row.
pub(in crate::store) fn superseding_request_from_row(row: &QueryResult) -> Result<Option<(RequestId, u64)>, Error> {
    let Some(id): Option<Uuid> = row.try_get_by("newer_id")? else { return Ok(None) };
    let number: i64 = row.try_get_by("newer_number")?;
    Ok(Some((RequestId(id), u64::try_from(number).or_internal()?)))
}

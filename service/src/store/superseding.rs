//! Queries for requests with the same action and target, among which a newer one supersedes older ones. The rules are
//! in [`governance::Request`].

use super::Tx;
use super::entities::{claims, requests};
use super::requests::{LoadedRequest, from_row};
use super::search::correlated_exists;
use crate::{Error, OrInternal};
use governance::ids::{OrganizationId, RequestId};
use governance::request::{Request, StateName};
use governance::{Superseding, Timestamp};
use sea_orm::sea_query::{Expr, JoinType, Query, SelectStatement, SubQueryStatement};
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, Order, QueryFilter, QueryOrder, QueryResult, QuerySelect, Select};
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
    let waiting = select_superseded(organization, supersede_key, number, now);
    let rows = match mode {
        // The older pending requests were already marked as superseded, and there can be thousands.
        Superseding::Mark => waiting.order_by_desc(requests::Column::Number).limit(1),
        Superseding::Cancel => waiting.order_by_asc(requests::Column::Number),
    };
    let rows = rows.all(&**tx).await?;
    // One query per request is cheap compared with the writes that follow.
    let mut loaded = Vec::with_capacity(rows.len());
    for row in rows {
        loaded.push(from_row(tx, row, now).await?);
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

/// Returns the id and number of the newest request with the same action and target that was claimed since `request` was
/// approved, and didn't fail. Skips the query if such a run can't make `request` outdated.
pub(super) async fn find_newer_run(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
) -> Result<Option<(RequestId, u64)>, Error> {
    let Some((supersede_key, since)) = request.supersede_key().zip(request.outdatable_since()) else { return Ok(None) };
    let of_request = Expr::col((claims::Entity, claims::Column::RequestId));
    let claimed = Query::select()
        .from(claims::Entity)
        .and_where(of_request.equals((requests::Entity, requests::Column::Id)))
        .and_where(claims::Column::ClaimedAt.gte(since))
        .to_owned();
    let has_run = StateName::ALL.into_iter().filter(|state| state.has_run()).map(StateName::word);
    let row: Option<(Uuid, i64)> = requests::Entity::find()
        .select_only()
        .columns([requests::Column::Id, requests::Column::Number])
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SupersedeKey.eq(supersede_key))
        .filter(requests::Column::Number.gt(i64::try_from(request.number).or_internal()?))
        .filter(requests::Column::State.is_in(has_run))
        .filter(correlated_exists(claimed))
        .order_by_desc(requests::Column::Number)
        .limit(1)
        .into_tuple()
        .one(&**tx)
        .await?;
    row.map(|(id, number)| Ok((RequestId(id), u64::try_from(number).or_internal()?))).transpose()
}

/// Extends a query of requests: joins each pending request with the newest request that supersedes it.
pub(super) fn join_superseding_request(query: &mut SelectStatement, now: Expr) {
    use requests::Column as C;
    let outer = |column: C| Expr::col((requests::Entity, column));
    let candidate = |column: C| Expr::col(("ahead", column));
    let superseding_states = StateName::ALL.into_iter().filter(|state| state.can_supersede()).map(StateName::word);
    let mut newest = Query::select();
    newest
        .expr(candidate(C::Id))
        .from_as(requests::Entity, "ahead")
        .and_where(outer(C::State).eq(StateName::Pending.word()))
        .and_where(candidate(C::OrganizationId).eq(outer(C::OrganizationId)))
        .and_where(candidate(C::SupersedeKey).eq(outer(C::SupersedeKey)))
        .and_where(candidate(C::Number).gt(outer(C::Number)))
        .and_where(candidate(C::State).is_in(superseding_states))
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
pub(super) fn superseding_request_from_row(row: &QueryResult) -> Result<Option<(RequestId, u64)>, Error> {
    let Some(id): Option<Uuid> = row.try_get_by("newer_id")? else { return Ok(None) };
    let number: i64 = row.try_get_by("newer_number")?;
    Ok(Some((RequestId(id), u64::try_from(number).or_internal()?)))
}

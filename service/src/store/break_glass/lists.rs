//! Lists for the worker, and of what belongs to sessions.

use super::{C, of, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::requests;
use governance::Timestamp;
use governance::break_glass::Owed;
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId};
use governance::request::StateName;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Sessions of all organizations whose time has come and whose end is not written down.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<(OrganizationId, BreakGlassSessionId)>, Error> {
    let query = rows::Entity::find().filter(C::EndedAt.is_null()).filter(C::EndsAt.lte(now));
    let query = query.order_by_asc(C::EndsAt).limit(limit).select_only().columns([C::OrganizationId, C::Id]);
    let rows: Vec<(Uuid, Uuid)> = query.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(organization, id)| (OrganizationId(organization), BreakGlassSessionId(id))).collect())
}

/// The organizations with sessions that are over, not reviewed, and not told to be overdue.
pub async fn debtors(tx: &Tx) -> Result<Vec<OrganizationId>, Error> {
    let query = rows::Entity::find().filter(owes()).select_only().column(C::OrganizationId).distinct();
    let ids: Vec<Uuid> = query.into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(OrganizationId).collect())
}

/// Those of one organization of whose reviews there may be something to tell: that they are overdue, or due
/// soon where nobody was reminded yet. What is due first comes first.
pub async fn untold(
    tx: &Tx,
    organization: OrganizationId,
    now: Timestamp,
    limit: u64,
) -> Result<Vec<BreakGlassSessionId>, Error> {
    // Some of these are not due soon yet: whoever tells looks again.
    let ahead = C::ReviewDueAt.lte(now + Owed::EARLIEST_REMINDER);
    let told = Condition::any().add(Condition::all().add(C::RemindedAt.is_null()).add(ahead));
    let told = told.add(C::ReviewDueAt.lte(now));
    let query = of(organization).filter(owes()).filter(told).order_by_asc(C::ReviewDueAt).limit(limit);
    let ids: Vec<Uuid> = query.select_only().column(C::Id).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(BreakGlassSessionId).collect())
}

fn owes() -> Condition {
    Condition::all().add(C::ReviewedAt.is_null()).add(C::EndedAt.is_not_null()).add(C::OverdueAt.is_null())
}

/// The requests that a session bypassed, the oldest first; only those that are approved still if wanted.
pub async fn bypassed(
    tx: &Tx,
    organization: OrganizationId,
    session: BreakGlassSessionId,
    approved: bool,
) -> Result<Vec<RequestId>, Error> {
    let mut query = requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SessionId.eq(session.0));
    if approved {
        query = query.filter(requests::Column::State.eq(StateName::Approved.word()));
    }
    let ids: Vec<Uuid> = query
        .select_only()
        .column(requests::Column::Id)
        .order_by_asc(requests::Column::Number)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(RequestId).collect())
}

/// How many requests each of these sessions bypassed.
pub async fn how_many(
    tx: &Tx,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Result<BTreeMap<BreakGlassSessionId, u64>, Error> {
    let rows: Vec<(Uuid, i64)> = requests::Entity::find()
        .select_only()
        .column(requests::Column::SessionId)
        .column_as(requests::Column::Id.count(), "count")
        .filter(requests::Column::SessionId.is_in(ids.into_iter().map(|id| id.0)))
        .group_by(requests::Column::SessionId)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, count)| (BreakGlassSessionId(id), count.unsigned_abs())).collect())
}

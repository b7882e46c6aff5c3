//! Queries for the break-glass worker, and for the requests that sessions bypassed.

use super::{C, rows, select_for_organization};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::makers;
use crate::store::entities::requests;
use governance::Timestamp;
use governance::break_glass::OwedReview;
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId};
use governance::request::StateName;
use sea_orm::JoinType;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Returns the expired sessions whose end isn't recorded yet, in all organizations.
pub async fn due_to_end(
    tx: &Tx,
    now: Timestamp,
    limit: u64,
) -> Result<Vec<(OrganizationId, BreakGlassSessionId)>, Error> {
    let query = rows::Entity::find().filter(C::EndedAt.is_null()).filter(C::EndsAt.lte(now));
    let query = query.order_by_asc(C::EndsAt).limit(limit).select_only().columns([C::OrganizationId, C::Id]);
    let rows: Vec<(Uuid, Uuid)> = query.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(organization, id)| (OrganizationId(organization), BreakGlassSessionId(id))).collect())
}

/// Returns the organizations with ended sessions that are neither reviewed nor reported as overdue.
pub async fn organizations_with_pending_reviews(tx: &Tx) -> Result<Vec<OrganizationId>, Error> {
    let query = rows::Entity::find().filter(has_pending_review()).select_only().column(C::OrganizationId).distinct();
    let ids: Vec<Uuid> = query.into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(OrganizationId).collect())
}

/// Returns the sessions whose review might need a reminder or an overdue report, earliest deadline first.
pub async fn due_for_review_notice(
    tx: &Tx,
    organization: OrganizationId,
    now: Timestamp,
    limit: u64,
) -> Result<Vec<BreakGlassSessionId>, Error> {
    // This bound uses the earliest possible reminder, so it matches extra sessions. The caller checks each one.
    let due_soon = C::ReviewDueAt.lte(now + OwedReview::EARLIEST_REMINDER);
    let needs_notice = Condition::any().add(Condition::all().add(C::RemindedAt.is_null()).add(due_soon));
    let needs_notice = needs_notice.add(C::ReviewDueAt.lte(now));
    let query = select_for_organization(organization)
        .filter(has_pending_review())
        .filter(needs_notice)
        .order_by_asc(C::ReviewDueAt)
        .limit(limit);
    let ids: Vec<Uuid> = query.select_only().column(C::Id).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(BreakGlassSessionId).collect())
}

/// Matches ended sessions that are neither reviewed nor reported as overdue.
fn has_pending_review() -> Condition {
    Condition::all().add(C::ReviewedAt.is_null()).add(C::EndedAt.is_not_null()).add(C::OverdueAt.is_null())
}

/// Returns the requests that bypassed approval through a session, oldest first.
pub async fn bypassed_requests(
    tx: &Tx,
    organization: OrganizationId,
    session: BreakGlassSessionId,
    only_approved: bool,
) -> Result<Vec<RequestId>, Error> {
    let mut query = requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SessionId.eq(session.0));
    if only_approved {
        query = query.filter(requests::Column::State.eq(StateName::Approved.into_str()));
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

/// Returns the requesters of each session's bypassed requests, the owners of their API tokens, and the
/// makers of unconfirmed secrets.
pub async fn bypassed_requesters(
    tx: &Tx,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Result<BTreeMap<BreakGlassSessionId, Vec<MemberId>>, Error> {
    let secret = requests::Entity::belongs_to(makers::Entity).from(requests::Column::SecretId).to(makers::Column::Id);
    let secret = secret.on_condition(|_, _| makers::Column::IsConfirmed.eq(false).into());
    type Row = (Uuid, Uuid, Option<Uuid>, Option<Uuid>, Option<Uuid>);
    let rows: Vec<Row> = requests::Entity::find()
        .select_only()
        .columns([requests::Column::SessionId, requests::Column::RequesterId, requests::Column::OpenedById])
        .columns([makers::Column::MadeBy, makers::Column::FirstMadeBy])
        .join(JoinType::LeftJoin, secret.into())
        .distinct()
        .filter(requests::Column::SessionId.is_in(ids.into_iter().map(|id| id.0)))
        .into_tuple()
        .all(&**tx)
        .await?;
    let mut all: BTreeMap<_, Vec<MemberId>> = BTreeMap::new();
    for (session, requester, owner, maker, first_maker) in rows {
        let involved = [Some(requester), owner, maker, first_maker].into_iter().flatten();
        all.entry(BreakGlassSessionId(session)).or_default().extend(involved.map(MemberId));
    }
    Ok(all)
}

/// Returns the number of bypassed requests for each session.
pub async fn count_bypassed_requests(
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

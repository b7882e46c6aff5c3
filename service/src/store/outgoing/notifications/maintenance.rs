//! Queries for the periodic maintenance of notifications: applying membership changes, warning of expiry, and purging
//! old rows.

use crate::Error;
use crate::store::entities::{events, expiry_warnings, notification_sweeps, notifications, organizations, requests};
use crate::store::requests::from_rows;
use crate::store::{Reader, Tx};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::audience::CHANGES_MEMBERSHIP;
use governance::event::{EventKind, NotificationKind};
use governance::ids::{MemberId, NotificationId, OrganizationId, RequestId};
use governance::request::{Request, StateName};
use sea_orm::sea_query::{Expr, LockBehavior, LockType, OnConflict};
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select, Set,
};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// An organization's id, with the lifetime of its pending requests.
#[derive(Clone, Copy, Debug)]
pub struct OrganizationTtl {
    pub id: OrganizationId,
    pub request_ttl: TimeDelta,
}

pub async fn organization_ttls(tx: &Tx) -> Result<Vec<OrganizationTtl>, Error> {
    let rows: Vec<(Uuid, i64)> = organizations::Entity::find()
        .select_only()
        .columns([organizations::Column::Id, organizations::Column::RequestTtlSeconds])
        .into_tuple()
        .all(&**tx)
        .await?;
    let from_row = |(id, seconds)| OrganizationTtl { id: OrganizationId(id), request_ttl: TimeDelta::seconds(seconds) };
    Ok(rows.into_iter().map(from_row).collect())
}

/// The progress of the background job (sweep) that applies membership changes to the notifications of pending requests.
/// Changes are identified by the sequence numbers of their events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SweepProgress {
    /// The last change that is applied to all pending requests.
    pub done: i64,
    /// The last change that the running sweep applies, if a sweep is running.
    pub target: Option<i64>,
    /// The running sweep continues with the requests numbered below this.
    pub before: Option<i64>,
}

pub async fn load_sweep(tx: &Tx, organization: OrganizationId) -> Result<SweepProgress, Error> {
    let row = notification_sweeps::Entity::find_by_id(organization.0).one(&**tx).await?;
    Ok(row.map(|row| SweepProgress { done: row.done, target: row.target, before: row.before }).unwrap_or_default())
}

pub async fn save_sweep(tx: &Tx, organization: OrganizationId, sweep: SweepProgress) -> Result<(), Error> {
    use notification_sweeps::Column as C;
    let row = notification_sweeps::ActiveModel {
        organization_id: Set(organization.0),
        done: Set(sweep.done),
        target: Set(sweep.target),
        before: Set(sweep.before),
    };
    let update = OnConflict::column(C::OrganizationId).update_columns([C::Done, C::Target, C::Before]).to_owned();
    notification_sweeps::Entity::insert(row).on_conflict(update).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Returns the sequence number of the latest membership change, if there is one after `after`.
pub async fn last_membership_change(tx: &Tx, organization: OrganizationId, after: i64) -> Result<Option<i64>, Error> {
    let last: Option<Option<i64>> = events::Entity::find()
        .select_only()
        .expr(events::Column::Sequence.max())
        .filter(events::Column::OrganizationId.eq(organization.0))
        // A change of access is recorded as one of the organization.
        .filter(
            events::Column::Kind
                .is_in(CHANGES_MEMBERSHIP.into_iter().chain([EventKind::OrganizationChanged]).map(EventKind::key)),
        )
        .filter(events::Column::Sequence.gt(after))
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(last.flatten())
}

/// Returns pending requests with numbers below `before`, the newest first.
pub async fn pending_requests(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<i64>,
    limit: u64,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let mut query = requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::State.eq(StateName::Pending.into_str()));
    if let Some(before) = before {
        query = query.filter(requests::Column::Number.lt(before));
    }
    let rows = query.order_by_desc(requests::Column::Number).limit(limit).all(&**tx).await?;
    from_rows(tx, Reader::system(organization), rows, now).await
}

/// Returns, for each request, the members who have an unhandled "waiting" notification.
pub async fn notified_approvers(
    tx: &Tx,
    ids: impl IntoIterator<Item = RequestId>,
) -> Result<BTreeMap<RequestId, BTreeSet<MemberId>>, Error> {
    use notifications::Column as C;
    let rows: Vec<(Uuid, Uuid)> = notifications::Entity::find()
        .select_only()
        .columns([C::RequestId, C::MemberId])
        .filter(C::RequestId.is_in(ids.into_iter().map(|id| id.0)))
        .filter(C::Kind.eq(NotificationKind::Waiting.into_str()))
        .filter(C::HandledAt.is_null())
        .into_tuple()
        .all(&**tx)
        .await?;
    let mut open = BTreeMap::<_, BTreeSet<_>>::new();
    for (request, member) in rows {
        open.entry(RequestId(request)).or_default().insert(MemberId(member));
    }
    Ok(open)
}

/// Returns the pending requests that expire before `until` and have had no expiry warning yet, the earliest deadline
/// first.
pub async fn due_for_warning(
    tx: &Tx,
    organization: OrganizationId,
    now: Timestamp,
    until: Timestamp,
    limit: u64,
) -> Result<Vec<RequestId>, Error> {
    use requests::Column as C;
    let warned = expiry_warnings::Entity::find()
        .select_only()
        .column(expiry_warnings::Column::RequestId)
        .filter(Expr::col(expiry_warnings::Column::RequestId.as_column_ref()).equals(C::Id.as_column_ref()))
        .into_query();
    let rows: Vec<Uuid> = requests::Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::State.eq(StateName::Pending.into_str()))
        .filter(C::Deadline.gt(now))
        .filter(C::Deadline.lt(until))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(Expr::exists(warned).not())
        .order_by_asc(C::Deadline)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(RequestId).collect())
}

/// Records that a request's expiry warning was sent. Returns `false` if it was already recorded.
pub async fn record_expiry_warning(tx: &Tx, request: RequestId, now: Timestamp) -> Result<bool, Error> {
    let existing = expiry_warnings::Entity::find_by_id(request.0).one(&**tx).await?;
    if existing.is_none() {
        let row = expiry_warnings::ActiveModel { request_id: Set(request.0), at: Set(now) };
        expiry_warnings::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(existing.is_none())
}

/// Locks and returns the notifications of ended requests that haven't changed since `before`, the oldest first.
pub async fn lock_purgeable(tx: &Tx, before: Timestamp, limit: u64) -> Result<Vec<NotificationId>, Error> {
    let old: Vec<Uuid> = select_purgeable(before)
        .limit(limit)
        // Don't wait for rows that someone is marking as read. The next run purges them.
        .lock_with_behavior(LockType::Update, LockBehavior::SkipLocked)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(old.into_iter().map(NotificationId).collect())
}

/// Returns whether [`lock_purgeable`] has anything to find.
pub async fn has_purgeable(tx: &Tx, before: Timestamp) -> Result<bool, Error> {
    let any: Option<Uuid> = select_purgeable(before).limit(1).into_tuple().one(&**tx).await?;
    Ok(any.is_some())
}

fn select_purgeable(before: Timestamp) -> Select<notifications::Entity> {
    use notifications::Column as C;
    let ended = StateName::ALL.into_iter().filter(|state| state.is_final()).map(<&str>::from);
    let ended_request = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(Expr::col(requests::Column::Id.as_column_ref()).equals(C::RequestId.as_column_ref()))
        .filter(requests::Column::State.is_in(ended))
        .into_query();
    notifications::Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::At.lt(before))
        .filter(Condition::any().add(C::HandledAt.is_null()).add(C::HandledAt.lt(before)))
        .filter(Expr::exists(ended_request))
        .order_by_asc(C::At)
}

pub async fn delete(tx: &Tx, ids: &[NotificationId]) -> Result<(), Error> {
    let id_filter = notifications::Column::Id.is_in(ids.iter().map(|id| id.0));
    notifications::Entity::delete_many().filter(id_filter).exec(&**tx).await?;
    Ok(())
}

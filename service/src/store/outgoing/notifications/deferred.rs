//! Defers the notifications of a request that has too many approvers to notify in its own transaction. That transaction
//! writes one row instead, and a worker notifies the approvers shortly afterwards.

use super::{
    MAX_INLINE_RECIPIENTS, NotificationCause, RequestKey, first_with_open_notification, members_who_muted,
    sync_waiting_now,
};
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::late_notifications as rows;
use governance::event::NotificationKind;
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use std::collections::BTreeSet;

/// A deferred update of a request's "waiting" notifications.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeferredNotifications {
    pub cause: NotificationCause,
    /// The members who already know about the change, so their notification is stored as read.
    pub already_aware: BTreeSet<MemberId>,
    /// Whether members who were already notified are notified again.
    pub notify_again: bool,
    /// Whether the request has stopped being pending.
    pub ended: bool,
}

/// The members of one batch, by the order of their IDs.
#[derive(Clone, Copy, Debug)]
pub(super) struct MemberRange {
    after: Option<MemberId>,
    last: Option<MemberId>,
}

impl MemberRange {
    pub(super) const ALL: Self = Self { after: None, last: None };

    fn contains(self, member: MemberId) -> bool {
        self.after.is_none_or(|after| member > after) && self.last.is_none_or(|last| member <= last)
    }

    pub(super) fn condition(self, column: impl ColumnTrait) -> Condition {
        let lower = self.after.map(|after| column.gt(after.0));
        Condition::all().add_option(lower).add_option(self.last.map(|last| column.lte(last.0)))
    }
}

/// Queues an update for the worker, merging it with any update that is already queued for the request.
pub(super) async fn defer(tx: &Tx, request_key: RequestKey, deferred: DeferredNotifications) -> Result<(), Error> {
    use rows::Column as C;
    let earlier = find_deferred(tx, request_key.request).await?;
    let again = deferred.notify_again || earlier.as_ref().is_some_and(|earlier| earlier.notify_again);
    // A membership change has no event of its own, so keep the earlier event, which no one has been notified of yet.
    let earlier_cause = earlier.as_ref().map(|earlier| earlier.cause).filter(|_| deferred.cause.event.is_none());
    let mut cause = earlier_cause.unwrap_or(deferred.cause);
    // The time of an unfinished reminder tells which members it has reached.
    if let Some(reminder) = earlier.as_ref().filter(|_| again && !deferred.notify_again && !deferred.ended) {
        cause.at = reminder.cause.at;
    }
    let knowing = deferred
        .already_aware
        .into_iter()
        .chain(earlier.into_iter().flat_map(|earlier| earlier.already_aware))
        .collect();
    let row = rows::ActiveModel {
        request_id: Set(request_key.request.0),
        organization_id: Set(request_key.organization.0),
        event_id: Set(cause.event.map(|id| id.0)),
        at: Set(cause.at),
        knowing: Set(json::serialize::<BTreeSet<MemberId>>(&knowing)?),
        again: Set(again),
        ended: Set(deferred.ended),
    };
    let update =
        OnConflict::column(C::RequestId).update_columns([C::EventId, C::At, C::Knowing, C::Again, C::Ended]).to_owned();
    Ok(tx.write_later(rows::Entity::insert(row).on_conflict(update)).await?)
}

/// Returns the requests that have deferred notifications, the oldest first.
pub async fn list_deferred(tx: &Tx, limit: u64) -> Result<Vec<RequestKey>, Error> {
    let rows = rows::Entity::find().order_by_asc(rows::Column::At).limit(limit).all(&**tx).await?;
    let request_key = |row: rows::Model| RequestKey {
        organization: OrganizationId(row.organization_id),
        request: RequestId(row.request_id),
    };
    Ok(rows.into_iter().map(request_key).collect())
}

pub async fn find_deferred(tx: &Tx, request: RequestId) -> Result<Option<DeferredNotifications>, Error> {
    let Some(row) = rows::Entity::find_by_id(request.0).one(&**tx).await? else { return Ok(None) };
    let cause = NotificationCause { event: row.event_id.map(EventId), at: row.at };
    Ok(Some(DeferredNotifications {
        cause,
        already_aware: json::deserialize(&row.knowing)?,
        notify_again: row.again,
        ended: row.ended,
    }))
}

/// Returns those of the requests that are decided, although not all of their notifications say so yet.
pub async fn with_deferred_end(tx: &Tx, requests: &BTreeSet<RequestId>) -> Result<BTreeSet<RequestId>, Error> {
    let ids = rows::Column::RequestId.is_in(requests.iter().map(|id| id.0));
    let ended = rows::Entity::find().filter(ids).filter(rows::Column::Ended.eq(true)).all(&**tx).await?;
    Ok(ended.into_iter().map(|row| RequestId(row.request_id)).collect())
}

/// Updates the notifications of the next members after `after`. Returns the last of them, or `None` if none remain.
pub async fn write_deferred_batch(
    tx: &Tx,
    request_key: RequestKey,
    deferred: &DeferredNotifications,
    approvers: &BTreeSet<MemberId>,
    after: Option<MemberId>,
) -> Result<Option<MemberId>, Error> {
    let (request, remaining) = (request_key.request, MemberRange { after, last: None });
    let mut open = first_with_open_notification(tx, request, remaining, None).await?;
    let next: Vec<MemberId> =
        approvers.union(&open).copied().filter(|id| remaining.contains(*id)).take(MAX_INLINE_RECIPIENTS + 1).collect();
    let last = (next.len() > MAX_INLINE_RECIPIENTS).then(|| next[MAX_INLINE_RECIPIENTS - 1]);
    let batch = MemberRange { after, last };

    let mut on: BTreeSet<MemberId> =
        next.into_iter().filter(|id| batch.contains(*id) && approvers.contains(id)).collect();
    open.retain(|id| batch.contains(*id));
    if deferred.notify_again {
        // Another process or an earlier attempt can have reached some members.
        for member in first_with_open_notification(tx, request, batch, Some(deferred.cause.at)).await? {
            if on.remove(&member) {
                open.remove(&member);
            }
        }
    }
    let muted = members_who_muted(tx, request_key.organization, NotificationKind::Waiting).await?;
    sync_waiting_now(tx, request_key, &on, &muted, open, deferred, batch).await?;
    if last.is_none() {
        tx.mark_changed(request_key.organization);
        tx.write_later(rows::Entity::delete_by_id(request.0)).await?;
    }
    Ok(last)
}

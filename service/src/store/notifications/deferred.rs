//! Defers the notifications of a request that has too many approvers to notify in its own transaction. That transaction
//! writes one row instead, and a worker notifies the approvers shortly afterwards.

use super::{NotificationCause, RequestKey, members_with_open_notification, sync_waiting_now};
use crate::Error;
use crate::store::entities::late_notifications as rows;
use crate::store::{Tx, json};
use governance::audience::AwaitedApprovers;
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, QueryOrder, QuerySelect, Set};
use std::collections::BTreeSet;

/// A deferred update of a request's "waiting" notifications.
#[derive(Clone, Debug)]
pub struct DeferredNotifications {
    pub cause: NotificationCause,
    /// The members who already know about the change, so their notification is stored as read.
    pub already_aware: BTreeSet<MemberId>,
    /// Whether members who were already notified are notified again.
    pub notify_again: bool,
    /// Whether the request has stopped being pending.
    pub ended: bool,
}

/// Queues an update for the worker, merging it with any update that is already queued for the request.
pub(super) async fn defer(tx: &Tx, request_key: RequestKey, deferred: DeferredNotifications) -> Result<(), Error> {
    use rows::Column as C;
    let earlier = find_deferred(tx, request_key.request).await?;
    let again = deferred.notify_again || earlier.as_ref().is_some_and(|earlier| earlier.notify_again);
    // A membership change has no event of its own, so keep the earlier event, which no one has been notified of yet.
    let earlier_cause = earlier.as_ref().map(|earlier| earlier.cause).filter(|_| deferred.cause.event.is_none());
    let cause = earlier_cause.unwrap_or(deferred.cause);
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
    rows::Entity::insert(row).on_conflict(update).exec_without_returning(&**tx).await?;
    Ok(())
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

/// Notifies at most `limit` of the request's `approvers`. Returns `true` if none remain.
pub async fn write_deferred_batch(
    tx: &Tx,
    request_key: RequestKey,
    deferred: &DeferredNotifications,
    approvers: BTreeSet<MemberId>,
    limit: usize,
) -> Result<bool, Error> {
    tx.mark_changed(request_key.organization);
    let waiting = AwaitedApprovers { on: approvers, event: 0, again: deferred.notify_again };
    let open = members_with_open_notification(tx, request_key.request, None, u64::MAX).await?;
    let is_complete = sync_waiting_now(
        tx,
        request_key,
        &waiting,
        open,
        &deferred.already_aware,
        deferred.cause,
        deferred.ended,
        Some(limit),
    )
    .await?;
    if is_complete {
        rows::Entity::delete_by_id(request_key.request.0).exec(&**tx).await?;
    }
    Ok(is_complete)
}

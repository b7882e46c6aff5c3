//! Defers the notifications of a request that has too many approvers to notify in its own transaction. That transaction
//! writes one row instead, and a worker notifies the approvers shortly afterwards.

use super::{About, By, bring_up_to_date, open_of};
use crate::Error;
use crate::store::entities::late_notifications as rows;
use crate::store::{Tx, json};
use governance::audience::Waiting;
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, QueryOrder, QuerySelect, Set};
use std::collections::BTreeSet;

/// A deferred update of a request's "waiting" notifications.
#[derive(Clone, Debug)]
pub struct Late {
    pub by: By,
    /// The members who already know, so their notification is stored as read.
    pub knowing: BTreeSet<MemberId>,
    /// Whether members who were already notified are notified again.
    pub again: bool,
    /// Whether the request has stopped being pending.
    pub ended: bool,
}

/// Queues an update for the worker, merging it with any update that is already queued for the request.
pub(super) async fn put(tx: &Tx, about: About, late: Late) -> Result<(), Error> {
    use rows::Column as C;
    let earlier = of_request(tx, about.request).await?;
    let again = late.again || earlier.as_ref().is_some_and(|earlier| earlier.again);
    // A membership change has no event of its own, so keep the earlier event, which no one has been notified of yet.
    let before = earlier.as_ref().map(|earlier| earlier.by).filter(|_| late.by.event.is_none());
    let by = before.unwrap_or(late.by);
    let knowing = late.knowing.into_iter().chain(earlier.into_iter().flat_map(|earlier| earlier.knowing)).collect();
    let row = rows::ActiveModel {
        request_id: Set(about.request.0),
        organization_id: Set(about.organization.0),
        event_id: Set(by.event.map(|id| id.0)),
        at: Set(by.at),
        knowing: Set(json::write::<BTreeSet<MemberId>>(&knowing)?),
        again: Set(again),
        ended: Set(late.ended),
    };
    let update =
        OnConflict::column(C::RequestId).update_columns([C::EventId, C::At, C::Knowing, C::Again, C::Ended]).to_owned();
    rows::Entity::insert(row).on_conflict(update).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Returns the requests that have deferred notifications, the oldest first.
pub async fn due(tx: &Tx, limit: u64) -> Result<Vec<About>, Error> {
    let rows = rows::Entity::find().order_by_asc(rows::Column::At).limit(limit).all(&**tx).await?;
    let about = |row: rows::Model| About {
        organization: OrganizationId(row.organization_id),
        request: RequestId(row.request_id),
    };
    Ok(rows.into_iter().map(about).collect())
}

pub async fn of_request(tx: &Tx, request: RequestId) -> Result<Option<Late>, Error> {
    let Some(row) = rows::Entity::find_by_id(request.0).one(&**tx).await? else { return Ok(None) };
    let by = By { event: row.event_id.map(EventId), at: row.at };
    Ok(Some(Late { by, knowing: json::read(&row.knowing)?, again: row.again, ended: row.ended }))
}

/// Notifies at most `limit` of the request's `approvers`. Returns `true` if none remain.
pub async fn write_some(
    tx: &Tx,
    about: About,
    late: &Late,
    on: BTreeSet<MemberId>,
    limit: usize,
) -> Result<bool, Error> {
    tx.changed(about.organization);
    let waiting = Waiting { on, event: 0, again: late.again };
    let open = open_of(tx, about.request, None, u64::MAX).await?;
    let all = bring_up_to_date(tx, about, &waiting, open, &late.knowing, late.by, late.ended, Some(limit)).await?;
    if all {
        rows::Entity::delete_by_id(about.request.0).exec(&**tx).await?;
    }
    Ok(all)
}

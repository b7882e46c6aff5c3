//! Stores the reminders that were sent for pending requests, and when each request's next check is due.
//!
//! The time of the next check is in the request's row, and is updated with every write of the request. So finding due
//! reminders needs no scan of all pending requests.

use super::fetch_ids;
use crate::store::Tx;
use crate::store::entities::{request_reminders, requests};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{OrganizationId, RequestId, TemplateId};
use governance::request::{ReminderStage, Request};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select, Set};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Returns the reminder stages that were sent for each request, with their times.
pub async fn load_sent(
    tx: &Tx,
    ids: impl IntoIterator<Item = Uuid>,
) -> Result<BTreeMap<Uuid, BTreeMap<ReminderStage, Timestamp>>, Error> {
    let ids: Vec<Uuid> = ids.into_iter().collect();
    let mut reminded: BTreeMap<Uuid, BTreeMap<ReminderStage, Timestamp>> = BTreeMap::new();
    if ids.is_empty() {
        return Ok(reminded);
    }
    let rows = request_reminders::Entity::find().filter(request_reminders::Column::RequestId.is_in(ids));
    for row in rows.all(&**tx).await? {
        let stage = row.stage.parse().map_err(|_| Error::internal("a stored reminder has an unknown stage"))?;
        let version = u32::try_from(row.version).or_internal()?;
        let key = ReminderStage { policy: TemplateId(row.policy_id), version, stage };
        reminded.entry(row.request_id).or_default().insert(key, row.at);
    }
    Ok(reminded)
}

/// Stores the reminders that were sent since the request was loaded.
pub async fn record(tx: &Tx, before: &Request, after: &Request) -> Result<(), Error> {
    for (reminded, at) in after.reminded.iter().filter(|(reminded, _)| !before.reminded.contains_key(reminded)) {
        let row = request_reminders::ActiveModel {
            request_id: Set(after.id.0),
            policy_id: Set(reminded.policy.0),
            version: Set(i32::try_from(reminded.version).or_internal()?),
            stage: Set(reminded.stage.into_str().to_owned()),
            at: Set(*at),
        };
        request_reminders::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Returns the requests whose reminder check is due, in all organizations, the longest overdue first.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    fetch_ids(tx, select_due(now, limit)).await
}

/// Builds the query for [`due`].
pub fn select_due(now: Timestamp, limit: u64) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::NextReminderAt.lte(now))
        .order_by_asc(requests::Column::NextReminderAt)
        .limit(limit)
}

/// Reschedules a request's reminder check when no reminder was due. The request's version stays the same, because the
/// request itself doesn't change.
pub async fn postpone(tx: &Tx, id: RequestId, until: Timestamp) -> Result<(), Error> {
    requests::Entity::update_many()
        .col_expr(requests::Column::NextReminderAt, Expr::value(until))
        .filter(requests::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

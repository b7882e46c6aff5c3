//! What was told of requests that wait long, and when to look at one next.
//!
//! A request's row keeps the instant from which on something may be due. It is written wherever the request is
//! written, so that nobody has to go through all pending requests to find what is due.

use super::Tx;
use super::entities::{request_reminders, requests};
use super::requests::places;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{OrganizationId, RequestId, TemplateId};
use governance::request::{ReminderStage, Request};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select, Set};
use std::collections::BTreeMap;
use uuid::Uuid;

/// What was told of each of these requests.
pub async fn reminded(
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
        let stage = row.stage.parse().map_err(|()| Error::internal("a stage of reminders"))?;
        let version = u32::try_from(row.version).or_internal()?;
        let key = ReminderStage { policy: TemplateId(row.policy_id), version, stage };
        reminded.entry(row.request_id).or_default().insert(key, row.at);
    }
    Ok(reminded)
}

/// Keeps what was told of a request since it was loaded.
pub async fn record(tx: &Tx, before: &Request, after: &Request) -> Result<(), Error> {
    for (reminded, at) in after.reminded.iter().filter(|(reminded, _)| !before.reminded.contains_key(reminded)) {
        let row = request_reminders::ActiveModel {
            request_id: Set(after.id.0),
            policy_id: Set(reminded.policy.0),
            version: Set(i32::try_from(reminded.version).or_internal()?),
            stage: Set(reminded.stage.key().to_owned()),
            at: Set(*at),
        };
        request_reminders::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Requests of all organizations at which somebody must look, those that wait the longest for it first.
pub async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    places(tx, select_due(now, limit)).await
}

/// What [`due`] looks for.
pub fn select_due(now: Timestamp, limit: u64) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::NextReminderAt.lte(now))
        .order_by_asc(requests::Column::NextReminderAt)
        .limit(limit)
}

/// Looks at a request again at an instant: nothing was due of it. Its version stays as it is, since nothing of the
/// request itself changes.
pub async fn postpone(tx: &Tx, id: RequestId, until: Timestamp) -> Result<(), Error> {
    requests::Entity::update_many()
        .col_expr(requests::Column::NextReminderAt, Expr::value(until))
        .filter(requests::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

//! Stores schedules and their versions.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::schedule_versions::{self as rows, Column as C};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{MemberId, OrganizationId, ScheduleId};
use governance::organization::resources::BoundSchedule;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};

#[derive(Clone, Debug)]
pub struct ScheduleVersionRecord {
    pub content: BoundSchedule,
    pub saved_by: MemberId,
    pub saved_at: Timestamp,
}

pub(in crate::store) fn parse_content(row: &rows::Model) -> Result<BoundSchedule, Error> {
    let environments = row.environments.as_deref().map(json::deserialize).transpose()?.unwrap_or_default();
    Ok(BoundSchedule { environments, ..json::deserialize(&row.content)? })
}

fn record(row: rows::Model) -> Result<ScheduleVersionRecord, Error> {
    Ok(ScheduleVersionRecord {
        content: parse_content(&row)?,
        saved_by: MemberId(row.saved_by),
        saved_at: row.saved_at,
    })
}

/// Loads the current version of each schedule that isn't archived.
pub(in crate::store) async fn current(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<ScheduleVersionRecord>, Error> {
    let query = rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::IsCurrent.eq(true));
    query.all(&**tx).await?.into_iter().map(record).collect()
}

/// Returns up to `limit` versions of a schedule below the version `before`, the newest first.
pub async fn versions(
    tx: &Tx,
    organization: OrganizationId,
    id: ScheduleId,
    before: i32,
    limit: u64,
) -> Result<Vec<ScheduleVersionRecord>, Error> {
    let query = rows::Entity::find()
        .filter(C::ScheduleId.eq(id.0))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Version.lt(before))
        .order_by_desc(C::Version)
        .limit(limit);
    query.all(&**tx).await?.into_iter().map(record).collect()
}

/// Stores a version, which replaces the current one.
pub async fn save(
    tx: &Tx,
    organization: OrganizationId,
    next: &BoundSchedule,
    by: MemberId,
    at: Timestamp,
) -> Result<(), Error> {
    retire(tx, next.id).await?;
    let row = rows::ActiveModel {
        schedule_id: Set(next.id.0),
        version: Set(i32::try_from(next.version).or_internal()?),
        organization_id: Set(organization.0),
        content: Set(json::serialize(next)?),
        is_current: Set(true),
        saved_by: Set(by.0),
        saved_at: Set(at),
        environments: Set(if next.environments.is_empty() { None } else { Some(json::serialize(&next.environments)?) }),
    };
    rows::Entity::insert(row).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Takes a schedule's current version out of effect. Without a newer one, the schedule is archived.
pub async fn retire(tx: &Tx, id: ScheduleId) -> Result<(), Error> {
    let current = rows::Entity::update_many().filter(C::ScheduleId.eq(id.0)).filter(C::IsCurrent.eq(true));
    current.col_expr(C::IsCurrent, Expr::value(false)).exec(&**tx).await?;
    Ok(())
}

//! Stores organizations and their settings.

use super::facts::snapshot;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::organizations;
use crate::{Error, OrInternal};
use governance::break_glass::Limits;
use governance::ids::OrganizationId;
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use governance::wire::directory::OrganizationView;
use governance::{Settings, Timestamp};
use sea_orm::sea_query::{Expr, LockType};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, EntityTrait, ExprTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait, Select, Set,
};

pub async fn has_any(tx: &Tx) -> Result<bool, Error> {
    Ok(organizations::Entity::find().limit(1).count(&**tx).await? > 0)
}

pub async fn list_ids(tx: &Tx) -> Result<Vec<OrganizationId>, Error> {
    let ids = organizations::Entity::find().select_only().column(organizations::Column::Id);
    let ids: Vec<uuid::Uuid> = ids.order_by_asc(organizations::Column::Id).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(OrganizationId).collect())
}

pub async fn is_slug_taken(tx: &Tx, slug: &str) -> Result<bool, Error> {
    Ok(organizations::Entity::find().filter(organizations::Column::Slug.eq(slug)).count(&**tx).await? > 0)
}

pub async fn find_by_slug_or_id(tx: &Tx, text: &str) -> Result<Option<OrganizationId>, Error> {
    use organizations::Column as C;
    let filter = match text.parse::<uuid::Uuid>() {
        Ok(id) => C::Id.eq(id),
        Err(_) => C::Slug.eq(text.to_lowercase()),
    };
    let id = organizations::Entity::find().select_only().column(C::Id).filter(filter);
    Ok(id.into_tuple::<uuid::Uuid>().one(&**tx).await?.map(OrganizationId))
}

/// Inserts an empty organization. Fails with [`Error::Conflict`] if the slug is taken.
pub async fn insert(
    tx: &Tx,
    id: OrganizationId,
    slug: &str,
    name: &str,
    settings: &Settings,
    now: Timestamp,
) -> Result<(), Error> {
    let row = organizations::ActiveModel {
        id: Set(id.0),
        slug: Set(slug.to_owned()),
        name: Set(name.to_owned()),
        timezone: Set(settings.timezone.name().to_owned()),
        request_ttl_seconds: Set(settings.request_ttl.num_seconds()),
        approval_ttl_seconds: Set(settings.approval_ttl.num_seconds()),
        superseding: Set(settings.superseding.into_str().to_owned()),
        request_sequence: Set(0),
        event_sequence: Set(0),
        event_at: Set(None),
        session_shortest_seconds: Set(settings.break_glass.shortest.num_seconds()),
        session_longest_seconds: Set(settings.break_glass.longest.num_seconds()),
        session_pause_seconds: Set(settings.break_glass.pause.num_seconds()),
        sessions_a_month: Set(i32::try_from(settings.break_glass.a_month).or_internal()?),
        review_due_seconds: Set(settings.break_glass.review_due.num_seconds()),
        review_blocks: Set(settings.break_glass.review_blocks),
        session_step_up: Set(settings.break_glass.require_step_up),
        second_factor_required: Set(false),
        created_at: Set(now),
        erased_people: Set(0),
        payload_months: Set(0),
        facts_version: Set(uuid::Uuid::now_v7()),
        people_version: Set(uuid::Uuid::now_v7()),
        resources_version: Set(uuid::Uuid::now_v7()),
        policies_version: Set(uuid::Uuid::now_v7()),
        tokens_version: Set(uuid::Uuid::now_v7()),
        baseline_at: Set(Some(now)),
    };
    row.insert(&**tx).await?;
    tx.evidence().start_history();
    Ok(())
}

/// Returns the sequence number of an organization's newest event.
pub async fn event_sequence(tx: &Tx, id: OrganizationId) -> Result<i64, Error> {
    Ok(snapshot(tx, id).await?.row.event_sequence)
}

/// Returns an organization's id, slug and name.
pub async fn reference(tx: &Tx, id: OrganizationId) -> Result<OrganizationRef, Error> {
    let row = snapshot(tx, id).await?.row;
    Ok(OrganizationRef { id, slug: row.slug.clone(), name: row.name.clone() })
}

pub async fn load_view(tx: &Tx, id: OrganizationId) -> Result<OrganizationView, Error> {
    let row = snapshot(tx, id).await?.row;
    Ok(OrganizationView {
        id: row.id,
        slug: row.slug.clone(),
        name: row.name.clone(),
        timezone: row.timezone.clone(),
        request_ttl_hours: row.request_ttl_seconds / 3600,
        approval_ttl_hours: row.approval_ttl_seconds / 3600,
        superseding: json::parse_variant(&row.superseding)?,
        require_second_factor: row.second_factor_required,
    })
}

pub async fn update(tx: &Tx, id: OrganizationId, name: &str, settings: &Settings) -> Result<(), Error> {
    organizations::Entity::update_many()
        .col_expr(organizations::Column::Name, Expr::value(name))
        .col_expr(organizations::Column::RequestTtlSeconds, Expr::value(settings.request_ttl.num_seconds()))
        .col_expr(organizations::Column::ApprovalTtlSeconds, Expr::value(settings.approval_ttl.num_seconds()))
        .col_expr(organizations::Column::Superseding, Expr::value(settings.superseding.into_str()))
        .filter(organizations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn set_time_zone(tx: &Tx, id: OrganizationId, zone: Tz) -> Result<(), Error> {
    organizations::Entity::update_many()
        .col_expr(organizations::Column::Timezone, Expr::value(zone.name()))
        .filter(organizations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn requires_second_factor(tx: &Tx, id: OrganizationId) -> Result<bool, Error> {
    Ok(snapshot(tx, id).await?.row.second_factor_required)
}

pub async fn set_second_factor_required(tx: &Tx, id: OrganizationId, required: bool) -> Result<(), Error> {
    organizations::Entity::update_many()
        .col_expr(organizations::Column::SecondFactorRequired, Expr::value(required))
        .filter(organizations::Column::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn set_break_glass_limits(tx: &Tx, id: OrganizationId, limits: &Limits) -> Result<(), Error> {
    use organizations::Column as C;
    organizations::Entity::update_many()
        .col_expr(C::SessionShortestSeconds, Expr::value(limits.shortest.num_seconds()))
        .col_expr(C::SessionLongestSeconds, Expr::value(limits.longest.num_seconds()))
        .col_expr(C::SessionPauseSeconds, Expr::value(limits.pause.num_seconds()))
        .col_expr(C::SessionsAMonth, Expr::value(i32::try_from(limits.a_month).or_internal()?))
        .col_expr(C::ReviewDueSeconds, Expr::value(limits.review_due.num_seconds()))
        .col_expr(C::ReviewBlocks, Expr::value(limits.review_blocks))
        .col_expr(C::SessionStepUp, Expr::value(limits.require_step_up))
        .filter(C::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Locks an organization's row until the transaction ends. Other writers then can't change its data or record events.
pub async fn lock(tx: &Tx, id: OrganizationId) -> Result<organizations::Model, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| select_one().lock(LockType::NoKeyUpdate).into_query());
    QUERY.first_model(tx, [id.0.into()]).await?.ok_or(Error::NotFound(t!(errors.organization)))
}

/// Locks every organization, always in the same order.
pub(crate) async fn lock_all(tx: &Tx) -> Result<(), Error> {
    let all = organizations::Entity::find().order_by_asc(organizations::Column::Id);
    all.lock(LockType::NoKeyUpdate).all(&**tx).await?;
    Ok(())
}

pub(in crate::store) async fn load_row(tx: &Tx, id: OrganizationId) -> Result<organizations::Model, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| select_one().into_query());
    QUERY.first_model(tx, [id.0.into()]).await?.ok_or(Error::NotFound(t!(errors.organization)))
}

pub(in crate::store) async fn facts_version(tx: &Tx, id: OrganizationId) -> Result<uuid::Uuid, Error> {
    static QUERY: PreparedQuery =
        PreparedQuery::new(|| select_one().select_only().column(organizations::Column::FactsVersion).into_query());
    let row = QUERY.first_row(tx, [id.0.into()]).await?.ok_or(Error::NotFound(t!(errors.organization)))?;
    Ok(row.try_get_by_index(0)?)
}

fn select_one() -> Select<organizations::Entity> {
    organizations::Entity::find().filter(organizations::Column::Id.into_expr().eq(parameter(1)))
}

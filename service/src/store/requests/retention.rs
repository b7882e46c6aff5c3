//! Stores the retention period of payloads, and purges old payloads.

use crate::store::Tx;
use crate::store::entities::{
    change_summaries, deliveries, events, organizations, payloads, removed_payloads, requests,
};
use crate::store::organization::facts::snapshot;
use crate::{Error, OrInternal};
use governance::ids::{OrganizationId, RequestId};
use governance::wire::privacy::{PayloadRemoved, Retention};
use governance::{StateName, Timestamp};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, Condition, EntityTrait, IntoActiveModel, JoinType, QueryFilter, QueryOrder,
    QuerySelect, QueryTrait,
};
use uuid::Uuid;

pub async fn load_settings(tx: &Tx, organization: OrganizationId) -> Result<Retention, Error> {
    let months = snapshot(tx, organization).await?.row.payload_months;
    Ok(Retention { payload_months: u32::try_from(months).or_internal()? })
}

pub async fn save_settings(tx: &Tx, organization: OrganizationId, retention: Retention) -> Result<(), Error> {
    let months = i32::try_from(retention.payload_months).or_internal()?;
    organizations::Entity::update_many()
        .col_expr(organizations::Column::PayloadMonths, Expr::value(months))
        .filter(organizations::Column::Id.eq(organization.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Returns the id, number and digest of finished requests that were opened before `before` and still have a payload.
pub async fn find_purgeable(
    tx: &Tx,
    organization: OrganizationId,
    before: Timestamp,
    limit: u64,
) -> Result<Vec<(RequestId, i64, String)>, Error> {
    use requests::{Column as C, Entity};
    let finished = StateName::ALL.into_iter().filter(|state| state.is_final()).map(<&str>::from);
    let payload = Entity::belongs_to(payloads::Entity).from(C::Id).to(payloads::Column::RequestId);
    let rows: Vec<(Uuid, i64, String)> = Entity::find()
        .select_only()
        .columns([C::Id, C::Number, C::Digest])
        .join(JoinType::InnerJoin, payload.into())
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in(finished))
        .filter(C::OpenedAt.lt(before))
        // Most requests no longer have a payload, so drive the join from the payloads table.
        .order_by_asc(payloads::Column::RequestId)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, number, digest)| (RequestId(id), number, digest)).collect())
}

/// Returns a request's payload as its stored JSON.
pub async fn payload_json(tx: &Tx, id: RequestId) -> Result<Option<String>, Error> {
    Ok(payloads::Entity::find_by_id(id.0).one(&**tx).await?.map(|row| row.payload))
}

/// Deletes payloads with their summaries and comparisons, and clears the bodies of their requests' webhook deliveries.
/// One that still waits builds its body again. Returns the number of deleted payloads.
pub async fn purge_payloads(tx: &Tx, ids: &[RequestId], after_months: u32, now: Timestamp) -> Result<u64, Error> {
    let ids = || ids.iter().map(|id| id.0);
    let removed = payloads::Entity::delete_many().filter(payloads::Column::RequestId.is_in(ids()));
    let removed = removed.exec(&**tx).await?.rows_affected;
    if removed == 0 {
        return Ok(0);
    }
    // The comparisons with these payloads quote them, and so do the messages about those later requests.
    let quoting = super::comparisons::remove(tx, &Vec::from_iter(ids())).await?;
    change_summaries::Entity::delete_many()
        .filter(change_summaries::Column::RequestId.is_in(ids()))
        .exec(&**tx)
        .await?;
    requests::Entity::update_many()
        .col_expr(requests::Column::Versions, Expr::value(None::<String>))
        .filter(requests::Column::Id.is_in(ids()))
        .exec(&**tx)
        .await?;
    crate::store::cluster_gates::records::delete(tx, &Vec::from_iter(ids().map(RequestId))).await?;
    let after_months = i32::try_from(after_months).or_internal()?;
    let rows = ids().map(|request_id| removed_payloads::Model { request_id, at: now, after_months });
    let keep_existing = OnConflict::column(removed_payloads::Column::RequestId).do_nothing().to_owned();
    removed_payloads::Entity::insert_many(rows.map(|row| row.into_active_model().reset_all()))
        .on_conflict(keep_existing)
        .exec_without_returning(&**tx)
        .await?;
    let request_events = events::Entity::find()
        .select_only()
        .column(events::Column::Id)
        .filter(events::Column::RequestId.is_in(ids().chain(quoting)));
    let about_them = Condition::all().add(deliveries::Column::EventId.in_subquery(request_events.into_query()));
    crate::store::outgoing::deliveries::clear_bodies(tx, about_them).await?;
    Ok(removed)
}

/// Returns when a request's payload was purged, if it was.
pub async fn find_removal(tx: &Tx, id: RequestId) -> Result<Option<PayloadRemoved>, Error> {
    let row = removed_payloads::Entity::find_by_id(id.0).one(&**tx).await?;
    let from_row = |row: removed_payloads::Model| {
        let after_months = u32::try_from(row.after_months).or_internal()?;
        Ok(PayloadRemoved { at: row.at, after_months })
    };
    row.map(from_row).transpose()
}

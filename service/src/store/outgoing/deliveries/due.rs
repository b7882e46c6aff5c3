//! Finds and leases due webhook deliveries.

use super::{C, Delivery, from_row, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::webhooks as hooks;
use crate::store::outgoing::lease;
use governance::Timestamp;
use governance::ids::{DeliveryId, WebhookId};
use sea_orm::sea_query::{Expr, ExprTrait, Query};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;

/// Returns the webhooks of all organizations that have a due delivery, except those in `busy`. A pause holds all but
/// [new tests](new_test).
pub async fn webhooks_with_due(tx: &Tx, now: Timestamp, busy: &[WebhookId]) -> Result<Vec<WebhookId>, Error> {
    let paused = Query::select()
        .column(hooks::Column::Id)
        .from(hooks::Entity)
        .and_where(hooks::Column::PausedUntil.gt(now))
        .take();
    let ids: Vec<Uuid> = rows::Entity::find()
        .select_only()
        .distinct()
        .column(C::WebhookId)
        .filter(lease::is_waiting())
        .filter(C::NextAt.lte(now))
        .filter(C::WebhookId.is_not_in(busy.iter().map(|id| id.0)))
        .filter(C::WebhookId.not_in_subquery(paused).or(is_new_test()))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(WebhookId).collect())
}

/// Returns a webhook's due deliveries: in the order of their creation if `in_order`, else the longest due first.
pub async fn due(
    tx: &Tx,
    webhook: WebhookId,
    in_order: bool,
    now: Timestamp,
    limit: u64,
) -> Result<Vec<DeliveryId>, Error> {
    let due = rows::Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::WebhookId.eq(webhook.0))
        .filter(lease::is_waiting())
        .filter(C::NextAt.lte(now));
    let due = if in_order { due } else { due.order_by_asc(C::NextAt) };
    let ids: Vec<Uuid> = due.order_by_asc(C::Id).limit(limit).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(DeliveryId).collect())
}

/// Returns a test that hasn't been tried yet.
pub async fn new_test(tx: &Tx, webhook: WebhookId) -> Result<Option<DeliveryId>, Error> {
    let waiting = rows::Entity::find().select_only().column(C::Id).filter(lease::is_waiting());
    let id = waiting.filter(C::WebhookId.eq(webhook.0)).filter(is_new_test()).into_tuple().one(&**tx).await?;
    Ok(id.map(DeliveryId))
}

fn is_new_test() -> Expr {
    C::EventId.is_null().and(C::Attempts.eq(0))
}

/// Leases a due delivery until `until`. Returns `None` if another process leased it first.
pub async fn lease(tx: &Tx, id: DeliveryId, now: Timestamp, until: Timestamp) -> Result<Option<Delivery>, Error> {
    let Some(row) = lease::lock_due(tx, rows::Entity::find().filter(is_waiting(id)), now).await?.pop() else {
        return Ok(None);
    };
    lease::lease::<rows::Entity>(tx, &[id.0], until).await?;
    from_row(rows::Model { attempts: row.attempts + 1, ..row }).map(Some)
}

pub async fn postpone(tx: &Tx, id: DeliveryId, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    lease::postpone::<rows::Entity>(tx, is_waiting(id), now, until).await
}

fn is_waiting(id: DeliveryId) -> Expr {
    C::Id.eq(id.0).and(lease::is_waiting())
}

/// Stores the body, so that every attempt sends the same bytes.
pub async fn set_body(tx: &Tx, id: DeliveryId, body: &str) -> Result<(), Error> {
    rows::Entity::update_many().col_expr(C::Body, Expr::value(body)).filter(C::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

//! Updates webhook deliveries: records attempts, cancels, retries and purges.

use super::{C, delivery_attempts, rows};
use crate::store::outgoing::lease;
use crate::store::{Attempted, Tx};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{DeliveryId, WebhookId};
use messages::webhooks::{AttemptView, DeliveryState};
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{
    ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect, UpdateMany,
};

/// Stores the result of attempt `number`. Returns `false` if a later attempt has begun or the delivery isn't waiting.
pub async fn settle(
    tx: &Tx,
    id: DeliveryId,
    number: u32,
    next_step: Attempted,
    now: Timestamp,
    attempt: &AttemptView,
) -> Result<bool, Error> {
    let (state, delivered_at) = match next_step {
        Attempted::Done => (DeliveryState::Delivered, Some(now)),
        Attempted::RetryAt(_) => (DeliveryState::Waiting, None),
        Attempted::GiveUp => (DeliveryState::Dead, None),
    };
    let is_settled = lease::settle::<rows::Entity>(id.0, number, next_step)
        .col_expr(C::State, Expr::value(state.into_str()))
        .col_expr(C::DeliveredAt, Expr::value(delivered_at))
        .filter(C::State.eq(DeliveryState::Waiting.into_str()))
        .exec(&**tx)
        .await?
        .rows_affected
        == 1;
    // Store even a late response, as long as the delivery still exists.
    let has_body = rows::Entity::find_by_id(id.0).select_only().expr(C::Body.is_not_null());
    if let Some(has_body) = has_body.into_tuple::<bool>().one(&**tx).await? {
        let row = delivery_attempts::Model {
            delivery_id: id.0,
            number: to_i32(number)?,
            at: attempt.at,
            status: attempt.status.map(i32::from),
            error: attempt.error.clone(),
            took_ms: to_i32(attempt.took_ms)?,
            // Drop the response if the body was erased during the attempt, because the response can echo the body.
            response: if has_body { attempt.response.clone() } else { String::new() },
        };
        row.into_active_model().insert(&**tx).await?;
    }
    Ok(is_settled)
}

fn to_i32(number: u32) -> Result<i32, Error> {
    i32::try_from(number).or_internal()
}

/// Cancels all waiting deliveries of a webhook.
pub async fn cancel(tx: &Tx, webhook: WebhookId) -> Result<(), Error> {
    cancellation().filter(C::WebhookId.eq(webhook.0)).exec(&**tx).await?;
    Ok(())
}

/// Cancels a delivery that was just leased, so its attempt doesn't count.
pub async fn cancel_leased(tx: &Tx, id: DeliveryId) -> Result<(), Error> {
    cancellation().col_expr(C::Attempts, Expr::col(C::Attempts).sub(1)).filter(C::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

/// Deletes a delivery that was never attempted.
pub async fn delete(tx: &Tx, id: DeliveryId) -> Result<(), Error> {
    rows::Entity::delete_by_id(id.0).exec(&**tx).await?;
    Ok(())
}

fn cancellation() -> UpdateMany<rows::Entity> {
    rows::Entity::update_many()
        .col_expr(C::State, Expr::value(DeliveryState::Cancelled.into_str()))
        .col_expr(C::NextAt, Expr::value(None::<Timestamp>))
        .filter(C::State.eq(DeliveryState::Waiting.into_str()))
}

/// Requeues all of a webhook's dead (given up) deliveries. If `only` is set, requeues just that delivery instead, in
/// any state but waiting. Returns the number of requeued deliveries.
pub async fn retry(tx: &Tx, webhook: WebhookId, only: Option<DeliveryId>, now: Timestamp) -> Result<u64, Error> {
    let ended = match only {
        Some(id) => C::Id.eq(id.0).and(C::State.ne(DeliveryState::Waiting.into_str())),
        None => C::State.eq(DeliveryState::Dead.into_str()),
    };
    let result = rows::Entity::update_many()
        .col_expr(C::State, Expr::value(DeliveryState::Waiting.into_str()))
        .col_expr(C::NextAt, Expr::value(now))
        .col_expr(C::Forgiven, Expr::col(C::Attempts))
        .filter(C::WebhookId.eq(webhook.0))
        .filter(ended)
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected)
}

/// Counts a webhook's dead deliveries since its last successful one, up to `limit`.
pub async fn count_consecutive_dead(tx: &Tx, webhook: WebhookId, limit: u64) -> Result<u64, Error> {
    let ended: Vec<String> = rows::Entity::find()
        .select_only()
        .column(C::State)
        .filter(C::WebhookId.eq(webhook.0))
        .filter(C::State.is_in([DeliveryState::Dead.into_str(), DeliveryState::Delivered.into_str()]))
        .order_by_desc(C::Id)
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    let dead = ended.iter().take_while(|state| *state == DeliveryState::Dead.into_str()).count();
    u64::try_from(dead).or_internal()
}

/// Deletes up to `limit` finished deliveries that were created before `before`, and returns how many.
pub async fn purge(tx: &Tx, before: Timestamp, limit: u64) -> Result<u64, Error> {
    let done = [DeliveryState::Delivered, DeliveryState::Cancelled, DeliveryState::Dead].map(<&str>::from);
    lease::purge(tx, rows::Entity::find().filter(C::State.is_in(done)).filter(C::CreatedAt.lt(before)), limit).await
}

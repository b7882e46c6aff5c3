//! The SQL that all outbox tables share. Each has the columns `id`, `attempts` and `next_at`.
//!
//! A row is due once `next_at` has passed. A worker leases it by setting `next_at` to the lease's end and counting the
//! attempt. The attempt's number identifies the lease, so an expired lease can't overwrite the result of a newer one.

use crate::Error;
use crate::store::Tx;
use governance::Timestamp;
use messages::{mail, outgoing};
use sea_orm::sea_query::{Expr, ExprTrait, IntoCondition, LockBehavior, LockType};
use sea_orm::{EntityTrait, QueryFilter, QuerySelect, Select, UpdateMany};
use uuid::Uuid;

/// The next step for a row after an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempted {
    Done,
    RetryAt(Timestamp),
    GiveUp,
}

impl From<mail::NextMailStep> for Attempted {
    fn from(next: mail::NextMailStep) -> Self {
        match next {
            mail::NextMailStep::Done => Self::Done,
            mail::NextMailStep::RetryAt(at) => Self::RetryAt(at),
            mail::NextMailStep::GiveUp => Self::GiveUp,
        }
    }
}

impl From<outgoing::NextDeliveryStep> for Attempted {
    fn from(next: outgoing::NextDeliveryStep) -> Self {
        match next {
            outgoing::NextDeliveryStep::Done => Self::Done,
            outgoing::NextDeliveryStep::RetryAt(at) => Self::RetryAt(at),
            outgoing::NextDeliveryStep::GiveUp | outgoing::NextDeliveryStep::Disable => Self::GiveUp,
        }
    }
}

/// Matches waiting mails and deliveries. SQLite uses their partial indexes only if the state is no parameter.
pub(super) fn is_waiting() -> Expr {
    Expr::cust("state = 'waiting'")
}

pub(in crate::store) fn is_due(now: Timestamp) -> Expr {
    Expr::col("next_at").lte(now)
}

/// Matches the row as long as no later attempt has leased it.
pub(in crate::store) fn is_leased_by(id: Uuid, attempt: u32) -> Expr {
    Expr::col("id").eq(id).and(Expr::col("attempts").eq(i64::from(attempt)))
}

/// Locks the due rows among `rows`, and skips any that another process has locked.
pub(in crate::store) async fn lock_due<E: EntityTrait>(
    tx: &Tx,
    rows: Select<E>,
    now: Timestamp,
) -> Result<Vec<E::Model>, Error> {
    Ok(rows.filter(is_due(now)).lock_with_behavior(LockType::Update, LockBehavior::SkipLocked).all(&**tx).await?)
}

/// Leases these locked rows until `until`, and counts the attempt.
pub(in crate::store) async fn lease<E: EntityTrait>(tx: &Tx, ids: &[Uuid], until: Timestamp) -> Result<(), Error> {
    lease_statement::<E>(ids, until).exec(&**tx).await?;
    Ok(())
}

pub(in crate::store) fn lease_statement<E: EntityTrait>(ids: &[Uuid], until: Timestamp) -> UpdateMany<E> {
    let update = E::update_many().col_expr("attempts", Expr::col("attempts").add(1));
    update.col_expr("next_at", until.into()).filter(Expr::col("id").is_in(ids.iter().copied()))
}

/// Delays the due rows among `rows` until `until`, without counting an attempt.
pub(in crate::store) async fn postpone<E: EntityTrait>(
    tx: &Tx,
    rows: impl IntoCondition,
    now: Timestamp,
    until: Timestamp,
) -> Result<(), Error> {
    E::update_many().col_expr("next_at", until.into()).filter(rows).filter(is_due(now)).exec(&**tx).await?;
    Ok(())
}

/// Builds the update that ends a lease. The caller adds the columns that only its table has.
pub(in crate::store) fn settle<E: EntityTrait>(id: Uuid, attempt: u32, next_step: Attempted) -> UpdateMany<E> {
    let next_at = if let Attempted::RetryAt(at) = next_step { Some(at) } else { None };
    E::update_many().col_expr("next_at", Expr::value(next_at)).filter(is_leased_by(id, attempt))
}

/// Deletes up to `limit` of these rows, and returns how many.
pub(in crate::store) async fn purge<E: EntityTrait>(tx: &Tx, rows: Select<E>, limit: u64) -> Result<u64, Error> {
    let ids: Vec<Uuid> = rows.select_only().expr(Expr::col("id")).limit(limit).into_tuple().all(&**tx).await?;
    Ok(E::delete_many().filter(Expr::col("id").is_in(ids)).exec(&**tx).await?.rows_affected)
}

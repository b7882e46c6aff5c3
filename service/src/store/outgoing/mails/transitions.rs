//! Changes the state of queued mails, and purges old ones.

use super::{C, DROPPED, FAILED, SENT, WAITING, rows};
use crate::Error;
use crate::store::outgoing::lease;
use crate::store::{Attempted, Tx};
use governance::Timestamp;
use governance::ids::OrganizationId;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter};
use uuid::Uuid;

/// Stores the result of attempt `number`, unless a later attempt has begun.
pub async fn settle(
    tx: &Tx,
    id: Uuid,
    number: u32,
    next_step: Attempted,
    now: Timestamp,
    error: Option<&str>,
) -> Result<(), Error> {
    let (state, sent_at) = match next_step {
        Attempted::Done => (SENT, Some(now)),
        Attempted::RetryAt(_) => (WAITING, None),
        Attempted::GiveUp => (FAILED, None),
    };
    lease::settle::<rows::Entity>(id, number, next_step)
        .col_expr(C::State, Expr::value(state))
        .col_expr(C::SentAt, Expr::value(sent_at))
        .col_expr(C::LastError, Expr::value(error.map(str::to_owned)))
        .filter(C::State.eq(WAITING))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Marks waiting mails as failed if they were due before `before`.
pub async fn fail_overdue(tx: &Tx, before: Timestamp) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::State, Expr::value(FAILED))
        .col_expr(C::NextAt, Expr::value(None::<Timestamp>))
        .col_expr(C::LastError, Expr::value(t!(webhooks.mail_too_late)))
        .filter(C::State.eq(WAITING))
        .filter(C::NextAt.lt(before))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Drops mails that are no longer needed.
pub async fn discard(tx: &Tx, ids: &[Uuid]) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::State, Expr::value(DROPPED))
        .col_expr(C::NextAt, Expr::value(None::<Timestamp>))
        .filter(C::Id.is_in(ids.iter().copied()))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Requeues an organization's failed mails, or only `mail_id`, and resets their attempts. Returns the number of
/// requeued mails.
pub async fn retry(tx: &Tx, organization: OrganizationId, mail_id: Option<Uuid>, now: Timestamp) -> Result<u64, Error> {
    let id_filter = mail_id.map_or_else(Condition::all, |id| Condition::all().add(C::Id.eq(id)));
    let result = rows::Entity::update_many()
        .col_expr(C::State, Expr::value(WAITING))
        .col_expr(C::Attempts, Expr::value(0))
        .col_expr(C::NextAt, Expr::value(now))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.eq(FAILED))
        .filter(id_filter)
        .exec(&**tx)
        .await?;
    Ok(result.rows_affected)
}

/// Deletes up to `limit` finished mails that were created before `before`, and returns the number deleted.
pub async fn purge(tx: &Tx, before: Timestamp, limit: u64) -> Result<u64, Error> {
    let finished = rows::Entity::find().filter(C::State.is_in([SENT, DROPPED, FAILED]));
    lease::purge(tx, finished.filter(C::CreatedAt.lt(before)), limit).await
}

//! Finds each outbox's oldest message: since when it's due, and since when it's unsent.

use super::lease;
use crate::Error;
use crate::store::Tx;
use crate::store::entities::{
    account_mails, claims, deliveries, executions, mails, request_jobs, slack_messages, webhooks,
};
use governance::Timestamp;
use governance::delivery::execution::ExecutionState;
use sea_orm::sea_query::{Expr, ExprTrait, Func, Order};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select};

async fn oldest<E: EntityTrait>(tx: &Tx, rows: Select<E>, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    let due = rows.select_only().expr(Expr::col("next_at")).filter(lease::is_due(now));
    Ok(due.order_by(Expr::col("next_at"), Order::Asc).into_tuple().one(&**tx).await?)
}

/// Leaves out the webhooks whose receivers have asked for a pause, or have failed.
pub(crate) async fn oldest_delivery(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    let paused = webhooks::Entity::find().select_only().column(webhooks::Column::Id);
    let paused = paused.filter(webhooks::Column::PausedUntil.gt(now)).into_query();
    let waiting = deliveries::Entity::find().filter(lease::is_waiting());
    oldest(tx, waiting.filter(deliveries::Column::WebhookId.not_in_subquery(paused)), now).await
}

pub(crate) async fn oldest_execution(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    oldest(tx, executions::Entity::find(), now).await
}

pub(crate) async fn oldest_mail(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    oldest(tx, mails::Entity::find().filter(lease::is_waiting()), now).await
}

pub(crate) async fn oldest_account_mail(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    oldest(tx, account_mails::Entity::find(), now).await
}

pub(crate) async fn oldest_slack_message(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    oldest(tx, slack_messages::Entity::find(), now).await
}

pub(crate) async fn oldest_rerun(tx: &Tx, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    oldest(tx, request_jobs::Entity::find(), now).await
}

async fn earliest<E: EntityTrait>(tx: &Tx, rows: Select<E>) -> Result<Option<Timestamp>, Error> {
    earliest_in(tx, rows, "created_at").await
}

async fn earliest_in<E: EntityTrait>(
    tx: &Tx,
    rows: Select<E>,
    column: &'static str,
) -> Result<Option<Timestamp>, Error> {
    let query = rows.select_only().expr(Func::min(Expr::col(column)));
    Ok(query.into_tuple::<Option<Timestamp>>().one(&**tx).await?.flatten())
}

/// The creation of each outbox's oldest message that is still to be sent, also if it waits for a retry.
pub(crate) struct OldestUnsent {
    pub delivery: Option<Timestamp>,
    pub execution: Option<Timestamp>,
    pub mail: Option<Timestamp>,
    pub account_mail: Option<Timestamp>,
    pub slack_message: Option<Timestamp>,
}

pub(crate) async fn oldest_unsent(tx: &Tx) -> Result<OldestUnsent, Error> {
    let has_next_attempt = || Expr::col("next_at").gt(Timestamp::UNIX_EPOCH);
    // Until its claim, a request waits by the rules.
    let claimed = executions::Entity::find().filter(executions::Column::State.eq(ExecutionState::Sent.into_str()));
    let claimed = claimed.filter(has_next_attempt()).select_only().column(executions::Column::RequestId).into_query();
    let claims = claims::Entity::find().filter(claims::Column::RequestId.in_subquery(claimed));
    Ok(OldestUnsent {
        delivery: earliest(tx, deliveries::Entity::find().filter(lease::is_waiting())).await?,
        execution: earliest_in(tx, claims, "claimed_at").await?,
        mail: earliest(tx, mails::Entity::find().filter(lease::is_waiting())).await?,
        account_mail: earliest(tx, account_mails::Entity::find()).await?,
        slack_message: earliest(tx, slack_messages::Entity::find().filter(has_next_attempt())).await?,
    })
}

//! Notifies a requester, once, that their pending request asks no one.

use super::{NotificationCause, RequestKey, members_who_muted, notified_approvers, upsert};
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::notifications::{Column, Entity};
use governance::delivery::audience::Attention;
use governance::event::NotificationKind;
use governance::ids::MemberId;
use governance::{Facts, Request, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter};
use std::collections::BTreeSet;

/// No policy escalates to the requester. So nothing replaces this row, and it also records that they were notified.
const KIND: NotificationKind = NotificationKind::Escalated;

pub(crate) async fn notify_if_unasked(
    tx: &Tx,
    key: RequestKey,
    request: &Request,
    asked: &BTreeSet<MemberId>,
    muted: &BTreeSet<MemberId>,
    facts: &Facts,
    at: Timestamp,
) -> Result<(), Error> {
    let Some(reason) = request.why_unasked(asked, muted, facts, at) else { return Ok(()) };
    if members_who_muted(tx, key.organization, KIND).await?.contains(&request.requester) {
        return Ok(());
    }
    // An approver can have turned notifications off after getting this one.
    let notified = notified_approvers(tx, [request.id]).await?;
    if notified.values().flatten().any(|member| asked.contains(member)) {
        return Ok(());
    }
    let row = Condition::all()
        .add(Column::RequestId.eq(request.id.0))
        .add(Column::MemberId.eq(request.requester.0))
        .add(Column::Kind.eq(KIND.into_str()));
    if Entity::find().filter(row.clone()).one(&**tx).await?.is_some() {
        return Ok(());
    }
    upsert(tx, key, KIND, [(request.requester, Attention::Sent)], NotificationCause { event: None, at }).await?;
    let explain = Entity::update_many().col_expr(Column::Unasked, Expr::value(json::serialize(&reason)?)).filter(row);
    Ok(tx.write_later(explain).await?)
}

//! Adds mails to the outbox.

use super::{C, WAITING, rows};
use crate::Error;
use crate::store::entities::unmailed_notifications as unmailed;
use crate::store::organization::facts::{OptOuts, group_opt_outs, snapshot};
use crate::store::outgoing::notifications::{NotificationCause, RequestKey};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::Timestamp;
use governance::event::NotificationKind;
use governance::ids::{EventId, MemberId, OrganizationId};
use messages::mail::{DEBOUNCE_DELAY, MailPurpose};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter};
use std::collections::BTreeSet;
use uuid::Uuid;

fn new_row(organization: OrganizationId, member: MemberId, occasion: MailPurpose, at: Timestamp) -> rows::Model {
    rows::Model {
        id: Uuid::now_v7(),
        organization_id: organization.0,
        member_id: member.0,
        request_id: None,
        event_id: None,
        occasion: occasion.key().to_owned(),
        state: WAITING.to_owned(),
        attempts: 0,
        created_at: at,
        next_at: Some(at),
        sent_at: None,
        last_error: None,
    }
}

async fn insert(tx: &Tx, rows: &[rows::Model]) -> Result<(), Error> {
    for rows in rows.chunks(MAX_ROWS_PER_STATEMENT) {
        let rows = rows.iter().cloned().map(|row| row.into_active_model().reset_all());
        rows::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Queues a delayed email about a request for each recipient who hasn't opted out. The email replaces any queued one of
/// the same kind, which it makes obsolete.
pub(in crate::store) async fn enqueue_notification(
    tx: &Tx,
    request_key: RequestKey,
    kind: NotificationKind,
    recipients: BTreeSet<MemberId>,
    cause: NotificationCause,
) -> Result<(), Error> {
    if !tx.is_mail_enabled() || recipients.is_empty() {
        return Ok(());
    }
    let occasion = MailPurpose::Notification(kind);
    delete_queued(tx, request_key, occasion, &recipients).await?;
    let facts = snapshot(tx, request_key.organization).await?.facts;
    let opted_out = facts.email_opt_outs.get(&kind).cloned().unwrap_or_default();
    let row = |member: &MemberId| rows::Model {
        request_id: Some(request_key.request.0),
        event_id: cause.event.map(|id| id.0),
        next_at: Some(cause.at + DEBOUNCE_DELAY),
        ..new_row(request_key.organization, *member, occasion, cause.at)
    };
    insert(tx, &recipients.difference(&opted_out).map(row).collect::<Vec<_>>()).await
}

async fn delete_queued(
    tx: &Tx,
    request_key: RequestKey,
    occasion: MailPurpose,
    members: &BTreeSet<MemberId>,
) -> Result<(), Error> {
    let members: Vec<Uuid> = members.iter().map(|member| member.0).collect();
    for members in members.chunks(MAX_ROWS_PER_STATEMENT) {
        rows::Entity::delete_many()
            .filter(C::RequestId.eq(request_key.request.0))
            .filter(C::Occasion.eq(occasion.key()))
            .filter(C::State.eq(WAITING))
            .filter(C::MemberId.is_in(members.iter().copied()))
            .exec(&**tx)
            .await?;
    }
    Ok(())
}

/// Loads the members who opted out of email, by notification kind.
pub(in crate::store) async fn load_email_opt_outs(tx: &Tx, organization: OrganizationId) -> Result<OptOuts, Error> {
    let rows = unmailed::Entity::find().filter(unmailed::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    Ok(group_opt_outs(rows.into_iter().map(|row| (row.member_id, row.kind))))
}

/// Queues an alert email for each pair of member and event. Alerts are due immediately, and ignore opt-outs.
pub(in crate::store) async fn enqueue_alerts(
    tx: &Tx,
    organization: OrganizationId,
    alerts: &[(MemberId, EventId, Timestamp)],
) -> Result<(), Error> {
    if !tx.is_mail_enabled() {
        return Ok(());
    }
    let row = |(member, event, at): &(MemberId, EventId, Timestamp)| rows::Model {
        event_id: Some(event.0),
        ..new_row(organization, *member, MailPurpose::Alert, *at)
    };
    insert(tx, &alerts.iter().map(row).collect::<Vec<_>>()).await
}

pub async fn enqueue_test(
    tx: &Tx,
    organization: OrganizationId,
    recipient: MemberId,
    at: Timestamp,
) -> Result<(), Error> {
    insert(tx, &[new_row(organization, recipient, MailPurpose::Test, at)]).await
}

//! Adds mails to the outbox.

use super::{C, SENT, WAITING, rows};
use crate::Error;
use crate::store::entities::unmailed_notifications as unmailed;
use crate::store::facts::{OptOuts, opt_outs, snapshot};
use crate::store::notifications::{About, By};
use crate::store::{CHUNK, Tx};
use governance::Timestamp;
use governance::event::NotificationKind;
use governance::ids::{EventId, MemberId, OrganizationId};
use messages::mail::{Occasion, SETTLES};
use sea_orm::{ActiveModelTrait, ColumnTrait, Condition, EntityTrait, IntoActiveModel, QueryFilter, QuerySelect};
use std::collections::BTreeSet;
use uuid::Uuid;

fn waiting(organization: OrganizationId, member: MemberId, occasion: Occasion, at: Timestamp) -> rows::Model {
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
    for rows in rows.chunks(CHUNK) {
        let rows = rows.iter().cloned().map(|row| row.into_active_model().reset_all());
        rows::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Queues a delayed email about a request for each recipient who hasn't opted out. The email replaces any queued one of
/// the same kind, which it makes obsolete.
pub(in crate::store) async fn enqueue_news(
    tx: &Tx,
    about: About,
    kind: NotificationKind,
    to: BTreeSet<MemberId>,
    by: By,
) -> Result<(), Error> {
    if !tx.mails() || to.is_empty() {
        return Ok(());
    }
    // An email with the result makes the "handled" email unnecessary.
    let replaced: &[Occasion] = match kind {
        NotificationKind::Decided | NotificationKind::Lapsed => &[Occasion::News(kind), Occasion::Handled],
        _ => &[Occasion::News(kind)],
    };
    replace(tx, about, replaced, &to).await?;
    put(tx, about, Occasion::News(kind), to, by).await
}

/// Queues a "handled" email for the members who were emailed that the request is waiting or escalated, except
/// `excluded`. An email that is being sent counts as sent.
pub(in crate::store) async fn enqueue_handled(
    tx: &Tx,
    about: About,
    but: &BTreeSet<MemberId>,
    by: By,
) -> Result<(), Error> {
    if !tx.mails() {
        return Ok(());
    }
    let asking = [NotificationKind::Waiting, NotificationKind::Escalated];
    let begun = Condition::all().add(C::State.eq(WAITING)).add(C::Attempts.gt(0));
    let told: Vec<Uuid> = rows::Entity::find()
        .select_only()
        .column(C::MemberId)
        .distinct()
        .filter(C::RequestId.eq(about.request.0))
        .filter(C::Occasion.is_in(asking.map(|kind| Occasion::News(kind).key())))
        .filter(Condition::any().add(C::State.eq(SENT)).add(begun))
        .into_tuple()
        .all(&**tx)
        .await?;
    let to = told.into_iter().map(MemberId).filter(|member| !but.contains(member)).collect();
    replace(tx, about, &[Occasion::Handled], &to).await?;
    put(tx, about, Occasion::Handled, to, by).await
}

async fn put(tx: &Tx, about: About, occasion: Occasion, to: BTreeSet<MemberId>, by: By) -> Result<(), Error> {
    let opted_out = match occasion.kind() {
        Some(kind) => snapshot(tx, about.organization).await?.facts.unmailed.get(&kind).cloned().unwrap_or_default(),
        None => BTreeSet::new(),
    };
    let row = |member: &MemberId| rows::Model {
        request_id: Some(about.request.0),
        event_id: by.event.map(|id| id.0),
        next_at: Some(by.at + SETTLES),
        ..waiting(about.organization, *member, occasion, by.at)
    };
    insert(tx, &to.difference(&opted_out).map(row).collect::<Vec<_>>()).await
}

async fn replace(tx: &Tx, about: About, occasions: &[Occasion], of: &BTreeSet<MemberId>) -> Result<(), Error> {
    let of: Vec<Uuid> = of.iter().map(|member| member.0).collect();
    for of in of.chunks(CHUNK) {
        rows::Entity::delete_many()
            .filter(C::RequestId.eq(about.request.0))
            .filter(C::Occasion.is_in(occasions.iter().map(|occasion| occasion.key())))
            .filter(C::State.eq(WAITING))
            .filter(C::MemberId.is_in(of.iter().copied()))
            .exec(&**tx)
            .await?;
    }
    Ok(())
}

/// Loads the members who opted out of email, by notification kind.
pub(in crate::store) async fn read_unmailed(tx: &Tx, organization: OrganizationId) -> Result<OptOuts, Error> {
    let rows = unmailed::Entity::find().filter(unmailed::Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    Ok(opt_outs(rows.into_iter().map(|row| (row.member_id, row.kind))))
}

/// Queues an alert email for each pair of member and event. Alerts are due immediately, and ignore opt-outs.
pub(in crate::store) async fn enqueue_alerts(
    tx: &Tx,
    organization: OrganizationId,
    alerts: &[(MemberId, EventId, Timestamp)],
) -> Result<(), Error> {
    if !tx.mails() {
        return Ok(());
    }
    let row = |(member, event, at): &(MemberId, EventId, Timestamp)| rows::Model {
        event_id: Some(event.0),
        ..waiting(organization, *member, Occasion::Alert, *at)
    };
    insert(tx, &alerts.iter().map(row).collect::<Vec<_>>()).await
}

pub async fn enqueue_test(tx: &Tx, organization: OrganizationId, to: MemberId, at: Timestamp) -> Result<(), Error> {
    insert(tx, &[waiting(organization, to, Occasion::Test, at)]).await
}

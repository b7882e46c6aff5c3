//! Queues direct messages and their updates. Nothing is queued for an organization without Slack.

use super::messages::{PendingLink, Purpose};
use crate::Error;
use crate::store::database::json;
use crate::store::entities::{requests, slack_messages as rows};
use crate::store::organization::facts::snapshot;
use crate::store::outgoing::notifications::{NotificationCause, RequestKey};
use crate::store::requests::superseding;
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::NotificationKind;
use governance::ids::{EnvironmentId, EventId, MemberId, OrganizationId};
use governance::request::{Request, StateName};
use rows::Column as C;
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QuerySelect, QueryTrait};
use std::collections::BTreeSet;
use uuid::Builder;

/// Spreads lookups out, so that they leave part of Slack's 50 a minute to messages.
const LOOKUP_INTERVAL: TimeDelta = TimeDelta::seconds(2);

async fn has_slack(tx: &Tx, organization: OrganizationId) -> Result<bool, Error> {
    Ok(snapshot(tx, organization).await?.facts.has_slack)
}

fn new_row(organization: OrganizationId, member: MemberId, purpose: Purpose, at: Timestamp) -> rows::Model {
    rows::Model {
        // Buttons carry the ID, which must not be guessable.
        id: Builder::from_random_bytes(rand::random()).into_uuid(),
        organization_id: organization.0,
        member_id: member.0,
        purpose: purpose.key().to_owned(),
        created_at: at,
        next_at: Some(at),
        ..rows::Model::default()
    }
}

async fn insert(tx: &Tx, rows: impl IntoIterator<Item = rows::Model>) -> Result<(), Error> {
    let rows: Vec<_> = rows.into_iter().map(|row| row.into_active_model().reset_all()).collect();
    for rows in rows.chunks(MAX_ROWS_PER_STATEMENT) {
        rows::Entity::insert_many(rows.to_vec()).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Queues a message about a request for each recipient. It replaces their message of the same kind that is neither
/// posted nor on its way, which is the case if all its attempts have failed.
pub(in crate::store) async fn notification(
    tx: &Tx,
    key: RequestKey,
    kind: NotificationKind,
    recipients: &BTreeSet<MemberId>,
    cause: NotificationCause,
) -> Result<(), Error> {
    if recipients.is_empty() || !has_slack(tx, key.organization).await? {
        return Ok(());
    }
    let ids: Vec<_> = recipients.iter().map(|member| member.0).collect();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        rows::Entity::delete_many()
            .filter(C::RequestId.eq(key.request.0))
            .filter(C::Purpose.eq(kind.into_str()))
            .filter(C::Ts.is_null())
            .filter(C::Attempts.into_expr().equals(C::Failures))
            .filter(C::MemberId.is_in(ids.iter().copied()))
            .exec(&**tx)
            .await?;
    }
    let row = |member: &MemberId| rows::Model {
        request_id: Some(key.request.0),
        event_id: cause.event.map(|id| id.0),
        is_live: !matches!(kind, NotificationKind::Commented | NotificationKind::Lapsed),
        ..new_row(key.organization, *member, Purpose::Notification(kind), cause.at)
    };
    insert(tx, recipients.iter().map(row)).await
}

pub(in crate::store) async fn alerts(
    tx: &Tx,
    organization: OrganizationId,
    alerts: &[(MemberId, EventId, Timestamp)],
) -> Result<(), Error> {
    if alerts.is_empty() || !has_slack(tx, organization).await? {
        return Ok(());
    }
    let row = |(member, event, at): &(MemberId, EventId, Timestamp)| rows::Model {
        event_id: Some(event.0),
        ..new_row(organization, *member, Purpose::Alert, *at)
    };
    insert(tx, alerts.iter().map(row)).await
}

pub async fn test(tx: &Tx, organization: OrganizationId, member: MemberId, now: Timestamp) -> Result<(), Error> {
    insert(tx, [new_row(organization, member, Purpose::Test, now)]).await
}

pub async fn link(
    tx: &Tx,
    organization: OrganizationId,
    member: MemberId,
    address: String,
    now: Timestamp,
) -> Result<(), Error> {
    let link = Some(json::serialize(&PendingLink { address, ..PendingLink::default() })?);
    insert(tx, [rows::Model { link, ..new_row(organization, member, Purpose::Link, now) }]).await
}

/// Replaces the organization's waiting lookups with one for each of these members.
pub async fn lookups(tx: &Tx, organization: OrganizationId, members: &[MemberId], now: Timestamp) -> Result<(), Error> {
    let waiting = rows::Entity::delete_many().filter(C::Purpose.eq(Purpose::Lookup.key()));
    waiting.filter(C::OrganizationId.eq(organization.0)).exec(&**tx).await?;
    let row = |(member, position): (&MemberId, i32)| {
        new_row(organization, *member, Purpose::Lookup, now + LOOKUP_INTERVAL * position)
    };
    insert(tx, members.iter().zip(0..).map(row)).await
}

/// Updates every copy of a request's messages.
pub(crate) async fn updates_of_request(tx: &Tx, key: RequestKey, at: Timestamp) -> Result<(), Error> {
    if has_slack(tx, key.organization).await? { updates(tx, C::RequestId.eq(key.request.0), at).await } else { Ok(()) }
}

/// Updates the messages of a request that has changed. If it was closed without a result, it no longer replaces older
/// requests, so theirs are updated, too.
pub(in crate::store) async fn updates_after_change(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    at: Timestamp,
) -> Result<(), Error> {
    updates_of_request(tx, RequestKey { organization, request: request.id }, at).await?;
    if let Some(environment) = request.target.environment.filter(|_| request.is_release())
        && matches!(
            request.state.name(),
            StateName::Executing | StateName::Succeeded | StateName::Failed | StateName::Rejected
        )
    {
        updates_in_environments(tx, organization, &[environment], at).await?;
    }
    let overtakes_own_action = !request.is_release() && request.overtaken_key().is_some();
    if let Some(key) = request.supersede_key()
        && (overtakes_own_action || !request.state.name().can_supersede())
        && has_slack(tx, organization).await?
    {
        let older = superseding::select_pending(organization, key, at);
        updates(tx, C::RequestId.in_subquery(older.select_only().column(requests::Column::Id).into_query()), at)
            .await?;
    }
    Ok(())
}

/// Updates the messages of pending requests, because those of releases name what has happened since their base.
pub(in crate::store) async fn updates_in_environments(
    tx: &Tx,
    organization: OrganizationId,
    environments: &[EnvironmentId],
    at: Timestamp,
) -> Result<(), Error> {
    if !has_slack(tx, organization).await? {
        return Ok(());
    }
    let pending = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::State.eq(StateName::Pending.into_str()))
        // `COALESCE` keeps the database from using the index of the environment's whole past.
        .filter(Expr::cust("COALESCE(environment_id, environment_id)").is_in(environments.iter().map(|id| id.0)));
    updates(tx, C::RequestId.in_subquery(pending.into_query()), at).await
}

/// Updates a member's messages about open requests.
pub async fn updates_of_member(tx: &Tx, member: MemberId, at: Timestamp) -> Result<(), Error> {
    updates(tx, C::MemberId.eq(member.0), at).await
}

/// Keeps the time of a leased or failing message, so that it's never sent twice at once.
async fn updates(tx: &Tx, filter: Expr, at: Timestamp) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::IsStale, true.into())
        .col_expr(C::NextAt, Func::coalesce([Expr::col(C::NextAt), Expr::value(at)]).into())
        .filter(filter)
        .filter(C::IsLive.eq(true))
        .exec(&**tx)
        .await?;
    Ok(())
}

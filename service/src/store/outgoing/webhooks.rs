//! Stores webhooks. Their secrets are stored unhashed, because signing needs the original value.

use super::signing::SigningSecrets;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{deliveries, webhooks};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{OrganizationId, WebhookId};
use messages::outgoing::{CdEventsVersion, Chat, Endpoint, EventFilter, Format, TargetFilter};
use messages::webhooks::DeliveryState;
use sea_orm::sea_query::{Expr, LockBehavior, LockType};
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};
use std::collections::BTreeMap;
use webhooks::Column as C;

#[derive(Clone, Debug)]
pub struct Webhook {
    pub id: WebhookId,
    pub organization: OrganizationId,
    pub name: String,
    pub format: Format,
    pub url: String,
    pub events: EventFilter,
    pub secrets: SigningSecrets,
    pub enabled: bool,
    /// The reason, if Countersign itself disabled the webhook.
    pub disabled_because: Option<String>,
    pub created_at: Timestamp,
    /// The time until which nothing is sent to the webhook.
    pub paused_until: Option<Timestamp>,
    pub cdevents: CdEventsVersion,
    pub chat: Chat,
    pub targets: TargetFilter,
}

/// The parts of an enabled webhook that decide which events it gets.
#[derive(Clone, Debug)]
pub(in crate::store) struct Subscription {
    pub webhook: WebhookId,
    pub format: Format,
    pub events: EventFilter,
    pub targets: TargetFilter,
}

fn parse_targets(stored: Option<&str>) -> Result<TargetFilter, Error> {
    Ok(stored.map(json::deserialize).transpose()?.unwrap_or_default())
}

impl Webhook {
    /// Returns the chat application that receives the webhook's messages.
    pub fn chat_app(&self) -> Result<Chat, Error> {
        self.url.parse().map(|url: Endpoint| self.chat.resolve(&url)).or_internal()
    }

    /// Returns the URL to show to users. For a chat webhook, that's only the host, because the rest is a secret.
    pub fn display_url(&self) -> String {
        match self.format {
            Format::Standard => self.url.clone(),
            Format::Slack | Format::Teams => self.url.parse::<Endpoint>().map(|url| url.masked()).unwrap_or_default(),
        }
    }
}

fn from_row(tx: &Tx, row: webhooks::Model) -> Result<Webhook, Error> {
    let secrets = SigningSecrets::from_columns(tx, &row.secret, row.previous_secret.as_ref(), row.previous_until)?;
    Ok(Webhook {
        id: WebhookId(row.id),
        organization: OrganizationId(row.organization_id),
        name: row.name,
        format: json::parse_variant(&row.format)?,
        url: tx.open(&row.url)?,
        events: json::deserialize(&row.events)?,
        secrets,
        enabled: row.enabled,
        disabled_because: row.disabled_because,
        created_at: row.created_at,
        paused_until: row.paused_until,
        cdevents: json::parse_variant(&row.cdevents)?,
        chat: json::parse_variant(&row.chat)?,
        targets: parse_targets(row.targets.as_deref())?,
    })
}

fn to_row(tx: &Tx, webhook: &Webhook) -> Result<webhooks::Model, Error> {
    let (secret, previous_secret, previous_until) = webhook.secrets.to_columns(tx)?;
    Ok(webhooks::Model {
        id: webhook.id.0,
        organization_id: webhook.organization.0,
        name: webhook.name.clone(),
        format: webhook.format.into_str().to_owned(),
        url: tx.seal(&webhook.url)?,
        events: json::serialize(&webhook.events)?,
        secret,
        previous_secret,
        previous_until,
        enabled: webhook.enabled,
        disabled_because: webhook.disabled_because.clone(),
        created_at: webhook.created_at,
        paused_until: webhook.paused_until,
        cdevents: webhook.cdevents.key().to_owned(),
        chat: webhook.chat.into_str().to_owned(),
        targets: (!webhook.targets.is_empty()).then(|| json::serialize(&webhook.targets)).transpose()?,
    })
}

/// Fails with [`Error::Conflict`] if the name is taken.
pub async fn insert(tx: &Tx, webhook: &Webhook) -> Result<(), Error> {
    to_row(tx, webhook)?.into_active_model().insert(&**tx).await?;
    Ok(())
}

/// Updates a webhook, which must be locked. Fails with [`Error::Conflict`] if the name is taken.
pub async fn update(tx: &Tx, webhook: &Webhook) -> Result<(), Error> {
    to_row(tx, webhook)?.into_active_model().reset_all().update(&**tx).await?;
    Ok(())
}

/// Deletes a webhook with all its deliveries.
pub async fn delete(tx: &Tx, id: WebhookId) -> Result<(), Error> {
    webhooks::Entity::delete_by_id(id.0).exec(&**tx).await?;
    Ok(())
}

/// Returns an organization's webhooks, sorted by name.
pub async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<Webhook>, Error> {
    let query = webhooks::Entity::find().filter(C::OrganizationId.eq(organization.0)).order_by_asc(C::Name);
    query.all(&**tx).await?.into_iter().map(|row| from_row(tx, row)).collect()
}

pub async fn find(tx: &Tx, organization: OrganizationId, id: WebhookId) -> Result<Webhook, Error> {
    let query = webhooks::Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0));
    from_row(tx, query.one(&**tx).await?.ok_or(Error::NotFound(t!(errors.webhook)))?)
}

/// Loads and locks a webhook for an update.
pub async fn lock(tx: &Tx, organization: OrganizationId, id: WebhookId) -> Result<Webhook, Error> {
    let query = webhooks::Entity::find_by_id(id.0).filter(C::OrganizationId.eq(organization.0));
    from_row(tx, query.lock_exclusive().one(&**tx).await?.ok_or(Error::NotFound(t!(errors.webhook)))?)
}

/// Finds a webhook to send to, in any organization. Returns `None` if it's deleted. With `exclusive`, locks
/// the webhook, so that one process sends and the others skip it.
pub async fn find_to_send(tx: &Tx, id: WebhookId, exclusive: bool) -> Result<Option<Webhook>, Error> {
    let mut query = webhooks::Entity::find_by_id(id.0);
    if exclusive {
        query = query.lock_with_behavior(LockType::NoKeyUpdate, LockBehavior::SkipLocked);
    }
    query.one(&**tx).await?.map(|row| from_row(tx, row)).transpose()
}

/// Locks a webhook for [`pause`], and returns the end of its current pause. To avoid deadlocks, lock the webhook before
/// any of its deliveries, as webhook updates do.
pub async fn lock_for_pause(tx: &Tx, id: WebhookId) -> Result<Option<Timestamp>, Error> {
    let row = webhooks::Entity::find_by_id(id.0).lock(LockType::NoKeyUpdate).one(&**tx).await?;
    Ok(row.and_then(|row| row.paused_until))
}

/// Pauses a webhook until `until`, or resumes it if `until` is `None`.
pub async fn pause(tx: &Tx, id: WebhookId, until: Option<Timestamp>) -> Result<(), Error> {
    webhooks::Entity::update_many()
        .col_expr(C::PausedUntil, Expr::value(until))
        .filter(C::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub(in crate::store) async fn load_subscriptions(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<Subscription>, Error> {
    let rows: Vec<(uuid::Uuid, String, String, Option<String>)> = webhooks::Entity::find()
        .select_only()
        .columns([C::Id, C::Format, C::Events, C::Targets])
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Enabled.eq(true))
        .into_tuple()
        .all(&**tx)
        .await?;
    let mut all = Vec::new();
    for (id, format, events, targets) in rows {
        let (format, events) = (json::parse_variant(&format)?, json::deserialize(&events)?);
        all.push(Subscription { webhook: WebhookId(id), format, events, targets: parse_targets(targets.as_deref())? });
    }
    Ok(all)
}

/// Counts each webhook's deliveries in `state`.
pub async fn count_deliveries(
    tx: &Tx,
    organization: OrganizationId,
    state: DeliveryState,
) -> Result<BTreeMap<WebhookId, u64>, Error> {
    let rows: Vec<(uuid::Uuid, i64)> = deliveries::Entity::find()
        .select_only()
        .column(deliveries::Column::WebhookId)
        .column_as(deliveries::Column::Id.count(), "number")
        .filter(deliveries::Column::OrganizationId.eq(organization.0))
        .filter(deliveries::Column::State.eq(state.into_str()))
        .group_by(deliveries::Column::WebhookId)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, number)| (WebhookId(id), number.unsigned_abs())).collect())
}

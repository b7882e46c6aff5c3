//! Builds the views of webhooks and deliveries for the API and the web pages.

use crate::Error;
use crate::store::Tx;
use crate::store::audit::log;
use crate::store::organization::facts;
use crate::store::outgoing::deliveries::{self, Delivery};
use crate::store::outgoing::webhooks::{self, Webhook};
use governance::Timestamp;
use governance::ids::{EventId, OrganizationId};
use governance::wire::Ref;
use messages::outgoing::TargetNames;
use messages::outgoing::{TEST_TYPE, event_type};
use messages::webhooks::{DeliveredEvent, DeliveryState, DeliveryView, WebhookView};

/// Builds the views of these webhooks, which must belong to one organization.
pub(super) async fn webhook_views(
    tx: &Tx,
    organization: OrganizationId,
    all: Vec<Webhook>,
    now: Timestamp,
) -> Result<Vec<WebhookView>, Error> {
    let waiting = webhooks::count_deliveries(tx, organization, DeliveryState::Waiting).await?;
    let dead = webhooks::count_deliveries(tx, organization, DeliveryState::Dead).await?;
    let mut last = deliveries::last_attempted_by_webhook(tx, all.iter().map(|webhook| webhook.id)).await?;
    let mut targets = Vec::new();
    for webhook in &all {
        targets.push(super::target_names(tx, webhook).await?);
    }

    let view = |(webhook, TargetNames { projects, clusters }): (Webhook, TargetNames)| WebhookView {
        id: webhook.id,
        url: webhook.display_url(),
        format: webhook.format,
        name: webhook.name,
        events: webhook.events.patterns(),
        cdevents: (!webhook.format.is_chat()).then_some(webhook.cdevents),
        chat: webhook.format.has_chat_apps().then_some(webhook.chat),
        enabled: webhook.enabled,
        disabled_because: webhook.disabled_because,
        created_at: webhook.created_at,
        previous_secret_until: webhook.secrets.previous_until(now),
        // An ordered webhook also pauses while one delivery is under way, which isn't worth telling.
        paused_until: (webhook.paused_until)
            .filter(|until| *until > now && last.get(&webhook.id).is_some_and(|last| last.error.is_some())),
        last_delivery: last.remove(&webhook.id),
        waiting: waiting.get(&webhook.id).copied().unwrap_or_default(),
        dead: dead.get(&webhook.id).copied().unwrap_or_default(),
        projects,
        clusters,
    };
    Ok(all.into_iter().zip(targets).map(view).collect())
}

/// Builds the views of these deliveries, which must belong to `webhook`.
pub(super) async fn delivery_views(tx: &Tx, webhook: &Webhook, all: Vec<Delivery>) -> Result<Vec<DeliveryView>, Error> {
    let roster = facts::roster(tx, webhook.organization).await?;
    let ids: Vec<EventId> = all.iter().filter_map(|delivery| delivery.event).collect();
    let events = log::by_ids(tx, webhook.organization, ids, &roster).await?;
    let mut last = deliveries::last_attempts(tx, all.iter().map(|delivery| delivery.id)).await?;
    let view = |delivery: Delivery| {
        let event = delivery.event.and_then(|id| events.get(&id));
        let paused_until = webhook.paused_until.filter(|_| event.is_some() || delivery.attempts > 0);
        DeliveryView {
            id: delivery.id,
            webhook: Ref::new(webhook.id.0, &webhook.name),
            event: event.map(|event| DeliveredEvent {
                id: EventId(event.id),
                sequence: event.sequence,
                kind: event.kind,
                subject: event.subject.clone(),
            }),
            kind: event.map_or_else(|| TEST_TYPE.to_owned(), |event| event_type(event.kind, webhook.cdevents)),
            state: delivery.state,
            attempts: delivery.attempts,
            created_at: delivery.created_at,
            next_attempt_at: delivery.next_at.map(|at| paused_until.map_or(at, |until| at.max(until))),
            delivered_at: delivery.delivered_at,
            last: last.remove(&delivery.id),
        }
    };
    Ok(all.into_iter().map(view).collect())
}

//! Queues new webhook deliveries.

use super::{Delivery, from_row, rows};
use crate::Error;
use crate::store::organization::facts::snapshot;
use crate::store::{MAX_ROWS_PER_STATEMENT, Reader, Tx, requests};
use governance::Timestamp;
use governance::event::Event;
use governance::ids::{DeliveryId, EventId, OrganizationId, WebhookId};
use messages::outgoing::EventTargets;
use messages::webhooks::DeliveryState;
use sea_orm::{ActiveModelTrait, EntityTrait, IntoActiveModel};
use std::collections::BTreeMap;
use uuid::Uuid;

fn new_waiting_row(
    organization: OrganizationId,
    webhook: WebhookId,
    event: Option<EventId>,
    now: Timestamp,
) -> rows::Model {
    rows::Model {
        id: Uuid::now_v7(),
        organization_id: organization.0,
        webhook_id: webhook.0,
        event_id: event.map(|id| id.0),
        body: None,
        state: DeliveryState::Waiting.into_str().to_owned(),
        attempts: 0,
        forgiven: 0,
        created_at: now,
        next_at: Some(now),
        delivered_at: None,
    }
}

/// Queues a delivery of each event to every enabled webhook that subscribes to it.
pub(in crate::store) async fn enqueue(
    tx: &Tx,
    organization: OrganizationId,
    events: &[Event],
    ids: &[EventId],
    now: Timestamp,
) -> Result<(), Error> {
    let facts = snapshot(tx, organization).await?.facts;
    let (mut rows, mut by_request) = (Vec::new(), BTreeMap::new());
    for (event, id) in events.iter().zip(ids) {
        let kind = event.detail.kind();
        for webhook in facts.webhooks.iter().filter(|webhook| webhook.events.matches(kind)) {
            if webhook.targets.can_refuse(webhook.format, &facts.roster) {
                if let Some(request) = event.request.filter(|request| !by_request.contains_key(request)) {
                    let found = requests::read(tx, Reader::system(organization), request, now).await?;
                    by_request.insert(request, EventTargets::for_request(&found, &facts.roster));
                }
                let own = EventTargets::new(event.target);
                let targets = event.request.and_then(|request| by_request.get(&request)).unwrap_or(&own);
                if !webhook.targets.accepts(webhook.format, kind, targets) {
                    continue;
                }
            }
            rows.push(new_waiting_row(organization, webhook.webhook, Some(*id), now));
        }
    }
    for rows in rows.chunks(MAX_ROWS_PER_STATEMENT / 2) {
        let rows = rows.iter().cloned().map(|row| row.into_active_model().reset_all());
        rows::Entity::insert_many(rows).exec(&**tx).await?;
    }
    Ok(())
}

/// Queues a test delivery. `body` builds the request body from the delivery's id.
pub async fn enqueue_test(
    tx: &Tx,
    organization: OrganizationId,
    webhook: WebhookId,
    body: impl FnOnce(DeliveryId) -> String,
    now: Timestamp,
) -> Result<Delivery, Error> {
    let mut row = new_waiting_row(organization, webhook, None, now);
    row.body = Some(body(DeliveryId(row.id)));
    row.clone().into_active_model().insert(&**tx).await?;
    from_row(row)
}

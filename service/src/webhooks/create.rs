//! Creates a webhook.

use super::{begin_authorized_write, build_view, describe_targets, event_subject, validate_body};
use crate::store::audit::events;
use crate::store::database::idempotency;
use crate::store::database::idempotency::{find_created, retry_on_conflict};
use crate::store::outgoing::signing::SigningSecrets;
use crate::store::outgoing::webhooks;
use crate::store::outgoing::webhooks::Webhook;
use crate::{Caller, Error, Idempotency, System};
use governance::event::EventDetail;
use messages::webhooks::{WebhookBody, WebhookCreated};

/// Creates a webhook, and returns its secret this one time. A Slack webhook returns none, because its URL is the
/// secret.
///
/// Fails with [`Error::Conflict`] if the idempotency key already created a webhook, because its secret can't be shown
/// again.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: WebhookBody,
    key: Option<&Idempotency>,
) -> Result<WebhookCreated, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let tx = begin_authorized_write(system, caller).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let message = t!(webhooks.already_created, id);
            return Err(Error::Conflict(message));
        }
        let (settings, targets) = validate_body(&tx, system, caller, None, body).await?;
        let webhook = Webhook {
            id: system.new_id(),
            organization: caller.organization,
            name: settings.name,
            format: settings.format,
            url: settings.endpoint.to_string(),
            events: settings.events,
            secrets: SigningSecrets::random(),
            enabled: settings.enabled,
            disabled_because: None,
            created_at: system.now(),
            paused_until: None,
            cdevents: settings.cdevents.unwrap_or_default(),
            chat: settings.chat.unwrap_or_default(),
            targets,
        };
        webhooks::insert(&tx, &webhook).await?;
        let detail = EventDetail::WebhookCreated {
            host: settings.endpoint.host().to_owned(),
            events: webhook.events.patterns(),
        };
        events::record(&tx, system, caller, event_subject(&webhook), detail).await?;
        if !webhook.targets.is_empty() {
            let detail = EventDetail::WebhookChanged { change: describe_targets(&tx, &webhook).await? };
            events::record(&tx, system, caller, event_subject(&webhook), detail).await?;
        }
        idempotency::record_created(&tx, caller, key, webhook.id.0, system.now()).await?;
        let secret = webhook.format.is_signed().then(|| webhook.secrets.current.reveal().to_string());
        let webhook = build_view(&tx, system, webhook).await?;
        tx.commit().await?;
        Ok(WebhookCreated { webhook, secret })
    })
    .await
}

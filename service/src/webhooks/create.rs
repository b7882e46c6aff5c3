//! Creates a webhook.

use super::{about, checked, view, writing};
use crate::store::idempotency::{once, recall};
use crate::store::signing::Secrets;
use crate::store::webhooks::Webhook;
use crate::store::{events, idempotency, webhooks};
use crate::{Caller, Error, Idempotency, System};
use governance::event::Happening;
use messages::webhooks::{WebhookBody, WebhookCreated};

/// Creates a webhook, and returns its secret this one time. A Slack webhook returns none, because its URL is the
/// secret.
///
/// Fails with [`Error::Conflict`] if the idempotency key already created a webhook, because its secret can't be shown
/// again.
#[tracing::instrument(skip_all)]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: WebhookBody,
    key: Option<&Idempotency>,
) -> Result<WebhookCreated, Error> {
    let body = &body;
    once(key, || async {
        let tx = writing(system, caller).await?;
        if let Some(id) = recall(&tx, caller, key).await? {
            let says = t!(webhooks.already_created, id);
            return Err(Error::Conflict(says));
        }
        let settings = checked(&tx, system, caller, None, body).await?;
        let webhook = Webhook {
            id: system.new_id(),
            organization: caller.organization,
            name: settings.name,
            format: settings.format,
            url: settings.endpoint.to_string(),
            events: settings.events,
            secrets: Secrets::random(),
            enabled: settings.enabled,
            disabled_because: None,
            created_at: system.now(),
            paused_until: None,
            cdevents: settings.cdevents.unwrap_or_default(),
            chat: settings.chat.unwrap_or_default(),
        };
        webhooks::insert(&tx, &webhook).await?;
        let happening =
            Happening::WebhookCreated { host: settings.endpoint.host().to_owned(), events: webhook.events.patterns() };
        events::tell(&tx, system, caller, about(&webhook), happening).await?;
        idempotency::remember(&tx, caller, key, webhook.id.0, system.now()).await?;
        let secret = webhook.format.is_signed().then(|| webhook.secrets.current.reveal().to_string());
        let webhook = view(&tx, system, webhook).await?;
        tx.commit().await?;
        Ok(WebhookCreated { webhook, secret })
    })
    .await
}

//! Sends a test delivery to a webhook.

use super::{begin_authorized_write, views};
use crate::store::organization::organizations;
use crate::store::outgoing::{deliveries, webhooks};
use crate::{Caller, Error, System};
use governance::ids::WebhookId;
use messages::outgoing::{Format, slack, teams, test_event};
use messages::webhooks::DeliveryView;

/// Queues a test delivery, and returns it so that the caller can follow its result. Records no event in the audit log.
/// Fails with [`Error::Conflict`] if the webhook is disabled.
#[operation]
pub async fn test(system: &System, caller: &Caller, id: WebhookId) -> Result<DeliveryView, Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let webhook = webhooks::lock(&tx, caller.organization, id).await?;
    ensure_enabled(&webhook)?;
    let organization = organizations::reference(&tx, caller.organization).await?;
    let now = system.now();
    let chat = webhook.chat_app()?;
    let body = |id| match webhook.format {
        Format::Standard => test_event(id, now, &webhook.name, &organization, system.base_url()).to_string(),
        Format::Slack => slack::test_message(&webhook.name, &organization, system.base_url(), chat).to_string(),
        Format::Teams => teams::test_message(&webhook.name, &organization, system.base_url()).to_string(),
    };
    let delivery = deliveries::enqueue_test(&tx, caller.organization, id, body, now).await?;
    let view = views::delivery_views(&tx, &webhook, vec![delivery]).await?.pop();
    tx.commit().await?;
    view.ok_or(Error::NotFound(t!(errors.delivery)))
}

/// Fails with [`Error::Conflict`] if the webhook is disabled, because nothing would be sent.
pub(super) fn ensure_enabled(webhook: &webhooks::Webhook) -> Result<(), Error> {
    if webhook.enabled { Ok(()) } else { Err(Error::Conflict(t!(webhooks.disabled).to_owned())) }
}

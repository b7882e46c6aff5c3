//! Rotates a webhook's signing secret.

use super::{begin_authorized_write, event_subject};
use crate::store::audit::events;
use crate::store::outgoing::webhooks;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::WebhookId;
use messages::webhooks::{RotateBody, SecretRotated};

/// Rotates the secret. For a while, deliveries are signed with both secrets, so that the receiver can switch without
/// missing any. Any older secret is dropped immediately. Fails with [`Error::Conflict`] for a Slack webhook.
#[operation]
pub async fn rotate(
    system: &System,
    caller: &Caller,
    id: WebhookId,
    body: &RotateBody,
) -> Result<SecretRotated, Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let mut webhook = webhooks::lock(&tx, caller.organization, id).await?;
    if !webhook.format.is_signed() {
        let message = t!(webhooks.slack_has_no_secret);
        return Err(Error::Conflict(message.to_owned()));
    }
    let hours = body.validate()?;
    let previous_valid_until = webhook.secrets.rotate(hours, system.now());
    webhooks::update(&tx, &webhook).await?;
    let detail = EventDetail::WebhookSecretRotated { previous_hours: hours };
    events::record(&tx, system, caller, event_subject(&webhook), detail).await?;
    tx.commit().await?;
    Ok(SecretRotated { secret: webhook.secrets.current.reveal().to_string(), previous_valid_until })
}

//! Deletes a webhook.

use super::{begin_authorized_write, event_subject};
use crate::store::audit::events;
use crate::store::outgoing::webhooks;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::WebhookId;

/// Deletes a webhook with its waiting deliveries and its delivery history.
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: WebhookId) -> Result<(), Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let webhook = webhooks::lock(&tx, caller.organization, id).await?;
    webhooks::delete(&tx, id).await?;
    events::record(&tx, system, caller, event_subject(&webhook), EventDetail::WebhookDeleted).await?;
    tx.commit().await
}

//! Lists and shows webhooks.

use super::{begin_authorized_read, build_view, views};
use crate::store::outgoing::webhooks;
use crate::{Caller, Error, System};
use governance::ids::WebhookId;
use messages::webhooks::WebhookView;

/// Returns the organization's webhooks, sorted by name, without their secrets.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<WebhookView>, Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let all = webhooks::list(&tx, caller.organization).await?;
    views::webhook_views(&tx, caller.organization, all, system.now()).await
}

/// Returns one webhook, without its secret.
#[operation]
pub async fn show(system: &System, caller: &Caller, id: WebhookId) -> Result<WebhookView, Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let webhook = webhooks::find(&tx, caller.organization, id).await?;
    build_view(&tx, system, webhook).await
}

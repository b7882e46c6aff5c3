//! Lists and shows webhooks.

use super::{reading, view, views};
use crate::store::webhooks;
use crate::{Caller, Error, System};
use governance::ids::WebhookId;
use messages::webhooks::WebhookView;

/// Returns the organization's webhooks, sorted by name, without their secrets.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<WebhookView>, Error> {
    let tx = reading(system, caller).await?;
    let all = webhooks::list(&tx, caller.organization).await?;
    views::webhooks(&tx, caller.organization, all, system.now()).await
}

/// Returns one webhook, without its secret.
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller, id: WebhookId) -> Result<WebhookView, Error> {
    let tx = reading(system, caller).await?;
    let webhook = webhooks::show(&tx, caller.organization, id).await?;
    view(&tx, system, webhook).await
}

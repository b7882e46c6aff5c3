//! Lists and shows webhooks.

use super::{begin_authorized_read, build_view, target_names, views};
use crate::store::outgoing::webhooks;
use crate::{Caller, Error, System};
use governance::ids::WebhookId;
use messages::outgoing::TargetNames;
use messages::webhooks::WebhookView;

/// Returns the organization's webhooks, sorted by name, without their secrets.
#[operation]
pub async fn list_with_targets(system: &System, caller: &Caller) -> Result<Vec<(WebhookView, TargetNames)>, Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let (all, mut targets) = (webhooks::list(&tx, caller.organization).await?, Vec::new());
    for webhook in &all {
        targets.push(target_names(&tx, webhook).await?);
    }
    Ok(views::webhook_views(&tx, caller.organization, all, system.now()).await?.into_iter().zip(targets).collect())
}

/// The short form of [`show_with_targets`].
#[operation]
pub async fn show(system: &System, caller: &Caller, id: WebhookId) -> Result<WebhookView, Error> {
    Ok(show_with_targets(system, caller, id).await?.0)
}

/// Returns one webhook, without its secret.
#[operation]
pub async fn show_with_targets(
    system: &System,
    caller: &Caller,
    id: WebhookId,
) -> Result<(WebhookView, TargetNames), Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let webhook = webhooks::find(&tx, caller.organization, id).await?;
    build_view(&tx, system, webhook).await
}

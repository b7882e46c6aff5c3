//! Lists and shows webhooks.

use super::{begin_authorized_read, build_view, views};
use crate::store::{facts, webhooks};
use crate::{Caller, Error, System};
use governance::ids::WebhookId;
use messages::outgoing::TargetNames;
use messages::webhooks::WebhookView;
use std::collections::BTreeMap;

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

/// Returns the projects and clusters that each webhook is limited to.
#[operation]
pub async fn targets(system: &System, caller: &Caller) -> Result<BTreeMap<WebhookId, TargetNames>, Error> {
    let tx = begin_authorized_read(system, caller).await?;
    let directory = facts::directory(&tx, caller.organization).await?;
    let all = webhooks::list(&tx, caller.organization).await?;
    Ok(all.into_iter().map(|webhook| (webhook.id, webhook.targets.names(&directory))).collect())
}

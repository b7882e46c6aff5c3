//! Operations on the webhooks to which an organization sends its events (docs/guides/webhooks.md).
//!
//! These operations need `organization.manage`. [`crate::outbox::Webhooks`] sends the deliveries.
//!
//! Each change locks the organization before the webhook. Appending an event takes the same lock, so an event never
//! sees a half-created or half-deleted webhook.

mod change;
mod create;
mod delete;
mod deliveries;
mod list;
mod secret;
mod test;
mod views;

pub use change::change;
pub use create::create;
pub use delete::delete;
pub use deliveries::{deliveries, delivery, retry, retry_dead};
pub use list::{list, show};
pub use secret::rotate;
pub use test::test;

use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::outgoing::webhooks;
use crate::store::outgoing::webhooks::Webhook;
use crate::{Caller, Error, System};
use governance::{FieldErrors, Permission};
use messages::outgoing::Endpoint;
use messages::outgoing::{TargetFilter, TargetNames, WebhookSettings};
use messages::webhooks::{WebhookBody, WebhookView};

/// The maximum number of webhooks per organization. Every event is checked against each of them.
pub const MAX_WEBHOOKS: usize = 50;

/// Begins a write transaction, and checks that the caller can manage webhooks.
async fn begin_authorized_write(system: &System, caller: &Caller) -> Result<Tx, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    Ok(tx)
}

/// Begins a read transaction, and checks that the caller can manage webhooks.
async fn begin_authorized_read(system: &System, caller: &Caller) -> Result<Tx, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    Ok(tx)
}

/// Validates a request body. `stored` is the webhook to update, or `None` for a new one.
async fn validate_body(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    stored: Option<&Webhook>,
    body: &WebhookBody,
) -> Result<(WebhookSettings, TargetFilter), Error> {
    let (id, mut errors) = (stored.map(|webhook| webhook.id), FieldErrors::default());
    let settings = body.validate(system.egress()).map_err(|found| errors.0.extend(found.0)).ok();
    let mut targets = Some(stored.map(|webhook| webhook.targets.clone()).unwrap_or_default());
    if let Some(before) = targets.take_if(|_| body.projects.is_some() || body.clusters.is_some()) {
        let resources = facts::resources(tx, caller.organization).await?;
        let after = before.with_names(body.projects.as_deref(), body.clusters.as_deref(), &resources);
        targets = after.map_err(|found| errors.0.extend(found.0)).ok();
    }
    let others = webhooks::list(tx, caller.organization).await?;
    if others.iter().any(|other| other.name == body.name.trim() && Some(other.id) != id) {
        errors.add("name", t!(webhooks.name_taken));
    }
    if id.is_none() && others.len() >= MAX_WEBHOOKS {
        errors.add("name", t!(webhooks.too_many, most = MAX_WEBHOOKS));
    }
    match settings.zip(targets) {
        Some(settings) => Ok(errors.or(settings)?),
        None => Err(errors.into()),
    }
}

/// Returns the subject of audit log events about a webhook.
pub(crate) fn event_subject(webhook: &Webhook) -> String {
    t!(subjects.webhook, name = webhook.name)
}

async fn target_names(tx: &Tx, webhook: &Webhook) -> Result<TargetNames, Error> {
    if webhook.targets.is_empty() {
        return Ok(TargetNames::default());
    }
    Ok(webhook.targets.names(&facts::resources(tx, webhook.organization).await?))
}

async fn describe_targets(tx: &Tx, webhook: &Webhook) -> Result<String, Error> {
    Ok(t!(webhooks.set_targets, targets = target_names(tx, webhook).await?.describe()))
}

/// Names only the hosts, because a path can hold a secret, and the audit log is permanent.
pub(crate) fn describe_new_url(before: &str, after: &Endpoint) -> String {
    let before: Option<Endpoint> = before.parse().ok();
    match before.as_ref().map_or("", Endpoint::host) {
        host if host == after.host() => t!(webhooks.changed_path, host),
        before => t!(webhooks.changed_host, before, after = after.host()),
    }
}

async fn build_view(tx: &Tx, system: &System, webhook: Webhook) -> Result<WebhookView, Error> {
    let mut views = views::webhook_views(tx, webhook.organization, vec![webhook], system.now()).await?;
    views.pop().ok_or(Error::NotFound(t!(errors.webhook)))
}

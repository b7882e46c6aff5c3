//! Server functions for webhooks and their deliveries.

use governance::ids::{DeliveryId, WebhookId};
use leptos::prelude::*;
use messages::outgoing::{CdEventsVersion, Chat, Format};
use messages::webhooks::{RotateBody, WebhookBody};
use service::Idempotency;

use crate::server_functions::policies::form::append_names;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a webhook. Its signing secret, if any, appears only on the next page. `once` is the form's idempotency key.
#[server(endpoint = "webhooks/create")]
pub async fn create_webhook(
    #[server(default)] name: String,
    #[server(default)] format: Option<Format>,
    #[server(default)] url: String,
    #[server(default)] events: Vec<String>,
    #[server(default)] enabled: bool,
    #[server(default)] cdevents: Option<CdEventsVersion>,
    #[server(default)] chat: Option<Chat>,
    #[server(default)] projects: Vec<String>,
    #[server(default)]
    #[server(rename = "projects.more")]
    more_projects: String,
    #[server(default)] clusters: Vec<String>,
    #[server(default)]
    #[server(rename = "clusters.more")]
    more_clusters: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let projects = Some(append_names(projects, &more_projects));
    let clusters = Some(append_names(clusters, &more_clusters));
    let body = WebhookBody { name, format, url, events, enabled, cdevents, chat, projects, clusters };
    let key = Idempotency::for_form(&once, "webhooks", &body)?;
    let created = match service::webhooks::create(&system, &caller, body, key.as_ref()).await {
        Ok(created) => created,
        Err(error) => {
            let id = form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(&webhook_url(WebhookId(id)), "");
            return Ok(());
        }
    };
    let notice = t!(webhooks.was_created, name = created.webhook.name);
    let page = webhook_url(created.webhook.id);
    match created.secret {
        Some(secret) => form::redirect_with_secret(&page, &notice, secret),
        None => form::redirect_with_notice(&page, &notice),
    }
    Ok(())
}

/// Updates everything about a webhook except its format.
#[server(endpoint = "webhooks/update")]
pub async fn update_webhook(
    id: WebhookId,
    #[server(default)] name: String,
    #[server(default)] url: String,
    #[server(default)] events: Vec<String>,
    #[server(default)] enabled: bool,
    #[server(default)] cdevents: Option<CdEventsVersion>,
    #[server(default)] chat: Option<Chat>,
    #[server(default)] projects: Vec<String>,
    #[server(default)]
    #[server(rename = "projects.more")]
    more_projects: String,
    #[server(default)] clusters: Vec<String>,
    #[server(default)]
    #[server(rename = "clusters.more")]
    more_clusters: String,
) -> Result<(), AppError> {
    let projects = Some(append_names(projects, &more_projects));
    let clusters = Some(append_names(clusters, &more_clusters));
    let body = WebhookBody { name, format: None, url, events, enabled, cdevents, chat, projects, clusters };
    let webhook = service::webhooks::change(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_notice(&webhook_url(id), &t!(webhooks.saved, name = webhook.name));
    Ok(())
}

/// Rotates a webhook's secret. The next page shows the new secret once. Deliveries are also signed with the previous
/// secret for `keep_previous_hours`.
#[server(endpoint = "webhooks/rotate")]
pub async fn rotate_webhook_secret(
    id: WebhookId,
    #[server(default)]
    #[server(rename = "keepPreviousHours")]
    keep_previous_hours: String,
) -> Result<(), AppError> {
    let body = RotateBody { keep_previous_hours: form::parse_number(&keep_previous_hours, u32::MAX) };
    let rotated = service::webhooks::rotate(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_secret(&webhook_url(id), t!(webhooks.rotated), rotated.secret);
    Ok(())
}

/// Deletes a webhook and its pending deliveries.
#[server(endpoint = "webhooks/delete")]
pub async fn delete_webhook(id: WebhookId) -> Result<(), AppError> {
    service::webhooks::delete(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/settings/webhooks", t!(webhooks.deleted));
    Ok(())
}

/// Queues a test delivery, and redirects to its page.
#[server(endpoint = "webhooks/test")]
pub async fn test_webhook(id: WebhookId) -> Result<(), AppError> {
    let delivery = service::webhooks::test(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&delivery_url(id, delivery.id), t!(webhooks.test_sent));
    Ok(())
}

/// Resends a delivery that succeeded, failed permanently or was cancelled.
#[server(endpoint = "webhooks/retry")]
pub async fn retry_delivery(id: DeliveryId) -> Result<(), AppError> {
    let delivery = service::webhooks::retry(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&delivery_url(delivery.webhook.id, id), t!(webhooks.resent));
    Ok(())
}

/// Resends all of a webhook's permanently failed deliveries.
#[server(endpoint = "webhooks/retry-dead")]
pub async fn retry_dead_deliveries(id: WebhookId) -> Result<(), AppError> {
    let retried = service::webhooks::retry_dead(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&webhook_url(id), &t!(webhooks.retried, count = retried));
    Ok(())
}

fn webhook_url(webhook: WebhookId) -> String {
    format!("/settings/webhooks/{webhook}")
}

fn delivery_url(webhook: impl std::fmt::Display, delivery: DeliveryId) -> String {
    format!("/settings/webhooks/{webhook}/deliveries/{delivery}")
}

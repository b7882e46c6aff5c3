//! Updates a webhook.

use super::{begin_authorized_write, build_view, describe_new_url, event_subject, target_names, validate_body};
use crate::store::audit::events;
use crate::store::outgoing::webhooks::Webhook;
use crate::store::outgoing::{deliveries, webhooks};
use crate::{Caller, Error, System};
use governance::FieldErrors;
use governance::event::EventDetail;
use governance::ids::WebhookId;
use messages::webhooks::{WebhookBody, WebhookView};

/// Updates a webhook. Its format can't change. Disabling a webhook cancels its waiting deliveries. If the URL changes,
/// waiting deliveries go to the new URL.
#[operation]
pub async fn change(system: &System, caller: &Caller, id: WebhookId, body: &WebhookBody) -> Result<WebhookView, Error> {
    let tx = begin_authorized_write(system, caller).await?;
    let mut webhook = webhooks::lock(&tx, caller.organization, id).await?;
    let subject = event_subject(&webhook);
    let body = &fill_unchanged_fields(&webhook, body)?;
    let (settings, targets) = validate_body(&tx, system, caller, Some(&webhook), body).await?;
    let mut changes = Vec::new();
    if webhook.name != settings.name {
        changes.push(t!(webhooks.renamed, before = webhook.name, after = settings.name));
    }
    if webhook.url != settings.endpoint.as_str() || webhook.enabled != settings.enabled {
        // A pause that the receiver requested with `Retry-After` doesn't apply to the new settings.
        webhook.paused_until = None;
    }
    if webhook.url != settings.endpoint.as_str() {
        changes.push(describe_new_url(&webhook.url, &settings.endpoint));
    }
    if webhook.events != settings.events {
        let [before, after] = [&webhook.events, &settings.events].map(|events| events.patterns().join(", "));
        changes.push(t!(webhooks.changed_events, before, after));
    }
    if webhook.enabled != settings.enabled {
        changes.push(if settings.enabled { t!(webhooks.turned_on) } else { t!(webhooks.turned_off) }.to_owned());
    }
    if webhook.targets != targets {
        let before = target_names(&tx, &webhook).await?.describe();
        webhook.targets = targets;
        changes.push(t!(webhooks.changed_targets, before, after = target_names(&tx, &webhook).await?.describe()));
    }
    let version = settings.cdevents.unwrap_or(webhook.cdevents);
    if webhook.cdevents != version {
        changes.push(t!(webhooks.changed_cdevents, before = webhook.cdevents.key(), after = version.key()));
    }
    let chat = settings.chat.unwrap_or(webhook.chat);
    if webhook.chat != chat {
        changes.push(t!(webhooks.changed_chat, before = webhook.chat.into_str(), after = chat.into_str()));
    }
    (webhook.cdevents, webhook.chat) = (version, chat);
    webhook.name = settings.name;
    webhook.url = settings.endpoint.to_string();
    webhook.events = settings.events;
    if webhook.enabled != settings.enabled {
        webhook.disabled_because = None;
    }
    webhook.enabled = settings.enabled;
    webhooks::update(&tx, &webhook).await?;
    if !webhook.enabled {
        deliveries::cancel(&tx, id).await?;
    }
    if !changes.is_empty() {
        let detail = EventDetail::WebhookChanged { change: changes.join("; ") };
        events::record(&tx, system, caller, subject, detail).await?;
    }
    let view = build_view(&tx, system, webhook).await?;
    tx.commit().await?;
    Ok(view)
}

/// Fills in the fields that an update keeps: the format and, if the body has an empty or masked URL, a Slack webhook's
/// secret URL. Fails if the body changes the format.
fn fill_unchanged_fields(webhook: &Webhook, body: &WebhookBody) -> Result<WebhookBody, FieldErrors> {
    if body.format.is_some_and(|format| format != webhook.format) {
        return Err(FieldErrors::one("format", t!(webhooks.format_fixed)));
    }
    let placeholder = [String::new(), webhook.display_url()];
    let keeps_url = !webhook.format.is_signed() && placeholder.iter().any(|placeholder| placeholder == body.url.trim());
    let url = if keeps_url { webhook.url.clone() } else { body.url.clone() };
    let mut body = body.clone();
    (body.format, body.url) = (Some(webhook.format), url);
    Ok(body)
}

//! A row of the webhook list.

use leptos::prelude::*;
use messages::outgoing::{Format, TargetNames};
use messages::webhooks::WebhookView;
use words::view;

use super::{DeliveryBadge, WebhookBadge, describe_event_patterns, display_host};
use crate::kit::{Cell, Row};
use crate::moment::Moment;
use crate::status::to_sentence;

/// Shows a webhook's name, host, events and state, and the result of its last delivery.
#[component]
pub fn WebhookRow(webhook: WebhookView, moment: Moment) -> impl IntoView {
    let targets = webhook.targets();
    let href = format!("/settings/webhooks/{}", webhook.id);
    let last = match &webhook.last_delivery {
        Some(last) => {
            let failed = last.error.is_some();
            view! {
                <DeliveryBadge state=last.state failed />
                " "
                <span class="text-muted">{moment.ago(last.at)}</span>
            }
            .into_any()
        }
        None => view! { <span class="text-muted">{t!(webhooks.no_delivery)}</span> }.into_any(),
    };
    let disabled_reason = webhook.disabled_because.as_deref().map(to_sentence);
    let disabled_reason = disabled_reason.map(|text| view! { <p class="text-sm text-muted">{text}</p> });
    let backlog = describe_backlog(&webhook).map(|text| view! { <p class="text-sm text-muted">{text}</p> });
    let host = display_host(&webhook.url);
    let host = match webhook.format {
        Format::Standard => host,
        Format::Slack => t!(webhooks.slack_host, host),
        Format::Teams => t!(webhooks.teams_host, host),
    };
    let targets = (targets != TargetNames::default())
        .then(|| view! { <p class="text-sm text-muted">{t!(webhooks.only_targets, targets = targets.describe())}</p> });
    let (name, events) = (webhook.name.clone(), describe_event_patterns(&webhook.events));
    view! {
        <Row>
            <Cell>
                <a class="cell-title" href=href>{name}</a>
                <p class="text-sm break-words text-muted">{host}</p>
            </Cell>
            <Cell label=t!(webhooks.events)><span class="text-muted">{events}</span>{targets}</Cell>
            <Cell label=t!(webhooks.state)>
                <WebhookBadge webhook />
                {disabled_reason}
                {backlog}
            </Cell>
            <Cell label=t!(webhooks.last_delivery)>{last}</Cell>
        </Row>
    }
}

/// Describes how many deliveries are waiting and how many failed for good. Returns `None` if there are neither.
fn describe_backlog(webhook: &WebhookView) -> Option<String> {
    let waiting = (webhook.waiting > 0).then(|| t!(webhooks.waiting_count, count = webhook.waiting));
    let dead = (webhook.dead > 0).then(|| t!(webhooks.given_up_count, count = webhook.dead));
    let parts: Vec<_> = [waiting, dead].into_iter().flatten().collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

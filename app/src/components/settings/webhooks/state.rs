//! Badges and labels for the states of webhooks and deliveries.

use governance::Timestamp;
use leptos::prelude::*;
use messages::webhooks::{DeliveryState, WebhookView};

use crate::kit::{Badge, Glyph, Tone};
use crate::status::to_sentence;

/// A page starts polling for a delivery's result this long before the delivery is due.
const POLL_LEAD_TIME: chrono::TimeDelta = chrono::TimeDelta::seconds(70);

pub fn delivery_state_label(state: DeliveryState) -> &'static str {
    match state {
        DeliveryState::Waiting => t!(webhooks.waiting),
        DeliveryState::Delivered => t!(webhooks.delivered),
        DeliveryState::Dead => t!(webhooks.given_up),
        DeliveryState::Cancelled => t!(webhooks.cancelled),
    }
}

#[component]
pub fn DeliveryBadge(
    state: DeliveryState,
    /// Uses the large style, for a badge next to a page title.
    #[prop(optional)]
    large: bool,
    /// Whether the last attempt failed.
    failed: bool,
) -> impl IntoView {
    let (tone, icon) = match state {
        DeliveryState::Waiting if failed => (Tone::Warn, Glyph::RefreshCw),
        DeliveryState::Waiting => (Tone::Info, Glyph::Clock),
        DeliveryState::Delivered => (Tone::Ok, Glyph::CircleCheck),
        DeliveryState::Dead => (Tone::Danger, Glyph::CircleX),
        DeliveryState::Cancelled => (Tone::Neutral, Glyph::Ban),
    };
    let retrying = failed && state == DeliveryState::Waiting;
    let label = if retrying { t!(webhooks.retrying) } else { delivery_state_label(state) };
    view! { <Badge tone icon large plain=!large>{label}</Badge> }
}

/// Shows whether a webhook is enabled.
#[component]
pub fn WebhookBadge(
    webhook: WebhookView,
    /// Uses the large style, for a badge next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    let (tone, icon, label) = match (webhook.enabled, webhook.disabled_because.is_some()) {
        (true, _) if webhook.paused_until.is_some() => (Tone::Warn, Glyph::Clock, t!(webhooks.paused)),
        (true, _) => (Tone::Ok, Glyph::CircleCheck, t!(webhooks.enabled)),
        (false, true) => (Tone::Danger, Glyph::CircleX, t!(webhooks.disabled)),
        (false, false) => (Tone::Neutral, Glyph::Ban, t!(webhooks.disabled)),
    };
    view! { <Badge tone icon large plain=!large>{label}</Badge> }
}

/// Describes the result of a delivery attempt in one sentence.
pub fn describe_attempt(status: Option<u16>, error: Option<&str>) -> String {
    match (error, status) {
        (Some(error), _) => to_sentence(error),
        (None, Some(status)) => t!(webhooks.result_status, status),
        (None, None) => t!(webhooks.result_delivered).to_owned(),
    }
}

/// Returns the milliseconds after which an open page should refresh, if a delivery is in flight or due soon.
///
/// Delivery results don't produce events, so the page has to poll for them.
pub fn poll_delay_ms(due: impl IntoIterator<Item = Option<Timestamp>>, now: Timestamp) -> Option<&'static str> {
    due.into_iter().flatten().any(|at| at < now + POLL_LEAD_TIME).then_some("1500")
}

#[cfg(test)]
mod tests {
    use chrono::TimeDelta;
    use governance::samples::noon;

    use super::*;

    #[test]
    fn page_polls_only_while_a_delivery_is_due_soon() {
        assert_eq!(poll_delay_ms([None, Some(noon() + TimeDelta::seconds(60))], noon()), Some("1500"));
        assert_eq!(poll_delay_ms([None, Some(noon() + TimeDelta::minutes(5))], noon()), None);
        assert_eq!(poll_delay_ms([None], noon()), None);
    }

    #[test]
    fn attempt_result_is_described_as_a_sentence() {
        assert_eq!(describe_attempt(Some(204), None), "The receiver answered 204.");
        assert_eq!(describe_attempt(Some(500), Some("the receiver answered 500")), "The receiver answered 500.");
        assert_eq!(describe_attempt(None, Some("TLS failed: unknown issuer")), "TLS failed: unknown issuer.");
    }
}

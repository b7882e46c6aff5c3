//! Event presets that prefill the form for a new webhook.

use leptos::prelude::*;
use messages::outgoing::{Format, slack};
use words::view;

use crate::kit::{LinkButton, Size};

/// A format and a set of events for a common use of webhooks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventPreset {
    /// The value of the `preset` query parameter.
    pub key: &'static str,
    pub name: &'static str,
    pub description: &'static str,
    pub format: Format,
    /// Event patterns, such as `request.*`.
    pub events: &'static [&'static str],
}

impl EventPreset {
    pub const ALL: [Self; 6] = [
        Self {
            key: "slack",
            name: t!(webhooks.example_slack),
            description: t!(webhooks.example_slack_text),
            format: Format::Slack,
            events: &slack::DEFAULT_EVENTS,
        },
        Self {
            key: "teams",
            name: t!(webhooks.example_teams),
            description: t!(webhooks.example_teams_text),
            format: Format::Teams,
            events: &slack::DEFAULT_EVENTS,
        },
        Self {
            key: "decided",
            name: t!(webhooks.example_decisions),
            description: t!(webhooks.example_decisions_text),
            format: Format::Standard,
            events: &["request.approved", "request.rejected", "request.cancelled", "request.expired"],
        },
        Self {
            key: "requests",
            name: t!(webhooks.example_requests),
            description: t!(webhooks.example_requests_text),
            format: Format::Standard,
            events: &["request.*"],
        },
        Self {
            key: "security",
            name: t!(webhooks.example_security),
            description: t!(webhooks.example_security_text),
            format: Format::Standard,
            events: &[
                "break_glass.*",
                "member.*",
                "delegation.*",
                "org_role.*",
                "token.*",
                "service_account.*",
                "webhook.*",
                "audit.*",
            ],
        },
        Self {
            key: "everything",
            name: t!(webhooks.example_everything),
            description: t!(webhooks.example_everything_text),
            format: Format::Standard,
            events: &["*"],
        },
    ];

    pub fn from_key(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|preset| preset.key == key)
    }
}

/// Renders a card for each preset, with a link that prefills the form.
#[component]
pub fn EventPresets(
    /// The preset that the form is currently filled with.
    chosen: Option<EventPreset>,
) -> impl IntoView {
    let cards: Vec<_> = EventPreset::ALL
        .into_iter()
        .map(|preset| {
            let action = if chosen == Some(preset) {
                view! { <span class="text-sm text-muted">{t!(webhooks.example_in_use)}</span> }.into_any()
            } else {
                let href = format!("/settings/webhooks/new?preset={}", preset.key);
                let name = t!(webhooks.use_example_label, name = preset.name);
                view! { <LinkButton href size=Size::Small attr:aria-label=name>{t!(webhooks.use_example)}</LinkButton> }
                    .into_any()
            };
            view! {
                <li class="card grid content-between gap-3 p-4">
                    <div class="grid gap-1">
                        <h2 class="font-medium">{preset.name}</h2>
                        <p class="text-sm text-muted">{preset.description}</p>
                    </div>
                    <div>{action}</div>
                </li>
            }
        })
        .collect();
    view! { <ul class="grid gap-3 sm:grid-cols-2 lg:grid-cols-3">{cards}</ul> }
}

#[cfg(test)]
mod tests {
    use messages::outgoing::EventFilter;

    use super::*;

    #[test]
    fn every_preset_is_a_normalized_event_filter() {
        for preset in EventPreset::ALL {
            assert_eq!(
                EventFilter::parse("events", preset.events).unwrap().patterns(),
                preset.events,
                "{}",
                preset.key
            );
            assert_eq!(EventPreset::from_key(preset.key), Some(preset));
        }
    }
}

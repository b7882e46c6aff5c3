//! Example policies that users can start from.

use governance::policy::presets::{Preset, presets};
use leptos::prelude::*;
use words::view;

use crate::kit::{LinkButton, Size, VisuallyHidden};

/// Finds a preset by key, and clears its time zone so that it uses the organization's.
pub fn find_preset(key: &str) -> Option<Preset> {
    let mut preset = presets().into_iter().find(|preset| preset.key == key)?;
    preset.body.conditions.timezone = None;
    // The description would become false as soon as someone edits the rule.
    preset.body.description.clear();
    Some(preset)
}

/// Shows each preset as a card that links to the editor.
#[component]
pub fn PresetCards(
    /// The key of the preset that the editor started from.
    #[prop(into, optional)]
    chosen: String,
) -> impl IntoView {
    let cards: Vec<_> = presets()
        .into_iter()
        .map(|preset| {
            let current = preset.key == chosen;
            let link_or_status = if current {
                view! { <span class="text-sm text-muted">{t!(policies.example_in_use)}</span> }.into_any()
            } else {
                let href = format!("/approval-policies/new?preset={}", preset.key);
                let name = format!(": {}", preset.body.name);
                view! { <LinkButton href size=Size::Small>{t!(policies.use_example)}<VisuallyHidden>{name}</VisuallyHidden></LinkButton> }.into_any()
            };
            view! {
                <li class="card grid content-between gap-3 p-4">
                    <div class="grid gap-1">
                        <h3 class="font-medium">{preset.body.name}</h3>
                        <p class="text-sm">{preset.body.description}</p>
                        <p class="text-sm text-muted">{preset.when}</p>
                    </div>
                    <div>{link_or_status}</div>
                </li>
            }
        })
        .collect();
    view! { <ul class="grid gap-3 md:grid-cols-3">{cards}</ul> }
}

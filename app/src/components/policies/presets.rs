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

fn editor_path(preset: &Preset) -> String {
    format!("/approval-policies/new?preset={}", preset.key)
}

/// Shows each preset as a card that links to the editor.
#[component]
pub fn PresetCards() -> impl IntoView {
    let card = |preset: Preset| {
        let href = editor_path(&preset);
        let name = format!(": {}", preset.body.name);
        view! {
            <li class="card grid content-between gap-3 p-4">
                <div class="grid gap-1">
                    <h3 class="font-medium">{preset.body.name}</h3>
                    <p class="text-sm">{preset.body.description}</p>
                    <p class="text-sm text-muted">{preset.when}</p>
                </div>
                <div><LinkButton href size=Size::Small>{t!(policies.use_example)}<VisuallyHidden>{name}</VisuallyHidden></LinkButton></div>
            </li>
        }
    };
    view! { <ul class="grid gap-3 md:grid-cols-3">{presets().into_iter().map(card).collect_view()}</ul> }
}

/// Shows the presets as a row of links above the editor.
#[component]
pub fn PresetLinks(
    /// The key of the preset that the editor started from.
    chosen: &'static str,
) -> impl IntoView {
    let link = |preset: Preset| {
        let href = editor_path(&preset);
        let current = (preset.key == chosen).then_some("true");
        view! { <a href=href aria-current=current><VisuallyHidden>{t!(policies.use_example)}": "</VisuallyHidden>{preset.body.name}</a> }
    };
    view! {
        <nav class="policy-examples" aria-labelledby="examples-title">
            <span id="examples-title">{t!(policies.examples_title)}</span>
            {presets().into_iter().map(link).collect_view()}
        </nav>
    }
}

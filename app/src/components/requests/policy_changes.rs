//! Shows approvers the effect of a requested policy change.

use governance::authoring::analysis::Change;
use governance::authoring::policy_file::Planned;
use leptos::prelude::*;
use words::view;

use crate::components::comparison::FieldChanges;
use crate::kit::{Badge, Card, Glyph, Tone};

/// Lists each change with its effect on the policy's strength, examples and the changed fields. Renders nothing if the
/// request changes no policy.
#[component]
pub fn PolicyChangesCard(
    /// In the order in which they are applied.
    changes: Vec<Planned>,
) -> impl IntoView {
    (!changes.is_empty()).then(|| {
        let items: Vec<_> = changes.into_iter().map(change_item).collect();
        view! {
            <Card title=t!(request.policy_changes_title)>
                <ul class="grid gap-5">{items}</ul>
            </Card>
        }
    })
}

pub(super) fn effect_badge(effect: Change) -> AnyView {
    let (tone, icon) = match effect {
        Change::Weaker | Change::Both | Change::Undecided => (Tone::Warn, Glyph::TriangleAlert),
        Change::Stronger => (Tone::Ok, Glyph::ShieldCheck),
        Change::Same => (Tone::Neutral, Glyph::Check),
    };
    view! { <Badge tone icon>{effect.label()}</Badge> }.into_any()
}

fn change_item(change: Planned) -> impl IntoView {
    let headline = change.headline();
    let effect = change.effect.map(effect_badge);
    let examples: Vec<_> =
        change.examples.into_iter().map(|example| view! { <p class="text-sm text-muted">{example}</p> }).collect();
    let description = change.fields.is_empty().then_some(change.description).flatten();
    let fields = (!change.fields.is_empty()).then(|| view! { <FieldChanges changes=change.fields /> });
    view! {
        <li class="grid gap-2">
            <div class="flex flex-wrap items-center gap-2">
                <p class="font-medium">{headline}</p>
                {effect}
            </div>
            {examples}
            {description.map(|text| view! { <p class="text-sm">{text}</p> })}
            {fields}
        </li>
    }
}

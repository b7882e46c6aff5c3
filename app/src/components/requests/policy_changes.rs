//! Shows approvers the effect of a requested policy change.

use governance::authoring::analysis::Change;
use governance::authoring::policy_file::{Planned, Verb};
use leptos::prelude::*;
use words::view;

use crate::components::comparison::FieldChanges;
use crate::components::requests::draft::KeepsDraft;
use crate::kit::{Badge, Card, Glyph, LinkButton, Size, Tone};

/// The query parameter that selects a part of many changes.
pub const CHANGES_PART: &str = "changes-part";
const MAX_CHANGES_PER_PART: usize = 25;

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

/// Like [`PolicyChangesCard`], but shows only one part of many changes. Those that can weaken protection then come first,
/// followed by unrated changes of what exists, so that none is overlooked.
#[component]
pub fn PolicyChangesInParts(
    mut changes: Vec<Planned>,
    /// The one-based number of the part.
    part: usize,
    /// The path of the page.
    page: String,
) -> AnyView {
    let (total, parts) = (changes.len(), changes.len().div_ceil(MAX_CHANGES_PER_PART));
    if parts <= 1 {
        return view! { <PolicyChangesCard changes /> }.into_any();
    }
    let can_weaken = |change: &Planned| change.effect.is_some_and(Change::can_weaken);
    let is_unrated = |change: &Planned| {
        let adds = matches!(change.change, Verb::Create | Verb::Bind | Verb::CreateAction | Verb::CreateSchedule);
        change.effect.is_none() && !adds
    };
    changes.sort_by_key(|change| (!can_weaken(change), !is_unrated(change)));
    let weakening = changes.partition_point(can_weaken);

    let part = part.clamp(1, parts);
    let range = (part - 1) * MAX_CHANGES_PER_PART..total.min(part * MAX_CHANGES_PER_PART);
    let summary = t!(request.policy_changes_part, first = range.start + 1, last = range.end, total);
    let mut description = t!(request.policy_changes_total, total, parts);
    if weakening > 0 {
        description = format!("{description} {}", t!(request.policy_changes_weakening, count = weakening));
    }
    let items = changes.drain(range).map(change_item).collect_view();
    let link = |part: usize, label: &'static str| {
        let href = format!("{page}?{CHANGES_PART}={part}#changes");
        view! { <KeepsDraft href=href.clone() label><LinkButton href size=Size::Small>{label}</LinkButton></KeepsDraft> }
    };
    let previous = (part > 1).then(|| link(part - 1, t!(request.previous_changes)));
    let next = (part < parts).then(|| link(part + 1, t!(request.next_changes)));
    view! {
        <Card title=t!(request.policy_changes_title) description>
            <ul class="grid gap-5">{items}</ul>
            <nav class="pagination mt-5" aria-label=t!(request.policy_changes_title)>
                <p>{summary}</p>
                <div class="actions">{previous} {next}</div>
            </nav>
        </Card>
    }
    .into_any()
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

//! A policy's version history.

use governance::ids::TemplateId;
use governance::wire::policies::VersionView;
use leptos::prelude::*;
use words::view;

use super::RestoreDialog;
use crate::components::comparison::FieldChanges;
use crate::kit::{Button, Disclosure, Fact, Facts, Glyph, Size, Timeline, TimelineItem, VisuallyHidden};
use crate::moment::Moment;

/// The policy whose earlier versions the user can restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestorablePolicy {
    pub id: TemplateId,
    /// Whether the policy has bindings, in which case restoring can require approval.
    pub is_bound: bool,
}

/// A timeline of versions, each with its author, time and changed fields.
#[component]
pub fn VersionHistory(
    id: TemplateId,
    /// Newest first.
    versions: Vec<VersionView>,
    /// The current version number.
    current: u32,
    /// `Some` if the user can restore earlier versions.
    #[prop(optional_no_strip)]
    restorable: Option<RestorablePolicy>,
    moment: Moment,
) -> impl IntoView {
    let items: Vec<_> = versions
        .into_iter()
        .map(|version| {
            let restorable = restorable.filter(|_| version.version != current);
            version_item(id, version, current, restorable, moment)
        })
        .collect();
    view! { <Timeline>{items}</Timeline> }
}

fn version_item(
    id: TemplateId,
    version: VersionView,
    current: u32,
    restorable: Option<RestorablePolicy>,
    moment: Moment,
) -> impl IntoView {
    let number = version.version;
    let first = number == 1;
    let name = version.saved_by.name;
    let sentence = if first {
        view! { {rich!(policies.created_version, name = <strong>{name}</strong>, number)} }.into_any()
    } else {
        view! { {rich!(policies.saved_version, name = <strong>{name}</strong>, number)} }.into_any()
    };
    let changes = version.changes;
    let changed_fields = (!first).then(|| view! { <FieldChanges changes /> });
    let all_fields: Vec<_> =
        version.fields.into_iter().map(|field| view! { <Fact term=field.field>{field.description}</Fact> }).collect();
    let compare_link = (number != current).then(|| {
        let href = format!("/approval-policies/{id}/versions?from={number}&to={current}");
        view! { <a class="link text-sm" href=href>{t!(policies.compare_with_current, number)}</a> }
    });
    let restore = restorable.map(|restorable| {
        let opens = format!("restore-{number}");
        let named = t!(policies.restore_which, number);
        view! {
            <Button size=Size::Small icon=Glyph::RotateCcw opens>{t!(policies.restore)} <VisuallyHidden>{named}</VisuallyHidden></Button>
            <RestoreDialog restorable version=number />
        }
    });
    let actions = (compare_link.is_some() || restore.is_some())
        .then(|| view! { <div class="flex flex-wrap items-center gap-3">{compare_link}{restore}</div> });
    view! {
        <TimelineItem
            icon=if first { Glyph::Plus } else { Glyph::Pencil }
            sentence
            time=moment.ago(version.saved_at)
        >
            {changed_fields}
            <Disclosure summary=t!(policies.every_field)><Facts>{all_fields}</Facts></Disclosure>
            {actions}
        </TimelineItem>
    }
}

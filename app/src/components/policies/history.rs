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
pub struct Restorable {
    pub id: TemplateId,
    /// Whether the policy has bindings, in which case restoring can require approval.
    pub bound: bool,
}

/// A timeline of versions, each with its author, time and changed fields.
#[component]
pub fn History(
    id: TemplateId,
    /// Newest first.
    versions: Vec<VersionView>,
    /// The current version number.
    current: u32,
    /// `Some` if the user can restore earlier versions.
    #[prop(optional_no_strip)]
    restorable: Option<Restorable>,
    moment: Moment,
) -> impl IntoView {
    let items: Vec<_> = versions
        .into_iter()
        .map(|version| {
            let restorable = restorable.filter(|_| version.version != current);
            item(id, version, current, restorable, moment)
        })
        .collect();
    view! { <Timeline>{items}</Timeline> }
}

fn item(
    id: TemplateId,
    version: VersionView,
    current: u32,
    restorable: Option<Restorable>,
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
    let what = (!first).then(|| view! { <FieldChanges changes /> });
    let whole: Vec<_> =
        version.fields.into_iter().map(|field| view! { <Fact term=field.field>{field.says}</Fact> }).collect();
    let compared = (number != current).then(|| {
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
    let actions = (compared.is_some() || restore.is_some())
        .then(|| view! { <div class="flex flex-wrap items-center gap-3">{compared}{restore}</div> });
    view! {
        <TimelineItem
            icon=if first { Glyph::Plus } else { Glyph::Pencil }
            sentence
            time=moment.ago(version.saved_at)
        >
            {what}
            <Disclosure summary=t!(policies.every_field)><Facts>{whole}</Facts></Disclosure>
            {actions}
        </TimelineItem>
    }
}

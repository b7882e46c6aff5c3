//! The last versions of a policy, beside it.

use governance::ids::TemplateId;
use governance::wire::policies::VersionView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Glyph, Timeline, TimelineItem};
use crate::moment::Moment;

/// How many versions are shown.
pub const RECENT: u64 = 4;

/// The last versions, and the way to all of them.
#[component]
pub fn RecentVersions(
    /// The policy.
    id: TemplateId,
    /// The last versions, the newest first.
    versions: Vec<VersionView>,
    /// How many there are.
    all: u32,
    /// Now.
    moment: Moment,
) -> impl IntoView {
    let items: Vec<_> = versions
        .into_iter()
        .map(|version| {
            let number = t!(policies.version, number = version.version);
            let sentence = view! { {rich!(policies.version_by, version = <strong>{number}</strong>, name = version.saved_by.name)} }.into_any();
            view! { <TimelineItem icon=Glyph::History sentence time=moment.ago(version.saved_at) /> }
        })
        .collect();
    let says = t!(policies.view_versions, count = all);
    let footer = view! { <a class="link" href=format!("/approval-policies/{id}/versions")>{says}</a> };
    view! { <Card title=t!(policies.versions_title) footer=footer.into_any()><Timeline>{items}</Timeline></Card> }
}

//! The card with a policy's most recent versions.

use governance::ids::TemplateId;
use governance::wire::policies::VersionView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Glyph, Timeline, TimelineItem};
use crate::moment::Moment;

pub const RECENT: u64 = 4;

/// Lists the latest versions, with a link to the full history.
#[component]
pub fn RecentVersions(
    id: TemplateId,
    /// Newest first.
    versions: Vec<VersionView>,
    /// The total number of versions.
    all: u32,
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

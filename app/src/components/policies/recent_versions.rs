//! The card with a policy's most recent versions.

use governance::ids::TemplateId;
use governance::wire::policies::VersionView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Card, Glyph, Timeline, TimelineItem};
use crate::moment::Moment;

pub const MAX_RECENT_VERSIONS: u64 = 4;

/// Lists the latest versions, with a link to the full history.
#[component]
pub fn RecentVersions(
    id: TemplateId,
    /// Newest first.
    versions: Vec<VersionView>,
    /// The total number of versions.
    total: u32,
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
    let link_text = t!(policies.view_versions, count = total);
    let footer = view! { <a class="link" href=format!("/approval-policies/{id}/versions")>{link_text}</a> };
    view! { <Card title=t!(policies.versions_title) footer=footer.into_any()><Timeline>{items}</Timeline></Card> }
}

//! Pending requests that are still under an older version of a policy.

use governance::ids::TemplateId;
use leptos::prelude::*;
use words::view;

use crate::kit::{Notice, Tone};

/// How many there are, as a sentence; `None` where there are none.
pub fn on_older_versions(count: u64) -> Option<String> {
    (count > 0).then(|| t!(policies.older_versions_title, count))
}

/// Says how many there are, and leads to them; nothing where there are none.
#[component]
pub fn OlderVersions(
    /// The policy.
    id: TemplateId,
    /// How many requests.
    count: u64,
) -> impl IntoView {
    on_older_versions(count).map(|says| {
        let href = format!("/approvals?view=pending&policy={id}");
        view! {
            <Notice tone=Tone::Warn title=says>
                {rich!(policies.older_versions_text, link = <a class="link" href=href>{t!(policies.view_pending)}</a>)}
            </Notice>
        }
    })
}

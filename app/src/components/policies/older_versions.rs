//! The notice about pending requests that still use an older version of a policy.

use governance::ids::TemplateId;
use leptos::prelude::*;
use words::view;

use crate::kit::{Notice, Tone};

/// Returns a sentence that says how many pending requests use an older version, or `None` if `count` is zero.
pub fn older_versions_message(count: u64) -> Option<String> {
    (count > 0).then(|| t!(policies.older_versions_title, count))
}

/// Shows [`older_versions_message`] with a link to the pending requests. Renders nothing if `count` is zero.
#[component]
pub fn OlderVersionsNotice(id: TemplateId, count: u64) -> impl IntoView {
    older_versions_message(count).map(|message| {
        let href = format!("/approvals?view=pending&policy={id}");
        view! {
            <Notice tone=Tone::Warn title=message>
                {rich!(policies.older_versions_text, link = <a class="link" href=href>{t!(policies.view_pending)}</a>)}
            </Notice>
        }
    })
}

//! Shows policy changes that are waiting for approval.

use governance::ids::TemplateId;
use leptos::prelude::*;
use service::policies::PendingChange;
use words::view;

use crate::kit::{Chip, Glyph, Notice, Tone};

/// Returns each request that would change `policy` once, with a description of its changes.
fn pending_requests_for_policy(changes: &[PendingChange], policy: TemplateId) -> Vec<(&PendingChange, String)> {
    let policy_changes: Vec<_> = changes.iter().filter(|change| change.policy == policy).collect();
    let by_request = policy_changes.chunk_by(|one, next| one.request == next.request);
    by_request
        .map(|all| (all[0], all.iter().map(|change| change.description.as_str()).collect::<Vec<_>>().join(", ")))
        .collect()
}

/// Shows a chip such as "Waiting for approval · #47" for each pending request, for use in lists.
#[component]
pub fn PendingChips(
    /// The pending changes of all policies.
    changes: Vec<PendingChange>,
    policy: TemplateId,
) -> impl IntoView {
    let chips = pending_requests_for_policy(&changes, policy).into_iter().map(|(change, _)| {
        let href = format!("/approvals/{}", change.request);
        let text = t!(policies.change_pending, number = change.number);
        view! { <Chip icon=Glyph::Clock href=href>{text}</Chip> }
    });
    let chips: Vec<_> = chips.collect();
    (!chips.is_empty()).then(|| view! { <div class="chips">{chips}</div> })
}

/// Shows a notice that describes each pending request's changes, for the policy's page.
#[component]
pub fn PendingNotices(
    /// The pending changes of all policies.
    changes: Vec<PendingChange>,
    policy: TemplateId,
) -> impl IntoView {
    let notices = pending_requests_for_policy(&changes, policy).into_iter().map(|(change, description)| {
        let (href, number) = (format!("/approvals/{}", change.request), format!("#{}", change.number));
        view! {
            <Notice tone=Tone::Info icon=Glyph::Clock title=t!(policies.change_pending_title)>
                {description} " · " <a class="link" href=href>{number}</a>
            </Notice>
        }
    });
    notices.collect::<Vec<_>>()
}

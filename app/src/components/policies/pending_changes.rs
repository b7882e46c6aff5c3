//! Changes of a policy that wait for approval.

use governance::ids::TemplateId;
use leptos::prelude::*;
use service::policies::PendingChange;
use words::view;

use crate::kit::{Chip, Glyph, Notice, Tone};

/// The requests that would change a policy, each once, with what they would change.
fn requests_about(changes: &[PendingChange], policy: TemplateId) -> Vec<(&PendingChange, String)> {
    let mine: Vec<_> = changes.iter().filter(|change| change.policy == policy).collect();
    let by_request = mine.chunk_by(|one, next| one.request == next.request);
    by_request
        .map(|all| (all[0], all.iter().map(|change| change.says.as_str()).collect::<Vec<_>>().join(", ")))
        .collect()
}

/// "Waiting for approval · #47" for a policy in a list; nothing where no change waits.
#[component]
pub fn PendingChips(
    /// The changes of all policies.
    changes: Vec<PendingChange>,
    /// The policy.
    policy: TemplateId,
) -> impl IntoView {
    let chips = requests_about(&changes, policy).into_iter().map(|(change, _)| {
        let href = format!("/approvals/{}", change.request);
        let says = t!(policies.change_pending, number = change.number);
        view! { <Chip icon=Glyph::Clock href=href>{says}</Chip> }
    });
    let chips: Vec<_> = chips.collect();
    (!chips.is_empty()).then(|| view! { <div class="chips">{chips}</div> })
}

/// The same on the policy's page, with what would change.
#[component]
pub fn PendingNotices(
    /// The changes of all policies.
    changes: Vec<PendingChange>,
    /// The policy.
    policy: TemplateId,
) -> impl IntoView {
    let notices = requests_about(&changes, policy).into_iter().map(|(change, says)| {
        let (href, number) = (format!("/approvals/{}", change.request), format!("#{}", change.number));
        view! {
            <Notice tone=Tone::Info icon=Glyph::Clock title=t!(policies.change_pending_title)>
                {says} " · " <a class="link" href=href>{number}</a>
            </Notice>
        }
    });
    notices.collect::<Vec<_>>()
}

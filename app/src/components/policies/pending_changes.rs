//! Shows the changes that are waiting for approval.

use leptos::prelude::*;
use service::policies::PendingChange;
use words::view;

use crate::kit::{Chip, Glyph, Notice, Tone};

/// Returns each request once, with a description of its changes.
fn by_request(changes: &[PendingChange]) -> impl Iterator<Item = (&PendingChange, String)> {
    let groups = changes.chunk_by(|one, next| one.request == next.request);
    groups.map(|all| (&all[0], Vec::from_iter(all.iter().map(|change| change.description.as_str())).join(", ")))
}

/// Shows a chip such as "Waiting for approval · #47" for each pending request, for use in lists.
#[component]
pub fn PendingChips(changes: Vec<PendingChange>) -> impl IntoView {
    let chips = by_request(&changes).map(|(change, _)| {
        let href = format!("/approvals/{}", change.request);
        let text = t!(policies.change_pending, number = change.number);
        view! { <Chip icon=Glyph::Clock href=href>{text}</Chip> }
    });
    let chips: Vec<_> = chips.collect();
    (!chips.is_empty()).then(|| view! { <div class="chips">{chips}</div> })
}

/// Shows a notice that describes each pending request's changes.
#[component]
pub fn PendingNotices(changes: Vec<PendingChange>) -> impl IntoView {
    let notices = by_request(&changes).map(|(change, description)| {
        let (href, number) = (format!("/approvals/{}", change.request), format!("#{}", change.number));
        view! {
            <Notice tone=Tone::Info icon=Glyph::Clock title=t!(policies.change_pending_title)>
                {description} " · " <a class="link" href=href>{number}</a>
            </Notice>
        }
    });
    notices.collect::<Vec<_>>()
}

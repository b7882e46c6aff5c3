//! Badge and notices for a request that a newer request supersedes.

use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use crate::kit::{Badge, Checkbox, Glyph, Notice, Tone};

#[component]
pub fn SupersededBadge(
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    view! { <Badge tone=Tone::Warn icon=Glyph::Layers large>{t!(request.superseded)}</Badge> }
}

/// Links to the newer request in a review form, with a checkbox to approve the older request anyway. Renders nothing if
/// there is no newer request.
#[component]
pub fn ApproveOlderField(
    /// The number of the older request.
    number: u64,
    newer: Option<RequestRef>,
) -> impl IntoView {
    newer.map(|newer| {
        let value = newer.number.to_string();
        view! {
            <Notice tone=Tone::Warn icon=Glyph::Layers>
                {newer_request_link(&newer)}
                <Checkbox name="supersededBy" value label=t!(decision.approve_older, number) />
            </Notice>
        }
    })
}

/// Links to the newer request, for users who can't review the superseded one.
#[component]
pub fn SupersededNotice(newer: RequestRef) -> impl IntoView {
    view! { <Notice tone=Tone::Warn icon=Glyph::Layers>{newer_request_link(&newer)}</Notice> }
}

/// Says why a pending request is in no one's "Needs you".
#[component]
pub fn OvertakenNotice(newer: RequestRef) -> impl IntoView {
    let link = view! { <a class="link" href=format!("/approvals/{}", newer.id)>{format!("#{}", newer.number)}</a> };
    view! { <Notice tone=Tone::Warn icon=Glyph::Layers><p>{rich!(release.overtaken, link)}</p></Notice> }
}

fn newer_request_link(newer: &RequestRef) -> impl IntoView + use<> {
    let href = format!("/approvals/{}", newer.id);
    view! { <p>{rich!(request.replaced_by, link = <a class="link" href=href>{t!(request.replaced_by_link, number = newer.number)}</a>)}</p> }
}

//! The badge and the notice for a request that a newer request supersedes.

use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use crate::kit::{Badge, Checkbox, Glyph, Notice, Tone};

/// `large` is the size that fits next to a page title.
pub fn superseded_badge(newer: Option<&RequestRef>, large: bool) -> Option<impl IntoView + use<>> {
    let text = t!(request.superseded, number = newer?.number);
    Some(view! { <Badge tone=Tone::Warn icon=Glyph::Layers large>{text}</Badge> })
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
                <p>{replaced_by(number, &newer)}</p>
                <Checkbox name="supersededBy" value label=t!(decision.approve_older, number) />
            </Notice>
        }
    })
}

/// Renders "Superseded by request #12." If that has a lower number than this request, it also says why.
pub fn replaced_by(number: u64, newer: &RequestRef) -> AnyView {
    let href = format!("/approvals/{}", newer.id);
    let link = view! { <a class="link" href=href>{t!(request.replaced_by_link, number = newer.number)}</a> };
    match newer.number < number {
        true => view! { {rich!(request.replaced_by_later_run, link)} }.into_any(),
        false => view! { {rich!(request.replaced_by, link)} }.into_any(),
    }
}

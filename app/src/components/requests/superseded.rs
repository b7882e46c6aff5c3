//! A newer request that asks for the same.

use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use crate::kit::{Badge, Checkbox, Glyph, Notice, Tone};

/// A newer request asks for the same.
#[component]
pub fn SupersededBadge(
    /// Beside the title of a page.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    view! { <Badge tone=Tone::Warn icon=Glyph::Layers large>{t!(request.superseded)}</Badge> }
}

/// What stands in a form that approves an older request: the newer one, and the word that the older is meant all
/// the same. Nothing where there is no newer one.
#[component]
pub fn SupersededChoice(
    /// The number of the older request.
    number: u64,
    /// The newer one.
    newer: Option<RequestRef>,
) -> impl IntoView {
    newer.map(|newer| {
        let value = newer.number.to_string();
        view! {
            <Notice tone=Tone::Warn icon=Glyph::Layers>
                {replaced_by(&newer)}
                <Checkbox name="supersededBy" value label=t!(decision.approve_older, number) />
            </Notice>
        }
    })
}

/// On the page of a superseded request that the reader doesn't decide: which one supersedes it.
#[component]
pub fn SupersededNotice(
    /// The newer one.
    newer: RequestRef,
) -> impl IntoView {
    view! { <Notice tone=Tone::Warn icon=Glyph::Layers>{replaced_by(&newer)}</Notice> }
}

fn replaced_by(newer: &RequestRef) -> impl IntoView + use<> {
    let href = format!("/approvals/{}", newer.id);
    view! { <p>{rich!(request.replaced_by, link = <a class="link" href=href>{t!(request.replaced_by_link, number = newer.number)}</a>)}</p> }
}

//! The context that approvers read before they decide: the policies' descriptions, and an earlier rejection.

use governance::wire::requests::{EarlierRejection, PolicyNote};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::markdown::Markdown;
use crate::kit::{Glyph, Notice, Tone};
use crate::moment::Moment;

#[component]
pub fn PolicyDescriptions(policies: Vec<PolicyNote>) -> impl IntoView {
    let item = |PolicyNote { id, name, description, .. }| {
        view! {
            <li>
                <a class="link-quiet font-medium" href=format!("/approval-policies/{id}")>{reveal_hidden(&name).0}</a>
                <Markdown text=description />
            </li>
        }
    };
    let items: Vec<_> = policies.into_iter().filter(|policy| !policy.description.is_empty()).map(item).collect();
    (!items.is_empty())
        .then(|| view! { <ul class="policy-descriptions" aria-label=t!(release.descriptions_label)>{items}</ul> })
}

#[component]
pub fn EarlierRejectionNotice(rejection: EarlierRejection, moment: Moment) -> impl IntoView {
    let title = reveal_hidden(&rejection.describe()).0;
    let EarlierRejection { request, review, .. } = rejection;
    let link = view! { <a class="link" href=format!("/approvals/{}", request.id)>{t!(release.open_rejected, number = request.number)}</a> };
    view! {
        <Notice tone=Tone::Warn icon=Glyph::X title>
            {(!review.comment.is_empty()).then(|| view! { <div class="quote"><Markdown text=review.comment /></div> })}
            <p>{link} " · " {moment.ago(review.at)}</p>
        </Notice>
    }
}

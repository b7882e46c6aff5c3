//! The policies' descriptions, which approvers read before they decide several requests at once.

use governance::wire::requests::PolicyNote;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::markdown::Markdown;

#[component]
pub fn PolicyDescriptions(policies: Vec<PolicyNote>) -> impl IntoView {
    let item = |PolicyNote { id, name, description, .. }| {
        view! {
            <li>
                <a class="font-medium" href=format!("/approval-policies/{id}")>{reveal_hidden(&name).0}</a>
                <Markdown text=description />
            </li>
        }
    };
    let items: Vec<_> = policies.into_iter().filter(|policy| !policy.description.is_empty()).map(item).collect();
    (!items.is_empty())
        .then(|| view! { <ul class="policy-descriptions" aria-label=t!(release.descriptions_label)>{items}</ul> })
}

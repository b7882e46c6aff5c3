//! What the groups of a provider decide, in a form that changes the rest.

use leptos::prelude::*;

use crate::kit::Notice;

/// Names what can't be changed here, and sends it along as it is. Nothing where that is nothing.
#[component]
pub fn ManagedFields(
    /// "Okta".
    #[prop(into)]
    provider: String,
    /// What its groups decide: "SRE, tech-lead".
    what: String,
    /// The form fields that hold what stays.
    kept: Vec<(&'static str, String)>,
) -> impl IntoView {
    (!what.is_empty()).then(|| {
        let kept: Vec<_> =
            kept.into_iter().map(|(name, value)| view! { <input type="hidden" name=name value=value /> }).collect();
        let says = t!(settings.managed_by_provider, provider, managed = what);
        view! { {kept} <Notice><p>{says}</p></Notice> }
    })
}

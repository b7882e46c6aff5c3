//! Read-only form values that an identity provider's groups manage.

use leptos::prelude::*;

use crate::kit::Notice;

/// Lists the values that can't be changed here, and submits them unchanged. Renders nothing if there are none.
#[component]
pub fn ManagedFields(
    /// The provider's name, such as "Okta".
    #[prop(into)]
    provider: String,
    /// The names of the managed teams or roles, such as "SRE, tech-lead".
    what: String,
    /// The field names and values to submit unchanged.
    kept: Vec<(&'static str, String)>,
) -> impl IntoView {
    (!what.is_empty()).then(|| {
        let kept: Vec<_> =
            kept.into_iter().map(|(name, value)| view! { <input type="hidden" name=name value=value /> }).collect();
        let says = t!(settings.managed_by_provider, provider, managed = what);
        view! { {kept} <Notice><p>{says}</p></Notice> }
    })
}

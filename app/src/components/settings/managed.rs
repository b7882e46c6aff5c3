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
    managed_names: String,
    /// The field names and values to submit unchanged.
    hidden_fields: Vec<(&'static str, String)>,
) -> impl IntoView {
    (!managed_names.is_empty()).then(|| {
        let hidden_fields: Vec<_> = hidden_fields
            .into_iter()
            .map(|(name, value)| view! { <input type="hidden" name=name value=value /> })
            .collect();
        let text = t!(settings.managed_by_provider, provider, managed = managed_names);
        view! { {hidden_fields} <Notice><p>{text}</p></Notice> }
    })
}

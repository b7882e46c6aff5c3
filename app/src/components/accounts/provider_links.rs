//! Links to log in or accept an invitation through an identity provider.

use leptos::prelude::*;

use crate::form;
use crate::kit::{LinkButton, Notice, Size};
use crate::session::system;

/// A "Continue with Okta" link for each configured provider. After a logout, also offers to end the session at the
/// provider.
#[component]
pub fn ProviderLinks(
    /// The path to redirect to after login.
    #[prop(into, optional)]
    next: String,
    /// The secret of an invitation to accept during login.
    #[prop(into, optional)]
    invitation: String,
) -> impl IntoView {
    let providers = system().map(|system| system.providers().to_vec()).unwrap_or_default();
    let mut query = form_urlencoded::Serializer::new(String::new());
    for (name, value) in [("next", &next), ("invitation", &invitation)] {
        if !value.is_empty() {
            query.append_pair(name, value);
        }
    }
    let query = query.finish();
    let links: Vec<_> = providers
        .iter()
        .map(|provider| {
            let href = format!("/login/with/{}?{query}", provider.key());
            let label = t!(login.with_provider, provider = provider.name);
            view! { <LinkButton href size=Size::Large wide=true>{label}</LinkButton> }
        })
        .collect();
    let farewell = form::provider_logout().map(|farewell| {
        let still_logged_in = t!(login.still_at_provider, provider = farewell.provider);
        let log_out_label = t!(login.log_out_of_provider, provider = farewell.provider);
        view! { <Notice>{still_logged_in}<a class="link" href=farewell.address rel="noreferrer">{log_out_label}</a></Notice> }
    });
    (!links.is_empty()).then(|| view! { <div class="mt-4 grid gap-3">{links}{farewell}</div> })
}

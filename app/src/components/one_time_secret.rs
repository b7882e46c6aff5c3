//! A card for a secret that is displayed only once.

use leptos::prelude::*;

use crate::kit::{Card, CopyButton, Notice, Script, Tone};

/// Shows a new token or one-time link, with a copy button.
#[component]
pub fn OneTimeSecretCard(
    #[prop(into)] title: String,
    /// A warning that tells the user what to do with the secret.
    #[prop(into)]
    text: String,
    secret: String,
    /// The label of the copy button.
    #[prop(into)]
    copy: String,
    /// Content below the secret, such as a usage example.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    view! {
        <Card title=title>
            <div class="form">
                <Notice tone=Tone::Warn>
                    <p>{text}</p>
                </Notice>
                <div class="grid gap-2">
                    <code class="secret">{secret.clone()}</code>
                    <div class="actions">
                        <CopyButton text=secret label=copy />
                    </div>
                </div>
                {children.map(|children| children())}
            </div>
        </Card>
    }
}

/// Loads the script that empties the page when the user leaves it.
#[component]
pub fn ForgetSecretScript() -> impl IntoView {
    view! { <Script name="forget-secret.js" text=include_str!("../../../public/forget-secret.js") /> }
}

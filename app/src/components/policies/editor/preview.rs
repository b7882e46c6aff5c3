//! The policy preview next to the form. The server renders it until the wasm has loaded.

use governance::preview::Draft;
use leptos::prelude::*;

use super::FORM;
use crate::components::studio::StudioView;
use crate::form;
use crate::islands::studio::{Studio, preview_button};
use crate::kit::Script;
use crate::server_functions::policies::draw::DrawPolicy;

/// Wraps the preview island in an element that fetches the preview from the server while the wasm isn't loaded.
#[component]
pub(super) fn LivePreview(
    /// The form's content at the time of rendering.
    first: Draft,
) -> impl IntoView {
    let action = form::action::<DrawPolicy>();
    view! {
        <server-preview form=FORM action=action class="stack">
            <Studio form=FORM.to_owned() first />
            <template>
                <p class="text-sm font-medium" role="alert">{t!(preview.not_updated)}</p>
            </template>
            <div class="stack" hidden=true></div>
        </server-preview>
        <Script name="server-preview.js" text=include_str!("../../../../../public/server-preview.js") />
    }
}

/// The preview fragment that `public/server-preview.js` fetches. If the form is invalid, the script uses only the
/// remarks.
#[component]
pub fn PreviewAnswer(draft: Draft) -> impl IntoView {
    let stale = Signal::stored(draft.preview.is_none());
    let draft = Signal::stored(draft);
    let button = preview_button(FORM.to_owned(), Signal::stored(false));
    view! { <StudioView draft stale button /> }
}

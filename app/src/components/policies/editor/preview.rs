//! The preview beside the form. The server draws it until the wasm is there.

use governance::preview::Draft;
use leptos::prelude::*;

use super::FORM;
use crate::components::studio::StudioView;
use crate::form;
use crate::islands::studio::{Studio, preview_button};
use crate::kit::Script;
use crate::server_functions::policies::draw::DrawPolicy;

/// The island, inside the element that stands in for it while the wasm is missing.
#[component]
pub(super) fn LivePreview(
    /// What the form says as it is rendered.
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

/// The preview as `public/server-preview.js` gets it. If the form can't be read, the script takes only the remarks.
#[component]
pub fn PreviewAnswer(
    /// What the form says now.
    draft: Draft,
) -> impl IntoView {
    let stale = Signal::stored(draft.preview.is_none());
    let draft = Signal::stored(draft);
    let button = preview_button(FORM.to_owned(), Signal::stored(false));
    view! { <StudioView draft stale button /> }
}

//! The policy preview next to the form. The server renders it until the wasm has loaded.

use leptos::prelude::*;

use super::POLICY_FORM_ID;
use crate::components::editor::{EditorPreview, PolicyPreviewCards};
use crate::form;
use crate::islands::editor::{DraftPreview, preview_button};
use crate::kit::Script;
use crate::server_functions::policies::render_preview::RenderPolicyPreview;

/// Wraps the preview island in an element that fetches the preview from the server while the wasm isn't loaded.
#[component]
pub(super) fn LivePreview(
    /// The form's content at the time of rendering.
    initial: EditorPreview,
    is_untouched: bool,
) -> impl IntoView {
    let action = form::action::<RenderPolicyPreview>();
    view! {
        <server-preview form=POLICY_FORM_ID action=action class="stack">
            <DraftPreview form=POLICY_FORM_ID.to_owned() first=initial is_untouched />
            <template>
                <p class="text-sm font-medium" role="alert">{t!(preview.not_updated)}</p>
            </template>
            <div class="stack" hidden=true></div>
        </server-preview>
        <Script name="server-preview.js" text=include_str!("../../../../../public/server-preview.js") />
    }
}

/// The preview fragment that `public/server-preview.js` fetches. If the form is invalid, the script keeps the previous
/// preview, and takes only the errors and the "outdated" note from this fragment.
#[component]
pub fn PreviewFragment(preview: EditorPreview) -> impl IntoView {
    let stale = Signal::stored(preview.draft.preview.is_none());
    let preview = Signal::stored(preview);
    let button = preview_button(POLICY_FORM_ID.to_owned(), Signal::stored(false));
    view! { <PolicyPreviewCards preview stale button /> }
}

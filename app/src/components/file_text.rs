//! A file picker that fills a text area.

use leptos::prelude::*;
use words::view;

use crate::kit::Script;

/// The children hold the text area. Without JavaScript the picker is hidden, and people paste the text.
#[component]
pub fn FileText(label: &'static str, accept: &'static str, children: Children) -> impl IntoView {
    view! {
        <file-text class="form">
            <label class="field" hidden>
                <span class="field-label">{label}</span>
                <input type="file" class="max-w-full file:me-3 file:cursor-pointer file:font-medium file:underline" accept=accept />
            </label>
            {children()}
        </file-text>
        <Script name="file-text.js" text=include_str!("../../../public/file-text.js") />
    }
}

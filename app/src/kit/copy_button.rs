//! A button that copies text to the clipboard.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, Script};

/// Copies `text` to the clipboard. Disabled without JavaScript.
#[component]
pub fn CopyButton(text: String, label: String) -> impl IntoView {
    view! {
        <copy-button
            text=text
            data-says-copied=t!(controls.copied)
            data-says-copied-status=t!(controls.copied_status)
            data-says-not-copied=t!(controls.not_copied)
            data-says-not-copied-status=t!(controls.not_copied_status)
        >
            <button type="button" class="btn btn-secondary" disabled=true>
                <Icon glyph=Glyph::Copy />
                <span>{label}</span>
            </button>
            <span class="sr-only" role="status"></span>
        </copy-button>
        <CopyScript />
    }
}

/// Loads the script for all copy buttons on a page.
#[component]
pub fn CopyScript() -> impl IntoView {
    view! { <Script name="copy-button.js" text=include_str!("../../../public/copy-button.js") /> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn button_is_disabled_until_its_script_loads() {
        let html = Owner::new()
            .with(|| view! { <CopyButton text="csn_1".to_owned() label="Copy secret".to_owned() /> }.to_html());
        assert!(html.contains(r#" text="csn_1""#) && html.contains(r#"data-says-copied="Copied""#), "{html}");
        assert!(html.contains(" disabled"), "{html}");
        assert!(html.contains(r#"<script type="module" src="/copy-button.js?v="#), "{html}");
    }
}

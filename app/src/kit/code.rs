//! Inline code and code blocks.

use leptos::prelude::*;

use super::{classes, non_empty};

/// Inline code, such as a name, a digest or a key.
#[component]
pub fn Code(children: Children) -> impl IntoView {
    view! { <code class="code-inline">{children()}</code> }
}

/// A code block that scrolls if it's long, also by keyboard.
#[component]
pub fn CodeBlock(
    #[prop(into)] text: String,
    /// The accessible name.
    #[prop(into)]
    label: String,
    /// Wraps long lines instead of scrolling sideways.
    #[prop(optional)]
    wrap: bool,
    #[prop(into, optional)] class: String,
) -> impl IntoView {
    view! {
        <pre
            class=classes(&["code", if wrap { "code-wrap" } else { "" }, &class])
            tabindex="0"
            role="region"
            aria-label=non_empty(label)
        >
            <code>{text}</code>
        </pre>
    }
}

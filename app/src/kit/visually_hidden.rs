//! Text for screen readers only.

use leptos::prelude::*;

/// Hides its content visually, but keeps it available to screen readers.
#[component]
pub fn VisuallyHidden(children: Children) -> impl IntoView {
    view! { <span class="sr-only">{children()}</span> }
}

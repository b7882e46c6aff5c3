//! Inline SVG icons, which inherit the text colour and need no extra request.

mod glyph;

pub use glyph::Glyph;
use leptos::prelude::*;

use super::{classes, non_empty};

/// An icon, 16 px unless it has the class `icon-sm` or `icon-lg`.
///
/// Icons are hidden from screen readers by default. An icon without adjacent text needs a `label`.
#[component]
pub fn Icon(
    glyph: Glyph,
    /// The accessible name.
    #[prop(into, optional)]
    label: String,
    #[prop(into, optional)] class: String,
) -> impl IntoView {
    let label = non_empty(label);
    let (role, hidden) = if label.is_some() { (Some("img"), None) } else { (None, Some("true")) };
    view! {
        <svg
            class=classes(&["icon", &class])
            viewBox="0 0 24 24"
            fill="none"
            stroke="currentColor"
            stroke-width="1.75"
            stroke-linecap="round"
            stroke-linejoin="round"
            role=role
            aria-label=label
            aria-hidden=hidden
            inner_html=glyph.drawing()
        ></svg>
    }
}

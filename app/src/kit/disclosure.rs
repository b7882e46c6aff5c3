//! A collapsible section.

use leptos::prelude::*;

use super::{Glyph, Icon, classes};

/// A summary line that expands to show more content.
#[component]
pub fn Disclosure(
    #[prop(into)] summary: String,
    /// Whether the section starts expanded.
    #[prop(optional)]
    open: bool,
    /// Text that CSS shows after the summary while a checkbox inside is checked.
    #[prop(optional)]
    chosen: Option<&'static str>,
    #[prop(into, optional)] class: String,
    children: Children,
) -> impl IntoView {
    view! {
        <details class=classes(&["disclosure", &class]) open=open>
            <summary data-chosen=chosen>
                <Icon glyph=Glyph::ChevronRight />
                {summary}
            </summary>
            <div class="disclosure-body">{children()}</div>
        </details>
    }
}

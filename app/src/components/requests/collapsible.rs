//! A collapsible section of a request's page.

use leptos::prelude::*;

use crate::kit::{Glyph, Icon};

/// A card whose content expands when the user clicks its title.
#[component]
pub fn CollapsibleCard(
    title: &'static str,
    #[prop(into, optional)] id: String,
    /// Whether the card starts expanded.
    #[prop(optional)]
    open: bool,
    /// Extra content next to the title, such as a count.
    #[prop(optional_no_strip)]
    title_suffix: Option<AnyView>,
    children: Children,
) -> impl IntoView {
    let id = (!id.is_empty()).then_some(id);
    view! {
        <details class="card fold" id=id open=open>
            <summary>
                <Icon glyph=Glyph::ChevronRight />
                <h2>{title}</h2>
                {title_suffix}
            </summary>
            <div class="fold-body">{children()}</div>
        </details>
    }
}

//! A collapsible section of a request's page.

use leptos::prelude::*;

use crate::kit::{Glyph, Icon};

/// A card whose content expands when the user clicks its title.
#[component]
pub fn CollapsibleCard(
    #[prop(into)] title: String,
    /// The ID of the content. A link to it opens the card.
    #[prop(into, optional)]
    id: String,
    /// Whether the card starts expanded.
    #[prop(optional)]
    open: bool,
    /// Extra content next to the title, such as a count.
    #[prop(optional_no_strip)]
    title_suffix: Option<AnyView>,
    /// Lets the content reach the edges.
    #[prop(optional)]
    flush: bool,
    children: Children,
) -> impl IntoView {
    let id = (!id.is_empty()).then_some(id);
    view! {
        <details class="card fold" open=open>
            <summary>
                <Icon glyph=Glyph::ChevronRight />
                <h2>{title}</h2>
                {title_suffix}
            </summary>
            <div class=if flush { "fold-flush" } else { "fold-body" } id=id>{children()}</div>
        </details>
    }
}

//! The placeholder for an empty list or page.

use leptos::prelude::*;

use super::{Glyph, Icon, non_empty};

/// Explains why there is nothing to show, and offers the next step.
#[component]
pub fn EmptyState(
    icon: Glyph,
    #[prop(into)] title: String,
    /// The explanation below the title.
    #[prop(into, optional)]
    text: String,
    /// Renders the title as an `<h1>`, for a whole page such as "not found" or "forbidden".
    #[prop(optional)]
    page: bool,
    /// Buttons or links for the next step.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let title = if page {
        view! { <h1 class="empty-title">{title}</h1> }.into_any()
    } else {
        view! { <p class="empty-title">{title}</p> }.into_any()
    };
    view! {
        <div class="empty">
            <span class="empty-icon">
                <Icon glyph=icon class="icon-lg" />
            </span>
            {title}
            {non_empty(text).map(|text| view! { <p class="empty-text">{text}</p> })}
            {children.map(|children| view! { <div class="empty-action actions">{children()}</div> })}
        </div>
    }
}

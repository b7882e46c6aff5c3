//! A raised panel with an optional header and footer.

use leptos::prelude::*;

use super::{classes, non_empty};

#[component]
pub fn Card(
    #[prop(into, optional)] title: String,
    /// A sentence below the title.
    #[prop(into, optional)]
    description: String,
    /// Buttons at the end of the header.
    #[prop(optional)]
    actions: Option<AnyView>,
    #[prop(optional)] footer: Option<AnyView>,
    /// Removes the body's padding, for lists, tables and diffs.
    #[prop(optional)]
    flush: bool,
    #[prop(into, optional)] id: String,
    #[prop(into, optional)] class: String,
    children: Children,
) -> impl IntoView {
    let header = (!title.is_empty()).then(|| {
        view! {
            <div class="card-header">
                <h2>{title}</h2>
                {actions.map(|actions| view! { <div class="actions">{actions}</div> })}
                {non_empty(description).map(|description| view! { <p>{description}</p> })}
            </div>
        }
    });
    let body =
        if flush { children().into_any() } else { view! { <div class="card-body">{children()}</div> }.into_any() };
    view! {
        <section class=classes(&["card", if flush { "card-flush" } else { "" }, &class]) id=non_empty(id)>
            {header}
            {body}
            {footer.map(|footer| view! { <div class="card-footer">{footer}</div> })}
        </section>
    }
}

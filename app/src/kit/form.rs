//! Layout components for forms that work without JavaScript.

use leptos::prelude::*;

use super::{classes, non_empty};

/// A POST form. Browser validation is off, because the server validates and shows errors next to the fields.
#[component]
pub fn Form(
    #[prop(into)] action: String,
    /// The form's ID, for a submit button outside it.
    #[prop(into, optional)]
    id: String,
    /// Omits the spacing between fields, for a single button or a menu item.
    #[prop(optional)]
    bare: bool,
    #[prop(into, optional)] class: String,
    children: Children,
) -> impl IntoView {
    let class = non_empty(classes(&[if bare { "" } else { "form" }, &class]));
    view! {
        <form method="post" action=action id=non_empty(id) class=class novalidate=true>
            {children()}
        </form>
    }
}

/// Places fields side by side if there is room.
#[component]
pub fn FormRow(children: Children) -> impl IntoView {
    view! { <div class="form-row">{children()}</div> }
}

/// The buttons at the end of a form. Put the primary button first.
#[component]
pub fn FormFooter(children: Children) -> impl IntoView {
    view! { <div class="form-footer">{children()}</div> }
}

//! A dropdown menu.

use leptos::prelude::*;

use super::{Glyph, Icon, classes, non_empty};

/// A button and its dropdown menu. The menu is a native popover, so it works without JavaScript.
#[component]
pub fn Menu(
    /// The menu's element ID, which must be unique on the page.
    #[prop(into)]
    id: String,
    /// The button's purpose, which screen readers announce after its visible content.
    #[prop(into)]
    label: String,
    /// The button's visible content.
    button: AnyView,
    #[prop(into)] class: String,
    /// Aligns the menu with the end of its button, for menus at the right edge.
    #[prop(optional)]
    end: bool,
    children: Children,
) -> impl IntoView {
    view! {
        <button type="button" class=class popovertarget=id.clone()>
            {button}
            <span class="sr-only">{label.clone()}</span>
        </button>
        <div class=classes(&["menu", if end { "menu-end" } else { "" }]) id=id popover="auto" role="group" aria-label=label>
            {children()}
        </div>
    }
}

/// An item of a [`Menu`]. With an `href` it's a link, and otherwise a button that submits the surrounding form.
#[component]
pub fn MenuItem(
    #[prop(into, optional)] href: String,
    /// The name of the form field that the item submits.
    #[prop(into, optional)]
    name: String,
    /// The value submitted under `name`.
    #[prop(into, optional)]
    value: String,
    /// An icon before the text.
    #[prop(optional)]
    icon: Option<Glyph>,
    /// Marks the item as currently selected.
    #[prop(optional)]
    current: bool,
    children: Children,
) -> impl IntoView {
    let current_mark = current.then_some("true");
    let content = view! {
        {icon.map(|glyph| view! { <Icon glyph /> })}
        {children()}
        {current.then(|| view! { <Icon glyph=Glyph::Check /> })}
    };
    if href.is_empty() {
        view! {
            <button type="submit" class="menu-item" name=non_empty(name) value=non_empty(value) aria-current=current_mark>
                {content}
            </button>
        }
        .into_any()
    } else {
        view! { <a class="menu-item" href=href aria-current=current_mark>{content}</a> }.into_any()
    }
}

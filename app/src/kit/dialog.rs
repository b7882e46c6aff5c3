//! A confirmation dialog on top of the page.

use leptos::prelude::*;

use super::{Button, Variant};

/// A dialog that is opened by a [`Button`] with `opens` set to its ID. A button with `closes`, Escape or
/// a click outside closes it.
///
/// It's a `<dialog>` with the `popover` attribute, so it works without JavaScript.
#[component]
pub fn Dialog(
    /// The ID that buttons refer to in `opens` and `closes`.
    #[prop(into)]
    id: String,
    /// A question that names the action to confirm.
    #[prop(into)]
    title: String,
    /// The action's consequences and the form. End the form with a [`DialogFooter`].
    children: Children,
) -> impl IntoView {
    let title_id = format!("{id}-title");
    let labelled_by = title_id.clone();
    view! {
        <dialog class="dialog" id=id popover="auto" aria-labelledby=labelled_by>
            <div class="dialog-body">
                <h2 id=title_id>{title}</h2>
                {children()}
            </div>
        </dialog>
    }
}

/// The buttons of a form in a [`Dialog`]: one cancels, and one submits.
#[component]
pub fn DialogFooter(
    /// The dialog's ID.
    #[prop(into)]
    closes: String,
    /// The submit button's variant.
    variant: Variant,
    /// The submit button's label.
    children: Children,
) -> impl IntoView {
    view! {
        <div class="dialog-footer">
            <Button closes variant=Variant::Ghost>{t!(controls.cancel)}</Button>
            <Button variant>{children()}</Button>
        </div>
    }
}

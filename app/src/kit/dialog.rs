//! A confirmation dialog on top of the page.

use leptos::prelude::*;

/// A dialog that is opened by a [`Button`](super::Button) with `opens` set to its ID. A button with `closes`, Escape or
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
    /// The action's consequences and the form. Put the buttons in a `<div class="dialog-footer">`.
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

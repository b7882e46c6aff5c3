//! A single-choice dropdown.

use leptos::prelude::*;

use super::{Choice, classes, field::FieldContext, non_empty};

/// A native `<select>`. Choices with a group are placed in an `<optgroup>`.
#[component]
pub fn Select(
    /// Defaults to the name of the surrounding [`Field`](super::Field).
    #[prop(into, optional)]
    name: String,
    /// Defaults to the surrounding field's ID, or else to the name.
    #[prop(into, optional)]
    id: String,
    /// The accessible name, for a select outside a [`Field`](super::Field).
    #[prop(into, optional)]
    label: String,
    /// Choices of the same group must be adjacent.
    choices: Vec<Choice>,
    #[prop(into, optional)] selected: String,
    /// The label of an empty first option, such as "Any project".
    #[prop(into, optional)]
    blank: String,
    #[prop(optional)] required: bool,
    #[prop(into, optional)] class: String,
) -> impl IntoView {
    let field = FieldContext::for_control(id, name, required);
    let described = field.clone();
    let invalid = field.clone();
    let groups: Vec<_> = choices
        .chunk_by(|one, next| one.group == next.group)
        .map(|group| {
            let heading = group[0].group.clone();
            let options: Vec<_> = group.iter().map(|choice| render_option(choice, &selected)).collect();
            if heading.is_empty() {
                options.into_any()
            } else {
                view! { <optgroup label=heading>{options}</optgroup> }.into_any()
            }
        })
        .collect();
    view! {
        <select
            id=field.id
            name=field.name
            class=classes(&["input", &class])
            required=field.required
            aria-label=non_empty(label)
            aria-describedby=move || described.described_by()
            aria-invalid=move || invalid.aria_invalid()
        >
            {non_empty(blank).map(|blank| view! { <option value="">{blank}</option> })}
            {groups}
        </select>
    }
}

fn render_option(choice: &Choice, selected: &str) -> impl IntoView + use<> {
    let chosen = choice.value == selected;
    view! { <option value=choice.value.clone() selected=chosen>{choice.label.clone()}</option> }
}

//! Checkboxes and radio buttons, single and in groups.

use leptos::prelude::*;
use words::view;

use super::{
    Disclosure, classes,
    field::{FieldError, described_by, required_mark},
    non_empty,
};

/// An option of a checkbox group, a radio group or a [`Select`](super::Select).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    pub value: String,
    pub label: String,
    /// Help text below the label. A select doesn't show it.
    pub hint: String,
    /// The heading of the option's group. Options of the same group must be adjacent.
    pub group: String,
}

impl Choice {
    pub fn new(value: impl Into<String>, label: impl Into<String>) -> Self {
        Self { value: value.into(), label: label.into(), ..Self::default() }
    }

    #[must_use]
    pub fn hint(self, hint: impl Into<String>) -> Self {
        Self { hint: hint.into(), ..self }
    }

    #[must_use]
    pub fn group(self, group: impl Into<String>) -> Self {
        Self { group: group.into(), ..self }
    }
}

/// The layout of a group's options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ChoiceLayout {
    /// A vertical list.
    #[default]
    List,
    /// As many columns as fit.
    Columns,
    /// A single line.
    Inline,
    /// Cards that each show their hint.
    Cards,
    /// A strip of toggles, such as for the days of the week.
    Strip,
    /// Columns in a box that scrolls if there are many options.
    Scroll,
    /// Columns in collapsible groups. The first group and groups with a selected option start expanded.
    Folded,
}

impl ChoiceLayout {
    fn class(self) -> &'static str {
        match self {
            Self::List => "",
            Self::Columns => "choices-columns",
            Self::Inline => "choices-inline",
            Self::Cards => "choices-cards",
            Self::Strip => "choices-strip",
            Self::Scroll => "choices-columns choices-scroll",
            Self::Folded => "choices-columns choices-folded",
        }
    }
}

/// A single checkbox with its label.
#[component]
pub fn Checkbox(
    #[prop(into)] name: String,
    #[prop(into)] label: String,
    /// The value submitted if the box is checked.
    #[prop(default = "true".to_owned(), into)]
    value: String,
    #[prop(optional)] checked: bool,
    /// Help text below the label.
    #[prop(into, optional)]
    hint: String,
    #[prop(optional)] disabled: bool,
) -> impl IntoView {
    view! {
        <label class="choice">
            <input type="checkbox" id=name.clone() name=name value=value checked=checked disabled=disabled />
            <span>{label} {non_empty(hint).map(hint_line)}</span>
        </label>
    }
}

/// A group of checkboxes under one legend. The form submits the field once per checked box.
#[component]
pub fn CheckboxGroup(
    /// The form field's name. Use `name[]` for a server function's list argument. IDs and errors omit the brackets.
    #[prop(into)]
    name: String,
    #[prop(into)] legend: String,
    choices: Vec<Choice>,
    #[prop(optional)] selected: Vec<String>,
    #[prop(into, optional)] hint: String,
    #[prop(into, optional)] error: MaybeProp<String>,
    /// Marks the group as needing at least one selection.
    #[prop(optional)]
    required: bool,
    #[prop(optional)] layout: ChoiceLayout,
) -> impl IntoView {
    choice_group("checkbox", name, legend, choices, selected, hint, error, required, layout)
}

/// A group of radio buttons under one legend.
#[component]
pub fn RadioGroup(
    #[prop(into)] name: String,
    #[prop(into)] legend: String,
    choices: Vec<Choice>,
    #[prop(into, optional)] selected: String,
    #[prop(into, optional)] hint: String,
    #[prop(into, optional)] error: MaybeProp<String>,
    #[prop(optional)] required: bool,
    #[prop(optional)] layout: ChoiceLayout,
) -> impl IntoView {
    choice_group("radio", name, legend, choices, vec![selected], hint, error, required, layout)
}

fn choice_group(
    kind: &'static str,
    name: String,
    legend: String,
    choices: Vec<Choice>,
    selected: Vec<String>,
    hint: String,
    error: MaybeProp<String>,
    required: bool,
    layout: ChoiceLayout,
) -> impl IntoView {
    let class = classes(&["choices", layout.class()]);
    let mut options = OptionRenderer::new(kind, name, selected, required && kind == "radio");
    let groups: Vec<_> = choices
        .chunk_by(|one, next| one.group == next.group)
        .enumerate()
        .map(|(index, group)| {
            let heading = group[0].group.clone();
            let open = index == 0 || options.is_any_selected(group);
            let list: Vec<_> = group.iter().map(|choice| options.render(choice)).collect();
            let list = view! { <div class="choices-list">{list}</div> };
            if heading.is_empty() {
                list.into_any()
            } else if layout == ChoiceLayout::Folded {
                let summary = format!("{heading} ({})", group.len());
                view! {
                    <Disclosure summary open chosen=t!(controls.chosen) class="choices-fold">
                        <fieldset class="choices-group"><legend class="sr-only">{heading}</legend>{list}</fieldset>
                    </Disclosure>
                }
                .into_any()
            } else {
                view! { <fieldset class="choices-group"><legend>{heading}</legend>{list}</fieldset> }.into_any()
            }
        })
        .collect();
    fieldset(class, options.base_name, legend, hint, error, required, groups)
}

/// Renders the inputs of one form field, and numbers their IDs.
pub(super) struct OptionRenderer {
    input_type: &'static str,
    name: String,
    /// The name without `[]`, used for IDs and errors.
    pub(super) base_name: String,
    selected: Vec<String>,
    required: bool,
    next_index: usize,
}

impl OptionRenderer {
    pub(super) fn new(kind: &'static str, name: String, selected: Vec<String>, required: bool) -> Self {
        let bare = name.strip_suffix("[]").unwrap_or(&name).to_owned();
        Self { input_type: kind, name, base_name: bare, selected, required, next_index: 0 }
    }

    pub(super) fn is_any_selected(&self, choices: &[Choice]) -> bool {
        choices.iter().any(|choice| self.selected.contains(&choice.value))
    }

    /// Renders an option and assigns it the next ID.
    pub(super) fn render(&mut self, choice: &Choice) -> impl IntoView + use<> {
        let (kind, required, checked) = (self.input_type, self.required, self.selected.contains(&choice.value));
        // The first control gets the group's ID, so that the error summary can link to it.
        let id = if self.next_index == 0 {
            self.base_name.clone()
        } else {
            format!("{}-{}", self.base_name, self.next_index)
        };
        self.next_index += 1;
        let (name, value, label) = (self.name.clone(), choice.value.clone(), choice.label.clone());
        let hint = non_empty(choice.hint.clone()).map(hint_line);
        view! {
            <label class="choice">
                <input type=kind id=id name=name value=value checked=checked required=required />
                <span>{label} {hint}</span>
            </label>
        }
    }
}

/// Wraps rendered options in a `<fieldset>`, with the legend above and the hint and error below.
pub(super) fn fieldset(
    class: String,
    base_name: String,
    legend: String,
    hint: String,
    error: MaybeProp<String>,
    required: bool,
    options: impl IntoView + 'static,
) -> impl IntoView {
    let hint = non_empty(hint);
    let (described, has_hint) = (base_name.clone(), hint.is_some());
    view! {
        <fieldset
            class=move || if error.get().is_some() { format!("{class} choices-invalid") } else { class.clone() }
            aria-describedby=move || described_by(&described, has_hint, error)
        >
            <legend class="field-label">{legend} {required.then(required_mark)}</legend>
            {options}
            {hint.map(|hint| view! { <p class="field-hint" id=format!("{base_name}-hint")>{hint}</p> })}
            <FieldError id=base_name.clone() error />
        </fieldset>
    }
}

fn hint_line(hint: String) -> impl IntoView {
    view! { <span class="choice-hint">{hint}</span> }
}

//! A searchable multi-select for members, teams, org roles or environments.

use leptos::prelude::*;

use super::form_state::FormHandle;
pub(super) use crate::islands::name_picker::PickedItem;
use crate::islands::name_picker::{NamePicker, PickerField};
use crate::kit::field::{FieldError, described_by};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PickerKind {
    Members,
    Teams,
    OrgRoles,
    /// Also accepts names of environments that don't exist.
    Environments,
}

impl PickerKind {
    /// Returns the singular noun, such as "member".
    pub(super) const fn noun(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_member),
            Self::Teams => t!(editor.kind_team),
            Self::OrgRoles => t!(editor.kind_role),
            Self::Environments => t!(editor.kind_environment),
        }
    }

    /// Returns the plural noun, such as "members".
    pub(super) const fn plural(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_members),
            Self::Teams => t!(editor.kind_teams),
            Self::OrgRoles => t!(editor.kind_roles),
            Self::Environments => t!(editor.kind_environments),
        }
    }

    /// Returns the id of the `<datalist>` with the suggestions.
    const fn datalist_id(self) -> &'static str {
        match self {
            Self::Members => "known-members",
            Self::Teams => "known-teams",
            Self::OrgRoles => "known-org-roles",
            Self::Environments => "known-environments",
        }
    }
}

/// Shows the selected items as checkboxes, with a text field to add more. Without JavaScript, comma-separated names in
/// that field are submitted as `<name>.more`. With JavaScript, the field searches the [`SuggestionList`], and each
/// picked item becomes a checkbox.
#[component]
pub(super) fn Picker(
    form: FormHandle,
    /// The field's name. Selected values are submitted as `<name>[]`.
    name: &'static str,
    legend: &'static str,
    kind: PickerKind,
    selected: Vec<PickedItem>,
    #[prop(into)] hint: String,
) -> impl IntoView {
    let error: MaybeProp<String> = form.error(name).into();
    let field = PickerField {
        name: name.to_owned(),
        typed: form.value(&format!("{name}.more"), ""),
        plural: kind.plural().to_owned(),
        datalist: kind.datalist_id().to_owned(),
        // Users also paste address lists from email programs, which use semicolons.
        separators: if kind == PickerKind::Members { ",;" } else { "," }.to_owned(),
        unknown: (kind == PickerKind::Environments).then(|| t!(editor.unknown_environment_typed).to_owned()),
        described_by: described_by(name, true, error),
        is_invalid: error.get().is_some(),
    };
    // The error stays outside the island, because the preview's island changes it.
    view! {
        <fieldset class="choices picker">
            <legend class="field-label">{legend}</legend>
            <NamePicker field selected />
            <p class="field-hint" id=format!("{name}-hint")>{hint}</p>
            <FieldError id=name.to_owned() error />
        </fieldset>
    }
}

/// An autocomplete entry for a picker.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PickerSuggestion {
    /// The text to match: a name, or a member's email address.
    pub text: String,
    /// The display name, if it differs from `text`.
    pub label: String,
    /// The form value that is submitted if the entry is picked.
    pub value: String,
}

/// The `<datalist>` that is shared by all pickers of one kind.
#[component]
pub(super) fn SuggestionList(kind: PickerKind, suggestions: Vec<PickerSuggestion>) -> impl IntoView {
    let options: Vec<_> = suggestions
        .into_iter()
        .map(|suggestion| view! { <option value=suggestion.text data-value=suggestion.value>{suggestion.label}</option> })
        .collect();
    view! { <datalist id=kind.datalist_id()>{options}</datalist> }
}

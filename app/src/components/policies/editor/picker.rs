//! A searchable multi-select for members, teams, org roles or environments.

use leptos::prelude::*;
use words::view;

use super::form_state::FormHandle;
use crate::kit::Script;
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

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PickedItem {
    /// The submitted form value.
    pub(super) value: String,
    pub(super) label: String,
    /// A short warning, such as that the member is deactivated.
    pub(super) hint: String,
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
    let boxes: Vec<_> = selected
        .into_iter()
        .map(|item| {
            view! {
                <label class="choice choice-chip">
                    <input type="checkbox" name=format!("{name}[]") value=item.value checked=true />
                    <span>{item.label}</span>
                    {(!item.hint.is_empty()).then(|| view! { <span class="choice-hint">{item.hint}</span> })}
                </label>
            }
        })
        .collect();
    // Users also paste address lists from email programs, which use semicolons.
    let separators = if kind == PickerKind::Members { ",;" } else { "," };
    let unknown = (kind == PickerKind::Environments).then_some(t!(editor.unknown_environment_typed));
    view! {
        <name-picker
            plural=kind.plural()
            separators=separators
            unknown=unknown
            data-says-found=t!(controls.found, count = "{count}")
            data-says-none=t!(editor.pick_not_found, kinds = kind.plural())
            data-says-added=t!(editor.pick_added, name = "{name}")
            data-says-removed=t!(editor.pick_removed, name = "{name}")
        >
            <fieldset class="choices picker">
                <legend class="field-label">{legend}</legend>
                <div class="chips">{boxes}</div>
                <div class="picker-search">
                    <input
                        type="text"
                        class="input"
                        id=name
                        name=format!("{name}.more")
                        value=form.value(&format!("{name}.more"), "")
                        autocomplete="off"
                        list=kind.datalist_id()
                        aria-label=t!(editor.pick_add, kinds = kind.plural())
                        aria-invalid=error.get().map(|_| "true")
                        aria-describedby=described_by(name, true, error)
                    />
                </div>
                <p class="field-hint" id=format!("{name}-hint")>{hint}</p>
                <FieldError id=name.to_owned() error />
                <span class="sr-only" role="status"></span>
            </fieldset>
        </name-picker>
        <Script name="name-picker.js" text=include_str!("../../../../../public/name-picker.js") />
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

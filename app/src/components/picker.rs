//! A searchable multi-select for people or resources.

use std::sync::Arc;

use leptos::prelude::*;

use super::datalist::{Suggestion, datalist};
use crate::form::FormHandle;
pub use crate::islands::name_picker::PickedItem;
use crate::islands::name_picker::{MEMBERS_DATALIST_ID, NamePicker, PickerField};
use crate::kit::field::{FieldError, described_by};
use crate::kit::{CheckboxGroup, Choice, ChoiceLayout};

/// With more options than this, a field is a searchable picker instead of checkboxes.
pub const MAX_CHECKBOXES: usize = 12;

/// With more members than this, a form has no checkbox or option for each.
pub const MAX_LISTED_MEMBERS: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PickerKind {
    Members,
    Teams,
    OrgRoles,
    /// Also accepts names of environments that don't exist.
    Environments,
    /// Environments as `project/name`.
    EnvironmentPaths,
    Projects,
    Clusters,
    /// Resources of every level.
    Resources,
    /// Teams and service accounts.
    Grantees,
    /// The same, each with an environment.
    LimitedGrantees,
}

impl PickerKind {
    /// Returns the singular noun, such as "member".
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_member),
            Self::Teams => t!(editor.kind_team),
            Self::OrgRoles => t!(editor.kind_role),
            Self::Environments | Self::EnvironmentPaths => t!(editor.kind_environment),
            Self::Projects => t!(editor.kind_project),
            Self::Clusters => t!(editor.kind_cluster),
            Self::Resources => t!(editor.kind_resource),
            Self::Grantees | Self::LimitedGrantees => t!(editor.kind_grantee),
        }
    }

    /// Returns the plural noun, such as "members".
    pub const fn plural(self) -> &'static str {
        match self {
            Self::Members => t!(editor.kind_members),
            Self::Teams => t!(editor.kind_teams),
            Self::OrgRoles => t!(editor.kind_roles),
            Self::Environments | Self::EnvironmentPaths => t!(editor.kind_environments),
            Self::Projects => t!(editor.kind_projects),
            Self::Clusters => t!(editor.kind_clusters),
            Self::Resources => t!(editor.kind_resources),
            Self::Grantees | Self::LimitedGrantees => t!(editor.kind_grantees),
        }
    }

    /// Returns the id of the `<datalist>` with the suggestions.
    const fn datalist_id(self) -> &'static str {
        match self {
            Self::Members => MEMBERS_DATALIST_ID,
            Self::Teams => "known-teams",
            Self::OrgRoles => "known-org-roles",
            Self::Environments => "known-environments",
            Self::EnvironmentPaths => "known-environment-paths",
            Self::Projects => "known-projects",
            Self::Clusters => "known-clusters",
            Self::Resources => "known-resources",
            Self::Grantees => "known-grantees",
            Self::LimitedGrantees => "known-limited-grantees",
        }
    }
}

/// Shows the selected items as checkboxes, with a text field to add more. Without JavaScript, comma-separated names in
/// that field are submitted as `<name>.more`. With JavaScript, the field searches the [`SuggestionList`], and each
/// picked item becomes a checkbox.
#[component]
pub fn Picker(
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
pub fn SuggestionList(kind: PickerKind, #[prop(into)] suggestions: Arc<[PickerSuggestion]>) -> impl IntoView {
    let all = suggestions.iter().map(|PickerSuggestion { text, label, value }| Suggestion {
        text,
        label,
        value: (value != text).then_some(value),
    });
    datalist(kind.datalist_id(), all)
}

/// Selects resources, with checkboxes for a few and a [`Picker`] for many. A choice's value is the name to type.
#[component]
pub fn ResourceField(
    form: FormHandle,
    name: &'static str,
    legend: &'static str,
    kind: PickerKind,
    choices: Vec<Choice>,
    selected: Vec<String>,
    #[prop(into, optional)] hint: String,
    /// Whether another field of the page already has the suggestions of this kind.
    #[prop(optional)]
    shares_suggestions: bool,
) -> AnyView {
    if choices.len() <= MAX_CHECKBOXES {
        let (list, error) = (format!("{name}[]"), form.error(name));
        return view! { <CheckboxGroup name=list legend hint choices selected error layout=ChoiceLayout::Columns /> }
            .into_any();
    }
    let to_item = |value: String| {
        let label = choices.iter().find(|choice| choice.value == value).map_or(&value, |choice| &choice.label).clone();
        PickedItem { value, label, hint: String::new() }
    };
    let selected = selected.into_iter().map(to_item).collect();
    let suggestion = |Choice { value, label, .. }| {
        let label = if label == value { String::new() } else { label };
        PickerSuggestion { text: value.clone(), label, value }
    };
    let suggestions = (!shares_suggestions).then(|| Vec::from_iter(choices.into_iter().map(suggestion)));
    let hint = format!("{hint} {}", t!(editor.pick_hint)).trim_start().to_owned();
    view! {
        <Picker form name legend kind selected hint />
        {suggestions.map(|suggestions| view! { <SuggestionList kind suggestions /> })}
    }
    .into_any()
}

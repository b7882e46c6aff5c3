//! The editor's fields for the environments that a policy applies to.

use governance::Scope;
use governance::policy::describe_environments;
use governance::support::names;
use leptos::prelude::*;
use words::view;

use super::choices::PolicyEditorOptions;
use super::step::{EditorState, for_scopes};
use crate::components::picker::{PickedItem, Picker, PickerKind};
use crate::kit::{Choice, Field, Select};
use crate::server_functions::policies::environment_choice::EnvironmentChoice;

/// With more environment names than this, the select lists only production, and the others are picked by name.
const MAX_LISTED_NAMES: usize = 20;

/// Clusters and environments have a select of their own, which starts at all environments. Otherwise a new policy that
/// is bound to staging would keep "production", and never apply.
pub(super) fn environment_selects(state: &EditorState) -> impl IntoView + use<> {
    let choices = environment_choices(&state.options);
    let select = |name: &'static str, initial: &str, hint: &'static str| {
        let selected = state.form.value(name, initial);
        let choices = choices.clone();
        view! { <Field name label=t!(editor.environments_label) hint><Select choices selected /></Field> }
    };
    let stored = initial_choice(&state.stored.conditions.environments, &choices);
    let narrow = if state.is_new { EnvironmentChoice::All.value() } else { stored.clone() };
    [
        for_scopes(&[Scope::Organization, Scope::Project], select("environments", &stored, "")),
        for_scopes(
            &[Scope::Cluster, Scope::Environment],
            select("narrowEnvironments", &narrow, t!(editor.cluster_hint)),
        ),
    ]
}

/// Offers all environments, all production, each other name, and the picker.
fn environment_choices(options: &PolicyEditorOptions) -> Vec<Choice> {
    let mut sets = vec![options.production.clone()];
    if options.environments.len() <= MAX_LISTED_NAMES {
        let mut others = Vec::from_iter(options.environments.iter().cloned());
        others.sort_by_cached_key(|name| names::sort_key(name));
        others.dedup_by(|one, other| names::same(one, other));
        others.retain(|name| !matches!(options.production.as_slice(), [only] if names::same(only, name)));
        sets.extend(others.into_iter().map(|name| vec![name]));
    }
    sets.retain(|set| !set.is_empty() && set.iter().all(|name| !name.contains(',')));
    let named = |mut set: Vec<String>| {
        // A stored policy has its names in this order.
        set.sort();
        let label = describe_environments(&set);
        Choice::new(EnvironmentChoice::Named(set).value(), label)
    };
    let mut choices = vec![Choice::new(EnvironmentChoice::All.value(), t!(editor.all_environments))];
    choices.extend(sets.into_iter().map(named));
    choices.push(Choice::new(EnvironmentChoice::Chosen.value(), t!(editor.chosen_environments)));
    choices
}

/// Returns the choice that stands for exactly these names, so that saving keeps them.
fn initial_choice(stored: &[String], choices: &[Choice]) -> String {
    if stored.is_empty() {
        return EnvironmentChoice::All.value();
    }
    let mut sorted = stored.to_vec();
    sorted.sort();
    let named = EnvironmentChoice::Named(sorted);
    let is_offered = choices.iter().any(|choice| EnvironmentChoice::parse(&choice.value) == named);
    if is_offered { named.value() } else { EnvironmentChoice::Chosen.value() }
}

pub(super) fn environment_picker(EditorState { form, stored, options, .. }: &EditorState) -> AnyView {
    let form = *form;
    let to_item = |name: String| {
        let exists = options.environments.iter().chain(&options.production).any(|known| names::same(known, &name));
        let hint = if exists { "" } else { t!(editor.unknown_environment) };
        PickedItem { value: name.clone(), label: name, hint: hint.to_owned() }
    };
    let selected =
        form.values("conditions.environments", &stored.conditions.environments).into_iter().map(to_item).collect();
    view! {
        <Picker
            form
            name="conditions.environments"
            legend=t!(editor.chosen_environments)
            kind=PickerKind::Environments
            selected
            hint=t!(editor.environments_hint)
        />
    }
    .into_any()
}

//! The place in the editor's sentence: "[production] of [all projects]".

use governance::policy::{PolicyBody, describe_environments};
use governance::{Scope, names};
use leptos::prelude::*;
use words::view;

use super::choices::PolicyEditorOptions;
use super::form_state::FormHandle;
use crate::components::picker::{PickedItem, Picker, PickerKind};
use crate::kit::{Choice, Field, Select};
use crate::server_functions::policies::applies_to::EnvironmentChoice;

/// With more environment names than this, the select lists only production, and the others are picked by name.
const MAX_LISTED_NAMES: usize = 20;

pub(super) struct PlaceFields {
    /// The words and selects within the sentence.
    pub in_sentence: AnyView,
    /// The hints and further fields below it.
    pub below: AnyView,
}

/// `applies_to` is the preset resource of a new policy. `bound` names the resources that an existing one is bound to.
pub(super) fn place_fields(
    form: FormHandle,
    stored: &PolicyBody,
    options: &PolicyEditorOptions,
    applies_to: &str,
    bound: &[String],
) -> PlaceFields {
    let stored_names = &stored.conditions.environments;
    let selected = form.value("appliesTo", applies_to);
    let choices = options.targets.clone();
    let resources = if bound.is_empty() {
        view! {
            <Field name="appliesTo" label=t!(editor.place_label)>
                <Select choices selected blank=t!(editor.place_none) />
            </Field>
        }
        .into_any()
    } else {
        view! { <strong>{bound.join(", ")}</strong> }.into_any()
    };
    // CSS chooses the word that fits the actions.
    let preposition = view! {
        <span class="policy-to">{t!(editor.rule_to)}</span>
        <span class="policy-in">{t!(editor.rule_in)}</span>
    };
    // "api / production" already is one environment.
    if !bound.is_empty() && stored.scope == Scope::Environment.word() && stored_names.is_empty() {
        let in_sentence = view! { <div class="policy-part">{preposition} {resources}</div> }.into_any();
        return PlaceFields { in_sentence, below: ().into_any() };
    }
    let choices = environment_choices(options);
    let selected = form.value("environments", &initial_choice(stored_names, &choices));
    let picker = environment_picker(form, stored_names, options);
    let in_sentence = view! {
        <div class="policy-part">
            {preposition}
            <Field name="environments" label=t!(editor.environment_choice_label)><Select choices selected /></Field>
        </div>
        <div class="policy-part policy-resource"><span>{t!(editor.rule_of)}</span> {resources}</div>
    };
    let below = view! {
        <p class="field-hint policy-place-hint">
            <span class="policy-named">{t!(editor.named_hint)} " "</span>
            <span class="policy-named-cluster">{t!(editor.named_cluster_hint)}</span>
            <span class="policy-everywhere">{t!(editor.organization_hint)}</span>
        </p>
        <div class="policy-chosen-environments">{picker}</div>
    };
    PlaceFields { in_sentence: in_sentence.into_any(), below: below.into_any() }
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

fn environment_picker(form: FormHandle, stored: &[String], options: &PolicyEditorOptions) -> AnyView {
    let to_item = |name: String| {
        let exists = options.environments.iter().chain(&options.production).any(|known| names::same(known, &name));
        let hint = if exists { "" } else { t!(editor.unknown_environment) };
        PickedItem { value: name.clone(), label: name, hint: hint.to_owned() }
    };
    let selected = form.values("conditions.environments", stored).into_iter().map(to_item).collect();
    view! {
        <Picker
            form
            name="conditions.environments"
            legend=t!(editor.environments_label)
            kind=PickerKind::Environments
            selected
            hint=t!(editor.environments_hint)
        />
    }
    .into_any()
}

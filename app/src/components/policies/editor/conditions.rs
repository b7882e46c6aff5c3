//! The editor's fourth step: the requests that a policy applies to, and what they must bring.

use governance::policy::labels::LabelValues;
use leptos::prelude::*;
use words::view;

use super::choices::{action_choices, danger_choices, protected_choices, protected_value};
use super::environments::{environment_picker, environment_selects};
use super::requirements::RequirementFields;
use super::step::{EditorState, step};
use super::times::time_fold;
use super::timing::TimingFields;
use crate::kit::{CheckboxGroup, ChoiceLayout, ChoiceSearch, Field, Select, TextArea};

/// The number of existing labels that the hint lists as examples.
const MAX_LABEL_EXAMPLES: usize = 5;

pub(super) fn conditions_step(state: &EditorState) -> AnyView {
    let selected = state.form.value("protects", &protected_value(&state.stored));
    let choices = protected_choices(&selected, &state.options.actions);
    let actions = view! { <Field name="protects" label=t!(editor.actions_label)><Select choices selected /></Field> };
    let fields = view! {
        <div class="form-row">{actions} {environment_selects(state)}</div>
        <div class="policy-chosen-actions">{action_checkboxes(state)}</div>
        <div class="policy-chosen-environments">{environment_picker(state)}</div>
        <div class="policy-folds">{time_fold(state)} {label_fold(state)} {requirement_fold(state)}</div>
    };
    step(t!(editor.conditions_title), fields)
}

fn action_checkboxes(EditorState { form, stored, options, .. }: &EditorState) -> AnyView {
    let choices = action_choices(&options.actions);
    let selected = form.values("actions", &stored.actions);
    let error = form.error("actions");
    view! {
        <ChoiceSearch label=t!(editor.search_actions) count=choices.len()>
            <CheckboxGroup name="actions[]" legend=t!(editor.chosen_actions) layout=ChoiceLayout::Columns choices selected error />
        </ChoiceSearch>
        <p class="field-hint"><a class="link" href="/settings/actions">{t!(editor.protect_something_else)}</a></p>
    }
    .into_any()
}

fn label_fold(state: &EditorState) -> AnyView {
    let form = state.form;
    let stored = &state.stored.conditions;
    let line = |(key, LabelValues(values)): (&String, &LabelValues)| format!("{key}: {}", values.join(", "));
    let labels = form.value("conditions.labels", &Vec::from_iter(stored.labels.iter().map(line)).join("\n"));
    let known: Vec<&str> = state.options.labels.iter().map(String::as_str).take(MAX_LABEL_EXAMPLES).collect();
    let known = if known.is_empty() { String::new() } else { t!(editor.labels_in_use, labels = known.join(", ")) };

    let fields = view! {
        <Field name="conditions.labels" label=t!(editor.labels_label) hint=t!(editor.labels_hint, known) error=form.error("conditions.labels")>
            <TextArea rows=2 value=labels placeholder=t!(editor.labels_placeholder) mono=true />
        </Field>
        <CheckboxGroup
            name="conditions.changes[]"
            legend=t!(editor.changes_label)
            choices=danger_choices()
            selected=form.values("conditions.changes", &stored.changes)
            hint=t!(editor.changes_hint)
            error=form.error("conditions.changes")
        />
    };
    let when = &state.current.conditions;
    let has_values = !when.labels.is_empty() || !when.changes.is_empty();
    state.fold(t!(editor.labels_fold), has_values, &["conditions.labels", "conditions.changes"], fields.into_any())
}

fn requirement_fold(state: &EditorState) -> AnyView {
    let fields = view! {
        <RequirementFields form=state.form stored=state.stored.conditions.clone() />
        <TimingFields form=state.form stored=state.stored.clone() />
    };
    let current = &state.current;
    let when = &current.conditions;
    let has_requirements = when.require_reason || when.require_ticket.is_some() || when.unknown_trigger.is_some();
    let has_timing = current.stage.is_some() || current.wait_minutes.is_some() || current.require_success_in.is_some();
    let prefixes = ["conditions.require", "conditions.unknownTrigger", "stage", "waitMinutes", "requireSuccessIn"];
    state.fold(t!(editor.requirements_fold), has_requirements || has_timing, &prefixes, fields.into_any())
}

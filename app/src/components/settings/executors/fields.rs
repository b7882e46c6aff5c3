//! The form fields of an executor.

use governance::organization::action::Definition;
use governance::wire::executors::ExecutorChange;
use governance::{Category, Executor};
use leptos::prelude::*;
use words::view;

use crate::actions;
use crate::form::FormHandle;
use crate::kit::{CheckboxGroup, Choice, ChoiceLayout, ChoiceSearch, Field, FormRow, NumberInput, TextInput};

/// Fields for the executor's URL, time limit and actions.
#[component]
pub fn ExecutorFields(form: FormHandle, stored: ExecutorChange) -> impl IntoView {
    let known = actions::known();
    let runnable = known.all().filter(|definition| definition.action.executor() == Executor::Caller);
    // Show group headings only if the organization has custom actions.
    let has_custom = known.all().any(|definition| definition.category() == Category::Custom);
    let choice = |definition: &Definition| {
        let key = definition.action.key();
        let group = if has_custom { actions::group_heading(definition) } else { "" };
        Choice::new(key, definition.name.clone()).hint(key).group(group)
    };
    let choices: Vec<_> = runnable.map(choice).collect();
    let url = form.value("url", &stored.url);
    let limit = form.value("timeLimitMinutes", &stored.time_limit_minutes.to_string());
    view! {
        <FormRow>
            <Field
                name="url"
                label=t!(executors.url)
                hint=t!(executors.url_hint)
                required=true
                error=form.error("url")
            >
                <TextInput kind="url" value=url placeholder="https://deploy.example.com/countersign" autocomplete="off" />
            </Field>
            <Field
                name="timeLimitMinutes"
                label=t!(executors.time_limit)
                hint=t!(executors.time_limit_hint)
                required=true
                error=form.error("timeLimitMinutes")
            >
                <NumberInput value=limit />
            </Field>
        </FormRow>
        <ChoiceSearch label=t!(executors.search_actions) count=choices.len()>
            <CheckboxGroup
                name="actions[]"
                legend=t!(executors.actions)
                hint=t!(executors.actions_hint)
                layout=ChoiceLayout::Columns
                choices
                selected=form.values("actions", &stored.actions)
                error=form.error("actions")
            />
        </ChoiceSearch>
    }
}

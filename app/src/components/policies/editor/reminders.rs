//! The editor's fields for reminders and escalation of pending requests.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::choices::{PolicyEditorOptions, resolve_to_values, with_missing_choices};
use crate::form::FormHandle;
use crate::kit::{Field, FormRow, NumberInput, Select};

#[component]
pub(super) fn ReminderFields(form: FormHandle, stored: PolicyBody, options: PolicyEditorOptions) -> impl IntoView {
    let stored = stored.reminders.unwrap_or_default();
    let number = |value: Option<i64>| value.map(|value| value.to_string()).unwrap_or_default();
    let remind = form.value("reminders.remindAfterHours", &number(stored.remind_after_hours));
    let escalate = form.value("reminders.escalateAfterHours", &number(stored.escalate_after_hours));
    let team = resolve_to_values(&options.teams, &Vec::from_iter(stored.escalate_to)).pop().unwrap_or_default();
    let team = form.value("reminders.escalateTo", &team);
    let chosen: Vec<String> = Some(team.clone()).filter(|team| !team.is_empty()).into_iter().collect();
    let teams = with_missing_choices(&options.teams, &chosen, t!(editor.kind_team));
    view! {
            <div class="grid gap-2">
                <FormRow>
                    <Field
                        name="reminders.remindAfterHours"
                        label=t!(editor.remind_after_label)
                        hint=t!(editor.remind_after_hint)
                        error=form.error("reminders.remindAfterHours")
                    >
                        <NumberInput value=remind />
                    </Field>
                    <Field
                        name="reminders.escalateAfterHours"
                        label=t!(editor.escalate_after_label)
                        hint=t!(editor.escalate_after_hint)
                        error=form.error("reminders.escalateAfterHours")
                    >
                        <NumberInput value=escalate />
                    </Field>
                    <Field
                        name="reminders.escalateTo"
                        label=t!(editor.escalate_to_label)
                        hint=t!(editor.escalate_to_hint)
                        error=form.error("reminders.escalateTo")
                    >
                        <Select choices=teams selected=team blank=t!(editor.no_team) />
                    </Field>
                </FormRow>
                <p class="field-hint">{t!(editor.reminders_hint)}</p>
            </div>
    }
}

//! The editor's fields for the conditions under which a policy applies.

use governance::policy::PolicyBody;
use governance::policy::draft::ConditionsBody;
use governance::policy::labels::LabelValues;
use leptos::prelude::*;
use words::view;

use super::choices::{PolicyEditorOptions, danger_choices, weekday_choices, with_missing_choices};
use super::form_state::FormHandle;
use crate::components::studio::{OFF_HOURS_NOTICE_ID, OFF_HOURS_TEXT_ID};
use crate::components::zones::ZoneList;
use crate::form::action;
use crate::kit::{
    Button, Checkbox, CheckboxGroup, Choice, ChoiceLayout, Field, FormRow, Notice, NumberInput, RadioGroup, Select,
    Size, TextArea, TextInput, Tone,
};
use crate::server_functions::policies::form::is_outside_office_hours;
use crate::server_functions::policies::preview::PreviewPolicy;

/// The number of existing labels that the hint lists as examples.
const MAX_LABEL_EXAMPLES: usize = 5;

/// Returns the fields for labels, kinds of change, days and hours, and a schedule. `current` has the submitted
/// conditions if there are any.
pub(super) fn condition_fields(
    form: FormHandle,
    stored: PolicyBody,
    current: &ConditionsBody,
    options: &PolicyEditorOptions,
) -> [AnyView; 4] {
    let stored = stored.conditions;
    let number = |value: Option<i64>| value.map(|value| value.to_string()).unwrap_or_default();
    let matches = vec![
        Choice::new("all", t!(editor.match_both)).hint(t!(editor.match_both_hint)),
        Choice::new("any", t!(editor.match_either)).hint(t!(editor.match_either_hint)),
    ];
    let label = |(key, LabelValues(values)): (&String, &LabelValues)| format!("{key}: {}", values.join(", "));
    let labels = stored.labels.iter().map(label).collect::<Vec<_>>().join("\n");
    let labels = form.value("conditions.labels", &labels);
    let known: Vec<&str> = options.labels.iter().map(String::as_str).take(MAX_LABEL_EXAMPLES).collect();
    let known = if known.is_empty() { String::new() } else { t!(editor.labels_in_use, labels = known.join(", ")) };
    let labels_hint = t!(editor.labels_hint, known);
    let start = form.value("conditions.startHour", &number(stored.start_hour));
    let end = form.value("conditions.endHour", &number(stored.end_hour));
    let zone = form.value("conditions.timezone", stored.timezone.as_deref().unwrap_or_default());
    let during = form.value("conditions.during", stored.during.as_deref().unwrap_or_default());
    let chosen = Vec::from_iter(Some(during.clone()).filter(|name| !name.is_empty()));
    let schedules = with_missing_choices(&options.schedules, &chosen, t!(timing.kind_schedule));
    let zone_hint = t!(editor.zone_hint, zone = options.zone);
    let default_zone = options.zone.clone();
    let is_office = form.is_selected("outsideOfficeHours", "true", is_outside_office_hours(&stored));
    let time_match = current.time_match.clone().unwrap_or_else(|| "all".to_owned());
    let gap = off_hours_notice(current.describe_off_hours_gap());
    let times = view! {
        <div class="form group">
            <Checkbox name="outsideOfficeHours" label=t!(editor.office_label) hint=t!(editor.office_hint) checked=is_office />
            <div class="form group-has-[#outsideOfficeHours:checked]:hidden">
                <CheckboxGroup
                    name="conditions.weekdays[]"
                    legend=t!(editor.weekdays_label)
                    layout=ChoiceLayout::Strip
                    choices=weekday_choices()
                    selected=form.values("conditions.weekdays", &stored.weekdays)
                    hint=t!(editor.weekdays_hint)
                    error=form.error("conditions.weekdays")
                />
                <FormRow>
                    <Field name="conditions.startHour" label=t!(editor.start_hour_label) hint=t!(editor.start_hour_hint) error=form.error("conditions.startHour")>
                        <NumberInput value=start />
                    </Field>
                    <Field name="conditions.endHour" label=t!(editor.end_hour_label) hint=t!(editor.end_hour_hint) error=form.error("conditions.endHour")>
                        <NumberInput value=end />
                    </Field>
                </FormRow>
                {gap}
                <RadioGroup
                    name="conditions.timeMatch"
                    legend=t!(editor.time_match_label)
                    layout=ChoiceLayout::Cards
                    choices=matches
                    selected=time_match
                    hint=t!(editor.time_match_hint)
                    error=form.error("conditions.timeMatch")
                />
            </div>
                    <Field name="conditions.timezone" label=t!(editor.zone_label) hint=zone_hint error=form.error("conditions.timezone")>
                        <TextInput
                            attr:list="zones"
                            autocomplete="off"
                            value=zone
                            placeholder=default_zone
                        />
                        <ZoneList id="zones" />
                    </Field>
        </div>
    };
    [
        view! {
                <Field name="conditions.labels" label=t!(editor.labels_label) hint=labels_hint error=form.error("conditions.labels")>
                    <TextArea rows=2 value=labels placeholder=t!(editor.labels_placeholder) mono=true />
                </Field>
        }
        .into_any(),
        view! {
                <CheckboxGroup
                    name="conditions.changes[]"
                    legend=t!(editor.changes_label)
                    choices=danger_choices()
                    selected=form.values("conditions.changes", &stored.changes)
                    hint=t!(editor.changes_hint)
                    error=form.error("conditions.changes")
                />
        }
        .into_any(),
        times.into_any(),
        view! {
                <Field name="conditions.during" label=t!(timing.during_label) hint=t!(timing.during_hint) error=form.error("conditions.during")>
                    <Select choices=schedules selected=during blank=t!(timing.during_none) />
                </Field>
        }
        .into_any(),
    ]
}

/// The preview's island updates this notice, and handles its button without posting the form.
fn off_hours_notice(gap: Option<String>) -> impl IntoView {
    let is_hidden = gap.is_none();
    view! {
        <div id=OFF_HOURS_NOTICE_ID role="status" hidden=is_hidden>
            <Notice tone=Tone::Warn>
                <p id=OFF_HOURS_TEXT_ID class="mb-2">{gap}</p>
                <Button name="useEither" value="true" size=Size::Small attr:formnovalidate=true attr:formaction={action::<PreviewPolicy>()}>
                    {t!(editor.use_either)}
                </Button>
            </Notice>
        </div>
    }
}

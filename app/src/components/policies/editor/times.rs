//! The editor's fields for the days, the hours and the schedule in which a policy applies.

use leptos::prelude::*;
use words::view;

use super::choices::{weekday_choices, with_missing_choices};
use super::step::EditorState;
use crate::components::zones::ZoneList;
use crate::kit::{
    Checkbox, CheckboxGroup, Choice, ChoiceLayout, Field, FormRow, NumberInput, RadioGroup, Select, TextInput,
};
use crate::server_functions::policies::form::is_outside_office_hours;

pub(super) fn time_fold(state: &EditorState) -> AnyView {
    let form = state.form;
    let stored = &state.stored.conditions;
    let is_office = form.is_selected("outsideOfficeHours", "true", is_outside_office_hours(stored));
    let zone = form.value("conditions.timezone", stored.timezone.as_deref().unwrap_or_default());
    let default_zone = state.options.zone.clone();
    let during = form.value("conditions.during", stored.during.as_deref().unwrap_or_default());
    let chosen = Vec::from_iter(Some(during.clone()).filter(|name| !name.is_empty()));
    let schedules = with_missing_choices(&state.options.schedules, &chosen, t!(timing.kind_schedule));

    let fields = view! {
        <div class="form group">
            <Checkbox name="outsideOfficeHours" label=t!(editor.office_label) hint=t!(editor.office_hint) checked=is_office />
            {day_and_hour_fields(state)}
        </div>
        <FormRow>
            <Field name="conditions.timezone" label=t!(editor.zone_label) hint=t!(editor.zone_hint, zone = default_zone) error=form.error("conditions.timezone")>
                <TextInput attr:list="zones" autocomplete="off" value=zone placeholder=default_zone />
                <ZoneList id="zones" />
            </Field>
            <Field name="conditions.during" label=t!(timing.during_label) hint=t!(timing.during_hint) error=form.error("conditions.during")>
                <Select choices=schedules selected=during blank=t!(timing.during_none) />
            </Field>
        </FormRow>
    };

    let when = &state.current.conditions;
    let has_hours = when.start_hour.is_some() || when.end_hour.is_some() || when.timezone.is_some();
    let has_values = has_hours || !when.weekdays.is_empty() || when.during.is_some();
    let prefixes =
        ["conditions.weekdays", "conditions.startHour", "conditions.endHour", "conditions.time", "conditions.during"];
    state.fold(t!(editor.times_fold), has_values, &prefixes, fields.into_any())
}

fn day_and_hour_fields(EditorState { form, stored, current, .. }: &EditorState) -> AnyView {
    let form = *form;
    let number = |name, value: Option<i64>| form.value(name, &value.map(|value| value.to_string()).unwrap_or_default());
    let weekdays = form.values("conditions.weekdays", &stored.conditions.weekdays);
    let start = number("conditions.startHour", stored.conditions.start_hour);
    let end = number("conditions.endHour", stored.conditions.end_hour);
    let time_match = current.conditions.time_match.clone().unwrap_or_default();
    let matches = vec![
        Choice::new("", t!(editor.match_automatic)).hint(t!(editor.match_automatic_hint)),
        Choice::new("all", t!(editor.match_both)).hint(t!(editor.match_both_hint)),
        Choice::new("any", t!(editor.match_either)).hint(t!(editor.match_either_hint)),
    ];
    view! {
        <div class="form group-has-[#outsideOfficeHours:checked]:hidden">
            <CheckboxGroup
                name="conditions.weekdays[]"
                legend=t!(editor.weekdays_label)
                layout=ChoiceLayout::Strip
                choices=weekday_choices()
                selected=weekdays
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
    }
    .into_any()
}

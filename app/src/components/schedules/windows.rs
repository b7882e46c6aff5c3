//! The fields of a schedule's windows, and the import of a calendar file.

use chrono::{Weekday, WeekdaySet};
use leptos::prelude::*;
use words::view;

use crate::components::file_text::FileText;
use crate::form::FormHandle;
use crate::kit::{Button, Card, Choice, Disclosure, Field, FormRow, Glyph, Select, Size, TextArea, TextInput, Variant};
use crate::server_functions::schedules::fields::WindowFields;
use crate::server_functions::schedules::repeat::{CHOICES, CUSTOM, EVERY_WEEK};

#[component]
pub(super) fn WindowsCard(
    form: FormHandle,
    rows: Vec<WindowFields>,
    /// The text of a calendar file that wasn't imported.
    calendar: String,
    /// Whether to focus the last window, because it was just added.
    focus_last: bool,
) -> impl IntoView {
    let last = rows.len().saturating_sub(1);
    let row = |(index, row)| window_row(form, index, row, focus_last && index == last);
    let rows = rows.into_iter().enumerate().map(row).collect_view();
    let is_importing = !calendar.is_empty() || form.error("calendar").is_some();
    view! {
        <Card id="windows" title=t!(schedules.when_title)>
            <div class="form">
                {rows}
                <div class="actions"><Button name="intent" value="add" icon=Glyph::Plus>{t!(schedules.add_window)}</Button></div>
                <Disclosure summary=t!(schedules.import_summary) open=is_importing>
                    <FileText label=t!(schedules.import_file) accept=".ics,text/calendar">
                        <Field name="calendar" label=t!(schedules.calendar_label) hint=t!(schedules.calendar_hint) error=form.error("calendar")>
                            <TextArea rows=4 mono=true value=calendar />
                        </Field>
                        <div class="actions"><Button name="intent" value="import">{t!(schedules.import_button)}</Button></div>
                    </FileText>
                </Disclosure>
            </div>
        </Card>
    }
}

/// A control's ID is the path that errors have for it, such as `windows[2].end`.
fn window_row(form: FormHandle, index: usize, row: WindowFields, autofocus: bool) -> AnyView {
    let id = move |field: &str| format!("windows[{index}].{field}");
    let error = move |field: &str| form.error(&id(field));
    let kinds = vec![Choice::new("deny", t!(schedules.kind_deny)), Choice::new("allow", t!(schedules.kind_allow))];
    let first = [Choice::new(EVERY_WEEK, t!(schedules.repeat_every_week)), Choice::new("", t!(schedules.repeat_once))];
    let repeats = first.into_iter().chain(CHOICES.iter().map(|(value, label, _)| Choice::new(*value, *label)));
    let repeats: Vec<_> = repeats.chain([Choice::new(CUSTOM, t!(schedules.repeat_custom))]).collect();
    let number = index + 1;
    let has_more = [("name", &row.name), ("until", &row.until), ("except", &row.except)];
    let has_more = has_more.iter().any(|(field, value)| !value.is_empty() || error(field).is_some());
    let days = || {
        Vec::from_iter(WeekdaySet::ALL.iter(Weekday::Mon).map(|day| Choice::new(day.to_string(), weekday_name(day))))
    };
    view! {
        <fieldset class="window">
            <legend class="sr-only">{t!(schedules.window_number, number)}</legend>
            <FormRow>
                <Field name="windowKind[]" id=id("kind") label=t!(schedules.kind)>
                    <Select choices=kinds selected=row.kind />
                </Field>
                <Field name="windowRepeat[]" id=id("repeat") label=t!(schedules.repeat) error=error("repeat") class="window-repeat">
                    <Select choices=repeats selected=row.repeat />
                </Field>
            </FormRow>
            <FormRow>
                <Field name="windowFromDay[]" id=id("fromDay") label=t!(schedules.from_day) class="window-weekly">
                    <Select choices=days() selected=row.from_day />
                </Field>
                <Field name="windowFromTime[]" id=id("fromTime") label=t!(schedules.from_hour) error=error("fromTime") class="window-weekly">
                    <TextInput kind="time" value=row.from_time autofocus />
                </Field>
                <Field name="windowStart[]" id=id("start") label=t!(schedules.start) error=error("start") class="window-dated">
                    <TextInput kind="datetime-local" value=row.start />
                </Field>
            </FormRow>
            <FormRow>
                <Field name="windowUntilDay[]" id=id("untilDay") label=t!(schedules.until_day) class="window-weekly">
                    <Select choices=days() selected=row.until_day />
                </Field>
                <Field name="windowUntilTime[]" id=id("untilTime") label=t!(schedules.until_hour) error=error("untilTime") class="window-weekly">
                    <TextInput kind="time" value=row.until_time />
                </Field>
                <Field name="windowEnd[]" id=id("end") label=t!(schedules.end) error=error("end") class="window-dated">
                    <TextInput kind="datetime-local" value=row.end />
                </Field>
            </FormRow>
            <Field name="windowRule[]" id=id("rule") label=t!(schedules.rule) class="window-rule">
                <TextInput value=row.rule mono=true placeholder="FREQ=MONTHLY;INTERVAL=3;BYMONTHDAY=-1" />
            </Field>
            <Disclosure summary=t!(schedules.window_more) open=has_more class="disclosure-small">
                <div class="form">
                    <Field name="windowName[]" id=id("name") label=t!(schedules.label) error=error("name")>
                        <TextInput value=row.name placeholder=t!(schedules.optional) autocomplete="off" />
                    </Field>
                    <Field name="windowUntil[]" id=id("until") label=t!(schedules.last_day) error=error("until") class="window-until">
                        <TextInput kind="date" value=row.until />
                    </Field>
                    <Field name="windowExcept[]" id=id("except") label=t!(schedules.except) error=error("except") class="window-except">
                        <TextInput value=row.except placeholder="2027-12-24, 2027-12-31" />
                    </Field>
                </div>
            </Disclosure>
            <div class="actions">
                <Button name="intent" value=format!("remove-{index}") variant=Variant::Ghost size=Size::Small icon=Glyph::X>
                    {t!(schedules.remove_window, number)}
                </Button>
            </div>
        </fieldset>
    }
    .into_any()
}

fn weekday_name(day: Weekday) -> &'static str {
    governance::policy::Weekday::from(day).title()
}

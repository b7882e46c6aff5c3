//! The fields of a schedule's windows, and the import of a calendar file.

use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Button, Card, Choice, Disclosure, Field, Glyph, Script, Select, Size, TextArea, TextInput, Variant};
use crate::server_functions::schedules::fields::WindowFields;
use crate::server_functions::schedules::repeat::{CHOICES, CUSTOM};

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
        <Card id="windows" title=t!(schedules.windows) description=t!(schedules.windows_description)>
            <div class="form">
                {rows}
                <div class="actions"><Button name="intent" value="add" icon=Glyph::Plus>{t!(schedules.add_window)}</Button></div>
                <Disclosure summary=t!(schedules.import_summary) open=is_importing>
                    <file-text class="form">
                        <label class="field" hidden>
                            <span class="field-label">{t!(schedules.import_file)}</span>
                            <input type="file" class="max-w-full file:me-3 file:cursor-pointer file:font-medium file:underline" accept=".ics,text/calendar" />
                        </label>
                        <Field name="calendar" label=t!(schedules.calendar_label) hint=t!(schedules.calendar_hint) error=form.error("calendar")>
                            <TextArea rows=4 mono=true value=calendar />
                        </Field>
                        <div class="actions"><Button name="intent" value="import">{t!(schedules.import_button)}</Button></div>
                    </file-text>
                    <Script name="file-text.js" text=include_str!("../../../../public/file-text.js") />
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
    let repeats = CHOICES.iter().map(|(value, label, _)| Choice::new(*value, *label));
    let repeats: Vec<_> = repeats.chain([Choice::new(CUSTOM, t!(schedules.repeat_custom))]).collect();
    let number = index + 1;
    view! {
        <fieldset class="window">
            <legend class="sr-only">{t!(schedules.window_number, number)}</legend>
            <Field name="windowKind[]" id=id("kind") label=t!(schedules.kind)>
                <Select choices=kinds selected=row.kind />
            </Field>
            <Field name="windowName[]" id=id("name") label=t!(schedules.label) error=error("name")>
                <TextInput value=row.name placeholder=t!(schedules.optional) autocomplete="off" />
            </Field>
            <Field name="windowStart[]" id=id("start") label=t!(schedules.start) error=error("start")>
                <TextInput kind="datetime-local" value=row.start autofocus />
            </Field>
            <Field name="windowEnd[]" id=id("end") label=t!(schedules.end) error=error("end")>
                <TextInput kind="datetime-local" value=row.end />
            </Field>
            <Field name="windowRepeat[]" id=id("repeat") label=t!(schedules.repeat) error=error("repeat") class="window-repeat">
                <Select choices=repeats selected=row.repeat blank=t!(schedules.repeat_once) />
            </Field>
            <Field name="windowUntil[]" id=id("until") label=t!(schedules.last_day) error=error("until") class="window-until">
                <TextInput kind="date" value=row.until />
            </Field>
            <Field name="windowRule[]" id=id("rule") label=t!(schedules.rule) class="window-rule">
                <TextInput value=row.rule mono=true placeholder="FREQ=MONTHLY;INTERVAL=3;BYMONTHDAY=-1" />
            </Field>
            <Field name="windowExcept[]" id=id("except") label=t!(schedules.except) error=error("except") class="window-except">
                <TextInput value=row.except placeholder="2027-12-24, 2027-12-31" />
            </Field>
            <div class="actions">
                <Button name="intent" value=format!("remove-{index}") variant=Variant::Ghost size=Size::Small icon=Glyph::X>
                    {t!(schedules.remove_window, number)}
                </Button>
            </div>
        </fieldset>
    }
    .into_any()
}

//! The form for a schedule, with its preview.

use governance::Action;
use leptos::prelude::*;
use service::revisions::Record;
use service::schedules::SchedulePreview;
use words::view;

use super::periods::PreviewFragment;
use super::windows::WindowsCard;
use crate::components::picker::{PickerKind, ResourceField};
use crate::components::policies::ChangeReasonField;
use crate::components::zones::ZoneList;
use crate::form::{self, FormHandle, FormState, RevisionInput};
use crate::kit::{
    Button, Card, CheckboxGroup, Choice, Disclosure, ErrorSummary, Field, Form, FormAnswer, FormFooter, FormRow, Glyph,
    LinkButton, Select, TextArea, TextInput, Variant,
};
use crate::server_functions::schedules::fields::{ScheduleForm, WindowFields};
use crate::server_functions::schedules::{PreviewSchedule, SaveSchedule};
use crate::{AppError, actions};

const FORM_ID: &str = "schedule";

const TYPING_PAUSE_MS: u32 = 400;

#[component]
pub fn ScheduleEditor(
    fields: ScheduleForm,
    /// Holds the errors. The values are in `fields`.
    form: FormState,
    /// The places that the schedule can be bound to.
    places: Vec<Choice>,
    preview: Option<Result<SchedulePreview, AppError>>,
    /// The page to return to without saving.
    back: String,
) -> impl IntoView {
    let failed = form.refused.iter().flat_map(|refused| refused.errors.keys());
    let labels: Vec<_> = failed.map(|field| (field.as_str(), field_label(field))).collect();
    let mut problems = form.problems(&labels.iter().map(|(field, label)| (*field, label.as_str())).collect::<Vec<_>>());
    problems.retain(|(_, message)| !message.is_empty());
    let form = FormHandle::new(form);
    let (mut rows, focus_last) = (fields.windows(), fields.intent == "add");
    if focus_last || rows.is_empty() {
        rows.push(WindowFields::weekly());
    }
    let aside_class = if fields.intent == "preview" { "max-lg:order-first" } else { "" };
    let has_reason = !fields.reason.is_empty() || form.error("reason").is_some();
    let coverage = coverage_card(form, fields.clone(), places);
    let revision = fields.id.parse().ok().map(|id| view! { <RevisionInput record=Record::Schedule(id) form /> });
    let ScheduleForm { id, name, description, timezone, calendar, reason, .. } = fields;
    view! {
        <div class="split split-wide">
            <Form action={form::action::<SaveSchedule>()} id=FORM_ID>
                // Enter presses a form's first button, which must not remove a window.
                <button type="submit" name="intent" value="preview" hidden></button>
                <ErrorSummary errors=problems />
                <input type="hidden" name="id" value=id />
                {revision}
                <Card>
                    <div class="form">
                        <FormRow>
                            <Field name="name" label=t!(schedules.name) required=true error=form.error("name")>
                                <TextInput value=name placeholder=t!(schedules.name_placeholder) autocomplete="off" />
                            </Field>
                            <Field name="timezone" label=t!(schedules.timezone) hint=t!(schedules.timezone_hint) error=form.error("timezone")>
                                <TextInput value=timezone autocomplete="off" attr:list="zones" />
                                <ZoneList id="zones" />
                            </Field>
                        </FormRow>
                        <Field name="description" label=t!(schedules.description_label) error=form.error("description")>
                            <TextArea rows=2 value=description />
                        </Field>
                    </div>
                </Card>
                {coverage}
                <WindowsCard form rows calendar focus_last />
                <Disclosure summary=t!(editor.note_title) open=has_reason>
                    <ChangeReasonField id="reason" label=t!(editor.reason_label) submitted_value=reason error=form.error("reason") />
                </Disclosure>
                <FormFooter>
                    <Button variant=Variant::Primary>{t!(schedules.save)}</Button>
                    <Button name="intent" value="preview" icon=Glyph::Eye>{t!(editor.preview)}</Button>
                    <LinkButton href=back variant=Variant::Ghost>{t!(editor.discard)}</LinkButton>
                </FormFooter>
            </Form>
            <aside aria-label=t!(editor.preview) class=aside_class>
                <FormAnswer form=FORM_ID action={form::action::<PreviewSchedule>()} pause=TYPING_PAUSE_MS>
                    <div aria-live="polite" class="stack"><PreviewFragment preview /></div>
                    <template><p class="text-muted">{t!(new_request.preview_offline)}</p></template>
                </FormAnswer>
            </aside>
        </div>
    }
}

/// Renders the fields for the places and actions that the schedule covers.
fn coverage_card(form: FormHandle, fields: ScheduleForm, places: Vec<Choice>) -> AnyView {
    let ScheduleForm { covers, actions: chosen, places: bound, observed, .. } = fields;
    let modes = vec![
        Choice::new("", t!(schedules.covers_default)),
        Choice::new("except", t!(schedules.covers_except)),
        Choice::new("only", t!(schedules.covers_only)),
    ];
    let is_recovery = |action| matches!(action, Action::EnvironmentPolicyUpdate | Action::BreakGlassInitiate);
    let choices = actions::choices(|definition| !is_recovery(definition.action));
    let error = form.error("actions").or_else(|| form.error("exceptActions"));
    let has_observed =
        !observed.is_empty() || !form.value("observed.more", "").is_empty() || form.error("observed").is_some();
    let (kind, all) = (PickerKind::Resources, places.clone());
    view! {
        <Card id="bindings" title=t!(schedules.coverage_title)>
            <div class="form schedule-covers">
                <Field name="covers" label=t!(schedules.covers)><Select choices=modes selected=covers /></Field>
                <div class="schedule-actions">
                    <CheckboxGroup name="actions[]" legend=t!(schedules.actions) choices selected=chosen error />
                </div>
                <ResourceField form name="places" legend=t!(schedules.places) kind choices=all selected=bound hint=t!(schedules.places_hint) />
                <Disclosure summary=t!(schedules.only_observe) open=has_observed>
                    <ResourceField form name="observed" legend=t!(schedules.observed_places) kind choices=places selected=observed shares_suggestions=true />
                </Disclosure>
            </div>
        </Card>
    }
    .into_any()
}

/// Returns the label for the path of a field with an error, such as "Window 3, End" for `windows[2].end`.
pub(super) fn field_label(path: &str) -> String {
    let in_window = path.strip_prefix("windows[").and_then(|rest| rest.split_once("]."));
    if let Some((number, field)) = in_window.and_then(|(index, field)| Some((index.parse::<usize>().ok()? + 1, field)))
    {
        let field = match field {
            "name" => t!(schedules.label),
            "start" | "fromTime" => t!(schedules.start),
            "end" | "untilTime" => t!(schedules.end),
            "until" => t!(schedules.last_day),
            "except" => t!(schedules.except),
            _ => t!(schedules.repeat),
        };
        return t!(schedules.window_field, number, field);
    }
    let label = match path {
        "name" => t!(schedules.name),
        "description" => t!(schedules.description_label),
        "timezone" => t!(schedules.timezone),
        "windows" => t!(schedules.windows),
        "calendar" => t!(schedules.calendar_label),
        "actions" | "exceptActions" => t!(schedules.actions),
        "observed" => t!(schedules.observed_places),
        "reason" => t!(editor.reason_label),
        _ if path.starts_with("bindings") => t!(schedules.places),
        _ => path,
    };
    label.to_owned()
}

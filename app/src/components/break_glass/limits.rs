//! The organization's limits for break-glass.

use governance::wire::break_glass::LimitsBody;
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{Button, Card, Checkbox, ErrorSummary, Fact, Facts, Field, Form, FormRow, NumberInput, Variant};
use crate::server_functions::break_glass::SetLimits;

const DESCRIPTION: &str = t!(break_glass_limits.description);

/// A read-only view of the limits, for members who can't change them.
#[component]
pub fn LimitsCard(limits: LimitsBody) -> impl IntoView {
    let pause = if limits.pause_minutes == 0 {
        t!(break_glass_limits.no_pause).to_owned()
    } else {
        t!(break_glass_limits.pause, count = limits.pause_minutes)
    };
    let overdue =
        if limits.review_blocks { t!(break_glass_limits.overdue_blocks) } else { t!(break_glass_limits.overdue_shown) };
    let confirmed = (limits.require_step_up == Some(true)).then(|| {
        view! { <Fact term=t!(break_glass_limits.step_up_term)>{t!(break_glass_limits.step_up_required)}</Fact> }
    });
    view! {
        <Card title=t!(break_glass_limits.title) description=DESCRIPTION>
            <Facts>
                <Fact term=t!(break_glass_limits.length_term)>
                    {t!(break_glass_limits.length, shortest = limits.shortest_minutes, count = limits.longest_minutes)}
                </Fact>
                <Fact term=t!(break_glass_limits.pause_term)>{pause}</Fact>
                <Fact term=t!(break_glass_limits.frequency_term)>{t!(break_glass_limits.frequency, count = limits.sessions_a_month)}</Fact>
                <Fact term=t!(break_glass_limits.review_time_term)>
                    {t!(break_glass_limits.review_time, count = limits.review_days)}
                </Fact>
                <Fact term=t!(break_glass_limits.overdue_term)>{overdue}</Fact>
                {confirmed}
            </Facts>
        </Card>
    }
}

#[component]
pub fn LimitsForm(limits: LimitsBody) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetLimits>());
    let labels = [
        ("shortestMinutes", t!(break_glass_limits.shortest_field)),
        ("longestMinutes", t!(break_glass_limits.longest_field)),
        ("pauseMinutes", t!(break_glass_limits.pause_field)),
        ("sessionsAMonth", t!(break_glass_limits.frequency_label)),
        ("reviewDays", t!(break_glass_limits.review_time_field)),
    ];
    let value = move |name: &str, stored: i64| form.value(name, &stored.to_string());
    view! {
        <Card title=t!(break_glass_limits.title) description=DESCRIPTION id="break-glass">
            <Form action={form::action::<SetLimits>()}>
                <ErrorSummary errors=form.problems(&labels) />
                <RevisionInput record=Record::BreakGlassLimits form />
                <FormRow>
                    <Field name="shortestMinutes" label=t!(break_glass_limits.shortest_label) required=true error=form.error("shortestMinutes")>
                        <NumberInput value=value("shortestMinutes", limits.shortest_minutes) />
                    </Field>
                    <Field name="longestMinutes" label=t!(break_glass_limits.longest_label) required=true error=form.error("longestMinutes")>
                        <NumberInput value=value("longestMinutes", limits.longest_minutes) />
                    </Field>
                </FormRow>
                <FormRow>
                    <Field
                        name="pauseMinutes"
                        label=t!(break_glass_limits.pause_label)
                        hint=t!(break_glass_limits.pause_hint)
                        required=true
                        error=form.error("pauseMinutes")
                    >
                        <NumberInput value=value("pauseMinutes", limits.pause_minutes) />
                    </Field>
                    <Field
                        name="sessionsAMonth"
                        label=t!(break_glass_limits.frequency_label)
                        hint=t!(break_glass_limits.frequency_hint)
                        required=true
                        error=form.error("sessionsAMonth")
                    >
                        <NumberInput value=value("sessionsAMonth", limits.sessions_a_month) />
                    </Field>
                </FormRow>
                <Field
                    name="reviewDays"
                    label=t!(break_glass_limits.review_time_label)
                    hint=t!(break_glass_limits.review_time_hint)
                    required=true
                    error=form.error("reviewDays")
                >
                    <NumberInput value=value("reviewDays", limits.review_days) />
                </Field>
                <Checkbox
                    name="reviewBlocks"
                    label=t!(break_glass_limits.overdue_label)
                    hint=t!(break_glass_limits.overdue_hint)
                    checked=form.is_selected("reviewBlocks", "true", limits.review_blocks)
                />
                <Checkbox
                    name="requireStepUp"
                    label=t!(break_glass_limits.step_up_label)
                    hint=t!(break_glass_limits.step_up_hint)
                    checked=form.is_selected("requireStepUp", "true", limits.require_step_up == Some(true))
                />
                <div class="actions"><Button variant=Variant::Primary>{t!(break_glass_limits.save)}</Button></div>
            </Form>
        </Card>
    }
}

//! Forms for a requester who runs an approved request manually.

use governance::Action;
use governance::ids::{ClaimId, RequestId};
use governance::organization::action::Definition;
use leptos::prelude::*;
use words::view;

use crate::form;
use crate::kit::{Button, Field, Form, Glyph, TextArea, Variant};
use crate::server_functions::requests::{FinishRun, StartRun};

/// A button that claims an approved request and starts its run.
#[component]
pub fn StartForm(request: RequestId, action: Action) -> impl IntoView {
    view! {
        <Form action={form::action::<StartRun>()} bare=true>
            <input type="hidden" name="request" value=request.to_string() />
            <Button icon=Glyph::Play variant=Variant::Primary>{Definition::for_built_in(action).map_or(t!(request_run.start_now), Definition::start_label)}</Button>
        </Form>
    }
}

/// Asks for a run's success or failure.
#[component]
pub fn ReportForm(
    request: RequestId,
    claim: ClaimId,
    /// Whether a job or an executor should have reported. Ending its run needs a reason.
    has_stopped: bool,
) -> impl IntoView {
    let form = form::state_for::<FinishRun>();
    let hint = if has_stopped { t!(request_run.stopped_hint) } else { t!(request_run.detail_hint) };
    view! {
        <Form action={form::action::<FinishRun>()}>
            <input type="hidden" name="request" value=request.to_string() />
            <input type="hidden" name="claim" value=claim.to_string() />
            <input type="hidden" name="stopped" value=has_stopped.to_string() />
            <Field name="detail" label=t!(request_run.detail_label) hint required=has_stopped error=form.error("detail")>
                <TextArea rows=2 value=form.value("detail", "") />
            </Field>
            <div class="actions">
                <Button icon=Glyph::CircleCheck variant=Variant::Primary name="status" value="succeeded">{t!(request_run.report_success)}</Button>
                <Button icon=Glyph::CircleX variant=Variant::DangerQuiet name="status" value="failed">{t!(request_run.report_failure)}</Button>
            </div>
        </Form>
    }
}

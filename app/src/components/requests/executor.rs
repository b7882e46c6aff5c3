//! Describes the progress of a request's execution.

use governance::delivery::execution::ExecutionState;
use governance::event::EventKind;
use governance::wire::events::EventView;
use governance::wire::executors::{ExecutionView, ExecutorRef};
use governance::wire::requests::RequestView;
use governance::{Executor, StateName};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::components::plain_text::PlainText;
use crate::components::settings::executors::{ExecutionBadge, describe_last_response};
use crate::form;
use crate::kit::{Button, Fact, Facts, Form, Glyph, Variant};
use crate::moment::Moment;
use crate::server_functions::requests::ResumeExecution;
use crate::status::to_sentence;

/// Returns a label such as "executor of project api".
pub(super) fn executor_label(executor: &ExecutorRef) -> String {
    t!(request_run.executor_of, owner = reveal_hidden(&executor.of).0)
}

/// Returns a sentence that says Countersign gave up, if the request failed without a report from its executor.
pub fn given_up_message(timeline: &[EventView]) -> Option<String> {
    let failed = timeline.iter().rev().find(|event| event.kind == Some(EventKind::RequestFailed))?;
    (!failed.detail["givenUp"].is_null()).then(|| t!(request_run.given_up, event = reveal_hidden(&failed.sentence).0))
}

/// Describes the execution's status in one sentence. Returns `None` if the request wasn't handed to an executor, or is
/// blocked or closed without running.
pub fn describe_execution(request: &RequestView) -> Option<String> {
    let (executor, execution) = (request.executor.as_ref()?, request.execution.as_ref()?);
    let to = executor_label(executor);
    match request.state {
        StateName::Approved if execution.state != ExecutionState::Failed => {
            request.blocked_by.is_empty().then(|| t!(request_run.about_to_send, executor = to))
        }
        StateName::Approved | StateName::Executing | StateName::Succeeded | StateName::Failed => {
            Some(runner_sentence(request, &t!(request_run.runner_executor, executor = to), &to))
        }
        _ => None,
    }
}

/// Says who runs or ran the request, in the tense that fits its state.
pub fn describe_runner(request: &RequestView) -> String {
    match &request.executor {
        _ if request.action.executor() == Executor::Countersign => runner_sentence(request, "Countersign", ""),
        Some(executor) => {
            let to = t!(
                request_run.executor_at,
                executor = executor_label(executor),
                host = reveal_hidden(&executor.host).0
            );
            runner_sentence(request, &t!(request_run.runner_executor_at, executor = to), &to)
        }
        None => runner_sentence(request, t!(request_run.runner_claimant), ""),
    }
}

/// Builds the sentence for the request's state. `who` is its subject: Countersign, the claimant or the executor. `to`
/// is the executor's label for sentences about sending the request, and is empty if there is no executor.
fn runner_sentence(request: &RequestView, who: &str, to: &str) -> String {
    let is_automatic = request.action.executor() == Executor::Countersign;
    let execution = request.execution.as_ref();
    let has_state = |state| execution.is_some_and(|execution| execution.state == state);
    let given_up = execution.and_then(|execution| execution.given_up.as_deref());
    if let Some(why) = given_up.filter(|_| request.state == StateName::Failed) {
        return to_sentence(why);
    }
    let acknowledged = execution.is_none_or(|execution| execution.acknowledged_at.is_some());
    match request.state {
        StateName::Pending | StateName::Approved if !is_automatic && request.executor.is_none() => {
            let name = reveal_hidden(&request.requester.name).0;
            if request.state == StateName::Pending {
                t!(request_run.can_run_once_approved, name)
            } else {
                t!(request_run.can_run, name)
            }
        }
        StateName::Pending if is_automatic => t!(request_run.automatic_when_approved).to_owned(),
        StateName::Pending => t!(request_run.runs_when_approved, runner = who),
        StateName::Approved if is_automatic => t!(request_run.automatic).to_owned(),
        StateName::Approved if has_state(ExecutionState::Failed) => t!(request_run.not_sent, executor = to),
        StateName::Approved => t!(request_run.runs_next, runner = who),
        StateName::Executing if has_state(ExecutionState::Sent) => t!(request_run.sending, executor = to),
        StateName::Executing => t!(request_run.running, runner = who),
        StateName::Succeeded => t!(request_run.ran, runner = who),
        StateName::Failed if is_automatic => t!(request_run.failed_automatically).to_owned(),
        StateName::Failed if acknowledged => t!(request_run.reported_failure, runner = who),
        StateName::Failed => t!(request_run.not_accepted, runner = who),
        StateName::Rejected | StateName::Cancelled | StateName::Expired => t!(request_run.not_run).to_owned(),
    }
}

/// Returns the page's polling interval in milliseconds while an execution is in progress. Attempts and progress reports
/// aren't events, so they don't trigger live updates.
pub fn poll_interval_ms(request: &RequestView) -> Option<&'static str> {
    let is_active = request.execution.as_ref().is_some_and(|execution| !execution.state.is_final());
    // A wait can last for days, and its end is an event that updates the page.
    (is_active && request.start.is_none()).then_some("1500")
}

/// Lists the execution's state, attempts, last response and deadlines, with a button to retry.
#[component]
pub fn ExecutionFacts(request: RequestView, moment: Moment) -> impl IntoView {
    let (Some(executor), Some(execution)) = (request.executor.clone(), request.execution.clone()) else {
        return ().into_any();
    };
    let answer = describe_last_response(&execution);
    let ExecutionView { state, attempts, detail, given_up, next_attempt_at, deadline, can_resume, .. } = execution;
    let awaits_acknowledgement = state == ExecutionState::Sent;
    let next = next_attempt_at.filter(|at| attempts > 0 && *at > moment.now && answer.is_some());
    // The executor's final report is the request's result, which is already shown above.
    let reported = (!detail.is_empty() && (!state.is_final() || given_up.is_some())).then_some(detail);
    let report_term = if given_up.is_some() { t!(request_run.last_report_term) } else { t!(request_run.reported_term) };
    let response_term = if attempts > 0 { t!(request_run.last_answer_term) } else { t!(request_run.blocked_by_term) };
    let resume = can_resume.then(|| {
        view! {
            <Form action={form::action::<ResumeExecution>()} bare=true>
                <input type="hidden" name="request" value=request.id.to_string() />
                <Button icon=Glyph::Play variant=Variant::Primary>{t!(request_run.try_again)}</Button>
            </Form>
        }
    });
    view! {
        <Facts>
            <Fact term=t!(request_run.execution_term)><ExecutionBadge state attempts /></Fact>
            <Fact term=t!(request_run.executor_term)>{reveal_hidden(&executor.of).0} <p class="text-sm break-words text-muted">{reveal_hidden(&executor.host).0}</p></Fact>
            {reported.map(|detail| view! { <Fact term=report_term><PlainText text=detail /></Fact> })}
            {(attempts > 0).then(|| view! { <Fact term=t!(request_run.attempts_term)>{attempts}</Fact> })}
            {answer.map(|answer| view! { <Fact term=response_term>{reveal_hidden(&answer).0}</Fact> })}
            {next.map(|at| view! { <Fact term=t!(request_run.next_attempt_term)>{moment.relative_time(at)}</Fact> })}
            {deadline.map(|at| view! {
                <Fact term=if awaits_acknowledgement { t!(request_run.must_acknowledge_term) } else { t!(request_run.must_report_term) }>{moment.relative_time(at)}</Fact>
            })}
        </Facts>
        {resume}
    }
    .into_any()
}

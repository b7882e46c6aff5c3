//! The status badge of an execution, and the table of an executor's recent executions.

use governance::delivery::execution::ExecutionState;
use governance::wire::executors::{ExecutionRow, ExecutionView};
use leptos::prelude::*;
use words::view;

use crate::components::plain_text::one_line;
use crate::components::settings::webhooks::describe_attempt;
use crate::kit::{Badge, Cell, Column, Glyph, Row, Table, Tone};
use crate::moment::Moment;
use crate::status::to_sentence;

#[component]
pub fn ExecutionBadge(
    state: ExecutionState,
    /// The number of attempts to send the request to the executor.
    attempts: u32,
) -> impl IntoView {
    let (tone, icon, text) = match state {
        ExecutionState::Waiting => (Tone::Info, Glyph::Clock, t!(executors.waiting)),
        ExecutionState::Sent => (Tone::Info, Glyph::Send, t!(executors.sending)),
        ExecutionState::Acknowledged => (Tone::Info, Glyph::Check, t!(executors.acknowledged)),
        ExecutionState::Running => (Tone::Info, Glyph::Play, t!(executors.running)),
        ExecutionState::Succeeded => (Tone::Ok, Glyph::CircleCheck, t!(executors.succeeded)),
        ExecutionState::Failed if attempts == 0 => (Tone::Warn, Glyph::TriangleAlert, t!(executors.not_sent)),
        ExecutionState::Failed => (Tone::Danger, Glyph::CircleX, t!(executors.failed)),
    };
    view! { <Badge tone icon plain=true>{text}</Badge> }
}

/// Describes the last error, or else the executor's last HTTP status. Returns `None` if there is neither.
pub fn describe_last_response(execution: &ExecutionView) -> Option<String> {
    match (&execution.last_error, execution.last_status) {
        (Some(error), _) => Some(to_sentence(error)),
        (None, Some(status)) => Some(describe_attempt(Some(status), None)),
        (None, None) => None,
    }
}

/// Summarizes an execution in one line: the reason for giving up and the executor's report, or else its last response.
fn describe_result(execution: &ExecutionView) -> String {
    let reported = Some(one_line(&execution.detail)).filter(|detail| !detail.is_empty());
    match (&execution.given_up, reported) {
        (Some(why), Some(reported)) => t!(executors.given_up_with_report, reason = to_sentence(why), report = reported),
        (Some(why), None) => to_sentence(why),
        (None, Some(reported)) => reported,
        (None, None) => describe_last_response(execution).unwrap_or_else(|| t!(executors.nothing_sent).to_owned()),
    }
}

/// Lists an executor's recent executions, newest first.
#[component]
pub fn ExecutionTable(executions: Vec<ExecutionRow>, moment: Moment) -> impl IntoView {
    let columns = [t!(executors.request), t!(executors.state), t!(executors.result), t!(executors.approved)]
        .map(Column::text)
        .to_vec();
    let rows: Vec<_> = executions.into_iter().map(|row| view! { <ExecutionTableRow row moment /> }).collect();
    view! { <Table caption=t!(executors.executions) columns>{rows}</Table> }
}

#[component]
fn ExecutionTableRow(row: ExecutionRow, moment: Moment) -> impl IntoView {
    let href = format!("/approvals/{}", row.request.id);
    let title = format!("#{} {} {}", row.request.number, row.verb, row.target);
    let came_of = describe_result(&row.execution);
    let (state, attempts) = (row.execution.state, row.execution.attempts);
    view! {
        <Row>
            <Cell>
                <div class="lg:min-w-48"><a class="cell-title" href=href>{title}</a></div>
            </Cell>
            <Cell label=t!(executors.state)><ExecutionBadge state attempts /></Cell>
            <Cell label=t!(executors.result)><span class="break-words text-muted">{came_of}</span></Cell>
            <Cell label=t!(executors.approved)><span class="whitespace-nowrap">{moment.ago(row.created_at)}</span></Cell>
        </Row>
    }
}

//! The strip's step that says when an open request runs, and what starts it.

use chrono::TimeDelta;
use governance::support::letters::capital;
use governance::{Executor, Timestamp, Violation};
use leptos::prelude::*;
use words::view;

use super::super::hidden_chars::reveal_hidden;
use super::job::job_remark;
use super::{CheckFacts, Step};
use crate::kit::{Glyph, Tone, format_absolute, format_offset};
use crate::moment::Moment;

/// Within this time, a weekday says which day is meant.
const WEEKDAY_IS_ENOUGH: TimeDelta = TimeDelta::days(6);

pub(super) fn step(facts: &CheckFacts) -> Option<Step> {
    let request = &facts.request;
    if !request.state.is_open() || request.context.overtaken_by.is_some() {
        return None;
    }
    let latest = request.not_after.map(|at| t!(checks.latest_start, when = day_and_time(at, facts.moment)));
    let body = view! {
        <p>{reveal_hidden(&describe_start(facts)).0}</p>
        {job_remark(facts).map(|remark| view! { <p>{remark}</p> })}
        {latest.map(|text| view! { <p>{text}</p> })}
    };
    // A deleted environment has only its ID there.
    let environment = request.target.resource.and(request.target.environment.as_ref());
    let title = environment.map_or_else(|| t!(checks.run).to_owned(), |name| capital(&reveal_hidden(name).0));
    Some(Step { id: "start", tone: Tone::Neutral, glyph: Glyph::Play, title, body: body.into_any() })
}

/// Returns why a claim would be refused, or why a pending request would wait if it were approved now.
pub(super) fn obstacles(facts: &CheckFacts) -> &[Violation] {
    let request = &facts.request;
    match &request.start {
        Some(start) if facts.is_pending() => &start.reasons,
        _ => &request.blocked_by,
    }
}

/// Returns the obstacles that end at a known time, if nothing else is in the way. The step then stands for them.
pub(super) fn timed_waits(facts: &CheckFacts) -> Vec<&Violation> {
    let all = obstacles(facts);
    let are_timed = all.iter().all(|obstacle| obstacle.is_wait() && obstacle.until.is_some());
    if are_timed { all.iter().collect() } else { Vec::new() }
}

fn describe_start(facts: &CheckFacts) -> String {
    let request = &facts.request;
    let is_automatic = starts_by_itself(facts);
    let is_held_once_approved = facts.is_pending() && facts.held_by.is_some();
    // The wait that ends last decides.
    if !is_held_once_approved
        && let Some(wait) = timed_waits(facts).into_iter().max_by_key(|wait| wait.until)
        && let Some(until) = request.start.as_ref().and_then(|start| start.at).or(wait.until)
    {
        let when = day_and_time(until, facts.moment);
        let time = match wait.schedule.as_ref().or(wait.policy.as_ref()) {
            // A cool-off counts from the approval, and a schedule can close again.
            Some(name) if facts.is_pending() => {
                t!(checks.time_if_approved, time = t!(checks.time_with_cause, when, name))
            }
            Some(name) => t!(checks.time_with_cause, when, name),
            None => t!(checks.time_as_planned, when),
        };
        return if is_automatic { t!(checks.starts, time) } else { t!(checks.can_start, time) };
    }
    if !obstacles(facts).is_empty() || is_held_once_approved {
        let text = if facts.is_pending() { t!(checks.would_wait) } else { t!(checks.cannot_start) };
        return text.to_owned();
    }
    let time = if facts.is_pending() { t!(checks.time_at_approval) } else { t!(checks.time_now) };
    match (is_automatic, request.via_token) {
        (true, _) => t!(checks.starts, time),
        (false, true) => t!(checks.can_start, time),
        (false, false) => t!(checks.requester_can_start, name = request.requester.name, time),
    }
}

/// Whether no one has to do anything after the approval.
fn starts_by_itself(facts: &CheckFacts) -> bool {
    let request = &facts.request;
    let has_job = request.context.job.as_ref().is_some_and(|job| job.waiting || job.automatic_rerun);
    has_job || request.executor.is_some() || request.action.executor() == Executor::Countersign
}

/// Returns "Mon 09:00 UTC+3", or the full date for a later week.
fn day_and_time(at: Timestamp, moment: Moment) -> String {
    let local = moment.local(at);
    if at < moment.now || at - moment.now > WEEKDAY_IS_ENOUGH {
        return format_absolute(&local);
    }
    format!("{} {}", local.format("%a %H:%M"), format_offset(&local))
}

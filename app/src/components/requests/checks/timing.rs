//! The checks about when a request can run: waits, freezes, staging, and all else that would refuse its claim.

use governance::request::PromotionStep;
use governance::wire::requests::RunView;
use governance::{StateName, Violation};
use leptos::prelude::*;
use words::view;

use super::super::hidden_chars::reveal_hidden;
use super::super::timing::violation_sentence;
use super::{Check, CheckFacts, CheckState, request_link};
use crate::form;
use crate::kit::{Button, Form, Glyph, Size};
use crate::moment::Moment;
use crate::server_functions::requests::{AllowOlderRequest, ResumeExecution};

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let request = &facts.request;
    let mut checks = obstacles(facts);
    checks.extend(start_times(facts));
    checks.extend(request.promotion.iter().filter(|step| step.met).map(|step| promotion(step, facts.moment)));
    let is_required = |run: &&RunView| request.promotion.iter().any(|step| step.met && step.request == Some(run.id));
    let elsewhere = request.context.runs_elsewhere.iter().filter(|run| !is_required(run));
    checks.extend(elsewhere.map(|run| run_elsewhere(run, facts.moment)));
    checks
}

/// Lists why a claim would be refused, or why a pending request would wait if it were approved now.
fn obstacles(facts: &CheckFacts) -> Vec<Check> {
    let request = &facts.request;
    let violations = match &request.start {
        // The planned start has its own line.
        Some(start) if facts.is_pending() && is_only_planned(facts) && start.reasons.iter().all(Violation::is_wait) => {
            &[][..]
        }
        Some(start) if facts.is_pending() => &start.reasons,
        _ => &request.blocked_by,
    };
    let offer = |action, label: &'static str| {
        let id = request.id.to_string();
        view! {
            <Form action bare=true>
                <input type="hidden" name="request" value=id />
                <Button icon=Glyph::TriangleAlert size=Size::Small>{label}</Button>
            </Form>
        }
        .into_any()
    };
    let can_run = facts.rights.can_run && !facts.is_pending();
    let is_outdated = violations.iter().any(Violation::is_newer_released);
    let check = |(index, violation): (usize, &Violation)| {
        let state =
            if violation.is_wait() || violation.is_queued() { CheckState::Waiting } else { CheckState::Blocked };
        let check = Check::new(format!("obstacle-{index}"), state, violation_sentence(violation));
        let way_out = match violation {
            _ if violation.is_restored() => {
                view! { <a class="link" href="/approvals/restore">{t!(restore.held_link)}</a> }.into_any()
            }
            _ if can_run && violation.is_newer_released() => {
                offer(form::action::<AllowOlderRequest>(), t!(request_run.allow_older))
            }
            _ if can_run && violation.is_queued() && !is_outdated => {
                offer(form::action::<ResumeExecution>(), t!(request_run.skip_turn))
            }
            _ => return check,
        };
        check.with_details(way_out).open_if(true)
    };
    violations.iter().enumerate().map(check).collect()
}

/// Whether nothing delays the request beyond its planned start.
fn is_only_planned(facts: &CheckFacts) -> bool {
    let request = &facts.request;
    request.not_before.is_some() && request.start.as_ref().is_none_or(|start| start.at == request.not_before)
}

fn start_times(facts: &CheckFacts) -> Vec<Check> {
    let request = &facts.request;
    let moment = facts.moment;
    let time = |id: &'static str, title: &'static str, at| {
        Check::new(id, CheckState::Note, title).with_remark(moment.full_and_relative(at))
    };
    let mut checks = Vec::new();
    if let Some(start) = &request.start
        && !is_only_planned(facts)
    {
        let title = if facts.is_pending() { t!(timing.earliest_start_if_approved) } else { t!(timing.earliest_start) };
        checks.push(match start.at {
            Some(at) => time("start", title, at),
            None => Check::new("start", CheckState::Note, title).with_remark(t!(timing.start_unknown)),
        });
    }
    if let Some(at) = request.not_before
        && request.bypass.is_none()
    {
        checks.push(time("planned-start", t!(timing.planned_start), at));
    }
    checks.extend(request.not_after.map(|at| time("latest-start", t!(timing.latest_start), at)));
    checks
}

/// A step that isn't met is among the obstacles.
fn promotion(step: &PromotionStep, moment: Moment) -> Check {
    let name = reveal_hidden(&step.environment).0;
    let id = format!("ran-in-{}", step.request.map_or_else(|| name.replace(' ', "-"), |id| id.to_string()));
    let environment = match step.request {
        Some(id) => request_link(id, name),
        None => name.into_any(),
    };
    let check = Check::new(id, CheckState::Passed, view! { {rich!(release.succeeded_in, environment)} });
    match step.succeeded_at {
        Some(at) => check.with_remark(moment.ago(at)),
        None => check.with_remark(reveal_hidden(&step.says).0),
    }
}

fn run_elsewhere(run: &RunView, moment: Moment) -> Check {
    let id = format!("ran-in-{}", run.id);
    let environment = request_link(run.id, reveal_hidden(&run.environment).0);
    let check = match run.state {
        StateName::Succeeded => {
            Check::new(id, CheckState::Passed, view! { {rich!(release.succeeded_in, environment)} })
        }
        _ => Check::new(id, CheckState::Warning, view! { {rich!(release.failed_in, environment)} }),
    };
    check.with_remark(moment.ago(run.since))
}

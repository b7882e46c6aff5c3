//! The checks about other requests: newer ones, unfinished ones, those of the same run, and the last deployment.

use governance::wire::requests::RunView;
use governance::{Action, Request, StateName};
use leptos::prelude::*;
use words::view;

use super::super::badges::StateBadge;
use super::super::hidden_chars::reveal_hidden;
use super::super::superseded::replaced_by;
use super::{Check, CheckFacts, CheckState, request_link};

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let request = &facts.request;
    let context = &facts.request.context;
    let mut checks = Vec::from_iter(newer_request(facts));

    let could_undo_rollback = Request::OVERTAKING_ACTIONS.contains(&request.action);
    let is_waiting_rollback = |other: &&RunView| {
        could_undo_rollback && other.action == Action::RollbackExecute && other.state != StateName::Executing
    };
    let (rollbacks, unfinished): (Vec<_>, Vec<_>) = context.unfinished.iter().partition(is_waiting_rollback);
    checks.extend(rollbacks.into_iter().map(waiting_rollback));
    checks.extend(context.later_runs.iter().map(later_run));
    if let Some(comparison) = context.comparison.as_ref().filter(|found| !found.base.approved_by_others) {
        let title = t!(release.base_unapproved, number = comparison.base.number);
        checks.push(Check::new("base", CheckState::Warning, title));
    }
    checks.extend(request_list("unfinished", t!(release.unfinished), unfinished));
    checks.extend(request_list("same-run", t!(release.same_run), context.same_run.iter().collect()));
    if let Some(member) = &context.co_requester {
        let title = t!(release.co_requester, name = reveal_hidden(&member.name).0);
        checks.push(Check::new("co-requester", CheckState::Note, title));
    }
    checks
}

fn newer_request(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    if let Some(newer) = &request.context.overtaken_by {
        let link = request_link(newer.id, format!("#{}", newer.number));
        return Some(Check::new("newer", CheckState::Warning, view! { {rich!(release.overtaken, link)} }));
    }
    // Approvers see it in the decision bar.
    if request.can_approve.eligible {
        return None;
    }
    let newer = request.superseded_by.as_ref()?;
    Some(Check::new("newer", CheckState::Warning, replaced_by(request.number, newer)))
}

fn waiting_rollback(rollback: &RunView) -> Check {
    let link = request_link(rollback.id, format!("#{}", rollback.number));
    let title = view! { {rich!(release.rollback_waits, link)} };
    Check::new(format!("rollback-{}", rollback.number), CheckState::Warning, title)
        .with_remark(t!(release.rollback_advice))
}

fn later_run(run: &RunView) -> Check {
    let state = if run.state == StateName::Succeeded && !run.at_gate { CheckState::Note } else { CheckState::Warning };
    Check::new(format!("later-{}", run.number), state, request_link(run.id, run.describe_as_later()))
}

fn request_list(id: &'static str, title: &'static str, others: Vec<&RunView>) -> Option<Check> {
    let item = |(index, other): (usize, &RunView)| {
        let link = request_link(other.id, format!("#{}", other.number));
        view! { {(index > 0).then_some(", ")} <span class="whitespace-nowrap">{link} " " <StateBadge state=other.state plain=true /></span> }
    };
    let links = Vec::from_iter(others.into_iter().enumerate().map(item));
    (!links.is_empty()).then(|| Check::new(id, CheckState::Note, title).with_remark(links))
}

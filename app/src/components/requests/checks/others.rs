//! The checks about other requests: newer ones, unfinished ones, those of the same run, and the last deployment.

use governance::wire::requests::{RequestWithContext, RunView};
use governance::{Action, StateName};
use leptos::prelude::*;
use words::view;

use super::super::badges::StateBadge;
use super::super::hidden_chars::reveal_hidden;
use super::super::superseded::replaced_by;
use super::super::title::title_from_reason;
use super::{Check, CheckFacts, CheckState, request_link};
use crate::actions;
use crate::components::plain_text::one_line;
use crate::kit::Code;
use crate::server_functions::requests::bulk_review_url;

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let request = &facts.request;
    let context = &facts.request.context;
    let mut checks = Vec::from_iter(own_rollback(request));
    checks.extend(newer_request(facts));
    if let Some(other) = &context.other_part {
        let check = Check::new("other-part", CheckState::Warning, t!(release.other_part, number = other.number));
        checks.push(check.with_remark(view! { {rich!(release.name_legs, flag = <Code>"--ci=NAME"</Code>)} }));
    }

    checks.extend(open_requests(request));
    checks.extend(context.later_runs.iter().map(later_run));
    if let Some(comparison) = context.comparison.as_ref().filter(|found| !found.base.approved_by_others) {
        let title = t!(release.base_unapproved, number = comparison.base.number);
        checks.push(Check::new("base", CheckState::Warning, title));
    }
    checks.extend(review_together(facts));
    checks.extend(request_list("same-run", t!(release.same_run), context.same_run.iter().collect()));
    if let Some(member) = &context.co_requester {
        let title = t!(release.co_requester, name = reveal_hidden(&member.name).0);
        checks.push(Check::new("co-requester", CheckState::Note, title));
    }
    checks
}

fn review_together(facts: &CheckFacts) -> Option<Check> {
    let count = facts.others_of_run.len();
    let href = bulk_review_url(&[&[facts.request.id], &facts.others_of_run[..]].concat());
    let link = view! { <a class="link" href=href>{t!(decision.together_title)}</a> };
    (count > 0).then(|| Check::new("together", CheckState::Note, t!(release.others_need_you, count)).with_remark(link))
}

/// A rollback by a re-run has the title of the old commit, and the action of a release.
fn own_rollback(request: &RequestWithContext) -> Option<Check> {
    let number = request.context.rolls_back_to?;
    let text = format!("#{number}");
    let link = match request.context.same_run.iter().find(|other| other.number == number) {
        Some(success) => request_link(success.id, text),
        None => text.into_any(),
    };
    let state = if request.state.is_open() { CheckState::Warning } else { CheckState::Note };
    Some(Check::new("rollback", state, view! { {rich!(release.rolls_back_to, link)} }))
}

fn newer_request(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    if let Some(newer) = &request.context.overtaken_by {
        let link = request_link(newer.id, format!("#{}", newer.number));
        return Some(Check::new("newer", CheckState::Warning, view! { {rich!(release.overtaken, link)} }));
    }
    if let Some(newer) = &facts.newer_pending {
        let link = request_link(newer.id, format!("#{}", newer.number));
        return Some(Check::new("newer", CheckState::Warning, view! { {rich!(release.newer_pending, link)} }));
    }
    // Approvers see it in the decision bar.
    if request.can_approve.eligible {
        return None;
    }
    let newer = request.superseded_by.as_ref()?;
    Some(Check::new("newer", CheckState::Warning, replaced_by(request.number, newer)))
}

/// The other open requests for the same target share one line. It warns if one of them is a waiting rollback.
fn open_requests(request: &RequestWithContext) -> Option<Check> {
    let others = Vec::from_iter(&request.context.unfinished);
    let Some(rollback) = request.context.waiting_rollback(request.action) else {
        return request_list("unfinished", t!(release.unfinished), others);
    };

    let title = format!("#{} {}", rollback.number, one_line(&rollback.reason));
    let more = (others.len() > 1).then(|| t!(release.more_open, count = others.len() - 1));
    let lines = others.iter().map(|other| view! { <p>{other_request(other)}</p> }).collect_view();
    let check = Check::new("unfinished", CheckState::Warning, t!(release.rollback_waits))
        .with_remark(view! { <bdi class="check-excerpt">{title}</bdi> {more} })
        .with_details(view! { <p>{t!(release.rollback_advice)}</p> {lines} });
    Some(check)
}

fn later_run(run: &RunView) -> Check {
    let is_routine = run.state == StateName::Succeeded && !run.at_gate && run.action != Action::ClusterRollback;
    let state = if is_routine { CheckState::Note } else { CheckState::Warning };
    Check::new(format!("later-{}", run.number), state, request_link(run.id, run.describe_as_later()))
}

/// One request has its line. Several are folded.
fn request_list(id: &'static str, title: &'static str, others: Vec<&RunView>) -> Option<Check> {
    let check = Check::new(id, CheckState::Note, title);
    match others[..] {
        [] => None,
        [only] => Some(check.with_remark(other_request(only))),
        _ => {
            let lines = others.iter().map(|other| view! { <p>{other_request(other)}</p> }).collect_view();
            Some(check.with_remark(t!(inbox.requests, count = others.len())).with_details(lines))
        }
    }
}

/// Renders "#51 Cluster Restart: Pick up the new password", with the state.
fn other_request(other: &RunView) -> AnyView {
    let link = request_link(other.id, format!("#{}", other.number));
    let title = match title_from_reason(&other.reason) {
        Some((title, _)) => t!(release.other_request, action = actions::name(other.action), title),
        None => actions::name(other.action),
    };
    view! { {link} " " <bdi>{title}</bdi> " " <StateBadge state=other.state plain=true /> }.into_any()
}

//! The strip's step with a request's approvals, and the check that it can't get them.

use governance::Action;
use governance::wire::requests::{PolicyProgress, RequestView};
use leptos::prelude::*;
use words::view;

use super::super::ask::AskForm;
use super::super::hidden_chars::reveal_hidden;
use super::super::progress::ApprovalProgress;
use super::super::seats::{open_seat, taken_seat, your_seat};
use super::{Check, CheckFacts, CheckState, Step};
use crate::kit::Code;
use crate::onboarding::INVITE_APPROVER_URL;

pub(super) fn step(facts: &CheckFacts) -> Option<Step> {
    let request = &facts.request;
    // "No policy applies" would be false: none was asked.
    if request.context.is_empty_plan {
        return Some(Step::new("approvals", CheckState::Note, t!(request.empty_plan), ()));
    }
    if request.context.is_refused_plan {
        return Some(Step::new("approvals", CheckState::Note, t!(request.refused_plan), ()));
    }
    if let Some(progress) = ApprovalProgress::from_request(request) {
        return Some(pending_step(progress, facts));
    }
    let (state, title) = match request.policies.iter().all(|policy| policy.satisfied) {
        _ if request.policies.is_empty() => (CheckState::Note, t!(request.no_policy_title)),
        true => (CheckState::Passed, t!(checks.has_its_approvals)),
        // The notice about break-glass says this.
        false if request.bypass.is_some() => return None,
        false => (CheckState::Note, t!(checks.lacks_approvals)),
    };
    let seats = approvers(request).iter().map(|name| taken_seat(name)).collect();
    Some(Step::new("approvals", state, title, seat_list(seats)))
}

fn pending_step(progress: ApprovalProgress, facts: &CheckFacts) -> Step {
    let request = &facts.request;
    let yours = progress.seats.yours.as_ref().map(your_seat);
    let seats = match &progress.seats.open {
        Some(open) => {
            let taken = progress.seats.taken.iter().map(|name| taken_seat(name));
            seat_list(taken.chain(yours).chain(open.iter().map(open_seat)).collect())
        }
        None => view! { <p>{progress.slot_list(approvers(request))}</p> {seat_list(Vec::from_iter(yours))} }.into_any(),
    };
    let is_held_back = request.superseded_by.is_some() && request.policies.iter().all(|policy| policy.satisfied);
    let held_back = is_held_back.then(|| view! { <p>{t!(request.satisfied_but_replaced)}</p> });
    let body = view! { {seats} {held_back} <AskForm request=request.id approvers=facts.askable.clone() /> };
    let state = if request.context.overtaken_by.is_some() { CheckState::Note } else { CheckState::Waiting };
    Step::new("approvals", state, progress.describe_count(), body)
}

fn approvers(request: &RequestView) -> Vec<String> {
    request.counted_approvals().map(|review| review.reviewer_label()).collect()
}

fn seat_list(seats: Vec<AnyView>) -> AnyView {
    (!seats.is_empty()).then(|| view! { <ul class="seats">{seats}</ul> }).into_any()
}

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    if facts.is_pending() { Vec::from_iter(too_few_approvers(facts)) } else { Vec::new() }
}

/// Says that the current members can't approve the request, and offers the way out.
fn too_few_approvers(facts: &CheckFacts) -> Option<Check> {
    let lacks_approvers = |policy: &&PolicyProgress| !policy.satisfied && !policy.infeasible.is_empty();
    let stuck = Vec::from_iter(facts.request.policies.iter().filter(lacks_approvers));
    stuck.first()?;
    let is_exhausted = stuck.iter().any(|policy| policy.eligible.is_empty());
    let reason = |policy: &&PolicyProgress| {
        let text = t!(request.too_few_reason, policy = policy.name, reasons = policy.infeasible.join("; "));
        view! { <p>{reveal_hidden(&text).0}</p> }
    };
    let link = |href, label| view! { <a class="link font-medium" href=href>{label}</a> };
    let next_step = match (facts.rights.can_invite, facts.invited) {
        (false, _) => t!(request.ask_to_invite).into_any(),
        (true, 0) => link(INVITE_APPROVER_URL, t!(request.invite_approver)).into_any(),
        (true, count) => {
            let link = link("/settings/members", t!(request.view_invitations));
            view! { {t!(home.invitations_open, count)} " " {link} }.into_any()
        }
    };
    let title = if is_exhausted { t!(request.no_one_else_title) } else { t!(request.too_few_title) };
    let is_change = facts.request.action == Action::EnvironmentPolicyUpdate;
    let ways_out =
        is_change.then(|| view! { <p>{rich!(request.ways_to_change, command = <Code>"admin unbind"</Code>)}</p> });
    let details = view! { {stuck.iter().map(reason).collect_view()} <p>{next_step}</p> {ways_out} };
    Some(Check::new("approvers", CheckState::Blocked, title).with_details(details).open_if(true))
}

//! The checks about a request's approvals and its policies.

use governance::markdown::strip_markdown;
use governance::request::Verdict;
use governance::wire::requests::PolicyProgress;
use leptos::prelude::*;
use words::view;

use super::super::ask::AskForm;
use super::super::hidden_chars::reveal_hidden;
use super::super::policies::PolicyList;
use super::super::progress::{ApprovalProgress, describe_overlap};
use super::super::upcoming::NextReminderLine;
use super::{Check, CheckFacts, CheckState};
use crate::components::markdown::Markdown;
use crate::components::plain_text::one_line;
use crate::form;
use crate::kit::{Button, Form, Size};
use crate::onboarding::INVITE_APPROVER_URL;
use crate::server_functions::requests::{AskApprover, ReevaluateRequest};

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    // "No policy applies" would be false: none was asked.
    if facts.request.context.is_empty_plan {
        return vec![Check::new("approvals", CheckState::Note, t!(request.empty_plan))];
    }
    let mut checks = vec![quorum(facts)];
    if facts.is_pending() {
        checks.extend(too_few_approvers(facts));
        checks.extend(newer_versions(facts));
        checks.extend(facts.request.policies.iter().filter_map(|policy| about_policy(policy, facts)));
    }
    checks
}

/// Says how far the approvals are, and opens to the policies.
fn quorum(facts: &CheckFacts) -> Check {
    let request = &facts.request;
    let policies = view! {
        <PolicyList
            policies=request.policies.clone()
            observed=request.observed.clone()
            pending=facts.is_pending()
            bypassed=request.bypass.is_some()
            finish=request.finish.clone()
        />
    };
    let Some(progress) = ApprovalProgress::from_request(request) else {
        let (state, title) = match request.policies.iter().all(|policy| policy.satisfied) {
            _ if request.policies.is_empty() => (CheckState::Note, t!(request.no_policy_title)),
            true => (CheckState::Passed, t!(checks.has_its_approvals)),
            false if request.bypass.is_some() => (CheckState::Warning, t!(checks.approvals_skipped)),
            false => (CheckState::Note, t!(checks.lacks_approvals)),
        };
        let names = Vec::from_iter(request.policies.iter().map(|policy| reveal_hidden(&policy.name).0));
        let observed = (!request.observed.is_empty()).then(|| t!(checks.in_test_mode, count = request.observed.len()));
        let remark = Vec::from_iter(names.into_iter().chain(observed)).join(" · ");
        return Check::new("approvals", state, title).with_remark(remark).with_details(policies);
    };

    let approvals = request.reviews.iter().filter(|review| review.verdict == Verdict::Approve);
    let approvers = approvals.map(|review| review.reviewer_label()).collect();
    let is_held_back = request.superseded_by.is_some() && request.policies.iter().all(|policy| policy.satisfied);
    let held_back = is_held_back.then(|| view! { " " {t!(request.satisfied_but_replaced)} });
    let overlap = describe_overlap(&request.policies, progress.total - progress.done);
    let moment = facts.moment;
    let details = view! {
        {policies}
        {overlap.map(|text| view! { <p>{text}</p> })}
        {request.upcoming.clone().map(|upcoming| view! { <NextReminderLine upcoming moment /> })}
        <AskForm request=request.id approvers=facts.askable.clone() />
    };
    let is_stuck =
        |policy: &PolicyProgress| !policy.satisfied && policy.infeasible.is_empty() && policy.eligible.is_empty();
    let has_refused_ask = form::state_for::<AskApprover>().refused.is_some();
    let state = if request.context.overtaken_by.is_some() { CheckState::Note } else { CheckState::Waiting };
    Check::new("approvals", state, progress.describe_count())
        .with_remark(view! { {progress.slot_list(approvers)} {held_back} })
        .with_details(details)
        .open_if(has_refused_ask || request.policies.iter().any(is_stuck))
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
    let details = view! { {stuck.iter().map(reason).collect_view()} <p>{next_step}</p> };
    Some(Check::new("approvers", CheckState::Blocked, title).with_details(details).open_if(true))
}

fn newer_versions(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    let line = |policy: &PolicyProgress| {
        let used = policy.version;
        let newest = policy.newer_version?;
        let compare = format!("/approval-policies/{}/versions?from={used}&to={newest}", policy.id);
        Some(view! {
            <p>
                {t!(request.newer_policy_text, policy = policy.name, newest, used)}
                <a class="link" href=compare>{t!(request.compare)}</a>
            </p>
        })
    };
    let lines = Vec::from_iter(request.policies.iter().chain(&request.observed).filter_map(line));
    lines.first()?;
    let id = request.id.to_string();
    let reevaluate = facts.rights.can_reevaluate.then(|| {
        view! {
            <Form action={form::action::<ReevaluateRequest>()}>
                <input type="hidden" name="request" value=id />
                <div class="actions">
                    <Button size=Size::Small>{t!(request.reevaluate)}</Button>
                    <span class="text-sm">{t!(request.reevaluate_hint)}</span>
                </div>
            </Form>
        }
    });
    let check = Check::new("versions", CheckState::Note, t!(request.newer_policy_title));
    Some(check.with_details(view! { {lines} {reevaluate} }))
}

/// Says why a policy applies, if it does only to some payloads. Its description often says what approvers should check.
fn about_policy(policy: &PolicyProgress, facts: &CheckFacts) -> Option<Check> {
    let note = facts.request.context.policy_notes.iter().find(|note| note.id == policy.id);
    let because =
        policy.applies_because.as_ref().map(|reason| t!(request.policy_applies, policy = policy.name, reason));
    let why = note.and_then(|note| note.applies_to_whole_payload.clone()).or(because);
    let description = note.map(|note| note.description.clone()).filter(|text| !text.is_empty());
    let check = |title: &str| Check::new(format!("policy-{}", policy.id), CheckState::Note, reveal_hidden(title).0);
    let Some(description) = description else { return why.as_deref().map(check) };
    let line = match why {
        Some(why) => check(&why),
        None => check(&policy.name)
            .with_remark(view! { <span class="check-excerpt">{one_line(&strip_markdown(&description))}</span> }),
    };
    Some(line.with_details(view! { <Markdown text=description /> }))
}

//! The folded line that all policies of a request share.

use governance::support::markdown::strip_markdown;
use governance::wire::requests::PolicyProgress;
use leptos::prelude::*;
use words::view;

use super::super::hidden_chars::reveal_hidden;
use super::super::policies::PolicyList;
use super::super::progress::{ApprovalProgress, describe_overlap};
use super::super::timing::violation_sentence;
use super::super::upcoming::NextReminderLine;
use super::start::timed_waits;
use super::{Check, CheckFacts, CheckState, versions};
use crate::components::markdown::Markdown;
use crate::components::plain_text::one_line;

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    let mut checks = Vec::from_iter(all_policies(facts));
    if facts.is_pending() {
        checks.extend(versions::newer_versions(facts));
    }
    checks
}

fn all_policies(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    let title = match (request.policies.len(), request.observed.len()) {
        (0, 0) => return None,
        (0, count) => t!(checks.in_test_mode, count),
        (count, _) => t!(checks.policies, count),
    };
    // The notice about break-glass has named the skipped policies.
    let named = if request.bypass.is_some() { &[][..] } else { &request.policies };
    let names = Vec::from_iter(named.iter().map(|policy| reveal_hidden(&policy.name).0)).join(" · ");
    let explained = if facts.is_pending() { &request.policies[..] } else { &[] };
    let notes = Vec::from_iter(explained.iter().filter_map(|policy| PolicyNotes::find(policy, facts)));
    let excerpt = notes.iter().find_map(PolicyNotes::excerpt);
    let excerpt = excerpt.map(|text| view! { " " <bdi class="check-excerpt-line">{text}</bdi> });

    let progress = ApprovalProgress::from_request(request);
    let overlap = progress.and_then(|progress| describe_overlap(&request.policies, progress.total - progress.done));
    let waits = timed_waits(facts).into_iter().map(|wait| view! { <p>{violation_sentence(wait)}</p> }).collect_view();
    let moment = facts.moment;
    let details = view! {
        {notes.into_iter().map(PolicyNotes::render).collect_view()}
        <PolicyList
            policies=request.policies.clone()
            observed=request.observed.clone()
            refusals=facts.refusals_if_enforced.clone()
            pending=facts.is_pending()
            bypassed=request.bypass.is_some()
            finish=request.finish.clone()
        />
        {overlap.map(|text| view! { <p>{text}</p> })}
        {waits}
        {request.upcoming.clone().map(|upcoming| view! { <NextReminderLine upcoming moment /> })}
    };
    let is_stuck =
        |policy: &PolicyProgress| !policy.satisfied && policy.infeasible.is_empty() && policy.eligible.is_empty();
    let check = Check::new("policies", CheckState::Policies, title).with_remark(view! { {names} {excerpt} });
    let has_stuck_policy = facts.is_pending() && request.policies.iter().any(is_stuck);
    Some(check.with_details(details).open_if(has_stuck_policy || !facts.refusals_if_enforced.is_empty()))
}

/// A policy's description often says what approvers should check.
struct PolicyNotes {
    name: String,
    /// The reason why the policy applies, if it does only to some payloads.
    why: Option<String>,
    description: Option<String>,
}

impl PolicyNotes {
    fn find(policy: &PolicyProgress, facts: &CheckFacts) -> Option<Self> {
        let note = facts.request.context.policy_notes.iter().find(|note| note.id == policy.id);
        let because =
            policy.applies_because.as_ref().map(|reason| t!(request.policy_applies, policy = policy.name, reason));
        let why = note.and_then(|note| note.applies_to_whole_payload.clone()).or(because);
        let why = why.map(|text| reveal_hidden(&text).0);
        let description = note.map(|note| note.description.clone()).filter(|text| !text.is_empty());
        (why.is_some() || description.is_some()).then(|| Self { name: reveal_hidden(&policy.name).0, why, description })
    }

    fn excerpt(&self) -> Option<String> {
        self.why.clone().or_else(|| Some(one_line(&strip_markdown(self.description.as_ref()?))))
    }

    fn render(self) -> AnyView {
        let Self { name, why, description } = self;
        let description = description.map(|text| view! { <div class="policy-description"><Markdown text /></div> });
        view! { <div><p class="font-medium">{why.unwrap_or(name)}</p> {description}</div> }.into_any()
    }
}

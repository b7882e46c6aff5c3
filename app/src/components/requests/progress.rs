//! A one-line summary of a request's approval progress.

use governance::evaluation::GroupedNeed;
use governance::policy::approvals::NeededApprovals;
use governance::request::Verdict;
use governance::wire::requests::{PolicyProgress, ProgressSlot, RequestWithContext};
use leptos::prelude::*;
use std::collections::BTreeSet;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon, Progress, VisuallyHidden};

/// A request's progress across all of its policies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovalProgress {
    /// The approvals that brought the request closer to being approved.
    pub done: u32,
    /// `done`, plus the fewest people who could complete the request.
    pub total: u32,
    /// The missing approvals, such as "needs 1 approval from SRE". Names each policy if there are several. Empty if
    /// nothing is missing.
    pub needs: String,
    /// A shorter form of `needs` that merges all policies: "waiting for SRE and security".
    pub brief: String,
    /// The named teams, roles and people, once some of them have approved and others haven't.
    pub slots: Vec<ProgressSlot>,
}

impl ApprovalProgress {
    /// Returns `None` unless the request is pending, with an enforced policy.
    pub fn from_request(request: &RequestWithContext) -> Option<Self> {
        let progress = request.context.progress.as_ref()?;
        let (done, left) = (progress.received, progress.required - progress.received);
        let needs = describe_missing_approvals(&request.policies);
        let open =
            Vec::from_iter(request.policies.iter().filter(|policy| !policy.satisfied).map(|policy| &policy.needed));
        let waiting = progress.slots.iter().filter(|slot| !slot.met).count();
        let is_mixed = waiting > 0 && waiting < progress.slots.len();
        let brief = match NeededApprovals::awaited(&open, left).or_else(|| progress.waiting_for.clone()) {
            _ if request.context.overtaken_by.is_some() => String::new(),
            _ if needs.is_empty() || is_mixed && left <= waiting => String::new(),
            Some(names) => t!(request.waiting_for, names = reveal_hidden(&names).0),
            None => t!(request.needs, what = NeededApprovals::summarize_after(open, left, done)),
        };
        let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let slots = if is_mixed { progress.slots.clone() } else { Vec::new() };
        Some(Self { done: count(done), total: count(progress.required), needs, brief, slots })
    }
}

/// Renders "Search ✓ · Payments: waiting".
fn slot_list(slots: Vec<ProgressSlot>) -> Option<impl IntoView> {
    let slot = |(index, slot): (usize, ProgressSlot)| {
        let name = reveal_hidden(&slot.name).0;
        let text = if slot.met { approved_by(name) } else { t!(request.slot_waiting, name).into_any() };
        view! { {(index > 0).then_some(" · ")} {text} }
    };
    (!slots.is_empty())
        .then(|| view! { <span class="slots">{slots.into_iter().enumerate().map(slot).collect_view()}</span> })
}

fn approved_by(name: String) -> AnyView {
    view! { <span class="approved-by"><bdi>{name}</bdi> <Icon glyph=Glyph::Check /><VisuallyHidden>{t!(request.approved_label)}</VisuallyHidden></span> }.into_any()
}

/// Describes the missing approvals. Policies that need the same approvals are listed together.
fn describe_missing_approvals(policies: &[PolicyProgress]) -> String {
    let all = GroupedNeed::from_policies(
        policies.iter().map(|policy| (policy.name.as_str(), policy.missing.first().cloned())),
    );
    match GroupedNeed::format_lines(&all).as_slice() {
        [] => String::new(),
        [one] => t!(request.needs, what = one),
        [one, two] => t!(request.needs_two, first = one, second = two),
        [one, two, more @ ..] => t!(request.needs_more, first = one, second = two, count = more.len()),
    }
}

/// Adds that one person can count for several teams and roles, if more of them must approve than `people`.
fn explain_overlap(needs: String, policies: &[PolicyProgress], people: usize) -> String {
    let open = || policies.iter().filter(|policy| !policy.satisfied).map(|policy| &policy.needed);
    let groups: BTreeSet<&String> =
        open().flat_map(|needed| needed.required_teams.iter().chain(&needed.required_roles)).collect();
    let names_people = open().any(|needed| !needed.required_people.is_empty());
    if needs.is_empty() || names_people || groups.len() <= people.max(1) {
        needs
    } else if groups.len() == 2 {
        t!(request.needs_one_for_both, needs)
    } else {
        t!(request.needs_one_for_several, needs)
    }
}

/// Returns a policy's current and required number of approvals. An unsatisfied policy always needs at least one more,
/// even if it has enough approvals from the wrong people.
pub fn approval_counts(policy: &PolicyProgress) -> (u32, u32) {
    let given = u32::try_from(policy.approvals).unwrap_or(u32::MAX);
    if policy.satisfied {
        return (policy.required, policy.required);
    }
    (given, policy.required.max(given.saturating_add(1)))
}

/// A progress bar with text, such as "1 of 2 · needs 1 more from SRE".
#[component]
pub fn ProgressLine(progress: ApprovalProgress) -> impl IntoView {
    let ApprovalProgress { done, total, brief, slots, .. } = progress;
    view! {
        <span class="row-progress">
            <Progress done total label=t!(request.approvals_progress, done, count = total) />
            <span aria-hidden="true">{t!(request.progress, done, total)}</span>
        </span>
        {slot_list(slots)}
        {(!brief.is_empty()).then(|| view! { <span class="needs">{brief}</span> })}
    }
}

/// Summarizes a pending request's approvals across all policies: "1 of 2 approvals · Bo ✓ · needs 1 more from SRE".
#[component]
pub fn ApprovalsLine(request: RequestWithContext) -> impl IntoView {
    let approved = request.reviews.iter().filter(|review| review.verdict == Verdict::Approve);
    let approved: Vec<_> = approved.map(|review| approved_by(reveal_hidden(&review.reviewer_label()).0)).collect();
    let held_back = request.superseded_by.is_some() && request.policies.iter().all(|policy| policy.satisfied);
    let reasons = request.policies.iter().filter_map(|policy| {
        let note = request.context.policy_notes.iter().find(|note| note.id == policy.id);
        let text = match note.and_then(|note| note.applies_to_whole_payload.as_ref()) {
            Some(text) => reveal_hidden(text).0,
            None => t!(
                request.policy_applies,
                policy = reveal_hidden(&policy.name).0,
                reason = policy.applies_because.as_ref()?
            ),
        };
        Some(view! { <p class="text-sm text-muted">{text}</p> })
    });
    let reasons: Vec<_> = reasons.collect();
    ApprovalProgress::from_request(&request).map(|ApprovalProgress { done, total, brief, slots, .. }| {
        let progress_text = t!(request.approvals_progress, done, count = total);
        let brief = explain_overlap(brief, &request.policies, (total - done) as usize);
        view! {
            <p class="approvals">
                <Progress done total label=progress_text.clone() />
                <strong aria-hidden="true">{progress_text}</strong>
                {approved}
                {slot_list(slots)}
                {(!brief.is_empty()).then(|| view! { <span class="needs text-muted">{brief}</span> })}
            </p>
            {reasons}
            {held_back.then(|| view! { <p class="text-sm text-muted">{t!(request.satisfied_but_replaced)}</p> })}
        }
    })
}

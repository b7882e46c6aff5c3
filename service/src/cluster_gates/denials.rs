//! The messages that kubectl shows. A link comes last and on its own line, because `apply` prints its patch first.

use crate::System;
use admission::{Answer, Difference, Obstacle};
use chrono::TimeDelta;
use governance::evaluation::GroupedNeed;
use governance::event::{EventKind, to_plain_text};
use governance::gate::GateDecision;
use governance::ids::{ClusterId, MemberId, RequestId};
use governance::request::Verdict;
use governance::support::visible::one_line;
use governance::timing::time::length_in_words;
use governance::wire::requests::request_url;
use governance::{Facts, Request, Violation};

/// Says why an approved request doesn't cover a change.
pub(super) enum Hint {
    /// Running the command again helps, once the change is approved.
    Reason(String),
    /// Also says what to do instead of running the command again. If it ends with a command, it ends its line.
    Advice(String),
    /// Like `Advice`, for a cause that is only possible. With any other, running the command again helps.
    PossibleCause(String),
    /// The whole denial. Its user can go on without an approval, so no request is opened.
    Complete(String),
}

impl Hint {
    pub fn text(&self) -> &str {
        let (Self::Reason(text) | Self::Advice(text) | Self::PossibleCause(text) | Self::Complete(text)) = self;
        text
    }
}

fn link(system: &System, id: RequestId) -> String {
    request_url(system.base_url(), id)
}

pub(super) fn with_link(system: &System, id: RequestId, message: &str) -> Answer {
    Answer::Deny { message: format!("{message}\n{}", link(system, id)) }
}

fn join_needs<'a>(needs: impl IntoIterator<Item = (&'a str, Option<String>)>) -> String {
    GroupedNeed::format_lines(&GroupedNeed::from_policies(needs)).join(t!(cluster_gate.and))
}

/// Describes the approvals that the enforced policies require, or the observed ones if there are none.
pub(super) fn needs(decision: &GateDecision, facts: &Facts) -> String {
    let is_enforced = decision.enforced().next().is_some();
    let templates = decision.matched.iter().filter(|matched| matched.enforced() == is_enforced);
    let templates = templates.map(|matched| &matched.policy.template);
    join_needs(templates.map(|template| (template.name.as_str(), Some(template.quorum.sentence(&facts.roster)))))
}

pub(super) fn needs_reason(decision: &GateDecision) -> bool {
    decision.enforced().any(|matched| {
        let conditions = &matched.policy.template.conditions;
        conditions.require_reason || conditions.require_ticket.is_some()
    })
}

/// Says what a change in a draft needs.
pub(super) fn draft(decision: &GateDecision, facts: &Facts, is_blocked: bool) -> String {
    let needs = needs(decision, facts);
    if needs_reason(decision) {
        t!(cluster_gate.needs_reason, needs)
    } else if is_blocked {
        t!(cluster_gate.needs_submitting, needs)
    } else {
        t!(cluster_gate.needs_approval, needs)
    }
}

/// Says what a change needs that has just joined a draft, after the hint.
pub(super) fn new_draft(hint: &Hint, decision: &GateDecision, facts: &Facts) -> String {
    let needs = needs(decision, facts);
    let ending = match (hint, needs_reason(decision)) {
        (Hint::Reason(_), _) => draft(decision, facts, false),
        (Hint::Advice(_) | Hint::Complete(_), true) => t!(cluster_gate.alone_needs_reason, needs),
        (Hint::Advice(_) | Hint::Complete(_), false) => t!(cluster_gate.alone_needs_approval, needs),
        (Hint::PossibleCause(_), true) => t!(cluster_gate.otherwise_needs_reason, needs),
        (Hint::PossibleCause(_), false) => t!(cluster_gate.otherwise_needs_approval, needs),
    };
    let hint = hint.text();
    let separator = if hint.is_empty() || hint.ends_with('\n') { "" } else { " " };
    format!("{hint}{separator}{ending}")
}

pub(super) fn pending(system: &System, request: &Request, facts: &Facts) -> Answer {
    let pool = request.approver_pool(&facts.roster);
    let roster = pool.roster();
    let verdicts = request.enforced().zip(request.verdicts(roster));
    let needs = join_needs(verdicts.map(|(matched, verdict)| {
        (matched.policy.template.name.as_str(), verdict.describe_missing(&matched.policy, roster))
    }));
    with_link(system, request.id, &t!(cluster_gate.still_pending, number = request.number, needs))
}

pub(super) fn join_violations(violations: &[Violation]) -> String {
    let messages = violations.iter().map(|violation| violation.message.trim_end_matches('.'));
    one_line(&messages.collect::<Vec<_>>().join("; "), 1000)
}

pub(super) fn frozen(freezes: &[Violation], hint: &str) -> Answer {
    let message = format!("{} {hint}", t!(cluster_gate.frozen, freezes = join_violations(freezes)));
    Answer::Deny { message: message.trim_end().to_owned() }
}

pub(super) fn unknown_user(system: &System, cluster: ClusterId, user: &str, is_sync: bool) -> Answer {
    let user = one_line(user, 200);
    // Trusting a user doesn't exempt their syncs.
    let message = if is_sync { t!(cluster_gate.unknown_sync_user, user) } else { t!(cluster_gate.unknown_user, user) };
    Answer::Deny { message: format!("{message}\n{}/settings/clusters/{cluster}/gate", system.base_url()) }
}

/// Says who rejected a request and why, and when the change can be requested again.
pub(super) fn rejected(system: &System, request: &Request, facts: &Facts, wait: TimeDelta) -> Answer {
    let verdict = rejection(request, facts);
    with_link(system, request.id, &t!(cluster_gate.request_again, verdict, wait = length_in_words(wait)))
}

/// Says who rejected the request, and why.
pub(super) fn rejection(request: &Request, facts: &Facts) -> String {
    let review = request.reviews.iter().find(|review| review.verdict == Verdict::Reject);
    let (number, name) = (request.number, review.map_or("", |review| facts.roster.member_name(review.by)));
    let comment =
        one_line(&to_plain_text(Some(EventKind::RequestReviewed), review.map_or("", |review| &review.comment)), 500);
    match comment.is_empty() {
        true => t!(cluster_gate.rejected, name, number),
        false => t!(cluster_gate.rejected_because, name, number, comment),
    }
}

/// Says where a change differs from the approved request with this number.
pub(super) fn differs(number: impl std::fmt::Display, Difference { object, path }: Difference) -> String {
    match path {
        Some(path) => t!(cluster_gate.differs_at, object, number, path),
        None => t!(cluster_gate.differs, object, number),
    }
}

/// Says what would have happened to a change that passes, because it's a dry run or is only observed.
pub(super) fn describe_effect(
    decision: &GateDecision,
    facts: &Facts,
    requester: Option<MemberId>,
    user: &str,
    obstacle: Option<Obstacle>,
) -> String {
    let unattended = requester.map(|member| decision.unattended_violations(member, facts)).unwrap_or_default();
    match (&decision.violations[..], obstacle) {
        ([], _) if decision.matched.is_empty() && !decision.observed_closures.is_empty() => {
            t!(cluster_gate.would_deny, freezes = join_violations(&decision.observed_closures))
        }
        ([], _) if decision.bypass.is_some() => t!(cluster_gate.would_bypass).to_owned(),
        ([], Some(obstacle)) => t!(cluster_gate.would_refuse, reason = obstacle.message().trim_end_matches('.')),
        ([], None) if requester.is_none() => t!(cluster_gate.would_refuse_user, user = one_line(user, 100)),
        ([], None) if !unattended.is_empty() => t!(cluster_gate.would_deny, freezes = join_violations(&unattended)),
        ([], None) => t!(cluster_gate.would_need, needs = needs(decision, facts)),
        (freezes, _) => t!(cluster_gate.would_deny, freezes = join_violations(freezes)),
    }
}

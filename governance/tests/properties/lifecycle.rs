//! Invariants of the request lifecycle over random histories (docs/reference/rules.md, sections 7 and 8).

use crate::properties::config;
use crate::properties::histories::{HistoryRun, HistoryStep, StepResult, any_history};
use crate::properties::oracle;
use crate::properties::world::World;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::MemberId;
use governance::request::{Outcome, Review, Verdict};
use governance::{Mode, Policy, Refusal, Request, StateName};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use std::collections::BTreeSet;

/// Returns whether the state machine allows this transition (docs/reference/rules.md, section 7).
fn is_valid_transition(from: StateName, to: StateName) -> bool {
    use StateName::{Approved, Cancelled, Executing, Expired, Failed, Pending, Rejected, Succeeded};
    from == to
        || matches!(
            (from, to),
            (Pending, Approved | Rejected | Cancelled | Expired)
                | (Approved, Executing | Expired | Cancelled | Pending)
                | (Executing, Succeeded | Failed)
        )
}

/// Returns the kind of event that records a transition into `state`.
const fn event_for_state(state: StateName) -> EventKind {
    match state {
        StateName::Pending => EventKind::RequestReopened,
        StateName::Approved => EventKind::RequestApproved,
        StateName::Executing => EventKind::RequestClaimed,
        StateName::Succeeded => EventKind::RequestSucceeded,
        StateName::Failed => EventKind::RequestFailed,
        StateName::Rejected => EventKind::RequestRejected,
        StateName::Cancelled => EventKind::RequestCancelled,
        StateName::Expired => EventKind::RequestExpired,
    }
}

/// Returns whether every enforced policy is satisfied, according to the oracle.
fn quorum_holds(request: &Request, world: &World) -> bool {
    let by: Vec<MemberId> = request.approvals().map(|approval| approval.of).collect();
    let mut enforced = request.matched.iter().filter(|matched| matched.mode == Mode::Enforce);
    enforced.all(|matched| oracle::satisfied(&matched.policy, &by, Some(request.requester), &world.facts.roster))
}

/// Returns the refusal that a review must get, if any. The checks follow the order in docs/reference/rules.md, section 7.
fn expected_review_refusal(run: &HistoryRun, by: MemberId, verdict: Verdict) -> Option<Refusal> {
    let request = &run.request;
    let state = request.state_at(run.now);
    let eligible = request.matched.iter().filter(|matched| matched.mode == Mode::Enforce).any(|matched| {
        oracle::eligible(&matched.policy, Some(request.requester), &run.world.facts.roster).contains(&by)
    });
    if state == StateName::Cancelled {
        Some(Refusal::RequestNotFound)
    } else if !eligible {
        Some(Refusal::NotEligible)
    } else if request.reviews.iter().any(|review| review.by == by) {
        Some(Refusal::AlreadyReviewed)
    } else if state != StateName::Pending {
        Some(Refusal::Closed(state))
    } else {
        let newer = request.superseded_by.filter(|_| verdict == Verdict::Approve);
        newer.map(|(id, by)| Refusal::Superseded { by, id })
    }
}

/// Returns the violation codes that a claim must fail with, in order.
fn expected_claim_violations(run: &HistoryRun, right_payload: bool) -> Vec<&'static str> {
    let (request, world) = (&run.request, &run.world);
    let mut codes = Vec::new();
    if !right_payload {
        codes.push("payload-mismatch");
    }
    let (_, frozen) = oracle::gate(&world.facts, request.action, &request.target, "because", run.now);
    if frozen > 0 {
        codes.push("environment-frozen");
    }
    let frozen_in: BTreeSet<_> = request.enforced().map(|matched| matched.policy.id).collect();
    let added_at = |time| -> Vec<_> {
        let matched = oracle::matched(&world.facts, request.action, &request.target, time);
        matched
            .into_iter()
            .filter(|(id, mode)| *mode == Mode::Enforce && !frozen_in.contains(id))
            .map(|(id, _)| id)
            .collect()
    };
    let mut added = added_at(run.now);
    let mut next_week = (1..=8 * 24 * 4).map(|quarters| run.now + TimeDelta::minutes(15 * quarters));
    if frozen > 0 {
        // No one knows at which hour the freeze ends.
        let is_timed = |policy: &Policy| policy.template.conditions.limits_time();
        added.retain(|id| !world.facts.policies.policies.iter().any(|policy| policy.id == *id && is_timed(policy)));
    } else if !added.is_empty() && next_week.any(|time| added_at(time).is_empty()) {
        added.clear();
        codes.push("too-early");
    }
    codes.extend(added.iter().map(|_| "policy-added"));
    let by: Vec<MemberId> = request.approvals().map(|approval| approval.of).collect();
    let lost = request
        .enforced()
        .filter(|matched| !oracle::satisfied(&matched.policy, &by, Some(request.requester), &world.facts.roster));
    codes.extend(lost.map(|_| "quorum-lost"));
    codes
}

/// Checks the invariants that hold after every step.
fn check_step(
    before: &HistoryRun,
    step: HistoryStep,
    result: &StepResult,
    after: &HistoryRun,
) -> Result<(), TestCaseError> {
    let (was, is) = (before.request.state_at(after.now), &after.request);
    prop_assert!(after.claims <= 1, "a claim is taken at most once");
    let StepResult::Applied(outcome, _) = result else {
        let same = Request { superseded_by: is.superseded_by, ..before.request.clone() };
        prop_assert_eq!(&same, is, "a no changes nothing");
        return Ok(());
    };
    check_events(&before.request, outcome)?;
    let to = is.state.name();
    prop_assert!(is_valid_transition(before.request.state.name(), to), "{:?} → {:?}", before.request.state, is.state);
    if was.is_final() {
        prop_assert!(matches!(step, HistoryStep::Expire | HistoryStep::Comment(_)), "what is over changes no more");
    }
    if to == StateName::Approved && before.request.state.name() != to {
        prop_assert!(quorum_holds(is, &after.world), "no quorum, no approval");
        if let Some((_, newest)) = before.request.superseded_by {
            let names_newest = matches!(step, HistoryStep::ApproveDespiteNewer(_, newer) if newer == newest);
            prop_assert!(names_newest, "a superseded request is approved by whom names the newest");
        }
    }
    let reviewers: BTreeSet<_> = is.reviews.iter().map(|review| review.by).collect();
    prop_assert_eq!(reviewers.len(), is.reviews.len(), "one review a member");
    let must_confirm = is.enforced().any(|matched| matched.policy.template.require_step_up);
    let confirmed = |review: &Review| review.confirmed.is_some() == must_confirm || review.verdict == Verdict::Reject;
    prop_assert!(is.reviews.iter().all(confirmed), "approvals are confirmed where one policy requires it");
    let reopened = to == StateName::Pending && before.request.state.name() == StateName::Approved;
    let since = if reopened { Some(before.now) } else { before.request.reopened_at };
    prop_assert_eq!(is.reopened_at, since, "the clock of reminders starts anew where it waits again");
    let same = Request {
        state: before.request.state.clone(),
        reviews: before.request.reviews.clone(),
        reopened_at: before.request.reopened_at,
        ..is.clone()
    };
    prop_assert_eq!(&same, &before.request, "nothing but state and reviews ever changes");
    Ok(())
}

fn check_events(before: &Request, outcome: &Outcome) -> Result<(), TestCaseError> {
    let kinds: Vec<_> = outcome.events().iter().map(|event| event.detail.kind()).collect();
    prop_assert!(!kinds.is_empty(), "nothing happens unseen");
    prop_assert!(outcome.events().iter().all(|event| event.request == Some(before.id)));
    if outcome.request.state != before.state {
        prop_assert_eq!(kinds.last(), Some(&event_for_state(outcome.request.state.name())));
    }
    Ok(())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn every_transition_is_valid_and_recorded((world, steps) in any_history()) {
        let Some((mut run, outcome)) = HistoryRun::open(world) else { return Ok(()) };
        prop_assert_eq!(outcome.events()[0].detail.kind(), EventKind::RequestOpened);
        prop_assert!(run.request.state.name() != StateName::Approved || quorum_holds(&run.request, &run.world));
        for step in steps {
            let before = run.clone();
            let result = run.apply(step);
            check_step(&before, step, &result, &run)?;
        }
    }

    #[test]
    fn every_review_result_agrees_with_the_oracle((world, steps) in any_history()) {
        let Some((mut run, _)) = HistoryRun::open(world) else { return Ok(()) };
        for step in steps {
            let expected = match step {
                HistoryStep::Review(by, verdict) => expected_review_refusal(&run, by, verdict),
                _ => None,
            };
            let result = run.apply(step);
            let HistoryStep::Review(_, verdict) = step else { continue };
            match result {
                StepResult::Refused(refusal) => prop_assert_eq!(Some(refusal), expected),
                StepResult::Applied(outcome, _) => {
                    prop_assert_eq!(expected, None);
                    let state = match verdict {
                        Verdict::Reject => StateName::Rejected,
                        Verdict::Approve if quorum_holds(&outcome.request, &run.world) => StateName::Approved,
                        Verdict::Approve => StateName::Pending,
                    };
                    prop_assert_eq!(outcome.request.state.name(), state);
                }
                StepResult::NoOutcome => prop_assert!(false, "a review is always answered"),
            }
        }
    }

    #[test]
    fn every_claim_result_agrees_with_the_oracle((world, steps) in any_history()) {
        let Some((mut run, _)) = HistoryRun::open(world) else { return Ok(()) };
        for step in steps {
            let before = run.clone();
            let result = run.apply(step);
            let HistoryStep::Claim { by, right_payload } = step else { continue };
            let state = before.request.state_at(before.now);
            let roster = &before.world.facts.roster;
            let by = by.member_id(&before.request);
            let permitted = roster.member(by).is_some_and(|member| member.active)
                && (by == before.request.requester || roster.has_permission(by, governance::Permission::RequestsManage));
            let codes = expected_claim_violations(&before, right_payload);
            let predicted = before.request.claim_violations(&before.world.facts, before.now);
            match result {
                StepResult::Refused(Refusal::MayNot(_)) => prop_assert!(!permitted),
                StepResult::Refused(Refusal::AlreadyClaimed) => prop_assert!(
                    permitted && matches!(state, StateName::Executing | StateName::Succeeded | StateName::Failed)
                ),
                StepResult::Refused(Refusal::NotApproved(found)) => prop_assert!(permitted && found == state && state != StateName::Approved),
                StepResult::Applied(outcome, None) => {
                    prop_assert!(permitted && state == StateName::Approved && codes.is_empty() && predicted.is_empty());
                    prop_assert_eq!(outcome.request.state.name(), StateName::Executing);
                }
                StepResult::Applied(outcome, Some(Refusal::Violations(found))) => {
                    prop_assert!(permitted && state == StateName::Approved);
                    prop_assert!(!right_payload || found == predicted, "without claiming, the same is said");
                    let found: Vec<_> = found.iter().map(|violation| violation.code.as_str()).collect();
                    let lost = codes.contains(&"quorum-lost");
                    prop_assert_eq!(found, codes);
                    let expected = if lost { StateName::Pending } else { StateName::Approved };
                    prop_assert_eq!(outcome.request.state.name(), expected);
                }
                other => prop_assert!(false, "{:?}", other),
            }
        }
    }
}

/// Checks the generator, since the properties prove nothing about cases that it never produces.
#[test]
fn random_histories_reach_every_state_and_refusal() {
    let states = StateName::ALL.map(<&str>::from);
    let refusals = [
        "request-not-found",
        "not-eligible",
        "already-reviewed",
        "closed",
        "not-approved",
        "already-claimed",
        "claim-not-found",
        "nothing-to-retract",
        "superseded",
        "step-up-required",
        "missing-permission",
        "policy-violations",
    ];
    let violations = ["payload-mismatch", "environment-frozen", "too-early", "policy-added", "quorum-lost"];
    let expected: Vec<&str> = states.into_iter().chain(refusals).chain(violations).collect();
    let mut runner = TestRunner::deterministic();
    let mut seen: BTreeSet<String> = BTreeSet::new();
    for _ in 0..5000 {
        if expected.iter().all(|expected| seen.contains(*expected)) {
            return;
        }
        let (world, steps) = any_history().new_tree(&mut runner).unwrap().current();
        let Some((mut run, _)) = HistoryRun::open(world) else { continue };
        for step in steps {
            match run.apply(step) {
                StepResult::NoOutcome => {}
                StepResult::Refused(refusal) | StepResult::Applied(_, Some(refusal)) => {
                    if let Refusal::Violations(violations) = &refusal {
                        seen.extend(violations.iter().map(|violation| violation.code.clone()));
                    }
                    seen.insert(refusal.code().to_owned());
                }
                StepResult::Applied(outcome, None) => {
                    seen.insert(outcome.request.state.name().into_str().to_owned());
                    seen.extend(outcome.events().iter().map(|event| event.detail.kind().key().to_owned()));
                }
            }
        }
    }
    let missing: Vec<_> = expected.iter().filter(|expected| !seen.contains(**expected)).collect();
    panic!("no random history reached {missing:?}");
}

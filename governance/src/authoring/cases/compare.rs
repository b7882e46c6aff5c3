//! Compares a test case's expectations with its actual result.

use super::case::ResolvedCase;
use super::explain::CaseExplainer;
use super::file::{CaseExpectations, ExpectedReviewResult, ExpectedState};
use super::report::{Difference, ReportValue};
use crate::Timestamp;
use crate::authoring::simulation::DryRun;
use crate::evaluation::PolicyVerdict;
use crate::facts::Facts;
use crate::policy::PolicyMatch;
use crate::refusal::{Refusal, Violation};
use std::collections::BTreeSet;

/// Returns the failed expectations: first those of `expect` in field order, then those of the reviews.
pub(super) fn differences(case: &ResolvedCase, actual: &DryRun, facts: &Facts) -> Vec<Difference> {
    let expect = &case.expect;
    let verdicts = named_verdicts(case, actual, facts);
    let explainer = CaseExplainer { case, actual, facts, verdicts: &verdicts };
    let gate = expect.gate.and_then(|gate| {
        let (expected, actual) = (gate.into_str(), actual.decision.gate.into_str());
        compare_values("gate", expected, actual, || explainer.explain_gate())
    });
    let state = expect.state.and_then(|state| {
        let actual_state = format_state(&actual.opened);
        compare_values("state", state.to_state_name().into_str(), &actual_state, || explainer.explain_state())
    });
    let policies = expect.policies.as_ref().and_then(|expected| {
        let matched = actual.decision.matched.iter().map(|matched| matched.policy.template.name.clone());
        compare_sets("policies", expected, matched.collect(), |name| explainer.explain_match(name))
    });
    let unsatisfied = asserted_unsatisfied(expect).and_then(|expected| {
        let open = verdicts.iter().filter(|(_, verdict)| !verdict.satisfied).map(|(name, _)| name.clone());
        compare_sets("unsatisfied", expected, open.collect(), |name| explainer.explain_missing_approvals(name))
    });
    let violations = expect.violations.as_ref().and_then(|expected| {
        compare_sets("violations", expected, violation_codes(&actual.decision.violations).collect(), |code| {
            explainer.explain_violation(code)
        })
    });
    let eligible = expect.eligible.as_ref().and_then(|expected| {
        let pool = case.input.approver_pool(facts);
        let members = enforced_policies(actual).flat_map(|matched| pool.eligible(&matched.policy));
        let eligible_names = members.map(|(member, _)| member.name.clone());
        compare_sets("eligible", expected, eligible_names.collect(), |name| explainer.explain_eligibility(name))
    });
    let start = actual.opened.as_ref().ok().map(|request| request.earliest_start(facts, case.at));
    let reasons = start.as_ref().map_or(&actual.decision.violations, |start| &start.reasons);
    let explain_start = || reasons.iter().map(|reason| reason.message.clone()).collect::<Vec<_>>();
    let waits_for = expect.waits_for.as_ref().and_then(|expected| {
        compare_sets("waitsFor", expected, violation_codes(reasons).collect(), |_| explain_start())
    });
    let starts_at = expect.starts_at.and_then(|expected| {
        let format = |at: Timestamp| at.with_timezone(&facts.settings.timezone).to_rfc3339();
        let earliest = reasons.iter().try_fold(case.at, |at, reason| Some(at.max(reason.until?)));
        let actual = earliest.map_or_else(|| t!(policy_tests.none).to_owned(), format);
        compare_values("startsAt", &format(expected.0), &actual, explain_start)
    });
    let reviews = case.reviews.iter().zip(&actual.reviews).enumerate().filter_map(|(number, (review, received))| {
        let expected = review.expect?.into_str();
        let actual = format_review_result(received);
        let name = facts.roster.member_name(review.by);
        let refusal_messages =
            || received.as_ref().err().map(|refusal| format!("{name}: {refusal}")).into_iter().collect();
        compare_values(&format!("reviews[{number}].expect"), expected, &actual, refusal_messages)
    });
    [gate, state, policies, unsatisfied, violations, eligible, waits_for, starts_at]
        .into_iter()
        .flatten()
        .chain(reviews)
        .collect()
}

/// Returns the matched enforced policies, even if the request was blocked.
pub(super) fn enforced_policies(actual: &DryRun) -> impl Iterator<Item = &PolicyMatch> {
    actual.decision.matched.iter().filter(|matched| matched.enforced())
}

/// Returns each enforced policy's name and verdict after the reviews. A blocked request is evaluated without approvals.
fn named_verdicts(case: &ResolvedCase, actual: &DryRun, facts: &Facts) -> Vec<(String, PolicyVerdict)> {
    let verdicts = match &actual.opened {
        Ok(request) => request.verdicts(&facts.roster),
        Err(_) => enforced_policies(actual)
            .map(|matched| case.input.approver_pool(facts).evaluate(&matched.policy, []))
            .collect(),
    };
    let named = |verdict: PolicyVerdict| {
        let policy = facts.policies.policy(verdict.policy);
        (policy.map_or_else(String::new, |policy| policy.template.name.clone()), verdict)
    };
    verdicts.into_iter().map(named).collect()
}

/// Returns the policies that the case expects to be unsatisfied. Ignores an empty list if the expected state is
/// pending, because a pending request always has an unsatisfied policy.
fn asserted_unsatisfied(expect: &CaseExpectations) -> Option<&BTreeSet<String>> {
    let pending = expect.state == Some(ExpectedState::Pending);
    expect.unsatisfied.as_ref().filter(|names| !(pending && names.is_empty()))
}

/// Formats the request's state, or "blocked" with the violation codes if it couldn't be opened.
fn format_state(opened: &Result<crate::Request, Refusal>) -> String {
    match opened {
        Ok(request) => request.state.name().into_str().to_owned(),
        Err(refusal) => format_refusal(refusal),
    }
}

fn format_review_result(result: &Result<(), Refusal>) -> String {
    match result {
        Ok(()) => ExpectedReviewResult::Recorded.into_str().to_owned(),
        Err(refusal @ Refusal::Violations(_)) => format_refusal(refusal),
        Err(refusal) => refusal.code().to_owned(),
    }
}

fn format_refusal(refusal: &Refusal) -> String {
    match refusal {
        Refusal::Violations(violations) => {
            t!(
                policy_tests.blocked,
                violations =
                    violation_codes(violations).collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>().join(", ")
            )
        }
        other => other.to_string(),
    }
}

fn violation_codes(violations: &[Violation]) -> impl Iterator<Item = String> {
    violations.iter().map(|violation| violation.code.clone())
}

fn compare_values(
    key: &str,
    expected: &str,
    actual: &str,
    explain: impl FnOnce() -> Vec<String>,
) -> Option<Difference> {
    (expected != actual).then(|| Difference {
        key: key.to_owned(),
        expected: ReportValue::Word(expected.to_owned()),
        came: ReportValue::Word(actual.to_owned()),
        why: explain(),
    })
}

/// Compares two sets. Calls `explain` for each name that is in only one of them.
fn compare_sets(
    key: &str,
    expected: &BTreeSet<String>,
    actual: BTreeSet<String>,
    explain: impl Fn(&str) -> Vec<String>,
) -> Option<Difference> {
    (*expected != actual).then(|| Difference {
        key: key.to_owned(),
        expected: ReportValue::List(expected.iter().cloned().collect()),
        why: expected.symmetric_difference(&actual).flat_map(|name| explain(name)).collect(),
        came: ReportValue::List(actual.into_iter().collect()),
    })
}

//! The preview of a re-evaluation.

use crate::rules::fixtures::{open_request, org_facts, policy_needing};
use governance::ids::MemberId;
use governance::policy::Approvers;
use governance::request::{ReevaluatedPolicy, ReevaluationPreview, RequestInput, ReviewInput, Verdict};
use governance::samples::{ANA, DI, EL, SECURITY, noon, request_input};
use governance::{Facts, Request, Template};

/// Returns a request that has one of its two approvals, from Ana, and the facts after a new version of its policy.
fn request_and_new_version(edit: impl FnOnce(&mut Template)) -> (Request, Facts) {
    let mut facts = org_facts([policy_needing(2)]);
    let approved = open_request(&facts).review(ReviewInput::new(ANA, Verdict::Approve), &facts, noon()).unwrap();
    let policy = &mut facts.policies.policies[0];
    policy.version += 1;
    edit(&mut policy.template);
    (approved.request, facts)
}

fn preview(edit: impl FnOnce(&mut Template)) -> ReevaluationPreview {
    let (request, facts) = request_and_new_version(edit);
    request.preview_reevaluation(&facts, DI, noon()).unwrap()
}

fn gate_needing(missing: &str, lost_approvers: &[&str]) -> [ReevaluatedPolicy; 1] {
    let lost_approvers = lost_approvers.iter().map(|name| (*name).to_owned()).collect();
    [ReevaluatedPolicy { name: "Gate".to_owned(), missing: Some(missing.to_owned()), lost_approvers }]
}

#[test]
fn higher_quorum_keeps_the_approval_and_names_what_is_missing() {
    let found = preview(|gate| gate.quorum.min_approvals = 3);
    assert_eq!(found.policies, gate_needing("2 approvals", &[]));
    assert!(!found.approves && found.dropped.is_empty());
}

#[test]
fn approvals_that_would_stop_counting_are_named() {
    assert_eq!(preview(|gate| gate.require_step_up = true).policies, gate_needing("2 approvals", &["Ana"]));

    let security = Approvers { teams: [SECURITY].into(), ..Approvers::default() };
    let found = preview(|gate| gate.approvers = Some(security));
    assert_eq!(found.policies, gate_needing("2 approvals from security", &["Ana"]));
}

#[test]
fn stronger_version_that_was_unbound_approves_at_once() {
    let (request, mut facts) = request_and_new_version(|gate| gate.quorum.min_approvals = 3);
    facts.policies.bindings.clear();
    let expected = ReevaluationPreview { dropped: vec!["Gate".to_owned()], approves: true, ..Default::default() };
    assert_eq!(request.preview_reevaluation(&facts, DI, noon()), Some(expected));
}

#[test]
fn missing_reason_is_named_instead_of_a_result() {
    let without_reason = RequestInput { reason: String::new(), ..request_input() };
    let request = Request::open(without_reason, &org_facts([policy_needing(2)]), noon()).unwrap().request;
    let (_, facts) = request_and_new_version(|gate| gate.conditions.require_reason = true);
    let found = request.preview_reevaluation(&facts, DI, noon()).unwrap();
    assert_eq!((found.violations.len(), found.policies.len()), (1, 0));
}

#[test]
fn nothing_is_offered_without_the_permission_or_for_an_archived_policy() {
    let (request, mut facts) = request_and_new_version(|gate| gate.quorum.min_approvals = 3);
    let is_offered = |facts: &Facts, member: MemberId| request.preview_reevaluation(facts, member, noon()).is_some();
    assert!(is_offered(&facts, DI) && !is_offered(&facts, EL));

    facts.policies.policies.clear();
    facts.policies.bindings.clear();
    assert!(!is_offered(&facts, DI));
}

//! Tests of step-up: confirming approvals and break-glass with a passkey or a code (docs/reference/rules.md, sections 7 and 9).

use crate::rules::delegation::facts_with_delegates;
use crate::rules::fixtures::{
    approvals, approve, approved_by, custom_policy, open_request, org_facts, policy_needing, state,
};
use chrono::TimeDelta;
use governance::break_glass::Limits;
use governance::event::{Actor, EventDetail};
use governance::ids::MemberId;
use governance::policy::Approval;
use governance::request::ReviewInput;
use governance::request::{Outcome, Verdict};
use governance::samples::{ANA, BO, DI, noon, policy};
use governance::{Confirmation, Factor, Facts, Mode, Policy, Refusal, Request, Scope, StateName};

/// Returns a policy that needs `count` approvals, each confirmed by step-up.
fn step_up_policy(count: u32) -> Policy {
    custom_policy(count, |policy| policy.template.require_step_up = true)
}

fn confirmed_with(factor: Factor, minutes_ago: i64) -> Option<Confirmation> {
    Some(Confirmation { by: factor, at: noon() - TimeDelta::minutes(minutes_ago) })
}

fn approve_with(
    request: Request,
    facts: &Facts,
    by: MemberId,
    confirmation: Option<Confirmation>,
) -> Result<Outcome, Refusal> {
    request.review(ReviewInput::new(by, Verdict::Approve).with_confirmation(confirmation), facts, noon())
}

#[test]
fn approval_needs_a_passkey_or_code_from_the_last_five_minutes() {
    let facts = org_facts([step_up_policy(1)]);
    let request = || open_request(&facts);
    assert_eq!(approve_with(request(), &facts, ANA, None), Err(Refusal::StepUpRequired));
    assert_eq!(approve_with(request(), &facts, ANA, confirmed_with(Factor::Code, 6)), Err(Refusal::StepUpRequired));
    for factor in [Factor::Passkey, Factor::Code] {
        let approved = approve_with(request(), &facts, ANA, confirmed_with(factor, 5)).unwrap();
        assert_eq!(
            (state(&approved.request), approved.request.reviews[0].confirmed),
            (StateName::Approved, Some(factor))
        );
    }
}

#[test]
fn approval_event_names_the_confirming_factor() {
    let sentence_for = |facts: &Facts| {
        let approved = approve_with(open_request(facts), facts, ANA, confirmed_with(Factor::Passkey, 0)).unwrap();
        approved.events()[0].detail.sentence()
    };
    assert_eq!(sentence_for(&org_facts([step_up_policy(1)])), "approved, confirmed with a passkey");
    assert_eq!(sentence_for(&org_facts([policy_needing(1)])), "approved", "no policy requires it");
}

#[test]
fn rejecting_needs_no_confirmation() {
    let facts = org_facts([step_up_policy(1)]);
    let rejected = open_request(&facts).review(ReviewInput::new(ANA, Verdict::Reject), &facts, noon()).unwrap();
    assert_eq!(state(&rejected.request), StateName::Rejected);
}

#[test]
fn delegated_approval_is_confirmed_by_the_delegate() {
    let required = |required| facts_with_delegates(|policy| policy.template.require_step_up = required, &[(ANA, BO)]);
    let unconfirmed = || Err(Refusal::StepUpRequired);
    let cases = [
        ("in their own name", true, BO, confirmed_with(Factor::Code, 0), Ok("approved, confirmed with a code")),
        ("with a code", true, ANA, confirmed_with(Factor::Code, 0), Ok("approved for Ana, confirmed with a code")),
        (
            "with a passkey",
            true,
            ANA,
            confirmed_with(Factor::Passkey, 5),
            Ok("approved for Ana, confirmed with a passkey"),
        ),
        ("not at all", true, ANA, None, unconfirmed()),
        ("too long ago", true, ANA, confirmed_with(Factor::Code, 6), unconfirmed()),
        ("where no policy requires it", false, ANA, confirmed_with(Factor::Code, 0), Ok("approved for Ana")),
    ];
    for (case, is_required, of, confirmation, expected) in cases {
        let (facts, name) = (required(is_required), Approval { of, by: BO });
        let result = open_request(&facts).review(
            ReviewInput::new(name, Verdict::Approve).with_confirmation(confirmation),
            &facts,
            noon(),
        );
        let sentence = result.map(|outcome| outcome.events()[0].detail.sentence());
        assert_eq!(sentence, expected.map(str::to_owned), "{case}");
    }
}

#[test]
fn one_enforced_policy_that_requires_step_up_is_enough() {
    let plain = policy(2, "Plain", Scope::Organization, approvals(1));
    let mut facts = org_facts([plain, step_up_policy(1)]);
    assert_eq!(approve_with(open_request(&facts), &facts, ANA, None), Err(Refusal::StepUpRequired));
    facts.policies.bindings[1].mode = Mode::Observe;
    assert!(approve_with(open_request(&facts), &facts, ANA, None).is_ok());
}

#[test]
fn eligibility_refusals_come_before_the_step_up_refusal() {
    let facts = org_facts([step_up_policy(2)]);
    let request = approved_by(&facts, &[ANA]);
    assert_eq!(approve_with(request.clone(), &facts, request.requester, None), Err(Refusal::NotEligible));
    assert_eq!(approve_with(request, &facts, ANA, None), Err(Refusal::AlreadyReviewed));
}

#[test]
fn unconfirmed_approvals_are_dropped_if_a_newer_version_requires_step_up() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]);
    let mut later = facts.clone();
    let gate = &mut later.policies.policies[0];
    gate.version = 2;
    gate.template.require_step_up = true;
    let outcome = request.reevaluate(&later, Actor::member(DI), noon()).unwrap();
    assert!(outcome.request.reviews.is_empty());
    let EventDetail::RequestReevaluated { unconfirmed, .. } = &outcome.events()[0].detail else { panic!() };
    assert_eq!(unconfirmed.iter().map(|member| member.id).collect::<Vec<_>>(), [ANA]);
    assert_eq!(
        outcome.events()[0].detail.sentence(),
        "updated the policies of the request: version 2 of Gate applies, Ana must approve again under the new rules"
    );
    let again = approve(outcome.request, &later, ANA).unwrap().request;
    assert_eq!(state(&approve(again, &later, BO).unwrap().request), StateName::Approved);
}

#[test]
fn starting_a_session_needs_step_up_if_the_organization_requires_it() {
    let free = Limits::default();
    assert_eq!(free.check_step_up(None, noon()), Ok(()));
    let strict = Limits { require_step_up: true, ..free };
    assert_eq!(strict.check_step_up(None, noon()), Err(Refusal::StepUpRequired));
    assert_eq!(strict.check_step_up(confirmed_with(Factor::Code, 6), noon()), Err(Refusal::StepUpRequired));
    assert_eq!(strict.check_step_up(confirmed_with(Factor::Code, 1), noon()), Ok(()));
}

#[test]
fn factor_added_sentence_does_not_repeat_a_default_device_name() {
    let sentence_for = |factor, name: &str| EventDetail::FactorAdded { factor, name: name.to_owned() }.sentence();
    assert_eq!(sentence_for(Factor::Code, "Phone"), "added the authenticator app Phone");
    assert_eq!(sentence_for(Factor::Code, "Authenticator app"), "added an authenticator app");
    assert_eq!(sentence_for(Factor::Passkey, "Passkey"), "added a passkey");
}

//! Tests of step-up: confirming approvals and break-glass with a passkey or a code (docs/rules.md, sections 7 and 9).

use crate::cast::{approvals, approve, approved_by, everywhere, needs, needs_with, opened, state};
use crate::delegation::delegated;
use chrono::TimeDelta;
use governance::break_glass::Limits;
use governance::event::{Actor, Happening};
use governance::ids::MemberId;
use governance::policy::Approval;
use governance::request::{Outcome, Verdict};
use governance::samples::{ANA, BO, DI, noon, policy};
use governance::{Confirmation, Factor, Facts, Mode, Policy, Refusal, Request, Scope, StateName};

/// Returns a policy that needs `count` approvals, each confirmed by step-up.
fn confirmed(count: u32) -> Policy {
    needs_with(count, |policy| policy.template.require_step_up = true)
}

fn by(factor: Factor, minutes_ago: i64) -> Option<Confirmation> {
    Some(Confirmation { by: factor, at: noon() - TimeDelta::minutes(minutes_ago) })
}

fn approve_with(
    request: Request,
    facts: &Facts,
    by: MemberId,
    confirmation: Option<Confirmation>,
) -> Result<Outcome, Refusal> {
    request.review_knowing(facts, by, Verdict::Approve, "", None, confirmation, noon())
}

#[test]
fn an_approval_needs_a_passkey_or_a_code_of_the_last_five_minutes() {
    let facts = everywhere([confirmed(1)]);
    let request = || opened(&facts);
    assert_eq!(approve_with(request(), &facts, ANA, None), Err(Refusal::StepUpRequired));
    assert_eq!(approve_with(request(), &facts, ANA, by(Factor::Code, 6)), Err(Refusal::StepUpRequired));
    for factor in [Factor::Passkey, Factor::Code] {
        let approved = approve_with(request(), &facts, ANA, by(factor, 5)).unwrap();
        assert_eq!(
            (state(&approved.request), approved.request.reviews[0].confirmed),
            (StateName::Approved, Some(factor))
        );
    }
}

#[test]
fn the_event_says_what_confirmed_an_approval() {
    let says = |facts: &Facts| {
        let approved = approve_with(opened(facts), facts, ANA, by(Factor::Passkey, 0)).unwrap();
        approved.events()[0].happening.sentence()
    };
    assert_eq!(says(&everywhere([confirmed(1)])), "approved, confirmed with a passkey");
    assert_eq!(says(&everywhere([needs(1)])), "approved", "no policy requires it");
}

#[test]
fn rejecting_needs_no_confirmation() {
    let facts = everywhere([confirmed(1)]);
    let rejected = opened(&facts).review_knowing(&facts, ANA, Verdict::Reject, "", None, None, noon()).unwrap();
    assert_eq!(state(&rejected.request), StateName::Rejected);
}

#[test]
fn an_approval_for_someone_else_is_confirmed_by_the_delegate_who_gives_it() {
    let required = |required| delegated(|policy| policy.template.require_step_up = required, &[(ANA, BO)]);
    let unconfirmed = || Err(Refusal::StepUpRequired);
    let cases = [
        ("in their own name", true, BO, by(Factor::Code, 0), Ok("approved, confirmed with a code")),
        ("with a code", true, ANA, by(Factor::Code, 0), Ok("approved for Ana, confirmed with a code")),
        ("with a passkey", true, ANA, by(Factor::Passkey, 5), Ok("approved for Ana, confirmed with a passkey")),
        ("not at all", true, ANA, None, unconfirmed()),
        ("too long ago", true, ANA, by(Factor::Code, 6), unconfirmed()),
        ("where no policy requires it", false, ANA, by(Factor::Code, 0), Ok("approved for Ana")),
    ];
    for (case, is_required, of, confirmation, expected) in cases {
        let (facts, name) = (required(is_required), Approval { of, by: BO });
        let came = opened(&facts).review_knowing(&facts, name, Verdict::Approve, "", None, confirmation, noon());
        let says = came.map(|outcome| outcome.events()[0].happening.sentence());
        assert_eq!(says, expected.map(str::to_owned), "{case}");
    }
}

#[test]
fn one_policy_that_requires_it_is_enough_unless_it_is_in_test_mode() {
    let plain = policy(2, "Plain", Scope::Organization, approvals(1));
    let mut facts = everywhere([plain, confirmed(1)]);
    assert_eq!(approve_with(opened(&facts), &facts, ANA, None), Err(Refusal::StepUpRequired));
    facts.policies.bindings[1].mode = Mode::Observe;
    assert!(approve_with(opened(&facts), &facts, ANA, None).is_ok());
}

#[test]
fn who_may_not_approve_hears_that_first() {
    let facts = everywhere([confirmed(2)]);
    let request = approved_by(&facts, &[ANA]);
    assert_eq!(approve_with(request.clone(), &facts, request.requester, None), Err(Refusal::NotEligible));
    assert_eq!(approve_with(request, &facts, ANA, None), Err(Refusal::AlreadyReviewed));
}

#[test]
fn approvals_end_where_a_newer_version_requires_them_to_be_confirmed() {
    let facts = everywhere([needs(2)]);
    let request = approved_by(&facts, &[ANA]);
    let mut later = facts.clone();
    let gate = &mut later.policies.policies[0];
    gate.version = 2;
    gate.template.require_step_up = true;
    let outcome = request.reevaluate(&later, Actor::member(DI), noon()).unwrap();
    assert!(outcome.request.reviews.is_empty());
    let Happening::RequestReevaluated { unconfirmed, .. } = &outcome.events()[0].happening else { panic!() };
    assert_eq!(unconfirmed.iter().map(|member| member.id).collect::<Vec<_>>(), [ANA]);
    assert_eq!(
        outcome.events()[0].happening.sentence(),
        "updated the policies of the request: version 2 of Gate applies, Ana must approve again and confirm it"
    );
    let again = approve(outcome.request, &later, ANA).unwrap().request;
    assert_eq!(state(&approve(again, &later, BO).unwrap().request), StateName::Approved);
}

#[test]
fn the_start_of_a_session_is_confirmed_where_the_organization_requires_it() {
    let free = Limits::default();
    assert_eq!(free.check_step_up(None, noon()), Ok(()));
    let strict = Limits { require_step_up: true, ..free };
    assert_eq!(strict.check_step_up(None, noon()), Err(Refusal::StepUpRequired));
    assert_eq!(strict.check_step_up(by(Factor::Code, 6), noon()), Err(Refusal::StepUpRequired));
    assert_eq!(strict.check_step_up(by(Factor::Code, 1), noon()), Ok(()));
}

#[test]
fn a_device_without_a_name_of_its_own_is_named_once() {
    let says = |factor, name: &str| Happening::FactorAdded { factor, name: name.to_owned() }.sentence();
    assert_eq!(says(Factor::Code, "Phone"), "added the authenticator app Phone");
    assert_eq!(says(Factor::Code, "Authenticator app"), "added an authenticator app");
    assert_eq!(says(Factor::Passkey, "Passkey"), "added a passkey");
}

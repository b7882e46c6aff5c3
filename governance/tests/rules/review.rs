//! Tests of approving, rejecting and retracting (docs/reference/rules.md, section 7).

use crate::rules::fixtures::{
    approve, approved_by, change_member, custom_policy, deactivate, event_kinds, leave_team, only_approvers,
    open_request, org_facts, policy_needing, state, timestamp,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::MemberId;
use governance::request::ReviewInput;
use governance::request::{Basis, Outcome, State, Verdict};
use governance::samples::{ANA, BO, CY, DI, EL, PLATFORM, SRE, facts, noon};
use governance::{Facts, Refusal, Request, StateName};
use std::collections::BTreeSet;
use uuid::Uuid;

fn reject(request: Request, facts: &Facts, by: MemberId) -> Result<Outcome, Refusal> {
    request.review(ReviewInput::new(by, Verdict::Reject).with_comment("too risky"), facts, noon())
}

fn cancelled_request(facts: &Facts) -> Request {
    open_request(facts).cancel(facts, Actor::member(EL), "", noon()).unwrap().request
}

#[test]
fn the_approval_that_completes_every_quorum_approves_the_request() {
    let facts = facts();
    let first = approve(open_request(&facts), &facts, CY).unwrap();
    assert_eq!(event_kinds(&first), [EventKind::RequestReviewed]);
    assert_eq!(state(&first.request), StateName::Pending);
    let second = approve(first.request, &facts, ANA).unwrap();
    assert_eq!(event_kinds(&second), [EventKind::RequestReviewed, EventKind::RequestApproved]);
    let lapses_at = noon() + TimeDelta::hours(24);
    assert_eq!(second.request.state, State::Approved { at: noon(), basis: Basis::Quorum, lapses_at, despite: None });
    assert_eq!(second.events()[0].actor, Actor::member(ANA));
}

#[test]
fn one_eligible_rejection_rejects_the_request_despite_approvals() {
    let facts = org_facts([policy_needing(3)]);
    let outcome = reject(approved_by(&facts, &[ANA, BO]), &facts, CY).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestReviewed, EventKind::RequestRejected]);
    assert_eq!(outcome.request.state, State::Rejected { at: noon(), by: CY });
    assert_eq!(outcome.events()[0].detail.text(), Some("too risky"));
}

#[test]
fn rejection_by_an_ineligible_member_is_refused() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]))]);
    assert_eq!(reject(open_request(&facts), &facts, CY), Err(Refusal::NotEligible));
}

#[test]
fn the_requester_cannot_approve_their_own_request() {
    let facts = org_facts([policy_needing(1)]);
    let refusal = approve(open_request(&facts), &facts, EL).unwrap_err();
    assert_eq!(refusal.to_string(), "you are not an eligible approver for this request");
    assert_eq!(reject(open_request(&facts), &facts, EL), Err(Refusal::NotEligible), "nor reject it");
}

#[test]
fn requester_can_approve_if_the_policy_allows_it() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.requester_can_approve = true)]);
    let outcome = approve(open_request(&facts), &facts, EL).unwrap();
    assert_eq!(state(&outcome.request), StateName::Approved);
}

#[test]
fn self_approval_counts_only_for_policies_that_allow_it() {
    let own = custom_policy(1, |policy| policy.template.requester_can_approve = true);
    let other =
        governance::samples::policy(2, "Other", governance::Scope::Organization, crate::rules::fixtures::approvals(1));
    let facts = org_facts([own, other]);
    let request = approve(open_request(&facts), &facts, EL).unwrap().request;
    let satisfied: Vec<_> = request.verdicts(&facts.roster).iter().map(|verdict| verdict.satisfied).collect();
    assert_eq!(satisfied, [true, false]);
    assert_eq!(state(&request), StateName::Pending);
}

#[test]
fn opening_a_request_is_not_an_approval_of_it() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.requester_can_approve = true)]);
    assert_eq!(state(&open_request(&facts)), StateName::Pending);
}

#[test]
fn member_cannot_review_twice() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]);
    assert_eq!(approve(request.clone(), &facts, ANA).unwrap_err().to_string(), "already reviewed");
    assert_eq!(reject(request, &facts, ANA), Err(Refusal::AlreadyReviewed));
}

#[test]
fn cancelled_request_returns_not_found_before_any_other_refusal() {
    let facts = org_facts([policy_needing(2)]);
    for member in [ANA, EL, MemberId(Uuid::from_u128(999))] {
        let refusal = approve(cancelled_request(&facts), &facts, member).unwrap_err();
        assert_eq!(refusal.to_string(), "request not found");
    }
}

#[test]
fn refusal_order_is_not_eligible_then_already_reviewed_then_closed() {
    let facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    assert_eq!(approve(approved.clone(), &facts, EL), Err(Refusal::NotEligible));
    assert_eq!(approve(approved.clone(), &facts, ANA), Err(Refusal::AlreadyReviewed));
    assert_eq!(approve(approved.clone(), &facts, BO), Err(Refusal::Closed(StateName::Approved)));
    let mut later = facts;
    deactivate(&mut later, ANA);
    assert_eq!(approve(approved, &later, ANA), Err(Refusal::NotEligible), "no longer eligible, though reviewed");
}

#[test]
fn review_of_a_closed_request_is_refused_with_its_state() {
    let facts = org_facts([policy_needing(1)]);
    let rejected = reject(open_request(&facts), &facts, CY).unwrap().request;
    assert_eq!(approve(rejected, &facts, BO), Err(Refusal::Closed(StateName::Rejected)));
    let late = open_request(&facts).review(ReviewInput::new(BO, Verdict::Approve), &facts, noon() + TimeDelta::days(7));
    assert_eq!(late, Err(Refusal::Closed(StateName::Expired)), "though nobody recorded it yet");
}

#[test]
fn request_without_matching_policies_has_no_eligible_approver() {
    let facts = org_facts([]);
    assert_eq!(approve(open_request(&facts), &facts, ANA), Err(Refusal::NotEligible));
}

#[test]
fn reviewer_can_retract_an_approval_while_pending_and_review_again() {
    let facts = org_facts([policy_needing(2)]);
    let outcome = approved_by(&facts, &[ANA]).retract(ANA, noon()).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::ReviewRetracted]);
    assert!(outcome.request.reviews.is_empty());
    assert!(reject(outcome.request.clone(), &facts, ANA).is_ok());
    let again = approve(outcome.request, &facts, ANA).unwrap().request;
    assert_eq!(again.approvals().collect::<Vec<_>>(), [ANA.into()]);
}

#[test]
fn a_retracted_approval_no_longer_counts_and_the_others_stay() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]).retract(ANA, noon()).unwrap().request;
    let request = approve(request, &facts, BO).unwrap().request;
    assert_eq!(state(&request), StateName::Pending);
    assert_eq!(state(&approve(request, &facts, CY).unwrap().request), StateName::Approved);
}

#[test]
fn only_own_approval_of_a_pending_request_can_be_retracted() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]);
    assert_eq!(request.clone().retract(BO, noon()), Err(Refusal::NothingToRetract));
    let late = noon() + TimeDelta::days(7);
    assert_eq!(request.clone().retract(ANA, late), Err(Refusal::Closed(StateName::Expired)));
    let approved = approve(request.clone(), &facts, BO).unwrap().request;
    assert_eq!(approved.retract(ANA, noon()), Err(Refusal::Closed(StateName::Approved)));
    let rejected = reject(request.clone(), &facts, BO).unwrap().request;
    assert_eq!(rejected.clone().retract(BO, noon()), Err(Refusal::NothingToRetract), "a rejection stands");
    assert_eq!(rejected.retract(ANA, noon()), Err(Refusal::Closed(StateName::Rejected)));
    let cancelled = request.cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(cancelled.retract(ANA, noon()), Err(Refusal::RequestNotFound));
}

#[test]
fn approval_stops_counting_for_a_team_until_the_approver_rejoins() {
    let mut facts =
        org_facts([custom_policy(2, |policy| policy.template.quorum.required_team_ids = BTreeSet::from([SRE]))]);
    let request = approved_by(&facts, &[ANA]);
    leave_team(&mut facts, ANA, SRE);
    let request = approve(request, &facts, CY).unwrap().request;
    assert_eq!(state(&request), StateName::Pending, "two approvals, none from SRE any more");
    assert_eq!(request.clone().reconsider(&facts, noon()), None);
    change_member(&mut facts, ANA, |member| assert!(member.teams.insert(SRE)));
    let outcome = request.reconsider(&facts, noon()).unwrap();
    assert_eq!(event_kinds(&outcome), [EventKind::RequestApproved]);
    assert_eq!(state(&outcome.request), StateName::Approved);
}

#[test]
fn membership_change_can_approve_only_pending_requests() {
    let facts = org_facts([policy_needing(1)]);
    let expired = noon() + TimeDelta::days(7);
    let mut request = open_request(&facts);
    request.reviews = approved_by(&facts, &[ANA]).reviews;
    assert_eq!(request.reconsider(&facts, expired), None);
    let approved = approved_by(&facts, &[ANA]);
    assert_eq!(approved.reconsider(&facts, noon()), None);
    let mut cancelled = cancelled_request(&facts);
    cancelled.reviews = approved_by(&facts, &[ANA]).reviews;
    assert_eq!(cancelled.reconsider(&facts, noon()), None);
}

#[test]
fn reviews_use_the_policy_version_that_the_request_was_opened_under() {
    let mut facts = org_facts([custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]))]);
    let request = open_request(&facts);
    facts.policies.policies[0].version = 2;
    facts.policies.policies[0].template.approvers = only_approvers(&[BO]);
    assert_eq!(approve(request.clone(), &facts, BO), Err(Refusal::NotEligible));
    assert_eq!(state(&approve(request, &facts, ANA).unwrap().request), StateName::Approved);
}

#[test]
fn review_comment_is_trimmed() {
    let facts = org_facts([policy_needing(2)]);
    let outcome = open_request(&facts)
        .review(
            ReviewInput::new(ANA, Verdict::Approve).with_comment("  fine \n"),
            &facts,
            timestamp("2026-01-07T13:00:00Z"),
        )
        .unwrap();
    assert_eq!(outcome.request.reviews[0].comment, "fine");
    let EventDetail::RequestReviewed { comment, .. } = &outcome.events()[0].detail else { panic!() };
    assert_eq!(comment, "fine");
}

#[test]
fn sample_production_policy_needs_the_tech_lead_even_with_enough_teams() {
    // Bo is in SRE and platform, and Di is in security. A tech lead is missing until Ana approves.
    let facts = facts();
    let request = approved_by(&facts, &[BO, DI]);
    assert_eq!(state(&request), StateName::Pending);
    let mut later = facts;
    leave_team(&mut later, BO, PLATFORM);
    assert_eq!(state(&approve(request, &later, ANA).unwrap().request), StateName::Approved);
}

#[test]
fn request_awaits_a_review_only_from_those_who_can_give_one_now() {
    let facts = org_facts([policy_needing(2)]);
    let request = approved_by(&facts, &[ANA]);
    assert!(request.awaits_review_by(BO, &facts, noon()));
    assert!(!request.awaits_review_by(ANA, &facts, noon()), "has reviewed");
    assert!(!request.awaits_review_by(EL, &facts, noon()), "the requester");
    assert!(!request.awaits_review_by(BO, &facts, noon() + TimeDelta::days(8)), "expired");
}

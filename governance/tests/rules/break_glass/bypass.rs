//! Tests of opening a request under a break-glass session, and of the events that record the bypass.

use super::{SESSION, deploy_session, facts_with_session, install_session, one_second, session, session_end};
use crate::rules::fixtures::{bind, custom_policy, event_kinds, freeze, org_facts, policy_needing, state, timestamp};
use chrono::TimeDelta;
use governance::break_glass::Sessions;
use governance::event::{Actor, EventDetail, EventKind, PolicyRef};
use governance::policy::Policy;
use governance::request::{Basis, BypassRecord, Outcome, RequestInput, State};
use governance::samples::{BO, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, noon, policy, request_input};
use governance::{Action, Facts, Gate, Mode, Place, Refusal, Request, Scope, StateName, Target, Timestamp};
use std::collections::BTreeSet;

fn open_at(facts: &Facts, when: Timestamp) -> Outcome {
    Request::open(request_input(), facts, when).unwrap()
}

fn second_policy() -> Policy {
    Policy { version: 7, ..policy(2, "Second", Scope::Organization, crate::rules::fixtures::approvals(3)) }
}

fn policy_ref(policy: &Policy) -> PolicyRef {
    PolicyRef { id: policy.id, name: policy.template.name.clone(), version: policy.version }
}

#[test]
fn bypassed_request_is_approved_without_reviews() {
    let outcome = open_at(&facts_with_session(), noon());
    let request = &outcome.request;
    assert_eq!((request.gate, request.session), (Gate::Bypassed, Some(SESSION)));
    let gate = PolicyRef::from(&request.matched[0].policy);
    let expected = BypassRecord { at: noon(), policies: vec![gate], skipped: Vec::new() };
    assert_eq!(
        (request.matched.len(), request.bypassed.as_slice()),
        (1, &[expected][..]),
        "what it bypassed stands with it"
    );
    let approved = State::Approved { at: noon(), basis: Basis::BreakGlass, lapses_at: session_end(), despite: None };
    assert_eq!(request.state, approved);
    assert_eq!(
        event_kinds(&outcome),
        [EventKind::RequestOpened, EventKind::BreakGlassBypassed, EventKind::RequestApproved]
    );
}

#[test]
fn bypass_event_records_session_policies_freezes_and_time_left() {
    let (first, second) = (policy_needing(1), second_policy());
    let mut facts = org_facts([first.clone(), second.clone()]);
    bind(
        &mut facts,
        9,
        &policy(3, "Observed", Scope::Organization, crate::rules::fixtures::approvals(1)),
        Place::Organization,
        Mode::Observe,
    );
    freeze(&mut facts, PRODUCTION, "Quarter end");
    install_session(&mut facts, deploy_session());
    let outcome = open_at(&facts, timestamp("2026-01-07T12:20:05Z"));
    let event = &outcome.events()[1];
    assert_eq!(
        event.detail,
        EventDetail::BreakGlassBypassed {
            session: SESSION,
            justification: "Checkout is down".into(),
            action: Action::ReleaseDeploy,
            target: "api / production".into(),
            policies: vec![policy_ref(&first), policy_ref(&second)],
            freezes: vec!["production is frozen: Quarter end".into()],
            seconds_left: 39 * 60 + 55,
        }
    );
    assert_eq!((event.actor, event.session), (Actor::member(EL), Some(SESSION)));
    assert_eq!(event.request, Some(outcome.request.id));
    assert_eq!(BypassRecord::from_event(&event.detail, event.at).as_slice(), outcome.request.bypassed);
    assert_eq!(outcome.request.bypassed[0].skipped, ["production is frozen: Quarter end"]);
    assert_eq!(event.target, Some(Target { cluster: Some(EU_1), ..TO_PRODUCTION }));
    assert_eq!(event.at, timestamp("2026-01-07T12:20:05Z"));
    assert!(outcome.events().iter().all(|event| event.prominent()), "all of the request stands out");
    assert_eq!(event.detail.sentence(), "skipped Gate (version 1), Second (version 7), the freeze of production");
    assert_eq!(event.detail.text(), Some("Checkout is down"));
}

#[test]
fn time_left_is_measured_from_the_newest_event_if_the_clock_is_behind() {
    let mut facts = facts_with_session();
    facts.sessions = Sessions::new([deploy_session()], Some(session_end() - TimeDelta::minutes(5)));
    let outcome = open_at(&facts, noon());
    let EventDetail::BreakGlassBypassed { seconds_left, .. } = &outcome.events()[1].detail else { panic!() };
    assert_eq!(*seconds_left, 300);
}

#[test]
fn opening_event_sentence_names_the_bypassed_policies() {
    assert_eq!(
        open_at(&facts_with_session(), noon()).events()[0].detail.sentence(),
        "opened the request under break-glass, skipping Gate"
    );
    let mut facts = org_facts([]);
    freeze(&mut facts, PRODUCTION, "Quarter end");
    install_session(&mut facts, deploy_session());
    let outcome = open_at(&facts, noon());
    assert_eq!(outcome.events()[0].detail.sentence(), "opened the request under break-glass");
    assert_eq!(outcome.events()[1].detail.sentence(), "skipped the freeze of production");
}

#[test]
fn bypass_approval_expires_no_later_than_the_session() {
    let expires_at = |ttl: TimeDelta, when| {
        let mut facts = facts_with_session();
        facts.settings.approval_ttl = ttl;
        open_at(&facts, when).request.state.deadline().unwrap()
    };
    assert_eq!(expires_at(TimeDelta::hours(24), noon()), session_end());
    assert_eq!(expires_at(TimeDelta::hours(24), session_end() - one_second()), session_end());
    assert_eq!(expires_at(TimeDelta::minutes(10), noon()), noon() + TimeDelta::minutes(10), "or before, by itself");
    let request = open_at(&facts_with_session(), noon()).request;
    assert_eq!(request.state_at(session_end() - one_second()), StateName::Approved);
    assert_eq!(request.state_at(session_end()), StateName::Expired, "whether anybody has written that down or not");
}

#[test]
fn expiry_event_says_whether_the_session_or_the_approval_ttl_ended() {
    let mut facts = facts_with_session();
    let expiry_sentence = |facts: &Facts, when: Timestamp| {
        let outcome = open_at(facts, noon()).request.expire(facts, when).unwrap();
        outcome.events()[0].detail.sentence()
    };
    assert_eq!(expiry_sentence(&facts, session_end()), "marked the approval as expired: its break-glass session ended");
    facts.settings.approval_ttl = TimeDelta::minutes(10);
    assert_eq!(
        expiry_sentence(&facts, noon() + TimeDelta::minutes(10)),
        "marked the approval as expired: the request wasn't run in time",
        "the session goes on"
    );
}

#[test]
fn request_is_bypassed_only_if_all_affected_targets_are_covered() {
    let mut facts = org_facts([policy_needing(1)]);
    crate::rules::fixtures::grant(
        &mut facts,
        &[EL],
        &[governance::Permission::BreakGlassInitiate, governance::Permission::PoliciesManage],
    );
    let narrow = session(&[Action::EnvironmentPolicyUpdate], &[Place::Environment(PRODUCTION)]);
    facts.sessions = Sessions::new([narrow], None);
    let staging = Target { environment: Some(STAGING), ..TO_PRODUCTION };
    let change = |touches: &[Target]| {
        let touches: BTreeSet<Target> = touches.iter().copied().collect();
        let input = RequestInput { action: Action::EnvironmentPolicyUpdate, touches, ..request_input() };
        Request::open(input, &facts, noon()).unwrap().request.gate
    };
    assert_eq!(change(&[]), Gate::Bypassed);
    assert_eq!(change(&[TO_PRODUCTION]), Gate::Bypassed);
    assert_eq!(change(&[TO_PRODUCTION, staging]), Gate::Pending);
    assert_eq!(change(&[staging]), Gate::Pending, "the target is covered, what it touches is not");
}

#[test]
fn session_does_not_bypass_permissions() {
    let mut facts = facts_with_session();
    crate::rules::fixtures::change_member(&mut facts, EL, |member| member.roles.retain(|role| role.0.as_u128() == 39));
    let refused = Request::open(request_input(), &facts, noon());
    assert_eq!(refused, Err(Refusal::MayNot(governance::Permission::RequestsOpen)));
    let delete = RequestInput { action: Action::ProjectDelete, ..request_input() };
    let mut facts = org_facts([policy_needing(1)]);
    install_session(&mut facts, session(&[Action::ProjectDelete], &[Place::Organization]));
    assert_eq!(Request::open(delete, &facts, noon()), Err(Refusal::MayNot(governance::Permission::ResourcesManage)));
}

#[test]
fn pending_request_is_not_bypassed_by_a_later_session() {
    let mut facts = org_facts([policy_needing(1)]);
    let waiting = crate::rules::fixtures::open_request(&facts);
    install_session(&mut facts, deploy_session());
    assert_eq!(waiting.clone().reconsider(&facts, noon()), None);
    assert_eq!(state(&waiting), StateName::Pending);
    let other = RequestInput { requester: BO, ..request_input() };
    assert_eq!(state(&Request::open(other, &facts, noon()).unwrap().request), StateName::Pending);
}

#[test]
fn bypassed_request_can_be_cancelled_but_not_reviewed() {
    let facts = facts_with_session();
    let request = open_at(&facts, noon()).request;
    assert_eq!(crate::rules::fixtures::approve(request.clone(), &facts, BO), Err(Refusal::Closed(StateName::Approved)));
    let outcome = request.cancel(&facts, Actor::member(EL), "", noon()).unwrap();
    assert_eq!(state(&outcome.request), StateName::Cancelled);
}

#[test]
fn bypass_still_needs_the_reason_that_a_policy_requires() {
    let mut facts = org_facts([custom_policy(1, |policy| policy.template.conditions.require_reason = true)]);
    install_session(&mut facts, deploy_session());
    let without_reason = RequestInput { reason: " ".into(), ..request_input() };
    let found = crate::rules::fixtures::violations(Request::open(without_reason, &facts, noon()).unwrap_err());
    assert_eq!(crate::rules::fixtures::violation_codes(&found), ["reason-required"]);
    assert_eq!(open_at(&facts, noon()).request.gate, Gate::Bypassed);
}

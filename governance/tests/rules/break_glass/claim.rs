//! Tests of claiming a request that was approved through break-glass.

use super::{SESSION, deploy_session, facts_with_session, install_session, one_second, session, session_end};
use crate::rules::fixtures::{
    approvals, bind, change_environments, change_member, deactivate, event_kinds, freeze, org_facts, policy_needing,
    state, violation_codes, violations,
};
use chrono::TimeDelta;
use governance::break_glass::Sessions;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::ClaimId;
use governance::payloads::payload::{self, Digest};
use governance::request::{ClaimDecision, State};
use governance::samples::{DI, EL, EU_1, PRODUCTION, noon, policy, request_input};
use governance::wire::break_glass::{BypassStep, BypassView};
use governance::{Action, Facts, Mode, Place, Policy, Refusal, Request, Scope, StateName, Timestamp};
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));

fn bypassed_request(facts: &Facts) -> Request {
    Request::open(request_input(), facts, noon()).unwrap().request
}

/// Claims the request as El. If it's approved, also asserts that `claim_violations` predicted the result.
fn claim_at(request: Request, facts: &Facts, when: Timestamp) -> ClaimDecision {
    let (approved, predicted) = (request.state_at(when) == StateName::Approved, request.claim_violations(facts, when));
    let decision = request.claim(facts, Actor::member(EL), CLAIM, payload::digest(None), when).unwrap();
    if approved {
        let answer = if predicted.is_empty() { Ok(CLAIM) } else { Err(Refusal::Violations(predicted)) };
        assert_eq!(decision.answer, answer);
    }
    decision
}

fn refusal_codes(decision: &ClaimDecision) -> Vec<String> {
    let found = violations(decision.answer.clone().unwrap_err());
    violation_codes(&found).into_iter().map(str::to_owned).collect()
}

fn added_policy() -> Policy {
    policy(2, "Added", Scope::Organization, approvals(2))
}

#[test]
fn request_can_be_claimed_once_while_its_session_is_active() {
    let facts = facts_with_session();
    let decision = claim_at(bypassed_request(&facts), &facts, session_end() - one_second());
    assert_eq!(decision.answer, Ok(CLAIM));
    assert_eq!(event_kinds(&decision.outcome), [EventKind::RequestClaimed], "nothing more is bypassed");
    let again = decision.outcome.request.claim(&facts, Actor::member(EL), CLAIM, payload::digest(None), noon());
    assert_eq!(again, Err(Refusal::AlreadyClaimed));
}

#[test]
fn claim_bypasses_and_records_policies_and_freezes_added_since_opening() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    bind(&mut facts, 9, &added_policy(), Place::Environment(PRODUCTION), Mode::Enforce);
    freeze(&mut facts, PRODUCTION, "Incident");
    let decision = claim_at(request, &facts, noon() + TimeDelta::minutes(59));
    assert_eq!(decision.answer, Ok(CLAIM));
    assert_eq!(event_kinds(&decision.outcome), [EventKind::RequestClaimed, EventKind::BreakGlassBypassed]);
    let event = &decision.outcome.events()[1];
    let EventDetail::BreakGlassBypassed { session, policies, freezes, seconds_left, justification, .. } = &event.detail
    else {
        panic!()
    };
    let names: Vec<_> = policies.iter().map(|policy| policy.name.as_str()).collect();
    assert_eq!((names, freezes.as_slice()), (vec!["Added"], &["production is frozen: Incident".to_owned()][..]));
    assert_eq!((*session, *seconds_left, justification.as_str()), (SESSION, 60, "Checkout is down"));
    assert!(event.prominent());
    let request = &decision.outcome.request;
    let [_, at_claim] = request.bypassed.as_slice() else { panic!() };
    assert_eq!((&at_claim.policies, &at_claim.skipped, at_claim.at), (policies, freezes, event.at));
    let view = BypassView::for_request(request, &facts, noon()).unwrap();
    let steps: Vec<_> = view.bypassed.iter().map(|bypassed| (bypassed.step, bypassed.policies.len())).collect();
    assert_eq!(steps, [(BypassStep::Opening, 1), (BypassStep::Claim, 1)]);
    assert_eq!(view.bypassed[1].freezes, ["production is frozen: Incident"]);
}

#[test]
fn freeze_at_the_instant_of_opening_is_recorded_at_the_claim() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    freeze(&mut facts, PRODUCTION, "Incident");
    assert_eq!(facts.resources.environment(PRODUCTION).unwrap().freeze.as_ref().unwrap().at, request.opened_at);
    let decision = claim_at(request, &facts, noon() + one_second());
    assert_eq!(event_kinds(&decision.outcome), [EventKind::RequestClaimed, EventKind::BreakGlassBypassed]);
}

#[test]
fn freeze_recorded_at_opening_is_not_recorded_again() {
    let mut facts = facts_with_session();
    freeze(&mut facts, PRODUCTION, "Incident");
    let request = Request::open(request_input(), &facts, noon() + one_second()).unwrap().request;
    let decision = claim_at(request, &facts, noon() + one_second());
    assert_eq!(event_kinds(&decision.outcome), [EventKind::RequestClaimed]);
}

#[test]
fn observed_policy_or_new_version_records_no_further_bypass() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    bind(&mut facts, 9, &added_policy(), Place::Organization, Mode::Observe);
    facts.policies.policies[0].version = 2;
    let claimed = claim_at(request, &facts, noon()).outcome;
    assert_eq!((event_kinds(&claimed), claimed.request.bypassed.len()), (vec![EventKind::RequestClaimed], 1));
}

#[test]
fn another_member_needs_requests_manage_to_claim() {
    let facts = facts_with_session();
    let by =
        |member| bypassed_request(&facts).claim(&facts, Actor::member(member), CLAIM, payload::digest(None), noon());
    assert!(by(DI).unwrap().answer.is_ok());
    let missing = governance::Permission::RequestsManage;
    assert_eq!(by(governance::samples::BO), Err(Refusal::MayNot(missing)));
}

#[test]
fn payload_mismatch_refuses_the_claim_and_keeps_the_approval() {
    let facts = facts_with_session();
    let request = bypassed_request(&facts);
    let decision = request.clone().claim(&facts, Actor::member(EL), CLAIM, Digest::compute("other"), noon()).unwrap();
    assert_eq!(refusal_codes(&decision), ["payload-mismatch"]);
    assert_eq!(event_kinds(&decision.outcome), [EventKind::ClaimRefused]);
    assert_eq!(decision.outcome.request, request);
}

#[test]
fn deleted_target_refuses_the_claim_under_an_organization_wide_session() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    change_environments(&mut facts, |all| all.retain(|environment| environment.id != PRODUCTION));
    assert_eq!(refusal_codes(&claim_at(request, &facts, noon())), ["target-gone"]);
}

/// Asserts that the claim was refused because the session ended, and that the request expired.
#[track_caller]
fn assert_session_over(decision: &ClaimDecision) {
    assert_eq!(refusal_codes(decision), ["break-glass-over"]);
    assert_eq!(event_kinds(&decision.outcome), [EventKind::ClaimRefused, EventKind::RequestExpired]);
    let [refused, expired] = decision.outcome.events() else { panic!() };
    assert_eq!((refused.actor, expired.actor), (Actor::member(EL), Actor::System));
    assert_eq!(expired.detail, EventDetail::RequestExpired { approved: true, session_over: true });
    assert!(matches!(decision.outcome.request.state, State::Expired { approved: true, .. }));
    assert_eq!(
        refused.detail.sentence(),
        "couldn't run the request: its break-glass session has ended. Open a new request"
    );
}

#[test]
fn claim_at_the_session_end_is_refused_and_the_request_expires() {
    let facts = facts_with_session();
    assert!(claim_at(bypassed_request(&facts), &facts, session_end() - TimeDelta::microseconds(1)).answer.is_ok());
    assert_session_over(&claim_at(bypassed_request(&facts), &facts, session_end()));
    let late = claim_at(bypassed_request(&facts), &facts, session_end() + TimeDelta::days(1));
    assert_session_over(&late);
    let since = State::Expired { at: session_end(), approved: true, refused: true };
    assert_eq!(late.outcome.request.state, since, "it is expired since the end, whenever that is written down");
}

#[test]
fn claim_after_revocation_is_refused_and_the_request_expires() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    let revoked = deploy_session().revoke(EL, "", &facts, noon() + one_second()).unwrap().session;
    facts.sessions = Sessions::new([revoked], None);
    assert_session_over(&claim_at(request.clone(), &facts, noon() + one_second()));
    facts.sessions = Sessions::new([], None);
    assert_session_over(&claim_at(request, &facts, noon() + one_second()));
}

#[test]
fn clock_rollback_does_not_allow_a_claim_after_the_session_end() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    facts.sessions = Sessions::new([deploy_session()], Some(session_end()));
    assert_session_over(&claim_at(request, &facts, noon()));
}

#[test]
fn claim_is_refused_if_the_holder_lost_the_break_glass_permission() {
    let mut facts = facts_with_session();
    let request = bypassed_request(&facts);
    change_member(&mut facts, EL, |member| member.roles.retain(|role| role.0.as_u128() != 39));
    assert_session_over(&claim_at(request.clone(), &facts, noon()));
    let mut facts = facts_with_session();
    deactivate(&mut facts, EL);
    let by_owner = request.claim(&facts, Actor::member(DI), CLAIM, payload::digest(None), noon()).unwrap();
    assert_eq!(refusal_codes(&by_owner), ["break-glass-over"]);
}

#[test]
fn claim_is_refused_if_the_session_no_longer_covers_the_target() {
    let mut facts = org_facts([policy_needing(1)]);
    install_session(&mut facts, session(&[Action::ReleaseDeploy], &[Place::Cluster(EU_1)]));
    let request = bypassed_request(&facts);
    change_environments(&mut facts, |all| all.iter_mut().for_each(|environment| environment.cluster = None));
    assert_session_over(&claim_at(request, &facts, noon()));
}

#[test]
fn claims_after_the_session_are_always_refused_but_recorded_once() {
    let facts = facts_with_session();
    let again = |request: Request, digest| {
        request.claim(&facts, Actor::member(DI), CLAIM, digest, session_end() + one_second())
    };
    let error_codes = |answer: Result<ClaimDecision, Refusal>| {
        let found = violations(answer.unwrap_err());
        violation_codes(&found).into_iter().map(str::to_owned).collect::<Vec<_>>()
    };
    for expiry_recorded in [false, true] {
        let request = bypassed_request(&facts);
        let request = if expiry_recorded { request.expire(&facts, session_end()).unwrap().request } else { request };
        let first = claim_at(request, &facts, session_end());
        assert_eq!(refusal_codes(&first), ["break-glass-over"]);
        let expected: &[EventKind] =
            &[EventKind::ClaimRefused, EventKind::RequestExpired][..if expiry_recorded { 1 } else { 2 }];
        assert_eq!(
            event_kinds(&first.outcome),
            expected,
            "whether its end was written down before or not: {expiry_recorded}"
        );
        let request = first.outcome.request;
        assert_eq!(
            error_codes(again(request.clone(), payload::digest(None))),
            ["break-glass-over"],
            "nothing to record"
        );
        assert_eq!(error_codes(again(request, Digest::compute("other"))), ["break-glass-over", "payload-mismatch"]);
    }
}

#[test]
fn refused_claim_flag_of_an_expired_request_round_trips_and_defaults_to_false() {
    let expired = State::Expired { at: noon(), approved: true, refused: true };
    let json = serde_json::to_string(&expired).unwrap();
    assert_eq!(serde_json::from_str::<State>(&json).unwrap(), expired);
    let before = r#"{"state":"expired","at":"2026-01-07T12:00:00Z","approved":true}"#;
    assert_eq!(
        serde_json::from_str::<State>(before).unwrap(),
        State::Expired { at: noon(), approved: true, refused: false }
    );
}

#[test]
fn claim_after_the_session_end_reports_all_violations() {
    let facts = facts_with_session();
    let decision = bypassed_request(&facts)
        .claim(&facts, Actor::member(EL), CLAIM, Digest::compute("other"), session_end())
        .unwrap();
    assert_eq!(refusal_codes(&decision), ["break-glass-over", "payload-mismatch"]);
}

#[test]
fn approval_can_expire_before_its_session_ends() {
    let mut facts = facts_with_session();
    facts.settings.approval_ttl = TimeDelta::minutes(10);
    let request = bypassed_request(&facts);
    let late = request.claim(&facts, Actor::member(EL), CLAIM, payload::digest(None), noon() + TimeDelta::minutes(10));
    assert_eq!(late, Err(Refusal::NotApproved(StateName::Expired)));
}

#[test]
fn execution_started_during_a_session_can_report_after_its_end() {
    let mut facts = facts_with_session();
    let running = claim_at(bypassed_request(&facts), &facts, session_end() - one_second()).outcome.request;
    facts.sessions = Sessions::new([], Some(session_end()));
    assert_eq!(running.clone().expire_with_session(session_end()), None, "its session's end leaves it alone");
    let done = running.report(&facts, Actor::member(EL), CLAIM, Ok("fine".into()), session_end() + TimeDelta::hours(1));
    assert_eq!(state(&done.unwrap().request), StateName::Succeeded);
}

#[test]
fn session_end_expires_only_the_requests_it_approved() {
    let facts = facts_with_session();
    let lost = bypassed_request(&facts).expire_with_session(noon() + one_second()).unwrap();
    assert_eq!(lost.request.state, State::Expired { at: noon() + one_second(), approved: true, refused: false });
    assert_eq!(event_kinds(&lost), [EventKind::RequestExpired]);
    assert_eq!(lost.events()[0].detail, EventDetail::RequestExpired { approved: true, session_over: true });
    assert_eq!(lost.events()[0].session, Some(SESSION));
    let free = crate::rules::fixtures::open_request(&org_facts([]));
    assert_eq!(free.expire_with_session(noon()), None, "allowed, for there is no policy");
    let cancelled = bypassed_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(cancelled.expire_with_session(noon()), None);
}

#[test]
fn request_allowed_without_a_bypass_follows_the_normal_claim_rules() {
    let mut facts = org_facts([]);
    install_session(&mut facts, deploy_session());
    let request = bypassed_request(&facts);
    assert_eq!(request.session, None);
    assert!(claim_at(request.clone(), &facts, session_end() + one_second()).answer.is_ok(), "it needs no session");
    bind(&mut facts, 9, &added_policy(), Place::Organization, Mode::Enforce);
    assert_eq!(refusal_codes(&claim_at(request, &facts, noon())), ["policy-added"], "a new request can bypass it");
}

//! Tests of claiming an approved request, which can happen only once (docs/reference/rules.md, section 8).

use crate::rules::fixtures::{
    IN_PRODUCTION, approvals, approve, approved_by, bind, change_environments, change_member, custom_policy,
    deactivate, event_kinds, freeze, grant, leave_team, open_request, org_facts, policy_needing, state, timestamp,
    violation_codes, violations,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::ClaimId;
use governance::payloads::payload;
use governance::payloads::payload::Digest;
use governance::policy::{Hours, Quorum};
use governance::request::ReviewInput;
use governance::request::{ClaimDecision, State};
use governance::samples::{
    ANA, BO, CY, DI, EL, PLATFORM, PRODUCTION, SRE, TECH_LEAD, facts_with, noon, policy, production_gate, request_input,
};
use governance::{Facts, Mode, Permission, Place, Policy, Refusal, Request, Scope, StateName, Timestamp};
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));
const OTHER_CLAIM: ClaimId = ClaimId(Uuid::from_u128(82));

fn claim_at(request: Request, facts: &Facts, when: Timestamp) -> Result<ClaimDecision, Refusal> {
    request.claim(facts, Actor::member(EL), CLAIM, payload::digest(None), when)
}

fn claim(request: Request, facts: &Facts) -> Result<ClaimDecision, Refusal> {
    claim_at(request, facts, noon())
}

/// Returns the violation codes of a refused claim.
fn refusal_codes(decision: &ClaimDecision) -> Vec<String> {
    let found = violations(decision.answer.clone().unwrap_err());
    violation_codes(&found).into_iter().map(str::to_owned).collect()
}

fn other_policy(number: u128) -> Policy {
    policy(number, "Other", Scope::Organization, approvals(1))
}

#[test]
fn an_approved_request_is_claimed_with_the_digest_of_its_payload() {
    let facts = org_facts([policy_needing(1)]);
    let decision = claim(approved_by(&facts, &[ANA]), &facts).unwrap();
    assert_eq!(decision.answer, Ok(CLAIM));
    assert_eq!(event_kinds(&decision.outcome), [EventKind::RequestClaimed]);
    let executing = State::Executing { at: noon(), by: Actor::member(EL), claim: CLAIM };
    assert_eq!(decision.outcome.request.state, executing);
}

#[test]
fn request_without_matching_policies_can_be_claimed() {
    let facts = org_facts([]);
    assert!(claim(open_request(&facts), &facts).unwrap().answer.is_ok());
}

#[test]
fn request_can_be_claimed_only_once() {
    let facts = org_facts([policy_needing(1)]);
    let executing = claim(approved_by(&facts, &[ANA]), &facts).unwrap().outcome.request;
    let again = executing.clone().claim(&facts, Actor::member(DI), OTHER_CLAIM, payload::digest(None), noon());
    assert_eq!(again, Err(Refusal::AlreadyClaimed));
    for result in [Ok(String::new()), Err(String::new())] {
        let over = executing.clone().report(&facts, Actor::member(EL), CLAIM, result, noon()).unwrap().request;
        assert_eq!(claim(over, &facts), Err(Refusal::AlreadyClaimed));
    }
}

#[test]
fn only_an_approved_request_can_be_claimed() {
    let facts = org_facts([policy_needing(1)]);
    assert_eq!(claim(open_request(&facts), &facts), Err(Refusal::NotApproved(StateName::Pending)));
    let cancelled = approved_by(&facts, &[ANA]).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(claim(cancelled, &facts), Err(Refusal::NotApproved(StateName::Cancelled)));
    let reject =
        open_request(&facts).review(ReviewInput::new(ANA, governance::request::Verdict::Reject), &facts, noon());
    assert_eq!(claim(reject.unwrap().request, &facts), Err(Refusal::NotApproved(StateName::Rejected)));
}

#[test]
fn request_can_be_claimed_only_before_its_approval_expires() {
    let facts = org_facts([policy_needing(1)]);
    let deadline = noon() + TimeDelta::hours(24);
    let last = deadline - TimeDelta::nanoseconds(1);
    assert!(claim_at(approved_by(&facts, &[ANA]), &facts, last).unwrap().answer.is_ok());
    let late = claim_at(approved_by(&facts, &[ANA]), &facts, deadline);
    assert_eq!(late, Err(Refusal::NotApproved(StateName::Expired)), "though nobody recorded it yet");
}

#[test]
fn claim_requires_being_the_requester_or_having_requests_manage() {
    let mut facts = org_facts([policy_needing(1)]);
    let by = |facts: &Facts, member| {
        approved_by(facts, &[ANA]).claim(facts, Actor::member(member), CLAIM, payload::digest(None), noon())
    };
    assert!(by(&facts, EL).unwrap().answer.is_ok());
    assert!(by(&facts, DI).unwrap().answer.is_ok(), "an owner");
    assert_eq!(by(&facts, ANA), Err(Refusal::MayNot(Permission::RequestsManage)), "an approver is nobody special");
    grant(&mut facts, &[ANA], &[Permission::RequestsManage]);
    assert!(by(&facts, ANA).unwrap().answer.is_ok());
    let approved = approved_by(&facts, &[BO]);
    deactivate(&mut facts, EL);
    assert_eq!(claim(approved, &facts), Err(Refusal::MayNot(Permission::RequestsManage)));
}

#[test]
fn system_actor_can_claim_a_request() {
    let facts = org_facts([policy_needing(1)]);
    let decision = approved_by(&facts, &[ANA]).claim(&facts, Actor::System, CLAIM, payload::digest(None), noon());
    assert!(decision.unwrap().answer.is_ok());
}

#[test]
fn payload_mismatch_refuses_the_claim_and_keeps_the_approval() {
    let facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    let decision = approved.clone().claim(&facts, Actor::member(EL), CLAIM, Digest::compute("other"), noon()).unwrap();
    assert_eq!(refusal_codes(&decision), ["payload-mismatch"]);
    assert_eq!(event_kinds(&decision.outcome), [EventKind::ClaimRefused]);
    assert!(decision.outcome.events()[0].prominent());
    assert_eq!(decision.outcome.request, approved);
    assert!(claim(decision.outcome.request, &facts).unwrap().answer.is_ok(), "with the right one it goes on");
}

#[test]
fn freeze_after_approval_refuses_the_claim_and_keeps_the_approval() {
    let mut facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    freeze(&mut facts, PRODUCTION, "Incident");
    let decision = claim(approved, &facts).unwrap();
    assert_eq!(refusal_codes(&decision), ["environment-frozen"]);
    assert_eq!(state(&decision.outcome.request), StateName::Approved);
}

#[test]
fn deleted_target_refuses_the_claim() {
    let mut facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    change_environments(&mut facts, |all| all.retain(|environment| environment.id != PRODUCTION));
    assert_eq!(refusal_codes(&claim(approved, &facts).unwrap()), ["target-gone"]);
}

#[test]
fn lost_quorum_sets_the_request_back_to_pending() {
    let mut facts = org_facts([policy_needing(2)]);
    let approved = approved_by(&facts, &[ANA, CY]);
    deactivate(&mut facts, CY);
    let later = noon() + TimeDelta::hours(3);
    let decision = claim_at(approved, &facts, later).unwrap();
    assert_eq!(refusal_codes(&decision), ["quorum-lost"]);
    assert_eq!(event_kinds(&decision.outcome), [EventKind::ClaimRefused, EventKind::RequestReopened]);
    assert_eq!(decision.outcome.request.state, State::Pending { expires_at: later + TimeDelta::days(7) });
    let again = approve(decision.outcome.request, &facts, BO).unwrap().request;
    assert_eq!(state(&again), StateName::Approved, "Ana's approval still counts");
    assert!(claim(again, &facts).unwrap().answer.is_ok());
}

/// Lets Ana and Bo approve, applies `lose` to the facts, and returns the claim's first violation message.
fn violation_message_after(lose: impl FnOnce(&mut Facts)) -> String {
    let mut facts = facts_with([(production_gate(), IN_PRODUCTION)]);
    let approved = approved_by(&facts, &[ANA, BO]);
    lose(&mut facts);
    let found = violations(claim(approved, &facts).unwrap().answer.unwrap_err());
    assert_eq!(found[0].policy.as_deref(), Some("Production Deploy Gate"));
    found[0].message.clone()
}

#[test]
fn claim_detects_each_way_of_losing_a_quorum() {
    let gate = "Production Deploy Gate is no longer satisfied: needs";
    let no_lead = |facts: &mut Facts| {
        change_member(facts, ANA, |member| assert!(member.roles.remove(&TECH_LEAD)));
    };
    assert_eq!(violation_message_after(no_lead), format!("{gate} 1 approval from a tech-lead"));
    assert_eq!(
        violation_message_after(|facts| leave_team(facts, BO, PLATFORM)),
        format!("{gate} 1 approval from another team")
    );
    let no_sre = |facts: &mut Facts| {
        leave_team(facts, ANA, SRE);
        leave_team(facts, BO, SRE);
    };
    assert_eq!(violation_message_after(no_sre), format!("{gate} 1 approval from SRE"));
    assert_eq!(violation_message_after(|facts| deactivate(facts, BO)), format!("{gate} 1 approval from another team"));
}

#[test]
fn violations_name_only_the_policies_that_lost_their_quorum() {
    let mut first = policy_needing(1);
    first.template.approvers = crate::rules::fixtures::only_approvers(&[CY]);
    let mut second = other_policy(2);
    second.template.approvers = crate::rules::fixtures::only_approvers(&[ANA]);
    let mut facts = org_facts([first, second]);
    let approved = approved_by(&facts, &[ANA, CY]);
    deactivate(&mut facts, CY);
    let found = violations(claim(approved, &facts).unwrap().answer.unwrap_err());
    assert_eq!(found.len(), 1);
    assert_eq!(found[0].policy.as_deref(), Some("Gate"));
}

#[test]
fn policy_bound_after_approval_refuses_the_claim_and_keeps_the_approval() {
    let mut facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    bind(&mut facts, 9, &other_policy(2), Place::Environment(PRODUCTION), Mode::Enforce);
    let decision = claim(approved, &facts).unwrap();
    assert_eq!(refusal_codes(&decision), ["policy-added"]);
    assert_eq!(state(&decision.outcome.request), StateName::Approved);
    assert_eq!(violations(decision.answer.unwrap_err())[0].policy.as_deref(), Some("Other"));
}

#[test]
fn newly_bound_policy_also_refuses_the_claim_of_an_auto_approved_request() {
    let mut facts = org_facts([]);
    let approved = open_request(&facts);
    bind(&mut facts, 9, &other_policy(2), Place::Organization, Mode::Enforce);
    assert_eq!(refusal_codes(&claim(approved, &facts).unwrap()), ["policy-added"]);
}

#[test]
fn policy_switched_from_observe_to_enforce_refuses_the_claim() {
    let mut facts = org_facts([]);
    bind(&mut facts, 9, &other_policy(2), Place::Organization, Mode::Observe);
    let approved = open_request(&facts);
    assert!(claim(approved.clone(), &facts).unwrap().answer.is_ok());
    facts.policies.bindings[0].mode = Mode::Enforce;
    assert_eq!(refusal_codes(&claim(approved, &facts).unwrap()), ["policy-added"]);
}

#[test]
fn request_waits_out_the_hours_of_a_policy_that_applies_only_at_claim_time() {
    let mut evening = other_policy(2);
    evening.template.conditions.hours = Some(Hours::new(18, 24).unwrap());
    let facts = org_facts([policy_needing(1), evening]);
    let approved = approved_by(&facts, &[ANA]);
    let late = claim_at(approved.clone(), &facts, timestamp("2026-01-07T18:00:00Z")).unwrap();
    assert_eq!(refusal_codes(&late), ["too-early"]);
    assert!(claim_at(late.outcome.request, &facts, timestamp("2026-01-08T11:00:00Z")).unwrap().answer.is_ok());
}

#[test]
fn matched_policy_still_applies_after_its_hours_end_or_it_is_removed() {
    let mut morning = policy_needing(1);
    morning.template.conditions.hours = Some(Hours::new(9, 13).unwrap());
    let mut facts = org_facts([morning]);
    let waiting = open_request(&facts);
    assert_eq!(waiting.clone().reconsider(&facts, timestamp("2026-01-07T20:00:00Z")), None);
    facts.policies = Default::default();
    let late = claim_at(waiting, &facts, timestamp("2026-01-07T20:00:00Z"));
    assert_eq!(late, Err(Refusal::NotApproved(StateName::Pending)));
    let approved = approved_by(&org_facts([policy_needing(1)]), &[ANA]);
    deactivate(&mut facts, ANA);
    assert_eq!(refusal_codes(&claim(approved, &facts).unwrap()), ["quorum-lost"]);
}

#[test]
fn new_version_of_a_matched_policy_does_not_affect_an_approved_request() {
    let mut facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    facts.policies.policies[0].version = 2;
    facts.policies.policies[0].template.quorum = Quorum { min_approvals: 5, ..Quorum::default() };
    assert!(claim(approved, &facts).unwrap().answer.is_ok());
}

#[test]
fn claim_reports_all_violations_at_once() {
    let mut facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    deactivate(&mut facts, ANA);
    freeze(&mut facts, PRODUCTION, "");
    bind(&mut facts, 9, &other_policy(2), Place::Organization, Mode::Enforce);
    let decision = approved.claim(&facts, Actor::member(EL), CLAIM, Digest::compute("other"), noon()).unwrap();
    assert_eq!(refusal_codes(&decision), ["payload-mismatch", "environment-frozen", "policy-added", "quorum-lost"]);
    let EventDetail::RequestReopened { violations } = &decision.outcome.events()[1].detail else { panic!() };
    assert_eq!(violation_codes(violations), ["quorum-lost"]);
    let sentence = decision.outcome.events()[0].detail.sentence();
    assert!(
        sentence.starts_with("couldn't run the request: the payload isn't the one that was approved; "),
        "{sentence}"
    );
}

#[test]
fn a_frozen_environment_does_not_stop_its_own_unfreezing() {
    let mut facts = org_facts([]);
    grant(&mut facts, &[EL], Permission::ALL);
    freeze(&mut facts, PRODUCTION, "");
    let unfreeze =
        governance::request::RequestInput { action: governance::Action::EnvironmentUnfreeze, ..request_input() };
    let request = Request::open(unfreeze, &facts, noon()).unwrap().request;
    assert!(claim(request, &facts).unwrap().answer.is_ok());
}

#[test]
fn claim_evaluates_conditions_in_the_organization_time_zone() {
    let evening = custom_policy(1, |policy| policy.template.conditions.hours = Some(Hours::new(18, 24).unwrap()));
    let mut facts = org_facts([evening]);
    let approved = open_request(&facts);
    assert_eq!(state(&approved), StateName::Approved);
    facts.settings.timezone = governance::timing::zone::Tz::Asia__Tokyo;
    assert_eq!(refusal_codes(&claim(approved, &facts).unwrap()), ["too-early"], "21:00 in Tokyo");
}

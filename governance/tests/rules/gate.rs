//! Tests of the gate's decision when a request is opened (docs/reference/rules.md, section 6).

use crate::rules::fixtures::{
    approvals, bind, change_member, deactivate, event_kinds, freeze, grant, org_facts, policy_needing, timestamp,
    violation_codes, violations,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::{RequestId, TokenId};
use governance::policy::Hours;
use governance::request::{Basis, RequestInput, State};
use governance::samples::{
    DI, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, noon, policy, production_gate, request_input,
};
use governance::wire::requests::TargetBody;
use governance::{Action, Facts, Gate, Mode, Permission, Place, Policy, Refusal, Request, Scope, Target, Template};
use uuid::Uuid;

fn policy_requiring_reason(number: u128, name: &str) -> governance::Policy {
    let mut policy = policy(number, name, Scope::Organization, approvals(1));
    policy.template.conditions.require_reason = true;
    policy
}

fn opening_violations(input: RequestInput, facts: &Facts) -> Vec<governance::Violation> {
    violations(Request::open(input, facts, noon()).unwrap_err())
}

#[test]
fn without_a_matching_policy_a_request_is_allowed_and_approved_at_once() {
    let outcome = Request::open(request_input(), &org_facts([]), noon()).unwrap();
    assert_eq!(outcome.request.gate, Gate::Allowed);
    let lapses_at = noon() + TimeDelta::hours(24);
    assert_eq!(outcome.request.state, State::Approved { at: noon(), basis: Basis::NoPolicy, lapses_at, despite: None });
    assert_eq!(event_kinds(&outcome), [EventKind::RequestOpened, EventKind::RequestApproved]);
    assert_eq!(outcome.events()[1].actor, Actor::System);
}

#[test]
fn with_a_matching_policy_a_request_is_pending_for_at_most_a_week() {
    let outcome = Request::open(request_input(), &org_facts([policy_needing(1)]), noon()).unwrap();
    assert_eq!(outcome.request.gate, Gate::Pending);
    assert_eq!(outcome.request.state, State::Pending { expires_at: noon() + TimeDelta::days(7) });
    assert_eq!(event_kinds(&outcome), [EventKind::RequestOpened]);
    assert_eq!(outcome.events()[0].subject, "#42 release.deploy to api / production");
    assert_eq!(outcome.events()[0].detail.sentence(), "requested approval");
}

#[test]
fn organization_settings_control_request_and_approval_ttls() {
    let mut facts = org_facts([policy_needing(1)]);
    facts.settings.request_ttl = TimeDelta::hours(2);
    let outcome = Request::open(request_input(), &facts, noon()).unwrap();
    assert_eq!(outcome.request.state, State::Pending { expires_at: noon() + TimeDelta::hours(2) });
    let mut facts = org_facts([]);
    facts.settings.approval_ttl = TimeDelta::minutes(5);
    let outcome = Request::open(request_input(), &facts, noon()).unwrap();
    assert_eq!(outcome.request.state.deadline(), Some(noon() + TimeDelta::minutes(5)));
}

#[test]
fn request_keeps_the_policy_version_it_was_opened_under() {
    let mut gate = policy_needing(1);
    gate.version = 7;
    let mut facts = org_facts([gate]);
    let request = crate::rules::fixtures::open_request(&facts);
    facts.policies.policies[0].version = 8;
    facts.policies.policies[0].template.quorum = approvals(0);
    assert_eq!(request.matched[0].policy.version, 7);
    assert!(!request.quorum_holds(&facts.roster));
}

#[test]
fn missing_reason_violates_each_policy_that_requires_one() {
    let facts = org_facts([
        policy_requiring_reason(1, "First"),
        policy_requiring_reason(2, "Second"),
        policy(3, "Third", Scope::Organization, approvals(1)),
    ]);
    for reason in ["", "  \n\t ", "\u{a0}"] {
        let found = opening_violations(RequestInput { reason: reason.into(), ..request_input() }, &facts);
        assert_eq!(violation_codes(&found), ["reason-required", "reason-required"]);
        let names: Vec<_> = found.iter().map(|violation| violation.policy.as_deref().unwrap()).collect();
        assert_eq!(names, ["First", "Second"]);
    }
    assert_eq!(Request::open(request_input(), &facts, noon()).unwrap().request.gate, Gate::Pending);
}

#[test]
fn reason_is_trimmed() {
    let request =
        Request::open(RequestInput { reason: "  Fix checkout \n".into(), ..request_input() }, &org_facts([]), noon())
            .unwrap();
    assert_eq!(request.request.reason, "Fix checkout");
}

#[test]
fn inapplicable_or_observed_policy_does_not_require_a_reason() {
    let mut off_hours = policy_requiring_reason(1, "Off hours");
    off_hours.template.conditions.hours = Some(Hours::new(18, 9).unwrap());
    let mut facts = org_facts([off_hours]);
    bind(&mut facts, 9, &policy_requiring_reason(2, "Observed"), Place::Organization, Mode::Observe);
    let without_reason = || RequestInput { reason: String::new(), ..request_input() };
    assert_eq!(Request::open(without_reason(), &facts, noon()).unwrap().request.gate, Gate::Allowed);
    let evening = Request::open(without_reason(), &facts, timestamp("2026-01-07T18:00:00Z")).unwrap_err();
    assert_eq!(violation_codes(&violations(evening)), ["reason-required"]);
}

#[test]
fn freeze_blocks_release_and_cluster_actions_on_the_environment() {
    let mut facts = org_facts([]);
    grant(&mut facts, &[EL], Permission::ALL);
    freeze(&mut facts, PRODUCTION, "Quarter end");
    for action in Action::BUILT_IN {
        let outcome = Request::open(RequestInput { action, ..request_input() }, &facts, noon());
        let free = matches!(
            action,
            Action::ProjectDelete
                | Action::EnvironmentFreeze
                | Action::EnvironmentUnfreeze
                | Action::EnvironmentPolicyUpdate
                | Action::BreakGlassInitiate
        );
        match outcome {
            Ok(_) => assert!(free, "{action}"),
            Err(refusal) => {
                let found = violations(refusal);
                assert!(!free && violation_codes(&found) == ["environment-frozen"], "{action}");
                assert_eq!(found[0].message, "production is frozen: Quarter end");
            }
        }
    }
}

#[test]
fn freeze_does_not_block_other_environments_or_the_hosting_cluster() {
    let mut facts = org_facts([]);
    freeze(&mut facts, PRODUCTION, "");
    let staging = Target { environment: Some(STAGING), ..TO_PRODUCTION };
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    for (action, target) in [(Action::ReleaseDeploy, staging), (Action::ClusterSync, cluster)] {
        let opened = Request::open(RequestInput { action, target, ..request_input() }, &facts, noon()).unwrap();
        assert_eq!(opened.request.gate, Gate::Allowed, "{action}");
    }
}

#[test]
fn blocked_request_reports_all_violations_at_once() {
    let mut facts = org_facts([policy_requiring_reason(1, "First")]);
    freeze(&mut facts, PRODUCTION, "");
    let refusal = Request::open(RequestInput { reason: String::new(), ..request_input() }, &facts, noon()).unwrap_err();
    assert_eq!(refusal.to_string(), "policy violations");
    assert_eq!(violation_codes(&violations(refusal)), ["reason-required", "environment-frozen"]);
}

#[test]
fn open_permission_is_checked_before_policy_violations_are_revealed() {
    let mut facts = org_facts([policy_requiring_reason(1, "First")]);
    change_member(&mut facts, EL, |member| member.roles.clear());
    let refused = Request::open(RequestInput { reason: String::new(), ..request_input() }, &facts, noon());
    assert_eq!(refused, Err(Refusal::MayNot(Permission::RequestsOpen)));
    let mut facts = org_facts([]);
    deactivate(&mut facts, EL);
    assert_eq!(Request::open(request_input(), &facts, noon()), Err(Refusal::MayNot(Permission::RequestsOpen)));
}

#[test]
fn actions_run_by_countersign_also_need_the_actions_own_permission() {
    let table = [
        (Action::ProjectDelete, Permission::ResourcesManage),
        (Action::EnvironmentFreeze, Permission::ResourcesManage),
        (Action::EnvironmentUnfreeze, Permission::ResourcesManage),
        (Action::EnvironmentPolicyUpdate, Permission::PoliciesManage),
    ];
    for (action, permission) in table {
        let mut facts = org_facts([]);
        let refused = Request::open(RequestInput { action, ..request_input() }, &facts, noon());
        assert_eq!(refused, Err(Refusal::MayNot(permission)), "{action}");
        grant(&mut facts, &[EL], &[permission]);
        assert!(Request::open(RequestInput { action, ..request_input() }, &facts, noon()).is_ok(), "{action}");
    }
}

#[test]
fn starting_break_glass_needs_only_the_initiate_permission() {
    let start = || RequestInput { action: Action::BreakGlassInitiate, target: Target::ORGANIZATION, ..request_input() };
    let mut facts = org_facts([]);
    let missing = Err(Refusal::MayNot(Permission::BreakGlassInitiate));
    assert_eq!(Request::open(start(), &facts, noon()), missing, "requests.open is not it");
    change_member(&mut facts, EL, |member| member.roles.clear());
    grant(&mut facts, &[EL], &[Permission::BreakGlassInitiate]);
    let policy = policy(2, "Start gate", Scope::Organization, approvals(1));
    let protects =
        Policy { template: Template { actions: [Action::BreakGlassInitiate].into(), ..policy.template }, ..policy };
    assert_eq!(Request::open(start(), &facts, noon()).unwrap().request.gate, Gate::Allowed);
    bind(&mut facts, 9, &protects, Place::Organization, Mode::Enforce);
    assert_eq!(Request::open(start(), &facts, noon()).unwrap().request.gate, Gate::Pending, "a request on the way");
    assert_eq!(Request::open(request_input(), &facts, noon()), Err(Refusal::MayNot(Permission::RequestsOpen)));
    change_member(&mut facts, EL, |member| member.roles.clear());
    assert_eq!(Request::open(start(), &facts, noon()), missing);
}

#[test]
fn the_requester_of_a_request_opened_through_a_token_is_its_owner() {
    let token = Some(TokenId(Uuid::from_u128(71)));
    let outcome = Request::open(
        RequestInput { token, requester: DI, ..request_input() },
        &org_facts([policy_needing(1)]),
        noon(),
    )
    .unwrap();
    assert_eq!(outcome.events()[0].actor, Actor::Member { id: DI, token });
    let refused = crate::rules::fixtures::approve(outcome.request, &org_facts([policy_needing(1)]), DI);
    assert_eq!(refused, Err(Refusal::NotEligible));
}

#[test]
fn resubmission_references_the_original_request() {
    let before = Some((RequestId(Uuid::from_u128(300)), 41));
    let outcome = Request::open(
        RequestInput { resubmission_of: before, ..request_input() },
        &org_facts([policy_needing(1)]),
        noon(),
    )
    .unwrap();
    assert_eq!(outcome.request.resubmission_of, before);
    let EventDetail::RequestOpened { resubmission_of, .. } = &outcome.events()[0].detail else { panic!() };
    assert_eq!(*resubmission_of, Some(41));
}

#[test]
fn decision_has_a_finding_for_every_policy_matched_or_not() {
    let mut facts = org_facts([production_gate()]);
    bind(
        &mut facts,
        9,
        &policy(2, "Staging", Scope::Environment, approvals(1)),
        Place::Environment(STAGING),
        Mode::Enforce,
    );
    let decision =
        governance::samples::decide(&facts, &Actor::System, Action::ReleaseDeploy, &TO_PRODUCTION, "", noon());
    let summaries: Vec<_> =
        decision.findings.iter().map(|finding| (finding.description.as_str(), finding.holds)).collect();
    assert_eq!(summaries, [("Production Deploy Gate applies", true), ("Staging doesn't apply", false)]);
    assert_eq!(decision.matched.len(), 1);
}

#[test]
fn empty_name_is_refused_only_if_it_would_skip_a_freeze() {
    let mut facts = org_facts([]);
    let body = TargetBody { project: Some("api".into()), environment: Some(String::new()), cluster: None };
    let target = body.resolve(&facts.resources).unwrap();
    assert_eq!(body.check_empty_names(Action::ReleaseDeploy, &target, &facts), Ok(()));

    freeze(&mut facts, PRODUCTION, "Incident");
    let errors = body.check_empty_names(Action::ReleaseDeploy, &target, &facts).unwrap_err();
    let message = errors.message_for("target.environment").unwrap();
    assert!(message.contains("would skip the freeze of api / production"), "{message}");
}

#[test]
fn plan_without_a_request_is_recorded_as_cancelled_and_needs_the_right_to_request() {
    let mut facts = org_facts([policy_needing(1)]);
    let empty = Request::open_empty_plan(request_input(), &facts, noon()).unwrap().request;
    let refused = Request::open_refused_plan(request_input(), &facts, noon()).unwrap().request;
    assert_eq!((empty.gate, refused.gate), (Gate::Allowed, Gate::Blocked));
    assert!(matches!((empty.state, refused.state), (State::Cancelled { .. }, State::Cancelled { .. })));

    change_member(&mut facts, EL, |member| member.roles.clear());
    let outcome = Request::open_empty_plan(request_input(), &facts, noon());
    assert_eq!(outcome, Err(Refusal::MayNot(Permission::RequestsOpen)));
}

#[test]
fn request_has_its_own_target_and_those_that_it_touches() {
    let staging = Target { environment: Some(STAGING), ..TO_PRODUCTION };
    let mut request = Request::open(request_input(), &org_facts([]), noon()).unwrap().request;
    assert!(request.has_target(&TO_PRODUCTION) && !request.has_target(&staging));

    request.touches.insert(staging);
    assert!(request.has_target(&staging));
}

//! Tests of which actions, targets, actors and times a break-glass session covers.

use super::{deploy_session, facts_with_session, install_session, one_second, session, session_end};
use crate::rules::fixtures::{
    bind, change_member, custom_policy, deactivate, freeze, org_facts, policy_needing, violation_codes,
};
use chrono::TimeDelta;
use governance::break_glass::Sessions;
use governance::event::Actor;
use governance::gate::{GateDecision, Proposed};
use governance::ids::{MemberId, TokenId};
use governance::payloads::danger::Assessment;
use governance::samples::{API, BO, DI, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, decide, noon};
use governance::{Action, Facts, Gate, Mode, Permission, Place, Target, Timestamp};
use uuid::Uuid;

const TO_STAGING: Target = Target { environment: Some(STAGING), ..TO_PRODUCTION };
const TO_API: Target = Target { project: Some(API), ..Target::ORGANIZATION };
const TO_EU_1: Target = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
const STAGING_ON_EU_1: Target = Target { cluster: Some(EU_1), ..TO_STAGING };
const LISTED_TOKEN: TokenId = TokenId(Uuid::from_u128(71));
const UNLISTED_TOKEN: TokenId = TokenId(Uuid::from_u128(72));

fn decision(facts: &Facts, action: Action, target: &Target, when: Timestamp) -> GateDecision {
    decide(facts, &Actor::member(EL), action, target, "because", when)
}

/// Returns the gate's decision on El's deployment to production.
fn deploy_at(facts: &Facts, when: Timestamp) -> Gate {
    decision(facts, Action::ReleaseDeploy, &TO_PRODUCTION, when).gate
}

fn deploy_by(facts: &Facts, by: Actor) -> Gate {
    decide(facts, &by, Action::ReleaseDeploy, &TO_PRODUCTION, "because", noon()).gate
}

#[test]
fn session_covers_only_the_listed_actions() {
    let named = [Action::ReleaseDeploy, Action::ClusterRestart, Action::EnvironmentPolicyUpdate];
    let mut facts = org_facts([policy_needing(1)]);
    install_session(&mut facts, session(&named, &[Place::Organization]));
    for action in Action::BUILT_IN {
        let expected = if named.contains(&action) { Gate::Bypassed } else { Gate::Pending };
        assert_eq!(decision(&facts, action, &TO_PRODUCTION, noon()).gate, expected, "{action}");
    }
}

#[test]
fn each_scope_level_covers_only_the_targets_within_it() {
    let targets = [Target::ORGANIZATION, TO_API, TO_STAGING, TO_PRODUCTION, TO_EU_1, STAGING_ON_EU_1];
    let table: [(Place, &[Target]); 5] = [
        (Place::Organization, &targets),
        (Place::Project(API), &[TO_API, TO_STAGING, TO_PRODUCTION, STAGING_ON_EU_1]),
        (Place::Environment(PRODUCTION), &[TO_PRODUCTION]),
        (Place::Environment(STAGING), &[TO_STAGING, STAGING_ON_EU_1]),
        // The cluster itself, the environment that it hosts, and a target that names it.
        (Place::Cluster(EU_1), &[TO_EU_1, TO_PRODUCTION, STAGING_ON_EU_1]),
    ];
    for (place, covered) in table {
        let mut facts = org_facts([policy_needing(1)]);
        install_session(&mut facts, session(&[Action::ClusterSync], &[place]));
        for target in targets {
            let expected = if covered.contains(&target) { Gate::Bypassed } else { Gate::Pending };
            assert_eq!(decision(&facts, Action::ClusterSync, &target, noon()).gate, expected, "{place:?} {target:?}");
        }
    }
}

#[test]
fn session_scoped_to_several_resources_covers_each_of_them() {
    let mut facts = org_facts([policy_needing(1)]);
    install_session(&mut facts, session(&[Action::ClusterSync], &[Place::Environment(STAGING), Place::Cluster(EU_1)]));
    for (target, expected) in [(TO_STAGING, Gate::Bypassed), (TO_EU_1, Gate::Bypassed), (TO_API, Gate::Pending)] {
        assert_eq!(decision(&facts, Action::ClusterSync, &target, noon()).gate, expected, "{target:?}");
    }
}

#[test]
fn change_to_several_targets_is_covered_only_if_all_are_covered() {
    let gate = |scope: &[Place], targets: &[Target]| {
        let mut facts = org_facts([policy_needing(1)]);
        install_session(&mut facts, session(&[Action::EnvironmentPolicyUpdate], scope));
        Proposed {
            by: &Actor::member(EL),
            actions: &[Action::EnvironmentPolicyUpdate],
            targets,
            assessment: Assessment::NO_PAYLOAD,
            reason: Some("because"),
            options: &Default::default(),
        }
        .decide(&facts, noon())
        .gate
    };
    let (production, staging) = (Place::Environment(PRODUCTION), Place::Environment(STAGING));
    assert_eq!(gate(&[production], &[TO_PRODUCTION]), Gate::Bypassed);
    assert_eq!(gate(&[production], &[TO_PRODUCTION, TO_STAGING]), Gate::Pending);
    assert_eq!(gate(&[production, staging], &[TO_PRODUCTION, TO_STAGING]), Gate::Bypassed);
    assert_eq!(gate(&[Place::Project(API)], &[TO_PRODUCTION, TO_STAGING]), Gate::Bypassed);
}

#[test]
fn session_with_no_actions_or_no_scope_covers_nothing() {
    for empty in [session(&[], &[Place::Organization]), session(&[Action::ReleaseDeploy], &[])] {
        let mut facts = org_facts([policy_needing(1)]);
        install_session(&mut facts, empty);
        assert_eq!(deploy_at(&facts, noon()), Gate::Pending);
    }
    assert!(
        !deploy_session().grant.covers(Action::ReleaseDeploy, &[], &facts_with_session().resources),
        "no target at all"
    );
}

#[test]
fn token_is_covered_only_if_the_session_lists_it() {
    let mut facts = facts_with_session();
    let mut with_token = deploy_session();
    with_token.grant.tokens.insert(LISTED_TOKEN);
    let by = |id: MemberId, token| Actor::Member { id, token: Some(token) };
    assert_eq!(deploy_by(&facts, by(EL, LISTED_TOKEN)), Gate::Pending, "the session names none");
    facts.sessions = Sessions::new([with_token], None);
    assert_eq!(deploy_by(&facts, by(EL, LISTED_TOKEN)), Gate::Bypassed);
    assert_eq!(deploy_by(&facts, by(EL, UNLISTED_TOKEN)), Gate::Pending);
    assert_eq!(deploy_by(&facts, by(BO, LISTED_TOKEN)), Gate::Pending, "another member's");
    assert_eq!(deploy_by(&facts, Actor::member(EL)), Gate::Bypassed, "the holder in person as well");
}

#[test]
fn session_covers_only_its_holder() {
    let facts = facts_with_session();
    assert_eq!(deploy_by(&facts, Actor::member(DI)), Gate::Pending, "an owner who may break the glass, too");
    assert_eq!(deploy_by(&facts, Actor::member(BO)), Gate::Pending);
    assert_eq!(deploy_by(&facts, Actor::System), Gate::Pending);
    assert_eq!(deploy_by(&facts, Actor::member(EL)), Gate::Bypassed);
}

#[test]
fn holder_without_the_break_glass_permission_bypasses_nothing() {
    let mut facts = facts_with_session();
    change_member(&mut facts, EL, |member| member.roles.retain(|role| role.0.as_u128() != 39));
    assert!(!facts.roster.has_permission(EL, Permission::BreakGlassInitiate));
    assert_eq!(deploy_at(&facts, noon()), Gate::Pending);
    let mut facts = facts_with_session();
    deactivate(&mut facts, EL);
    assert_eq!(deploy_at(&facts, noon()), Gate::Pending);
}

#[test]
fn session_includes_its_start_time_and_excludes_its_end_time() {
    let facts = facts_with_session();
    let moment = TimeDelta::microseconds(1);
    assert_eq!(deploy_at(&facts, noon() - moment), Gate::Pending);
    assert_eq!(deploy_at(&facts, noon()), Gate::Bypassed);
    assert_eq!(deploy_at(&facts, session_end() - one_second()), Gate::Bypassed);
    assert_eq!(deploy_at(&facts, session_end() - moment), Gate::Bypassed);
    assert_eq!(deploy_at(&facts, session_end()), Gate::Pending);
    assert_eq!(deploy_at(&facts, session_end() + one_second()), Gate::Pending);
}

#[test]
fn clock_rollback_does_not_revive_a_session_after_a_later_event() {
    let mut facts = facts_with_session();
    let during = noon() + TimeDelta::minutes(30);
    for (latest_recorded, expected) in [
        (None, Gate::Bypassed),
        (Some(during), Gate::Bypassed),
        (Some(session_end() - one_second()), Gate::Bypassed),
        (Some(session_end()), Gate::Pending),
        (Some(session_end() + TimeDelta::days(400)), Gate::Pending),
    ] {
        facts.sessions = Sessions::new([deploy_session()], latest_recorded);
        assert_eq!(deploy_at(&facts, during), expected, "{latest_recorded:?}");
    }
    facts.sessions = Sessions::new([deploy_session()], Some(during));
    assert_eq!(deploy_at(&facts, session_end()), Gate::Pending, "a clock that goes on ends it as ever");
    assert_eq!(facts.sessions.effective_now(noon()), during);
    assert_eq!(facts.sessions.effective_now(session_end()), session_end());
}

#[test]
fn clock_rollback_does_not_revive_a_session_whose_end_is_recorded() {
    let mut facts = facts_with_session();
    let by = Actor::member(EL);
    let ended = deploy_session().revoke(EL, "", &facts, noon() + one_second()).unwrap().session;
    facts.sessions = Sessions::new([ended], None);
    for when in [noon(), noon() + one_second(), session_end()] {
        assert_eq!(deploy_at(&facts, when), Gate::Pending, "{when}");
        assert_eq!(facts.sessions.for_holder(EL, when), None);
        let targets = [TO_PRODUCTION];
        let covering =
            facts.sessions.covering(&by, Action::ReleaseDeploy, &targets, &facts.resources, &facts.roster, when);
        assert_eq!(covering, None);
    }
}

#[test]
fn missing_required_reason_is_the_only_violation_for_the_holder() {
    let mut facts = org_facts([custom_policy(1, |policy| policy.template.conditions.require_reason = true)]);
    freeze(&mut facts, PRODUCTION, "Quarter end");
    install_session(&mut facts, deploy_session());
    let decide_with =
        |reason| decide(&facts, &Actor::member(EL), Action::ReleaseDeploy, &TO_PRODUCTION, reason, noon());
    for blank in ["", " \n"] {
        let decision = decide_with(blank);
        assert_eq!(decision.gate, Gate::Blocked);
        assert_eq!(violation_codes(&decision.violations), ["reason-required"]);
        assert_eq!(decision.bypass, None);
    }
    assert_eq!(decide_with("fire").gate, Gate::Bypassed);
}

#[test]
fn freeze_is_bypassed_with_or_without_a_policy() {
    for policies in [vec![policy_needing(1)], Vec::new()] {
        let mut facts = org_facts(policies);
        freeze(&mut facts, PRODUCTION, "Quarter end");
        let blocked = decision(&facts, Action::ReleaseDeploy, &TO_PRODUCTION, noon());
        assert_eq!((blocked.gate, violation_codes(&blocked.violations)), (Gate::Blocked, vec!["environment-frozen"]));
        install_session(&mut facts, deploy_session());
        let bypassed = decision(&facts, Action::ReleaseDeploy, &TO_PRODUCTION, noon());
        assert_eq!((bypassed.gate, bypassed.violations), (Gate::Bypassed, Vec::new()));
        let bypass = bypassed.bypass.unwrap();
        assert_eq!((bypass.session.id, violation_codes(&bypass.skipped)), (super::SESSION, vec!["environment-frozen"]));
    }
}

#[test]
fn request_that_is_allowed_anyway_is_not_marked_as_bypassed() {
    let mut facts = org_facts([]);
    bind(&mut facts, 9, &policy_needing(1), Place::Organization, Mode::Observe);
    install_session(&mut facts, deploy_session());
    let allowed = decision(&facts, Action::ReleaseDeploy, &TO_PRODUCTION, noon());
    assert_eq!((allowed.gate, allowed.bypass), (Gate::Allowed, None));
}

#[test]
fn one_covering_session_among_several_is_enough() {
    let mut facts = facts_with_session();
    let of_bo = governance::break_glass::Session { holder: BO, ..deploy_session() };
    let other = session(&[Action::ClusterSync], &[Place::Organization]);
    facts.sessions = Sessions::new([of_bo, other, deploy_session()], None);
    assert_eq!(deploy_at(&facts, noon()), Gate::Bypassed);
}

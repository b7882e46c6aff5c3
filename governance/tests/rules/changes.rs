//! Tests of changing policies and bindings, and of re-evaluating requests under newer versions (docs/reference/rules.md, section
//! 12).

use crate::rules::fixtures::{approvals, bind, custom_policy, open_request, org_facts, policy_needing, timestamp};
use governance::authoring::changes::ChangeError;
use governance::event::{Actor, EventKind};
use governance::ids::{BindingId, TemplateId};
use governance::organization::resources::Environment;
use governance::policy::{Change, ChangeSet, Conditions};
use governance::request::ReviewInput;
use governance::request::Verdict;
use governance::samples::{
    ANA, API, BO, DI, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, facts, facts_with, noon, policy, production_gate,
    request_input,
};
use governance::{Facts, Mode, Place, Policy, Refusal, Request, Resources, Scope, StateName, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

const TO_STAGING: Target = Target { project: Some(API), environment: Some(STAGING), cluster: None };

fn save_change(policy: &Policy, change: impl FnOnce(&mut Policy)) -> ChangeSet {
    let mut next = policy.clone();
    change(&mut next);
    Change::Save { policy: policy.id, base: policy.version, template: next.template }.into()
}

/// Returns the facts after a new version of the first policy is saved.
fn facts_after_save(facts: &Facts, change: impl FnOnce(&mut Policy)) -> Facts {
    let set = save_change(&facts.policies.policies[0], change);
    Facts { policies: set.apply(facts).unwrap().policies.into(), ..facts.clone() }
}

#[test]
fn change_affects_every_environment_under_the_policy_binding() {
    let cases = [
        (Scope::Organization, Place::Organization, vec![TO_STAGING, TO_PRODUCTION]),
        (Scope::Project, Place::Project(API), vec![TO_STAGING, TO_PRODUCTION]),
        (Scope::Cluster, Place::Cluster(EU_1), vec![TO_PRODUCTION]),
        (Scope::Environment, Place::Environment(STAGING), vec![TO_STAGING]),
    ];
    for (scope, place, expected) in cases {
        let facts = facts_with([(policy(1, "Gate", scope, approvals(1)), place)]);
        let gate = &facts.policies.policies[0];
        let binding = facts.policies.bindings[0].id;
        let other = TemplateId(Uuid::from_u128(7));
        let new = BindingId(Uuid::from_u128(8));
        let changes = [
            save_change(gate, |gate| gate.template.quorum.min_approvals = 2),
            Change::Archive { policy: gate.id }.into(),
            Change::SetMode { binding, mode: Mode::Observe }.into(),
            Change::Unbind { binding }.into(),
            Change::Bind { binding: new, policy: other, version: 1, place, mode: Mode::Enforce }.into(),
        ];
        for set in changes {
            assert_eq!(set.affected_targets(&facts), expected.iter().copied().collect(), "{set:?}");
        }
    }
}

#[test]
fn change_to_an_unbound_policy_or_a_no_op_affects_no_targets() {
    let mut facts = facts();
    let gate = facts.policies.policies[0].clone();
    assert_eq!(save_change(&gate, |_| {}).affected_targets(&facts), BTreeSet::new());
    assert!(save_change(&gate, |_| {}).apply(&facts).unwrap().steps.is_empty());
    facts.policies.bindings.clear();
    assert_eq!(ChangeSet::from(Change::Archive { policy: gate.id }).affected_targets(&facts), BTreeSet::new());
    let create = Change::Create { policy: TemplateId(Uuid::from_u128(7)), template: policy_needing(1).template };
    assert_eq!(ChangeSet::from(create).affected_targets(&facts), BTreeSet::new());
}

#[test]
fn saving_from_a_stale_version_is_a_conflict() {
    let facts = facts_after_save(&facts(), |gate| gate.template.quorum.min_approvals = 3);
    let stale = save_change(&production_gate(), |gate| gate.template.quorum.min_approvals = 1);
    let Err(ChangeError::Conflict(message)) = stale.apply(&facts) else { panic!("expected a conflict") };
    assert!(message.starts_with("someone else saved version 2"), "{message}");
}

#[test]
fn change_set_is_applied_atomically() {
    let facts = facts();
    let gate = facts.policies.policies[0].id;
    let binding = facts.policies.bindings[0].id;
    let set = ChangeSet { changes: vec![Change::Unbind { binding }, Change::Archive { policy: gate }] };
    let applied = set.apply(&facts).unwrap();
    assert_eq!((applied.policies.policies.len(), applied.policies.bindings.len()), (0, 0));
    let subjects: Vec<_> = applied.steps.iter().map(|step| step.subject.as_str()).collect();
    assert_eq!(subjects, ["policy Production Deploy Gate", "policy Production Deploy Gate"]);
    let again = ChangeSet { changes: vec![Change::Archive { policy: gate }, Change::Unbind { binding }] };
    assert_eq!(again.apply(&facts).unwrap_err(), ChangeError::Gone("binding"));
}

#[test]
fn binding_must_match_the_scope_be_unique_and_name_an_existing_resource() {
    let facts = facts();
    let gate = facts.policies.policies[0].id;
    let bind = |place| {
        let binding = BindingId(Uuid::from_u128(9));
        let change = Change::Bind { binding, policy: gate, version: 1, place, mode: Mode::Enforce };
        ChangeSet::from(change).apply(&facts)
    };
    assert!(matches!(bind(Place::Organization), Err(ChangeError::Field("organization", _))));
    assert!(matches!(bind(Place::Environment(PRODUCTION)), Err(ChangeError::Conflict(_))));
    let nowhere = Place::Environment(Uuid::from_u128(77).into());
    assert_eq!(bind(nowhere).unwrap_err(), ChangeError::Gone("environment"));
    assert!(bind(Place::Environment(STAGING)).is_ok());
}

#[test]
fn change_request_uses_the_narrowest_target_that_contains_all_targets() {
    let around = |targets: &[Target]| Target::enclosing(&targets.iter().copied().collect());
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    assert_eq!(around(&[TO_PRODUCTION]), TO_PRODUCTION);
    assert_eq!(around(&[cluster]), cluster);
    assert_eq!(around(&[TO_PRODUCTION, TO_STAGING]), Target { project: Some(API), ..Target::ORGANIZATION });
    assert_eq!(around(&[TO_PRODUCTION, cluster]), Target::ORGANIZATION);
    assert_eq!(around(&[]), Target::ORGANIZATION);
}

#[test]
fn planned_change_describes_the_edit_and_the_previous_state() {
    let facts = facts();
    let gate = &facts.policies.policies[0];
    let set = save_change(gate, |gate| gate.template.quorum.min_approvals = 1);
    let planned = &set.planned(&facts, noon())[0];
    assert_eq!(planned.headline(), "Save version 2 of Production Deploy Gate");
    assert_eq!((planned.fields[0].was.as_str(), planned.fields[0].is.as_str()), ("2", "1"));
    let Some(Change::Save { template, .. }) = set.with_current_versions(&facts).map(|before| before.changes[0].clone())
    else {
        panic!("expected a `Change::Save`");
    };
    assert_eq!(template, gate.template);
    let unbind = Change::Unbind { binding: facts.policies.bindings[0].id };
    let unbind = ChangeSet::from(unbind);
    assert_eq!(unbind.planned(&facts, noon())[0].headline(), "Unbind Production Deploy Gate from api / production");
    assert_eq!(unbind.with_current_versions(&facts), None);
}

#[test]
fn reevaluated_request_uses_the_newer_version_and_keeps_its_reviews() {
    let facts = org_facts([policy_needing(3)]);
    let request = open_request(&facts).review(ReviewInput::new(ANA, Verdict::Approve), &facts, noon()).unwrap().request;
    let gate = request.matched[0].policy.id;
    assert_eq!(request.newer_version(gate, &facts), None);
    let later = facts_after_save(&facts, |gate| gate.template.quorum.min_approvals = 2);
    assert_eq!(request.newer_version(gate, &later), Some(2));

    let outcome = request.reevaluate(&later, Actor::member(DI), noon()).unwrap();
    assert_eq!(outcome.events()[0].detail.kind(), EventKind::RequestReevaluated);
    let sentence = outcome.events()[0].detail.sentence();
    assert_eq!(sentence, "updated the policies of the request: version 2 of Gate applies");
    assert_eq!((outcome.request.matched[0].policy.version, outcome.request.reviews.len()), (2, 1));
    let done = outcome.request.review(ReviewInput::new(BO, Verdict::Approve), &later, noon()).unwrap();
    assert_eq!(done.request.state.name(), StateName::Approved);
}

#[test]
fn reevaluation_approves_if_the_new_version_is_satisfied_or_inapplicable() {
    let facts = org_facts([policy_needing(2)]);
    let request = open_request(&facts).review(ReviewInput::new(ANA, Verdict::Approve), &facts, noon()).unwrap().request;
    let weaker = facts_after_save(&facts, |gate| gate.template.quorum.min_approvals = 1);
    let outcome = request.clone().reevaluate(&weaker, Actor::member(DI), noon()).unwrap();
    assert_eq!(outcome.request.state.name(), StateName::Approved);

    let elsewhere = facts_after_save(&facts, |gate| {
        gate.template.conditions =
            Conditions { environments: BTreeSet::from(["staging".to_owned()]), ..Conditions::default() };
    });
    let outcome = request.reevaluate(&elsewhere, Actor::member(DI), noon()).unwrap();
    assert!(outcome.request.matched.is_empty());
    assert_eq!(outcome.request.state.name(), StateName::Approved);
    assert!(outcome.events()[0].detail.sentence().ends_with("Gate no longer applies"));
}

#[test]
fn reevaluation_needs_a_newer_version_permission_and_any_required_reason() {
    let facts = org_facts([policy_needing(2)]);
    let request = open_request(&facts);
    let by = |member| Actor::member(member);
    assert_eq!(request.clone().reevaluate(&facts, by(DI), noon()).unwrap_err(), Refusal::NothingNewer);
    let later = facts_after_save(&facts, |gate| gate.template.quorum.min_approvals = 1);
    let refused = request.clone().reevaluate(&later, by(EL), noon()).unwrap_err();
    assert!(matches!(refused, Refusal::MayNot(_)), "{refused:?}");
    let cancelled = request.clone().cancel(&later, by(EL), "", noon()).unwrap().request;
    assert_eq!(cancelled.reevaluate(&later, by(DI), noon()).unwrap_err(), Refusal::Closed(StateName::Cancelled));
    let expired = request.reevaluate(&later, by(DI), timestamp("2026-03-01T00:00:00Z")).unwrap_err();
    assert_eq!(expired, Refusal::Closed(StateName::Expired));

    let without_reason =
        Request::open(governance::request::RequestInput { reason: String::new(), ..request_input() }, &facts, noon());
    let needs_reason = facts_after_save(&facts, |gate| gate.template.conditions.require_reason = true);
    let refused = without_reason.unwrap().request.reevaluate(&needs_reason, by(DI), noon()).unwrap_err();
    assert!(matches!(refused, Refusal::Violations(_)), "{refused:?}");
}

#[test]
fn claim_of_a_change_detects_new_policies_at_any_affected_environment() {
    let mut facts = org_facts([custom_policy(1, |gate| gate.template.name = "Wide".into())]);
    let touches = BTreeSet::from([TO_STAGING, TO_PRODUCTION]);
    let input = governance::request::RequestInput {
        action: governance::Action::EnvironmentPolicyUpdate,
        target: Target { project: Some(API), ..Target::ORGANIZATION },
        touches,
        requester: DI,
        ..request_input()
    };
    let request = Request::open(input, &facts, noon()).unwrap().request;
    let request = request.review(ReviewInput::new(ANA, Verdict::Approve), &facts, noon()).unwrap().request;
    let new = policy(9, "Staging", Scope::Environment, approvals(1));
    bind(&mut facts, 9, &new, Place::Environment(STAGING), Mode::Enforce);
    let claim = Uuid::from_u128(1).into();
    let digest = request.digest;
    let decision = request.claim(&facts, Actor::System, claim, digest, noon()).unwrap();
    let Err(Refusal::Violations(violations)) = decision.answer else { panic!("expected a violation") };
    assert_eq!(violations[0].code, "policy-added");
}

#[test]
fn change_affects_the_resource_itself_if_it_has_no_environments() {
    let mut facts = facts_with([
        (policy(1, "Cluster gate", Scope::Cluster, approvals(1)), Place::Cluster(EU_1)),
        (policy(2, "Project gate", Scope::Project, approvals(1)), Place::Project(API)),
    ]);
    let resources = &facts.resources;
    facts.resources = Resources::new(resources.projects().cloned(), [], resources.clusters().cloned());
    let unbind = |place| {
        let binding = facts.policies.bindings.iter().find(|binding| binding.place == place).unwrap().id;
        ChangeSet::from(Change::Unbind { binding }).affected_targets(&facts)
    };
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    assert_eq!(unbind(Place::Cluster(EU_1)), BTreeSet::from([cluster]));
    let project = Target { project: Some(API), ..Target::ORGANIZATION };
    assert_eq!(unbind(Place::Project(API)), BTreeSet::from([project]));
}

#[test]
fn request_that_left_out_an_empty_cluster_covers_it_unless_it_has_a_further_guard() {
    let mut facts = facts_with([(policy(1, "Gate", Scope::Organization, approvals(1)), Place::Organization)]);
    let resources = &facts.resources;
    let unhosted = resources.environments().map(|one| governance::Environment { cluster: None, ..one.clone() });
    facts.resources = Resources::new(resources.projects().cloned(), unhosted, resources.clusters().cloned());
    let set = ChangeSet::from(Change::Unbind { binding: facts.policies.bindings[0].id });
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    let mut touches = set.affected_targets(&facts);
    assert!(touches.contains(&cluster));

    touches.retain(|target| target.environment.is_some());
    let (action, target) = (governance::Action::EnvironmentPolicyUpdate, Target::enclosing(&touches));
    let request = Request::open(
        governance::request::RequestInput {
            requester: governance::samples::DI,
            action,
            target,
            touches,
            ..request_input()
        },
        &facts,
        noon(),
    )
    .unwrap()
    .request;
    assert_eq!(set.obstacle(&request, &facts), None);
    let mut guard = policy(9, "Guard", Scope::Cluster, approvals(1));
    guard.template.actions = [action].into();
    bind(&mut facts, 9, &guard, Place::Cluster(EU_1), Mode::Enforce);
    assert_eq!(set.obstacle(&request, &facts).unwrap(), "it now also needs the approvals of Guard");
}

#[test]
fn binding_a_stale_policy_version_is_a_conflict() {
    let facts = facts_after_save(&facts(), |gate| gate.template.quorum.min_approvals = 1);
    let bind = |version| {
        let policy = facts.policies.policies[0].id;
        let binding = BindingId(Uuid::from_u128(9));
        let place = Place::Environment(STAGING);
        ChangeSet::from(Change::Bind { binding, policy, version, place, mode: Mode::Enforce }).apply(&facts)
    };
    let Err(ChangeError::Conflict(message)) = bind(1) else { panic!("expected a conflict") };
    assert!(message.contains("now has version 2"), "{message}");
    assert!(bind(2).is_ok());
}

/// Returns the resources with `change` applied to the production environment.
fn with_changed_production(facts: &Facts, change: impl Fn(&mut Environment)) -> Resources {
    let mut production = facts.resources.environment(PRODUCTION).unwrap().clone();
    change(&mut production);
    facts.resources.clone().with_environment(production)
}

#[test]
fn rename_or_move_reports_the_policies_a_protected_environment_would_lose() {
    let by_name = custom_policy(1, |gate| {
        gate.template.name = "By name".into();
        gate.template.conditions.environments.insert("production".into());
        gate.template.actions.insert(governance::Action::ReleaseDeploy);
    });
    let mut facts = org_facts([by_name]);
    let mut on_cluster = policy(5, "On the cluster", Scope::Cluster, approvals(1));
    on_cluster.template.actions.insert(governance::Action::ReleaseDeploy);
    bind(&mut facts, 5, &on_cluster, Place::Cluster(EU_1), Mode::Enforce);
    let lost = |facts: &Facts, after: &Resources| -> Vec<String> {
        facts.policies.coverage_losses(&facts.resources, after).into_iter().map(|loss| loss.policy).collect()
    };
    let renamed = with_changed_production(&facts, |production| production.name = "prod".into());
    let moved = with_changed_production(&facts, |production| production.cluster = None);
    assert_eq!(lost(&facts, &renamed), Vec::<String>::new(), "nothing protects changes of policies");

    let mut guard = policy(6, "Guard", Scope::Environment, approvals(1));
    guard.template.actions.insert(governance::Action::EnvironmentPolicyUpdate);
    bind(&mut facts, 6, &guard, Place::Environment(PRODUCTION), Mode::Enforce);
    assert_eq!(lost(&facts, &renamed), ["By name"]);
    assert_eq!(lost(&facts, &moved), ["On the cluster"]);
    assert_eq!(lost(&facts, &facts.resources), Vec::<String>::new());
}

#[test]
fn protected_policy_with_hours_but_no_zone_depends_on_the_org_time_zone() {
    let hours = |gate: &mut Policy| gate.template.conditions.hours = governance::policy::Hours::new(18, 9).ok();
    let facts = org_facts([custom_policy(1, hours)]);
    let needs_request = |facts: &Facts| {
        let (base, zone) = (facts.settings.timezone, governance::timing::zone::Tz::Asia__Tokyo);
        let set = ChangeSet::from(Change::Resource(governance::policy::ResourceChange::SetTimeZone { base, zone }));
        set.needs_request(&set.affected_targets(facts), facts)
    };
    assert!(needs_request(&facts));
    let own = org_facts([custom_policy(1, |gate| {
        hours(gate);
        gate.template.conditions.timezone = Some(governance::timing::zone::Tz::UTC);
    })]);
    assert!(!needs_request(&own));
}

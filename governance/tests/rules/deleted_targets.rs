//! Deleted targets in changes of policies, and what deleting a project acts on (docs/reference/rules.md, sections 3 and 12).

use crate::rules::fixtures::{approvals, bind, change_environments, freeze, matched_names, org_facts};
use governance::authoring::analysis::{ApprovalNeed, ProtectionAnalysis};
use governance::event::Actor;
use governance::gate::Gate;
use governance::ids::EnvironmentId;
use governance::organization::resources::Environment;
use governance::policy::{Change, ChangeSet};
use governance::samples::{API, DI, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, decide, facts_with, noon, policy};
use governance::{Action, Facts, Mode, Place, Policy, Resources, Scope, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

const TO_STAGING: Target = Target { environment: Some(STAGING), ..TO_PRODUCTION };
const TO_API: Target = Target { environment: None, ..TO_PRODUCTION };

/// Returns a policy for one action. Without `environments`, it has no conditions.
fn policy_for(number: u128, name: &str, action: Action, environments: &[&str]) -> Policy {
    let mut policy = policy(number, name, Scope::Organization, approvals(1));
    policy.template.actions = [action].into();
    policy.template.conditions.environments = environments.iter().map(|name| (*name).to_owned()).collect();
    policy
}

fn production_guard() -> Policy {
    policy_for(1, "Guard", Action::EnvironmentPolicyUpdate, &["production"])
}

/// Deletes `production`, and says that these previews were deleted, too.
fn delete_production(facts: &mut Facts, previews: u128) {
    let production = facts.resources.environment(PRODUCTION).unwrap().clone();
    change_environments(facts, |all| all.retain(|one| one.id != PRODUCTION));
    let preview = |number| Environment {
        id: EnvironmentId(Uuid::from_u128(1_000 + number)),
        name: format!("pr-{number}"),
        cluster: None,
        ..production.clone()
    };
    let deleted = (0..previews).map(preview).chain([production.clone()]);
    facts.resources = facts.resources.clone().with_deleted(Resources::new([], deleted, []));
}

fn affected_by_archiving(policy: &Policy, facts: &Facts) -> BTreeSet<Target> {
    ChangeSet::from(Change::Archive { policy: policy.id }).affected_targets(facts)
}

#[test]
fn one_deleted_target_counts_for_each_set_of_policies_that_protect_changes() {
    let to_preview = Target { environment: Some(EnvironmentId(Uuid::from_u128(1_000))), ..TO_API };
    let everywhere = policy_for(2, "Everywhere", Action::EnvironmentPolicyUpdate, &[]);
    for (mode, expected) in
        [(Mode::Observe, vec![TO_STAGING, TO_PRODUCTION]), (Mode::Enforce, vec![TO_STAGING, TO_PRODUCTION, to_preview])]
    {
        let mut facts = facts_with([(production_guard(), Place::Project(API))]);
        bind(&mut facts, 2, &everywhere, Place::Project(API), mode);
        delete_production(&mut facts, 50);
        assert_eq!(affected_by_archiving(&production_guard(), &facts), expected.into_iter().collect(), "{mode:?}");
    }
}

#[test]
fn a_deleted_target_counts_only_within_the_changed_binding() {
    let on_staging = policy_for(2, "Staging", Action::ReleaseDeploy, &[]);
    let on_cluster = policy_for(3, "Cluster", Action::ReleaseDeploy, &[]);
    let mut facts = org_facts([production_guard()]);
    bind(&mut facts, 2, &on_staging, Place::Environment(STAGING), Mode::Enforce);
    bind(&mut facts, 3, &on_cluster, Place::Cluster(EU_1), Mode::Enforce);
    delete_production(&mut facts, 0);
    assert_eq!(affected_by_archiving(&on_staging, &facts), [TO_STAGING].into());
    assert!(affected_by_archiving(&on_cluster, &facts).contains(&TO_PRODUCTION));
}

#[test]
fn hosting_staging_does_not_take_a_production_cluster_out_of_a_change() {
    let mut facts = org_facts([production_guard()]);
    change_environments(&mut facts, |all| {
        all.retain(|one| one.id == STAGING);
        all[0].cluster = Some(EU_1);
    });
    let to_cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    assert_eq!(affected_by_archiving(&production_guard(), &facts), [TO_STAGING, to_cluster].into());
}

#[test]
fn deleting_a_project_needs_the_policies_of_each_environment_that_it_has_or_had() {
    for (environments, place, applies) in [
        (&["production"][..], Place::Organization, true),
        (&["staging"], Place::Project(API), true),
        (&[], Place::Cluster(EU_1), true),
        (&[], Place::Environment(STAGING), true),
        (&["preview"], Place::Organization, false),
    ] {
        let mut facts = facts_with([(policy_for(1, "Keep", Action::ProjectDelete, environments), place)]);
        for _ in ["with production", "after its deletion"] {
            assert_eq!(!matched_names(&facts, Action::ProjectDelete, &TO_API).is_empty(), applies, "{place:?}");
            let need = ProtectionAnalysis::new(&facts, noon()).need(Action::ProjectDelete, TO_API);
            assert_eq!(need == ApprovalNeed::Always, applies, "{place:?}");
            if facts.resources.environment(PRODUCTION).is_some() {
                delete_production(&mut facts, 0);
            }
        }
    }
}

#[test]
fn deleting_a_project_needs_the_approvals_for_ending_its_enforced_bindings() {
    for (place, mode, is_guarded) in [
        (Place::Project(API), Mode::Enforce, true),
        (Place::Environment(PRODUCTION), Mode::Enforce, true),
        (Place::Environment(PRODUCTION), Mode::Observe, false),
        (Place::Environment(STAGING), Mode::Enforce, false),
        (Place::Cluster(EU_1), Mode::Enforce, false),
    ] {
        let mut facts = org_facts([production_guard()]);
        bind(&mut facts, 2, &policy_for(2, "Deploys", Action::ReleaseDeploy, &[]), place, mode);
        let expected = Vec::from_iter(is_guarded.then_some("Guard"));
        assert_eq!(matched_names(&facts, Action::ProjectDelete, &TO_API), expected, "{place:?} {mode:?}");
    }
}

#[test]
fn a_freeze_does_not_block_the_request_to_delete_a_project() {
    let mut facts = org_facts([policy_for(1, "Keep", Action::ProjectDelete, &["production"])]);
    freeze(&mut facts, PRODUCTION, "Incident");
    assert_eq!(decide(&facts, &Actor::member(DI), Action::ProjectDelete, &TO_API, "", noon()).gate, Gate::Pending);
}

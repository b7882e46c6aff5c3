//! Tests of which bindings match an action and a target (docs/reference/rules.md, section 3).

use crate::rules::fixtures::{
    approvals, bind, change_environments, custom_policy, matched_names, org_facts, policy_needing, timestamp,
};
use governance::evaluation::Rule;
use governance::event::Actor;
use governance::ids::{ClusterId, ProjectId, TemplateId};
use governance::policy::Conditions;
use governance::samples::{
    API, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, decide, facts_with, noon, policy, production_gate,
};
use governance::{Action, Gate, Mode, Place, Scope, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Returns facts with one policy at each level: organization, project, cluster and environment.
fn four_level_facts() -> governance::Facts {
    facts_with([
        (policy(1, "1 organization", Scope::Organization, approvals(1)), Place::Organization),
        (policy(2, "2 project", Scope::Project, approvals(1)), Place::Project(API)),
        (policy(3, "3 cluster", Scope::Cluster, approvals(1)), Place::Cluster(EU_1)),
        (policy(4, "4 environment", Scope::Environment, approvals(1)), Place::Environment(PRODUCTION)),
    ])
}

#[test]
fn target_matches_its_organization_project_cluster_and_environment() {
    let found = matched_names(&four_level_facts(), Action::ReleaseDeploy, &TO_PRODUCTION);
    assert_eq!(found, ["1 organization", "2 project", "3 cluster", "4 environment"]);
}

#[test]
fn environment_without_a_cluster_matches_no_cluster_binding() {
    let staging = Target { environment: Some(STAGING), ..TO_PRODUCTION };
    assert_eq!(matched_names(&four_level_facts(), Action::ReleaseDeploy, &staging), ["1 organization", "2 project"]);
}

#[test]
fn explicit_target_cluster_matches_like_a_hosting_cluster() {
    let staging_on_eu_1 = Target { environment: Some(STAGING), cluster: Some(EU_1), ..TO_PRODUCTION };
    let found = matched_names(&four_level_facts(), Action::ManifestApply, &staging_on_eu_1);
    assert!(found.iter().any(|name| name == "3 cluster"), "{found:?}");
}

#[test]
fn cluster_target_has_the_policies_of_its_environments_unless_it_names_one_of_them() {
    let all = ["1 organization", "2 project", "3 cluster", "4 environment"];
    let cluster = Target { cluster: Some(EU_1), ..Target::ORGANIZATION };
    assert_eq!(matched_names(&four_level_facts(), Action::ClusterSync, &cluster), all);

    let elsewhere = Target { project: Some(API), environment: Some(governance::samples::STAGING), cluster: Some(EU_1) };
    assert_eq!(matched_names(&four_level_facts(), Action::ClusterSync, &elsewhere), all);
}

#[test]
fn project_target_matches_only_project_and_organization_bindings() {
    let project = Target { project: Some(API), ..Target::ORGANIZATION };
    let rename = "project.rename".parse().unwrap();
    assert_eq!(matched_names(&four_level_facts(), rename, &project), ["1 organization", "2 project"]);
    assert_eq!(
        matched_names(&four_level_facts(), Action::BreakGlassInitiate, &Target::ORGANIZATION),
        ["1 organization"]
    );
}

#[test]
fn moved_environment_no_longer_matches_its_old_cluster() {
    let mut facts = four_level_facts();
    let us_1 = ClusterId(Uuid::from_u128(62));
    change_environments(&mut facts, |all| all.iter_mut().for_each(|environment| environment.cluster = Some(us_1)));
    let found = matched_names(&facts, Action::ReleaseDeploy, &TO_PRODUCTION);
    assert_eq!(found, ["1 organization", "2 project", "4 environment"]);
}

#[test]
fn binding_to_another_resource_does_not_match() {
    let elsewhere = [
        Place::Project(ProjectId(Uuid::from_u128(99))),
        Place::Cluster(ClusterId(Uuid::from_u128(99))),
        Place::Environment(STAGING),
    ];
    for place in elsewhere {
        let facts = facts_with([(policy(1, "Gate", place.scope(), approvals(1)), place)]);
        assert!(matched_names(&facts, Action::ReleaseDeploy, &TO_PRODUCTION).is_empty(), "{place:?}");
    }
}

#[test]
fn template_without_actions_protects_all_built_in_actions() {
    let facts = org_facts([policy_needing(1)]);
    for action in Action::BUILT_IN {
        assert_eq!(matched_names(&facts, action, &TO_PRODUCTION), ["Gate"], "{action}");
    }
}

#[test]
fn template_with_actions_protects_only_those_actions() {
    let named = custom_policy(1, |policy| policy.template.actions = BTreeSet::from([Action::RollbackExecute]));
    let facts = org_facts([named]);
    for action in Action::BUILT_IN {
        let applies = !matched_names(&facts, action, &TO_PRODUCTION).is_empty();
        assert_eq!(applies, action == Action::RollbackExecute, "{action}");
    }
}

#[test]
fn unbound_policy_does_not_require_approval() {
    let mut facts = org_facts([]);
    facts.policies.policies.push(policy_needing(1));
    let decision = decide(&facts, &Actor::System, Action::ReleaseDeploy, &TO_PRODUCTION, "", noon());
    assert_eq!(decision.gate, Gate::Allowed);
    assert_eq!(decision.findings.len(), 1, "it is told of all the same");
}

#[test]
fn binding_of_an_archived_template_does_not_match() {
    let mut facts = org_facts([policy_needing(1)]);
    facts.policies.policies.clear();
    assert!(matched_names(&facts, Action::ReleaseDeploy, &TO_PRODUCTION).is_empty());
}

#[test]
fn template_matched_by_two_bindings_is_one_match_that_lists_both() {
    let gate = production_gate();
    let mut facts = org_facts([]);
    bind(&mut facts, 8, &gate, Place::Environment(PRODUCTION), Mode::Enforce);
    bind(&mut facts, 9, &gate, Place::Organization, Mode::Observe);
    bind(&mut facts, 7, &gate, Place::Environment(STAGING), Mode::Enforce);
    let decision = decide(&facts, &Actor::System, Action::ReleaseDeploy, &TO_PRODUCTION, "", noon());
    let [matched] = decision.matched.as_slice() else { panic!("{:?}", decision.matched) };
    let places: Vec<_> = matched.bindings.iter().map(|binding| binding.place).collect();
    assert_eq!(places, [Place::Organization, Place::Environment(PRODUCTION)], "widest first, none from elsewhere");
    assert!(matched.enforced(), "the binding that only observes does not weaken the one that enforces");
}

#[test]
fn two_templates_with_the_same_name_are_separate_policies() {
    let facts = org_facts([
        policy(1, "Gate", Scope::Organization, approvals(1)),
        policy(2, "Gate", Scope::Organization, approvals(2)),
    ]);
    assert_eq!(matched_names(&facts, Action::ReleaseDeploy, &TO_PRODUCTION), ["Gate", "Gate"]);
}

#[test]
fn finding_explains_why_a_policy_applies_or_not() {
    let only_prod = |policy: &mut governance::Policy| {
        policy.template.conditions =
            Conditions { environments: BTreeSet::from(["production".to_owned()]), ..Conditions::default() };
        policy.template.actions = BTreeSet::from([Action::ReleaseDeploy]);
    };
    let facts = org_facts([custom_policy(1, only_prod)]);
    let explain = |action, target: &Target| {
        let decision = decide(&facts, &Actor::System, action, target, "", timestamp("2026-01-07T12:00:00Z"));
        let finding = decision.findings.into_iter().next().unwrap();
        assert_eq!(finding.rule, Rule::Policy);
        let reasons: Vec<_> = finding.because.into_iter().map(|reason| (reason.rule, reason.holds)).collect();
        (finding.description, reasons)
    };
    let staging = Target { environment: Some(STAGING), ..TO_PRODUCTION };
    let (applies, does_not_apply) = ("Gate applies".to_owned(), "Gate doesn't apply".to_owned());
    let all = |protects, environments| {
        vec![(Rule::Bound, true), (Rule::Protects, protects), (Rule::Environments, environments)]
    };
    assert_eq!(explain(Action::ReleaseDeploy, &TO_PRODUCTION), (applies, all(true, true)));
    assert_eq!(explain(Action::ReleaseDeploy, &staging), (does_not_apply.clone(), all(true, false)));
    assert_eq!(explain(Action::RollbackExecute, &staging), (does_not_apply, all(false, false)));
}

#[test]
fn finding_lists_the_bindings_and_marks_those_in_observe_mode() {
    let mut facts = org_facts([policy_needing(1)]);
    let gate = facts.policies.policy(TemplateId(Uuid::from_u128(101))).unwrap().clone();
    bind(&mut facts, 9, &gate, Place::Environment(PRODUCTION), Mode::Observe);
    let decision = decide(&facts, &Actor::System, Action::ReleaseDeploy, &TO_PRODUCTION, "", noon());
    let bound = &decision.findings[0].because[0];
    assert_eq!(
        bound.description,
        "bound to the organization (organization) and api / production (environment, test mode)"
    );
}

//! The advice to archive a policy, and the rating of changes, where restricted access chooses the approvers.

use governance::authoring::analysis::{Change, PolicyFlaw, compare, findings};
use governance::organization::grants::{Resource, ResourceAccess};
use governance::policy::{self, Approvers, ChangeSet, Quorum};
use governance::reporting::evidence::Evidence;
use governance::samples::{API, MEMBER, PRODUCTION, SECURITY, SRE, STAGING, facts_with, noon};
use governance::{Action, Facts, Place, Policy, Scope};

fn deployment_policy(number: u128, name: &str, scope: Scope, min_approvals: u32) -> Policy {
    let mut policy = governance::samples::policy(number, name, scope, Quorum { min_approvals, ..Quorum::default() });
    policy.template.actions = [Action::ReleaseDeploy].into();
    policy
}

fn every_member() -> Option<Approvers> {
    Some(Approvers { org_roles: [MEMBER].into(), ..Approvers::default() })
}

/// Requires two people, with one from the project's team.
fn production_and_owning_team() -> (Facts, Policy) {
    let mut production = deployment_policy(1, "Production", Scope::Organization, 2);
    production.template.approvers = every_member();
    let owning_team = deployment_policy(2, "Owning team", Scope::Organization, 1);
    (facts_with([(production, Place::Organization), (owning_team.clone(), Place::Organization)]), owning_team)
}

fn restricted_to_sre(facts: Facts) -> Facts {
    Facts { roster: facts.roster.with_access([(Resource::Project(API), ResourceAccess::for_team(SRE))]), ..facts }
}

fn archiving_loses_protection(policy: &Policy, facts: &Facts) -> bool {
    let applied = ChangeSet::from(policy::Change::Archive { policy: policy.id }).apply(facts).unwrap();
    Evidence::for_changes(&applied, facts, noon()).iter().any(Evidence::loses_protection)
}

#[test]
fn policy_of_the_owning_team_is_redundant_only_while_the_project_is_open() {
    let (open, owning_team) = production_and_owning_team();
    let found = Vec::from_iter(findings(&open, noon()).into_iter().map(|finding| (finding.code, finding.policy.name)));
    assert_eq!(found, [(PolicyFlaw::Shadowed, "Owning team".to_owned())]);
    assert!(!archiving_loses_protection(&owning_team, &open));

    let restricted = restricted_to_sre(open);
    assert_eq!(findings(&restricted, noon()), []);
    assert!(archiving_loses_protection(&owning_team, &restricted));
}

#[test]
fn asking_the_owning_team_first_needs_no_attention() {
    let (mut open, _) = production_and_owning_team();
    for policy in &mut open.policies.policies {
        policy.template.stage = Some(if policy.template.approvers.is_none() { 1 } else { 2 });
    }
    assert_eq!(findings(&open, noon())[0].code, PolicyFlaw::SeveralStages);
    assert_eq!(findings(&restricted_to_sre(open), noon()), []);
}

#[test]
fn version_that_lets_outsiders_approve_is_weaker() {
    let (open, owning_team) = production_and_owning_team();
    let restricted = restricted_to_sre(open.clone());
    let old = &owning_team.template;
    let mut with_security = old.clone();
    with_security.quorum.required_team_ids = [SECURITY].into();
    let compared = |facts: &Facts| compare(old, &with_security, &[Place::Organization], facts, noon());

    assert_eq!(compared(&open).change(), Change::Stronger);
    assert_eq!(compared(&restricted).change(), Change::Both);
    let example = compared(&restricted).weaker.unwrap();
    assert_eq!(example.target.project, Some(API));
    assert!(example.description.contains("Di approves"), "{}", example.description);
}

#[test]
fn duplicate_is_archived_only_if_the_other_policy_applies_there() {
    let advice = |place| {
        let first = deployment_policy(1, "A", Scope::Environment, 1);
        let second = deployment_policy(2, "B", Scope::Environment, 1);
        let facts = facts_with([(first, Place::Environment(place)), (second, Place::Environment(PRODUCTION))]);
        findings(&facts, noon()).remove(0).advice
    };
    assert_eq!(advice(PRODUCTION), "Use A instead, and archive this one.");
    assert_eq!(advice(STAGING), "Enforce A wherever this one applies. You then need only one of them.");
}

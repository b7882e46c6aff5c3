//! Tests of environment and cluster labels, and of policies that require them (docs/reference/rules.md, sections 4 and 12).

use crate::rules::fixtures::{custom_policy, deactivate, matched_names, org_facts};
use governance::authoring::analysis::{Change, PolicyFlaw, compare, findings};
use governance::authoring::impact::{LockoutAudience, lockout};
use governance::authoring::replay::{Difference, PastRequest, Replay};
use governance::event::Actor;
use governance::organization::action::Actions;
use governance::organization::labels::Labels;
use governance::payloads::danger::Assessment;
use governance::policy::{RECOVERY_ACTIONS, RequiredLabels};
use governance::samples::{
    ANA, API, BO, CY, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, decide, facts_with, noon, policy, request_input,
    roster,
};
use governance::timing::zone::Tz;
use governance::{Action, Facts, Place, Policy, Request, Resources, Scope, Target};
use serde_json::{Value, json};

const TO_STAGING: Target = Target { project: Some(API), environment: Some(STAGING), cluster: None };
const TO_EU_1: Target = Target { project: None, environment: None, cluster: Some(EU_1) };

fn required_labels(labels: Value) -> RequiredLabels {
    serde_json::from_value(labels).unwrap()
}

/// Returns an organization-scoped policy for targets that have these labels.
fn label_policy(labels: Value) -> Policy {
    custom_policy(1, |gate| gate.template.conditions.labels = required_labels(labels))
}

fn critical_tier_policy() -> Policy {
    label_policy(json!({ "tier": ["critical"] }))
}

fn relabel_resources(resources: &Resources, place: Place, labels: &[(&str, &str)]) -> Resources {
    let labels: Labels = labels.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
    resources.clone().with_labels(place, labels)
}

fn relabel_facts(mut facts: Facts, place: Place, labels: &[(&str, &str)]) -> Facts {
    facts.resources = relabel_resources(&facts.resources, place, labels);
    facts
}

#[test]
fn environment_inherits_its_cluster_labels_unless_it_overrides_them() {
    let staging_on_eu_1 = Target { cluster: Some(EU_1), ..TO_STAGING };
    for (of_cluster, of_production, target, applies) in [
        ("", "", TO_PRODUCTION, false),
        ("critical", "", TO_PRODUCTION, true),
        ("critical", "standard", TO_PRODUCTION, false),
        ("standard", "CRITICAL", TO_PRODUCTION, true),
        ("critical", "", TO_EU_1, true),
        ("critical", "", TO_STAGING, false),
        ("critical", "", staging_on_eu_1, true),
        ("critical", "", Target::ORGANIZATION, false),
    ] {
        let mut facts = org_facts([critical_tier_policy()]);
        for (place, value) in [(Place::Cluster(EU_1), of_cluster), (Place::Environment(PRODUCTION), of_production)] {
            if !value.is_empty() {
                facts = relabel_facts(facts, place, &[("Tier", value)]);
            }
        }
        let found = !matched_names(&facts, Action::ManifestApply, &target).is_empty();
        assert_eq!(found, applies, "cluster {of_cluster:?}, production {of_production:?}, {target:?}");
    }
}

#[test]
fn finding_names_the_missing_label() {
    let facts =
        relabel_facts(org_facts([critical_tier_policy()]), Place::Environment(PRODUCTION), &[("tier", "standard")]);
    let message = |target: &Target| {
        let decision = decide(&facts, &Actor::System, Action::ManifestApply, target, "because", noon());
        let missing = decision.findings[0].because.iter().find(|finding| !finding.holds).unwrap();
        missing.description.clone()
    };
    assert_eq!(message(&TO_PRODUCTION), "needs label tier: critical; this environment has tier: standard");
    assert_eq!(message(&TO_EU_1), "needs label tier: critical; this cluster has no label tier");
}

#[test]
fn label_conditions_appear_in_the_policy_sentence() {
    let template = label_policy(json!({ "tier": ["critical", "high"], "team": ["payments"] })).template;
    let expected = "where team is payments and tier is critical or high";
    assert_eq!(template.conditions.sentence(Tz::UTC), expected);
    let sentence = template.sentence(&roster(), &Actions::default(), Tz::UTC);
    assert!(sentence.starts_with(&format!("Every action {expected} needs 1 approval")), "{sentence}");
}

#[test]
fn label_change_reports_protected_targets_that_would_lose_a_policy() {
    let cluster = Place::Cluster(EU_1);
    let production = Place::Environment(PRODUCTION);
    let guarded = relabel_facts(org_facts([critical_tier_policy()]), cluster, &[("tier", "critical")]);
    let lost = |facts: &Facts, after: &Resources| -> Vec<String> {
        facts.policies.coverage_losses(&facts.resources, after).into_iter().map(|loss| loss.target).collect()
    };
    let before = &guarded.resources;
    assert_eq!(lost(&guarded, &relabel_resources(before, production, &[("tier", "standard")])), ["api / production"]);
    assert!(lost(&guarded, &relabel_resources(before, cluster, &[])).contains(&"api / production".to_owned()));
    let mut moved = before.environment(PRODUCTION).unwrap().clone();
    moved.cluster = None;
    assert_eq!(lost(&guarded, &before.clone().with_environment(moved)), ["api / production"]);
    // Labels can change if the policy still matches, or if the policy doesn't use them.
    assert!(
        lost(&guarded, &relabel_resources(before, production, &[("tier", "Critical"), ("team", "data")])).is_empty()
    );

    let mut free = guarded.clone();
    free.policies.policies[0].template.except_actions = RECOVERY_ACTIONS.into();
    assert!(lost(&free, &relabel_resources(before, cluster, &[])).is_empty(), "nothing protects changes of policies");
}

#[test]
fn environment_without_a_cluster_is_protected_on_every_possible_cluster() {
    let both = label_policy(json!({ "tier": ["critical"], "team": ["payments"] }));
    let staging = Place::Environment(STAGING);
    let facts = relabel_facts(org_facts([both]), Place::Cluster(EU_1), &[("tier", "critical")]);
    let facts = relabel_facts(facts, staging, &[("team", "payments")]);
    let lost = facts.policies.coverage_losses(&facts.resources, &relabel_resources(&facts.resources, staging, &[]));
    assert_eq!(lost.iter().map(|loss| loss.target.as_str()).collect::<Vec<_>>(), ["api / staging on eu-1"]);
}

#[test]
fn label_that_no_resource_has_is_reported() {
    let found = |facts: &Facts| -> Vec<(PolicyFlaw, String, String)> {
        let found = findings(facts, noon()).into_iter();
        found.map(|finding| (finding.code, finding.description, finding.advice)).collect()
    };
    let facts = org_facts([critical_tier_policy()]);
    let message = "No environment and no cluster has the label tier: critical, so the policy applies to nothing yet.";
    let advice = "Add the label where the policy should apply, or change its conditions.";
    assert_eq!(found(&facts), [(PolicyFlaw::UnknownLabel, message.to_owned(), advice.to_owned())]);
    let misspelled = relabel_facts(facts.clone(), Place::Cluster(EU_1), &[("teir", "critical")]);
    assert_eq!(found(&misspelled)[0].2, "Did you mean teir: critical?");
    let known = relabel_facts(facts, Place::Cluster(EU_1), &[("Tier", "Critical")]);
    assert_eq!(found(&known), []);
}

#[test]
fn policy_is_never_active_if_no_bound_resource_has_its_labels() {
    let mut narrow = policy(1, "Gate", Scope::Environment, critical_tier_policy().template.quorum);
    narrow.template.conditions = critical_tier_policy().template.conditions;
    let facts = facts_with([(narrow, Place::Environment(STAGING))]);
    let facts = relabel_facts(facts, Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let found = findings(&facts, noon());
    assert_eq!(found.iter().map(|finding| finding.code).collect::<Vec<_>>(), [PolicyFlaw::NeverActive]);
    let message = "No request at api / staging is for an environment or a cluster labelled tier: critical, so it never \
                applies there.";
    assert_eq!(found[0].description, message);
}

#[test]
fn label_policy_is_not_shadowed_by_one_covering_only_its_current_matches() {
    let mut production = custom_policy(1, |gate| gate.template.name = "Production".into());
    production.id = policy(2, "", Scope::Organization, production.template.quorum.clone()).id;
    production.template.conditions.environments.insert("production".into());
    let shadowed = |production: &Policy| {
        let facts = org_facts([critical_tier_policy(), production.clone()]);
        let facts = relabel_facts(facts, Place::Environment(PRODUCTION), &[("tier", "critical")]);
        findings(&facts, noon()).iter().any(|finding| finding.code == PolicyFlaw::Shadowed)
    };
    assert!(!shadowed(&production));
    production.template.conditions.environments.clear();
    assert!(shadowed(&production), "this one covers everything, whatever its labels");
}

#[test]
fn adding_a_label_condition_is_weaker_even_if_all_resources_match_now() {
    let old = custom_policy(1, |gate| gate.template.actions = [Action::ReleaseDeploy].into());
    let mut new = old.clone();
    new.template.conditions = critical_tier_policy().template.conditions;
    let facts = relabel_facts(org_facts([]), Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let facts = relabel_facts(facts, Place::Environment(STAGING), &[("tier", "critical")]);
    let compared = |place| compare(&old.template, &new.template, &[place], &facts, noon());
    let found = compared(Place::Organization);
    assert_eq!(found.change(), Change::Weaker);
    let message = found.weaker.unwrap().description;
    assert!(
        message.contains("on any project / any environment (no tier): the old version needs 1 approval"),
        "{message}"
    );
    assert_eq!(compared(Place::Environment(PRODUCTION)).change(), Change::Same);
    let unlabelled = org_facts([]);
    let found = compare(&old.template, &new.template, &[Place::Organization], &unlabelled, noon());
    assert!(found.weaker.unwrap().description.contains("on api / staging (no tier)"));
}

#[test]
fn replay_and_lockout_consider_only_resources_with_the_labels() {
    let unlabelled = org_facts([]);
    let facts = relabel_facts(unlabelled.clone(), Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let request = Request::open(request_input(), &unlabelled, noon()).unwrap().request;
    let past = PastRequest {
        id: request.id,
        action: request.action,
        target: request.target,
        touches: request.touches.clone(),
        is_at_gate: false,
        requester: request.requester,
        opened_at: request.opened_at,
        gated: false,
        then: None,
    };
    let difference = |facts: &Facts| {
        Replay::new(&critical_tier_policy(), &[Place::Organization], facts).add_request(&past, Assessment::NOT_READ)
    };
    assert_eq!((difference(&unlabelled), difference(&facts)), (None, Some(Difference::NewlyGated)));

    // Di is the only active member, and can't approve their own requests.
    let stuck = |mut facts: Facts| {
        [ANA, BO, CY, EL].into_iter().for_each(|id| deactivate(&mut facts, id));
        !lockout(&facts, &org_facts([critical_tier_policy()]).policies, LockoutAudience::Person, noon()).is_empty()
    };
    assert!(!stuck(unlabelled) && stuck(facts));
}

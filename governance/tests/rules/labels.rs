//! Tests of environment and cluster labels, and of policies that require them (docs/rules.md, sections 4 and 12).

use crate::cast::{deactivate, everywhere, matched, needs_with};
use governance::action::Actions;
use governance::analysis::{Change, PolicyFlaw, compare, findings};
use governance::event::Actor;
use governance::gate::decide;
use governance::impact::{Reader, lockout};
use governance::labels::Labels;
use governance::policy::{RequiredLabels, WAYS_OUT};
use governance::replay::{Difference, Past, Replay};
use governance::samples::{
    ANA, API, BO, CY, EL, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, facts_with, noon, policy, request_input, roster,
};
use governance::zone::Tz;
use governance::{Action, Directory, Facts, Place, Policy, Request, Scope, Target};
use serde_json::{Value, json};

const TO_STAGING: Target = Target { project: Some(API), environment: Some(STAGING), cluster: None };
const TO_EU_1: Target = Target { project: None, environment: None, cluster: Some(EU_1) };

fn required(labels: Value) -> RequiredLabels {
    serde_json::from_value(labels).unwrap()
}

/// Returns an organization-scoped policy for targets that have these labels.
fn gate(labels: Value) -> Policy {
    needs_with(1, |gate| gate.template.conditions.labels = required(labels))
}

fn critical() -> Policy {
    gate(json!({ "tier": ["critical"] }))
}

/// Returns the directory with the labels of `place` replaced by `labels`.
fn with(directory: &Directory, place: Place, labels: &[(&str, &str)]) -> Directory {
    let labels: Labels = labels.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
    directory.clone().with_labels(place, labels)
}

/// Returns the facts with the labels of `place` replaced by `labels`.
fn labelled(mut facts: Facts, place: Place, labels: &[(&str, &str)]) -> Facts {
    facts.directory = with(&facts.directory, place, labels);
    facts
}

#[test]
fn an_environment_has_the_labels_of_its_cluster_unless_it_sets_them_itself() {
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
        let mut facts = everywhere([critical()]);
        for (place, value) in [(Place::Cluster(EU_1), of_cluster), (Place::Environment(PRODUCTION), of_production)] {
            if !value.is_empty() {
                facts = labelled(facts, place, &[("Tier", value)]);
            }
        }
        let found = !matched(&facts, Action::ManifestApply, &target).is_empty();
        assert_eq!(found, applies, "cluster {of_cluster:?}, production {of_production:?}, {target:?}");
    }
}

#[test]
fn a_policy_says_which_label_is_missing() {
    let facts = labelled(everywhere([critical()]), Place::Environment(PRODUCTION), &[("tier", "standard")]);
    let says = |target: &Target| {
        let decision = decide(&facts, &Actor::System, Action::ManifestApply, target, "because", noon());
        let missing = decision.findings[0].because.iter().find(|finding| !finding.holds).unwrap();
        missing.says.clone()
    };
    assert_eq!(says(&TO_PRODUCTION), "needs label tier: critical; this environment has tier: standard");
    assert_eq!(says(&TO_EU_1), "needs label tier: critical; this cluster has no label tier");
}

#[test]
fn labels_are_told_in_sentences() {
    let template = gate(json!({ "tier": ["critical", "high"], "team": ["payments"] })).template;
    let says = "where team is payments and tier is critical or high";
    assert_eq!(template.conditions.sentence(Tz::UTC), says);
    let sentence = template.sentence(&roster(), &Actions::default(), Tz::UTC);
    assert!(sentence.starts_with(&format!("Every action {says} needs 1 approval")), "{sentence}");
}

#[test]
fn no_change_of_labels_takes_anything_guarded_out_of_a_policy() {
    let cluster = Place::Cluster(EU_1);
    let production = Place::Environment(PRODUCTION);
    let guarded = labelled(everywhere([critical()]), cluster, &[("tier", "critical")]);
    let lost = |facts: &Facts, after: &Directory| -> Vec<String> {
        facts.policies.lost(&facts.directory, after).into_iter().map(|loss| loss.target).collect()
    };
    let before = &guarded.directory;
    assert_eq!(lost(&guarded, &with(before, production, &[("tier", "standard")])), ["api / production"]);
    assert!(lost(&guarded, &with(before, cluster, &[])).contains(&"api / production".to_owned()));
    let mut moved = before.environment(PRODUCTION).unwrap().clone();
    moved.cluster = None;
    assert_eq!(lost(&guarded, &before.clone().with_environment(moved)), ["api / production"]);
    // Labels can change if the policy still matches, or if the policy doesn't use them.
    assert!(lost(&guarded, &with(before, production, &[("tier", "Critical"), ("team", "data")])).is_empty());

    let mut free = guarded.clone();
    free.policies.policies[0].template.except_actions = WAYS_OUT.into();
    assert!(lost(&free, &with(before, cluster, &[])).is_empty(), "nothing protects changes of policies");
}

#[test]
fn an_environment_without_a_cluster_is_guarded_on_each_that_it_can_be_aimed_at() {
    let both = gate(json!({ "tier": ["critical"], "team": ["payments"] }));
    let staging = Place::Environment(STAGING);
    let facts = labelled(everywhere([both]), Place::Cluster(EU_1), &[("tier", "critical")]);
    let facts = labelled(facts, staging, &[("team", "payments")]);
    let lost = facts.policies.lost(&facts.directory, &with(&facts.directory, staging, &[]));
    assert_eq!(lost.iter().map(|loss| loss.target.as_str()).collect::<Vec<_>>(), ["api / staging on eu-1"]);
}

#[test]
fn a_label_that_nothing_has_is_told() {
    let found = |facts: &Facts| -> Vec<(PolicyFlaw, String, String)> {
        let found = findings(facts, noon()).into_iter();
        found.map(|finding| (finding.code, finding.says, finding.advice)).collect()
    };
    let facts = everywhere([critical()]);
    let says = "No environment and no cluster has the label tier: critical, so the policy applies to nothing yet.";
    let advice = "Add the label where the policy should apply, or change its conditions.";
    assert_eq!(found(&facts), [(PolicyFlaw::UnknownLabel, says.to_owned(), advice.to_owned())]);
    let misspelled = labelled(facts.clone(), Place::Cluster(EU_1), &[("teir", "critical")]);
    assert_eq!(found(&misspelled)[0].2, "Did you mean teir: critical?");
    let known = labelled(facts, Place::Cluster(EU_1), &[("Tier", "Critical")]);
    assert_eq!(found(&known), []);
}

#[test]
fn a_policy_whose_labels_nothing_has_where_it_is_bound_is_never_active() {
    let mut narrow = policy(1, "Gate", Scope::Environment, critical().template.quorum);
    narrow.template.conditions = critical().template.conditions;
    let facts = facts_with([(narrow, Place::Environment(STAGING))]);
    let facts = labelled(facts, Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let found = findings(&facts, noon());
    assert_eq!(found.iter().map(|finding| finding.code).collect::<Vec<_>>(), [PolicyFlaw::NeverActive]);
    let says = "No request at api / staging is for an environment or a cluster labelled tier: critical, so it never \
                applies there.";
    assert_eq!(found[0].says, says);
}

#[test]
fn a_policy_for_labels_is_needed_although_another_covers_all_that_has_them_now() {
    let mut production = needs_with(1, |gate| gate.template.name = "Production".into());
    production.id = policy(2, "", Scope::Organization, production.template.quorum.clone()).id;
    production.template.conditions.environments.insert("production".into());
    let shadowed = |production: &Policy| {
        let facts = everywhere([critical(), production.clone()]);
        let facts = labelled(facts, Place::Environment(PRODUCTION), &[("tier", "critical")]);
        findings(&facts, noon()).iter().any(|finding| finding.code == PolicyFlaw::Shadowed)
    };
    assert!(!shadowed(&production));
    production.template.conditions.environments.clear();
    assert!(shadowed(&production), "this one covers everything, whatever its labels");
}

#[test]
fn asking_for_a_label_is_weaker_even_if_everything_has_it_now() {
    let old = needs_with(1, |gate| gate.template.actions = [Action::ReleaseDeploy].into());
    let mut new = old.clone();
    new.template.conditions = critical().template.conditions;
    let facts = labelled(everywhere([]), Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let facts = labelled(facts, Place::Environment(STAGING), &[("tier", "critical")]);
    let compared = |place| compare(&old.template, &new.template, &[place], &facts, noon());
    let found = compared(Place::Organization);
    assert_eq!(found.change(), Change::Weaker);
    let says = found.weaker.unwrap().says;
    assert!(says.contains("on any project / any environment (no tier): the old version needs 1 approval"), "{says}");
    assert_eq!(compared(Place::Environment(PRODUCTION)).change(), Change::Same);
    let unlabelled = everywhere([]);
    let found = compare(&old.template, &new.template, &[Place::Organization], &unlabelled, noon());
    assert!(found.weaker.unwrap().says.contains("on api / staging (no tier)"));
}

#[test]
fn only_what_has_the_labels_counts_in_a_replay_and_can_lock_anyone_out() {
    let unlabelled = everywhere([]);
    let facts = labelled(unlabelled.clone(), Place::Environment(PRODUCTION), &[("tier", "critical")]);
    let request = Request::open(request_input(), &unlabelled, noon()).unwrap().request;
    let past = Past {
        id: request.id,
        action: request.action,
        target: request.target,
        touches: request.touches.clone(),
        requester: request.requester,
        opened_at: request.opened_at,
        gated: false,
        then: None,
    };
    let difference = |facts: &Facts| Replay::new(&critical(), &[Place::Organization], facts).see(&past);
    assert_eq!((difference(&unlabelled), difference(&facts)), (None, Some(Difference::NewlyGated)));

    // Di is the only active member, and can't approve their own requests.
    let stuck = |mut facts: Facts| {
        [ANA, BO, CY, EL].into_iter().for_each(|id| deactivate(&mut facts, id));
        !lockout(&facts, &everywhere([critical()]).policies, Reader::Person, noon()).is_empty()
    };
    assert!(!stuck(unlabelled) && stuck(facts));
}

//! Reference implementation of binding resolution and the gate (docs/reference/rules.md, sections 3 and 6).

use governance::ids::TemplateId;
use governance::policy::Conditions;
use governance::{Action, Facts, Gate, Mode, Place, Target, Timestamp};
use std::collections::BTreeMap;

/// Returns the organization and each project, cluster and environment whose bindings apply to the target.
pub fn places(target: &Target, facts: &Facts) -> Vec<Place> {
    let mut places = vec![Place::Organization];
    places.extend(target.project.map(Place::Project));
    places.extend(target.environment.map(Place::Environment));
    if let Some(named) = target.cluster {
        places.push(Place::Cluster(named));
    } else if let Some(environment) = target.environment {
        let hosting = facts.resources.environments().find(|e| e.id == environment).and_then(|e| e.cluster);
        places.extend(hosting.map(Place::Cluster));
    }
    places
}

/// Returns the environment name that conditions are compared with.
fn environment_name(target: &Target, facts: &Facts) -> Option<String> {
    if let Some(id) = target.environment {
        return facts.resources.environments().find(|e| e.id == id).map(|e| e.name.clone());
    }
    let cluster = target.cluster?;
    facts.resources.clusters().find(|c| c.id == cluster)?.environment.clone()
}

/// Returns whether the target has every required label. An environment's label overrides its cluster's.
fn has_required_labels(conditions: &Conditions, target: &Target, facts: &Facts) -> bool {
    let value_at = |place: Place, label_key: &str| {
        let mut labels = facts.resources.labels(place).iter();
        labels.find(|(key, _)| key.eq_ignore_ascii_case(label_key)).map(|(_, value)| value.as_str())
    };
    let cluster = places(target, facts).into_iter().find(|place| matches!(place, Place::Cluster(_)));
    conditions.labels.iter().all(|(key, values)| {
        let own = target.environment.and_then(|id| value_at(Place::Environment(id), key));
        let value = own.or_else(|| cluster.and_then(|cluster| value_at(cluster, key)));
        value.is_some_and(|value| values.iter().any(|accepted| accepted.eq_ignore_ascii_case(value)))
    })
}

/// Returns the environments of the cluster that an action names, unless it names one of them.
pub fn hosted_targets(facts: &Facts, action: Action, target: &Target) -> Vec<Target> {
    let is_for_clusters =
        facts.resources.actions().definition_or_placeholder(action).targets.contains(&governance::Scope::Cluster);
    let is_hosted = |one: &&governance::Environment| target.cluster.is_some() && one.cluster == target.cluster;
    let hosted = Vec::from_iter(facts.resources.environments().filter(is_hosted));
    let is_narrowed = hosted.iter().any(|one| Some(one.id) == target.environment);
    if !is_for_clusters || is_narrowed || action == Action::EnvironmentPolicyUpdate {
        return Vec::new();
    }
    hosted.into_iter().map(|one| Target { cluster: target.cluster, ..Target::for_environment(one) }).collect()
}

/// Returns the matching policies, each with the strictest mode among its bindings.
pub fn matched(facts: &Facts, action: Action, target: &Target, at: Timestamp) -> BTreeMap<TemplateId, Mode> {
    let mut found = matched_at(facts, action, target, at);
    for (id, mode) in hosted_targets(facts, action, target).iter().flat_map(|one| matched_at(facts, action, one, at)) {
        if found.get(&id) != Some(&Mode::Enforce) {
            found.insert(id, mode);
        }
    }
    found
}

fn matched_at(facts: &Facts, action: Action, target: &Target, at: Timestamp) -> BTreeMap<TemplateId, Mode> {
    let environment = environment_name(target, facts);
    let names = [environment.as_deref(), target.environment.and_then(|id| facts.resources.counts_as(id))];
    let mut found: BTreeMap<TemplateId, Mode> = BTreeMap::new();
    for place in places(target, facts) {
        for binding in facts.policies.bindings.iter().filter(|binding| binding.place == place) {
            let Some(policy) = facts.policies.policies.iter().find(|policy| policy.id == binding.policy) else {
                continue;
            };
            let template = &policy.template;
            let protects = match template.actions.len() {
                0 => template.except_actions.iter().all(|left_out| *left_out != action),
                _ => template.actions.iter().any(|named| *named == action),
            };
            let zone = template.conditions.timezone.unwrap_or(facts.settings.timezone);
            let labelled = has_required_labels(&template.conditions, target, facts);
            if protects
                && labelled
                && names.iter().any(|name| super::conditions_hold(&template.conditions, at, *name, zone))
            {
                let enforced = binding.mode == Mode::Enforce || found.get(&policy.id) == Some(&Mode::Enforce);
                found.insert(policy.id, if enforced { Mode::Enforce } else { Mode::Observe });
            }
        }
    }
    found
}

const CLUSTER_ACTIONS: [&str; 8] = [
    "cluster.sync",
    "cluster.rollback",
    "cluster.restart",
    "cluster.scale",
    "manifest.apply",
    "command.execute",
    "resource.delete",
    "token.issue",
];

/// Returns the gate's decision and the number of violations.
pub fn gate(facts: &Facts, action: Action, target: &Target, reason: &str, at: Timestamp) -> (Gate, usize) {
    let matched = matched(facts, action, target, at);
    let enforced = || matched.iter().filter(|(_, mode)| **mode == Mode::Enforce).map(|(id, _)| *id);
    let wants_reason = |id: TemplateId| facts.policies.policy(id).unwrap().template.conditions.require_reason;
    let mut violations = 0;
    if reason.chars().all(char::is_whitespace) {
        violations += enforced().filter(|id| wants_reason(*id)).count();
    }
    let freezable = matches!(action.key(), "release.deploy" | "promotion.execute" | "rollback.execute")
        || CLUSTER_ACTIONS.contains(&action.key());
    let frozen = facts.resources.environments().any(|e| Some(e.id) == target.environment && e.freeze.is_some());
    violations += usize::from(freezable && frozen);
    let gate = match (violations, enforced().count()) {
        (0, 0) => Gate::Allowed,
        (0, _) => Gate::Pending,
        _ => Gate::Blocked,
    };
    (gate, violations)
}

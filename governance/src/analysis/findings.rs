//! Finds problems in a set of policies by examining the whole request space.

use super::compare::alike;
use super::coverage::Coverage;
use super::finding::{PolicyFinding, PolicyFlaw};
use super::implies::{Implied, Side, implies};
use super::space::Space;
use crate::Timestamp;
use crate::action::Actions;
use crate::evaluation::Looks;
use crate::facts::Facts;
use crate::names::{key, same};
use crate::nearest::nearest;
use crate::policy::production::PRODUCTION;
use crate::policy::{Conditions, Mode, Place, Policy, Scope, Template, UnknownTrigger};
use crate::resources::{Directory, Environment};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

/// Returns the problems in the organization's policies, ordered by policy name. Uses the current resources and members.
///
/// All policies share one space. A pair is compared further only if one policy's enforced coverage is a subset of the
/// other's. For p policies, t targets and m moments, the cost is p × (t + m) evaluator steps, p² subset tests, and one
/// proof for each such pair that no simple counterexample settles. The proofs share one search budget ([`Looks`]). Once
/// it runs out, further shadowing isn't reported.
pub fn findings(facts: &Facts, now: Timestamp) -> Vec<PolicyFinding> {
    findings_within(facts, now, &Looks::default())
}

/// Like [`findings`], but with the given search budget.
pub fn findings_within(facts: &Facts, now: Timestamp, looks: &Looks) -> Vec<PolicyFinding> {
    let set = &facts.policies;
    let policies = set.by_name();
    let bound: BTreeSet<Place> = set.bindings.iter().map(|binding| binding.place).collect();
    let templates = policies.iter().map(|policy| &policy.template);
    let space = Space::new(templates, &bound, &facts.directory, facts.settings.timezone, now);
    let looked: Vec<Looked> = policies.into_iter().map(|policy| Looked::at(policy, &space, facts)).collect();

    let known = environment_names(&facts.directory);
    let labels = known_labels(&facts.directory);
    let mut all = Vec::new();
    for (index, one) in looked.iter().enumerate() {
        all.extend(protects_nothing(one.policy, facts.directory.actions()));
        all.extend(never_active(one, &space, facts));
        all.extend(unknown_environments(one.policy, &known, &facts.directory));
        all.extend(unknown_labels(one.policy, &labels));
        all.extend(unbound(one));
        all.extend(superfluous(index, &looked, &space, facts, looks));
    }
    all
}

/// A policy with its bound places and coverage.
struct Looked<'a> {
    policy: &'a Policy,
    places: BTreeSet<Place>,
    /// The coverage of all bindings, including those in observe mode.
    matches: Coverage,
    gates: Coverage,
    /// Computed lazily, when the policy is first compared with another.
    side: OnceCell<Side<'a>>,
}

impl<'a> Looked<'a> {
    fn at(policy: &'a Policy, space: &Space, facts: &'a Facts) -> Self {
        let bindings = || facts.policies.bindings_of(policy.id);
        let enforced = bindings().filter(|binding| binding.mode == Mode::Enforce).map(|binding| &binding.place);
        Self {
            policy,
            places: bindings().map(|binding| binding.place).collect(),
            matches: space.coverage(&policy.template, bindings().map(|binding| &binding.place)),
            gates: space.coverage(&policy.template, enforced),
            side: OnceCell::new(),
        }
    }

    fn side(&self, facts: &Facts, looks: &Looks) -> &Side<'a> {
        self.side.get_or_init(|| Side::new(self.policy, &facts.roster, looks))
    }

    fn name(&self) -> &str {
        &self.policy.template.name
    }
}

fn protects_nothing(policy: &Policy, actions: &Actions) -> Option<PolicyFinding> {
    let template = &policy.template;
    let unconditional = Template { conditions: Conditions::default(), ..template.clone() };
    if unconditional.can_never_apply(actions) {
        let (says, advice) =
            (t!(analysis.protects_nothing, scope = template.scope), t!(analysis.protects_nothing_advice));
        return Some(PolicyFinding::new(PolicyFlaw::ProtectsNothing, policy, says, advice.to_owned()));
    }
    // Only report excluded actions that the policy lists explicitly. "Every action in production" isn't expected to
    // cover deleting a project.
    let is_useless = template.can_never_apply(actions);
    let excluded = actions.all().filter(|definition| {
        (is_useless || template.actions.contains(&definition.action))
            && unconditional.can_apply_to(definition)
            && !template.can_apply_to(definition)
    });
    let names: Vec<&str> = excluded.map(|definition| &*definition.name).collect();
    (!names.is_empty()).then(|| {
        let flaw = if is_useless { PolicyFlaw::ProtectsNothing } else { PolicyFlaw::NeverActive };
        let says = t!(analysis.conditions_exclude_actions, actions = names.join(", "));
        PolicyFinding::new(flaw, policy, says, t!(analysis.conditions_exclude_actions_advice).to_owned())
    })
}

fn never_active(one: &Looked, space: &Space, facts: &Facts) -> Option<PolicyFinding> {
    let template = &one.policy.template;
    // An organization-wide binding also covers projects, environments and clusters that are added later.
    let later = one.places.contains(&Place::Organization);
    let active = later || one.places.is_empty() || space.first(&one.matches).is_some();
    if active || template.can_never_apply(facts.directory.actions()) {
        return None;
    }
    let mut named: Vec<String> = one.places.iter().map(|place| place.name(&facts.directory)).collect();
    if named.len() > 3 {
        let more = named.len() - 2;
        named.truncate(2);
        named.push(t!(analysis.more_places, count = more));
    }
    let places = named.join(", ");
    let anywhere = Template { conditions: Conditions::default(), ..template.clone() };
    let (says, advice) = if space.first(&space.coverage(&anywhere, &one.places)).is_some() {
        (
            t!(analysis.no_matching_target, places, target = required(&template.conditions)),
            t!(analysis.no_matching_target_advice),
        )
    } else {
        (t!(analysis.no_matching_action, places), t!(analysis.no_matching_action_advice))
    };
    Some(PolicyFinding::new(PolicyFlaw::NeverActive, one.policy, says, advice.to_owned()))
}

/// Describes the target that the conditions require: "an environment named production and labelled tier: critical".
fn required(conditions: &Conditions) -> String {
    let names = conditions.environments.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
    let labels = conditions.labels.texts().join(", ");
    match (names.is_empty(), labels.is_empty()) {
        (false, true) => t!(analysis.target_named, names),
        (true, _) => t!(analysis.target_labelled, labels),
        (false, false) => t!(analysis.target_named_and_labelled, names, labels),
    }
}

/// Maps each normalized label of an environment or cluster to its original spelling: "tier: critical".
fn known_labels(directory: &Directory) -> BTreeMap<(String, String), String> {
    let environments = directory.environments().map(|environment| Place::Environment(environment.id));
    let places = environments.chain(directory.clusters().map(|cluster| Place::Cluster(cluster.id)));
    let labels = places.flat_map(|place| directory.labels(place));
    labels.map(|(label, value)| ((key(label), key(value)), format!("{label}: {value}"))).collect()
}

/// Reports each required label for which no environment or cluster has any of the accepted values.
fn unknown_labels(policy: &Policy, known: &BTreeMap<(String, String), String>) -> Vec<PolicyFinding> {
    let finding = |(label, values): (&str, &BTreeSet<String>)| {
        let written: Vec<String> = values.iter().map(|value| format!("{label}: {value}")).collect();
        if values.iter().any(|value| known.contains_key(&(key(label), key(value)))) {
            return None;
        }
        let meant = written.iter().find_map(|text| nearest(text, known.values().map(String::as_str)));
        let meant = meant.map(|meant| t!(analysis.did_you_mean, name = meant));
        Some(PolicyFinding::new(
            PolicyFlaw::UnknownLabel,
            policy,
            t!(analysis.unknown_label, labels = written.join(t!(analysis.unknown_label_or))),
            meant.unwrap_or_else(|| t!(analysis.unknown_label_advice).to_owned()),
        ))
    };
    policy.template.conditions.labels.iter().filter_map(finding).collect()
}

/// Maps each normalized environment name to its original spelling. Includes the `environment` field of clusters.
fn environment_names(directory: &Directory) -> BTreeMap<String, &str> {
    let labels = directory.clusters().filter_map(|cluster| cluster.environment.as_deref());
    let names = directory.environments().map(|environment| environment.name.as_str()).chain(labels);
    names.map(|name| (key(name), name)).collect()
}

fn unknown_environments(policy: &Policy, known: &BTreeMap<String, &str>, directory: &Directory) -> Vec<PolicyFinding> {
    let names = policy.template.conditions.environments.iter().filter(|name| !known.contains_key(&key(name)));
    // An organization-wide policy can name production before any production environment exists.
    let ahead = |name: &&String| policy.template.scope == Scope::Organization && same(name, PRODUCTION);
    let finding = |name: &String| {
        // Pipelines can use an environment's aliases, but conditions can't.
        let is_named = |found: &&Environment| directory.is_named(Place::Environment(found.id), name);
        let aliased = directory.environments().find(is_named).map(|found| found.name.as_str());
        let meant = aliased.or_else(|| nearest(name, known.values().copied()));
        let meant = meant.map(|meant| t!(analysis.did_you_mean, name = meant));
        PolicyFinding::new(
            PolicyFlaw::UnknownEnvironment,
            policy,
            t!(analysis.unknown_environment, name),
            meant.unwrap_or_else(|| t!(analysis.unknown_environment_advice).to_owned()),
        )
    };
    names.filter(|name| !ahead(name)).map(finding).collect()
}

fn unbound(one: &Looked) -> Option<PolicyFinding> {
    one.places.is_empty().then(|| {
        PolicyFinding::new(
            PolicyFlaw::Unbound,
            one.policy,
            t!(analysis.unbound).to_owned(),
            t!(analysis.unbound_advice).to_owned(),
        )
    })
}

/// Checks whether another policy duplicates or shadows the one at `index`. Among equivalent policies, all but the first
/// by name are reported.
fn superfluous(index: usize, all: &[Looked], space: &Space, facts: &Facts, looks: &Looks) -> Option<PolicyFinding> {
    let one = &all[index];
    if let Some(twin) = all[..index].iter().find(|other| alike(&one.policy.template, &other.policy.template)) {
        let finding = PolicyFinding::new(
            PolicyFlaw::Twin,
            one.policy,
            t!(analysis.twin, policy = twin.name()),
            t!(analysis.twin_advice, policy = twin.name()),
        );
        return Some(finding.with(twin.policy));
    }
    space.first(&one.gates)?;
    let others = all.iter().enumerate().filter(|(other, _)| *other != index);
    let shadow = others.filter(|(other, shadow)| {
        !alike(&one.policy.template, &shadow.policy.template)
            && shadows(shadow, one, space, facts, looks)
            && (*other < index || !shadows(one, shadow, space, facts, looks))
    });
    let (_, shadow) = shadow.into_iter().next()?;
    let finding = PolicyFinding::new(
        PolicyFlaw::Shadowed,
        one.policy,
        t!(analysis.shadowed, policy = shadow.name()),
        t!(analysis.shadowed_advice, policy = shadow.name()),
    );
    Some(finding.with(shadow.policy))
}

/// Whether `shadow` covers every request that `shadowed` enforces, and is at least as strict on them. An unsatisfiable
/// policy shadows nothing, because it's going to be fixed.
fn shadows(shadow: &Looked, one: &Looked, space: &Space, facts: &Facts, looks: &Looks) -> bool {
    // The cells of the space cover the ignored conditions.
    let Conditions {
        environments: _,
        labels: _,
        weekdays: _,
        hours: _,
        timezone: _,
        time_match: _,
        require_reason,
        unknown_trigger,
    } = shadow.policy.template.conditions;
    let step_up = |looked: &Looked| looked.policy.template.require_step_up;
    let delegates = |looked: &Looked| looked.policy.template.allow_delegates;
    (require_reason || !one.policy.template.conditions.require_reason)
        && (step_up(shadow) || !step_up(one) || one.policy.template.quorum.asks_for_nothing())
        && (delegates(one) || !delegates(shadow))
        && UnknownTrigger::covers(unknown_trigger, one.policy.template.conditions.unknown_trigger)
        && holds_wherever(&shadow.policy.template.conditions, &one.policy.template.conditions)
        && space.first_outside(&one.gates, &shadow.gates).is_none()
        && !looks.spent()
        && shadow.side(facts, looks).easiest.is_some()
        && space.first_for_each_asker(&one.gates).iter().all(|cell| {
            let (shadow, one) = (shadow.side(facts, looks), one.side(facts, looks));
            implies(shadow, one, cell.action, &facts.roster, looks) == Implied::Always
        })
}

/// Whether `conditions` hold for every target that `others` hold for, even if targets are relabelled later. Returns
/// true if neither requires labels, because then only existing targets count.
fn holds_wherever(conditions: &Conditions, others: &Conditions) -> bool {
    let (names, other_names) = (conditions.environment_keys(), others.environment_keys());
    (conditions.labels.is_empty() && others.labels.is_empty())
        || (others.labels.include(&conditions.labels)
            && (names.is_empty() || (!other_names.is_empty() && other_names.is_subset(&names))))
}

//! The gaps in protection that a change opens, and the bindings that would close some.

use super::{AppliedChanges, PolicyWarning};
use crate::Timestamp;
use crate::authoring::analysis::{ApprovalNeed, ProtectionAnalysis, targets_of, why_unsatisfiable};
use crate::facts::Facts;
use crate::gate::BindingPools;
use crate::ids::{BindingId, ClusterId, EnvironmentId, ProjectId, TemplateId};
use crate::organization::action::Action;
use crate::organization::resources::{Cluster, Target};
use crate::policy::production::{PRODUCTION, is_production};
use crate::policy::{Change, ChangeSet, Mode, Place, Policy, Scope};
use crate::support::list::abridge;
use crate::support::names::sort_key;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// A policy that could be bound to some targets, and the result for one action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BindingOption {
    pub id: TemplateId,
    pub name: String,
    pub scope: Scope,
    /// The policy in one sentence.
    pub description: String,
    /// The number of bindings that it gets.
    pub bindings: usize,
    /// The number of the targets that then always need someone else's approval.
    pub protected: usize,
    /// Whether no one can satisfy the policy.
    pub is_unsatisfiable: bool,
}

impl ChangeSet {
    /// Binds a policy, at the level of its scope, wherever it would apply to one of the targets. Enforcing replaces test
    /// mode, but never the other way around.
    pub fn for_targets(
        policy: &Policy,
        targets: &[Target],
        mode: Mode,
        facts: &Facts,
        new_id: impl FnMut() -> BindingId,
    ) -> Self {
        let (template, resources) = (&policy.template, &facts.resources);
        let matching = targets.iter().filter(|target| template.conditions.matches_target(target, resources));
        let mut places: BTreeSet<Place> = matching.flat_map(|target| Place::for_target(target, resources)).collect();
        places.retain(|place| place.scope() == template.scope);
        Self::for_places(policy, places, mode, facts, new_id)
    }

    /// Binds a policy to the places. Where it's bound already, a binding in test mode can become enforced.
    pub fn for_places(
        policy: &Policy,
        places: BTreeSet<Place>,
        mode: Mode,
        facts: &Facts,
        mut new_id: impl FnMut() -> BindingId,
    ) -> Self {
        let bound: BTreeMap<_, _> = facts.policies.bindings_of(policy.id).map(|known| (known.place, known)).collect();
        let change = |place: Place| match bound.get(&place) {
            Some(known) => (known.mode < mode).then_some(Change::SetMode { binding: known.id, mode }),
            None => Some(Change::Bind { binding: new_id(), policy: policy.id, version: policy.version, place, mode }),
        };
        Self { changes: places.into_iter().filter_map(change).collect() }
    }

    /// Returns a warning for each group of targets that the changes leave with less need of approval, production first.
    pub fn opened_gaps(&self, facts: &Facts, now: Timestamp) -> Vec<PolicyWarning> {
        let Ok(applied) = self.apply(facts) else { return Vec::new() };
        // That a lifted policy no longer guards itself is no further gap.
        let mut changed = applied.into_facts(facts);
        let mut facts = facts.clone();
        changed.policies.guards.clear();
        facts.policies.guards.clear();
        let (facts, resources) = (&facts, &facts.resources);
        let (mut before, mut after) = (ProtectionAnalysis::new(facts, now), ProtectionAnalysis::new(&changed, now));
        let projects = changed_projects(facts, &changed);
        let is_changed_project =
            |target: &Target| projects.as_ref().is_none_or(|all| target.project.is_some_and(|id| all.contains(&id)));
        // A cluster has the policies of the environments on it.
        let hosts_one = |id: &ClusterId| resources.environments_on(*id).any(|hosted| is_changed_project(&hosted));
        let clusters = BTreeSet::from_iter(resources.clusters().map(|cluster| cluster.id).filter(hosts_one));
        let can_differ =
            |target: &Target| is_changed_project(target) || target.cluster.is_some_and(|id| clusters.contains(&id));
        let (mut targets_by_kinds, mut actions_by_targets) = (BTreeMap::new(), BTreeMap::<_, Vec<Action>>::new());
        for definition in changed.resources.actions().all() {
            let action = definition.action;
            if resources.actions().definition(action).is_none() {
                continue;
            }
            let all =
                targets_by_kinds.entry(&definition.targets).or_insert_with(|| targets_of(action, &changed.resources));
            let mut opened = BTreeMap::<String, BTreeSet<_>>::new();
            for target in all.iter().copied().filter(can_differ) {
                if after.need(action, target) >= before.need(action, target) {
                    continue;
                }
                let (earlier, later) =
                    (before.protection(action, target).policies, after.protection(action, target).policies);
                let is_changed = |id| facts.policies.policy(id) != changed.policies.policy(id);
                let cause = earlier.iter().find(|policy| !later.contains(policy) || is_changed(policy.id));
                if let Some(cause) = cause.or(earlier.first()) {
                    opened.entry(cause.name.clone()).or_default().insert((!is_production(&target, resources), target));
                }
            }
            for (cause, targets) in opened {
                actions_by_targets.entry((targets, cause)).or_default().push(action);
            }
        }
        let warning = |((targets, policy), actions): ((BTreeSet<(bool, Target)>, _), Vec<_>)| {
            let description = t!(
                coverage.opens_gap,
                actions = abridge(actions.iter().map(|action| resources.actions().short_name(*action).into_owned())),
                targets = abridge(targets.iter().map(|(_, target)| resources.name(target)))
            );
            PolicyWarning { code: "opens-gap".to_owned(), policy, description }
        };
        actions_by_targets.into_iter().map(warning).collect()
    }
}

/// Returns the projects in which policies or bindings differ, or `None` if the difference reaches further.
fn changed_projects(before: &Facts, after: &Facts) -> Option<BTreeSet<ProjectId>> {
    if (&before.resources, &before.roster, &before.settings) != (&after.resources, &after.roster, &after.settings) {
        return None;
    }
    let ids = before.policies.policies.iter().chain(&after.policies.policies).map(|policy| policy.id);
    let saved = BTreeSet::from_iter(ids.filter(|id| before.policies.policy(*id) != after.policies.policy(*id)));

    let [old, new] = [before, after].map(|facts| {
        BTreeSet::from_iter(facts.policies.bindings.iter().map(|binding| (binding.policy, binding.place, binding.mode)))
    });
    let of_saved = old.intersection(&new).filter(|(policy, ..)| saved.contains(policy));
    let places = old.symmetric_difference(&new).chain(of_saved).map(|(_, place, _)| place);
    places.map(|place| place.target(&before.resources).project).collect()
}

/// Returns the policies that could newly be enforced for an action on any of the targets, the most useful first. A target that is
/// repeated with several actions counts as protected if all of them are.
pub fn binding_options(facts: &Facts, wanted: &[(Action, Target)], now: Timestamp) -> Vec<BindingOption> {
    let (mut analysis, resources) = (ProtectionAnalysis::new(facts, now), &facts.resources);
    let mut targets: Vec<Target> = wanted.iter().map(|(_, target)| *target).collect();
    targets.dedup();
    let option = |(index, policy): (usize, &Policy)| {
        let template = &policy.template;
        wanted.iter().find(|(action, _)| template.protects(*action))?;
        // Nothing is stored, so the IDs needn't differ.
        let set = ChangeSet::for_targets(policy, &targets, Mode::Enforce, facts, || BindingId(Uuid::nil()));
        set.changes.first()?;
        let mut is_protected = |(action, target): &(Action, Target)| {
            let has_level = Place::for_target(target, resources).any(|place| place.scope() == template.scope);
            match has_level && template.conditions.matches_target(target, resources) {
                true => analysis.is_always_with(*action, *target, index),
                false => analysis.need(*action, *target) == ApprovalNeed::Always,
            }
        };
        let pools = BindingPools::at_targets(template, targets.iter().copied(), &facts.roster, resources);
        let by_target = wanted.chunk_by(|(_, one), (_, next)| one == next);
        Some(BindingOption {
            id: policy.id,
            name: template.name.clone(),
            scope: template.scope,
            description: template.sentence(&facts.roster, resources.actions(), facts.settings.timezone),
            bindings: set.changes.len(),
            protected: by_target.filter(|actions| actions.iter().all(&mut is_protected)).count(),
            is_unsatisfiable: pools.pools().any(|pool| why_unsatisfiable(policy, pool.roster()).is_some()),
        })
    };
    let mut options: Vec<BindingOption> = facts.policies.policies.iter().enumerate().filter_map(option).collect();
    options.sort_by_cached_key(|one| {
        (Reverse(one.protected), one.is_unsatisfiable, Reverse(one.scope), sort_key(&one.name))
    });
    options
}

/// Returns those environments of the targets on which the actions would always need approval, if they counted as
/// production. Leaves out those that count as something already.
pub fn protected_as_production(
    facts: &Facts,
    actions: &[Action],
    targets: &[Target],
    now: Timestamp,
) -> BTreeSet<EnvironmentId> {
    let environments = targets.iter().filter_map(|target| target.environment);
    let mut found = BTreeSet::from_iter(environments.filter(|id| facts.resources.counts_as(*id).is_none()));
    let mut changed = facts.clone();
    for id in &found {
        changed.resources = changed.resources.with_counts_as(*id, Some(PRODUCTION.to_owned()));
    }
    let mut analysis = ProtectionAnalysis::new(&changed, now);
    for target in targets {
        if let Some(id) = target.environment
            && actions.iter().any(|action| analysis.need(*action, *target) != ApprovalNeed::Always)
        {
            found.remove(&id);
        }
    }
    found
}

/// Returns the actions that would still need no approval on one of the clusters, if these counted as production.
pub fn open_as_production(
    facts: &Facts,
    actions: &[Action],
    clusters: &BTreeSet<ClusterId>,
    now: Timestamp,
) -> Vec<Action> {
    if clusters.is_empty() {
        return Vec::new();
    }
    let mut changed = facts.clone();
    for cluster in clusters.iter().filter_map(|id| facts.resources.cluster(*id)) {
        let cluster = Cluster { environment: Some(PRODUCTION.to_owned()), ..cluster.clone() };
        changed.resources = changed.resources.with_cluster(cluster);
    }
    let targets = Vec::from_iter(clusters.iter().map(|id| Place::Cluster(*id).target(&changed.resources)));
    let mut analysis = ProtectionAnalysis::new(&changed, now);
    let mut open = actions.to_vec();
    open.retain(|action| targets.iter().any(|target| analysis.need(*action, *target) != ApprovalNeed::Always));
    open
}

impl AppliedChanges {
    /// Returns the policies, actions and schedules after the changes, with all else from `before`.
    pub(super) fn into_facts(self, before: &Facts) -> Facts {
        let mut schedules = before.resources.schedules().to_vec();
        for step in self.steps {
            match step.change {
                Change::SaveSchedule { next } => {
                    schedules.retain(|known| known.id != next.id);
                    schedules.push(next);
                }
                Change::ArchiveSchedule { schedule } => schedules.retain(|known| known.id != schedule),
                _ => {}
            }
        }
        let resources = before.resources.clone().with_actions(self.actions).with_schedules(schedules);
        Facts { policies: self.policies.into(), resources, ..before.clone() }
    }
}

//! Judges a change by what its targets need before and after it. Replacing a policy by a stricter one loses nothing.

use super::changes::without_examples;
use super::targets::TargetNames;
use super::{Evidence, GateChange, ScheduleRules};
use crate::Timestamp;
use crate::authoring::analysis::replacement::{Replacements, protected_targets};
use crate::authoring::analysis::targets_in;
use crate::evaluation::SearchBudget;
use crate::event::PolicyRef;
use crate::facts::Facts;
use crate::ids::{ProjectId, ScheduleId};
use crate::organization::resources::{BoundSchedule, ClusterGateMode, Resources, Scope, Target};
use crate::policy::{Binding, Change, ChangeSet, Mode, Place, Policy, PolicySet, ResourceChange};
use crate::support::list::abridge;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A policy that a new name, label or cluster takes away from an environment or a cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Uncovered {
    pub policy: PolicyRef,
    pub place: Place,
}

impl Uncovered {
    /// Adds the lost policies to the sentence of their change.
    pub fn add_to(change: &str, all: &[Self]) -> String {
        let names = BTreeSet::from_iter(all.iter().map(|one| one.policy.name.clone()));
        t!(evidence.uncovered, change, count = names.len(), policies = abridge(names.into_iter()))
    }
}

/// The state before a change, and after its last step.
pub(super) struct LossJudge<'a> {
    before: &'a Facts,
    policies: &'a PolicySet,
    resources: &'a Resources,
    now: Timestamp,
    budget: SearchBudget,
    replacements: Replacements<'a>,
}

impl<'a> LossJudge<'a> {
    pub fn new(before: &'a Facts, policies: &'a PolicySet, resources: &'a Resources, now: Timestamp) -> Self {
        Self {
            before,
            policies,
            resources,
            now,
            budget: SearchBudget::default(),
            replacements: Replacements::new(before, now),
        }
    }

    /// Records what a step of `set` loses.
    pub fn judge_step(&mut self, change: &Change, set: &ChangeSet, evidence: &mut Evidence) {
        if !evidence.weakens() {
            // The report compares versions for any target, and must know that no existing one lost anything.
            if matches!(change, Change::Save { .. }) && evidence.effect().is_some() {
                evidence.loss = Some(TargetNames::default());
            }
            return;
        }
        let before = self.before;
        let bindings = before.policies.bindings.iter();
        let targets = match *change {
            Change::Save { policy, .. } | Change::Archive { policy } => {
                self.losing_bindings(bindings.filter(|one| one.policy == policy), evidence)
            }
            Change::SetMode { binding, .. } | Change::Unbind { binding } => {
                self.losing_bindings(bindings.filter(|one| one.id == binding), evidence)
            }
            Change::SaveSchedule { ref next } => self.losing_schedule(next.id, set),
            Change::ArchiveSchedule { schedule } => self.losing_schedule(schedule, set),
            Change::SetGate { .. } if evidence.gate.as_deref().is_some_and(is_only_tuned) => Vec::new(),
            _ => {
                let affected = ChangeSet::from(change.clone()).affected_targets(before).into_iter();
                affected.filter(|target| before.resources.has_target(target)).collect()
            }
        };
        evidence.loss = Some(TargetNames::new(&targets, &before.resources));
    }

    /// Returns the targets within these bindings at which nothing replaces the bound policy. Records the names and
    /// labels of bound environments, so that the report can tell when something does.
    fn losing_bindings(&mut self, bindings: impl Iterator<Item = &'a Binding>, evidence: &mut Evidence) -> Vec<Target> {
        let (resources, mut losing) = (&self.before.resources, Vec::new());
        for Binding { policy, place, .. } in bindings.filter(|binding| binding.mode == Mode::Enforce) {
            let Some(policy) = self.before.policies.policy(*policy) else { continue };
            let matching = protected_targets(&policy.template, *place, resources);
            losing.extend(matching.filter(|target| !self.is_replaced(policy, target)));
            if place.scope() == Scope::Environment {
                evidence.set_attributes_with_host(*place, resources);
            }
        }
        losing
    }

    fn is_replaced(&mut self, lost: &Policy, target: &Target) -> bool {
        let kept = self.policies.enforced_at(target, self.resources);
        kept.into_iter().any(|kept| self.replacements.can_replace(kept, lost, *target, &self.budget))
    }

    /// Returns the targets at which no schedule blocks as much after `set` as this one did before.
    fn losing_schedule(&self, id: ScheduleId, set: &ChangeSet) -> Vec<Target> {
        let Facts { resources, policies, .. } = self.before;
        let Some(lost) = resources.schedule(id) else { return Vec::new() };
        let rules = ScheduleRules::new(lost, resources);
        let mut kept = schedules_after(set, resources);
        kept.retain(|_, bound| ScheduleRules::new(bound, resources).blocks_as_much(&rules, self.now));
        // Only the schedule itself can stand in where a policy names it.
        let naming = Vec::from_iter(policies.applying_during(&lost.schedule.name).filter(|_| !kept.contains_key(&id)));
        let is_losing = |target: &Target| {
            let blocks = |bound: &BoundSchedule| bound.mode_at(&[*target], resources) == Some(Mode::Enforce);
            (blocks(lost) && !kept.values().any(|bound| blocks(bound)))
                || naming.iter().any(|policy| policies.enforced_at(target, resources).contains(policy))
        };
        targets_in(Place::Organization, resources).into_iter().filter(is_losing).collect()
    }
}

/// Exceptions take nothing away from a gate that doesn't enforce.
fn is_only_tuned(GateChange { before, after, .. }: &GateChange) -> bool {
    before.mode != ClusterGateMode::Enforce && after.mode >= before.mode
}

fn schedules_after<'a>(set: &'a ChangeSet, resources: &'a Resources) -> BTreeMap<ScheduleId, &'a BoundSchedule> {
    let mut all = BTreeMap::from_iter(resources.schedules().iter().map(|bound| (bound.id, bound)));
    for change in &set.changes {
        match change {
            Change::SaveSchedule { next } => _ = all.insert(next.id, next),
            Change::ArchiveSchedule { schedule } => _ = all.remove(schedule),
            _ => {}
        }
    }
    all
}

impl Evidence {
    /// Returns the new name and labels of an environment or a cluster, and the policies that its change takes away.
    pub fn for_resource_change(place: Place, before: &Facts, after: &Resources, now: Timestamp) -> Self {
        let mut evidence = Self::default();
        let mut judge = LossJudge::new(before, &before.policies, after, now);
        let (mut described, mut losing) = (BTreeSet::from([place]), Vec::new());
        for (policy, target) in before.policies.uncovered(&before.resources, after) {
            let place = target.narrowest_place();
            // The others combine a cluster with a project or an environment that doesn't run there.
            if target == place.target(after) {
                evidence.uncovered.push(Uncovered { policy: policy.into(), place });
                described.insert(place);
                losing.extend(Some(target).filter(|target| !judge.is_replaced(policy, target)));
            }
        }
        described.into_iter().for_each(|place| evidence.set_attributes_with_host(place, after));
        if !evidence.uncovered.is_empty() {
            evidence.loss = Some(TargetNames::new(&losing, &before.resources));
        }
        evidence
    }

    /// Records that a change of access lets more people approve for a policy, if it does.
    pub fn widen_access(&mut self, change: &ResourceChange, before: &Facts) {
        let targets = change.lifted_policies(before).into_iter().map(|(_, target)| target);
        let targets = Vec::from_iter(targets.filter(|target| before.resources.has_target(target)));
        if !targets.is_empty() {
            self.loss = Some(TargetNames::new(&targets, &before.resources));
            self.summary = Some(without_examples(change.planned(before)));
        }
    }

    /// Records the bindings that end with a project. A new project of the same name wouldn't have them.
    pub fn delete_project(&mut self, id: ProjectId, before: &Facts, now: Timestamp) {
        let is_ended = |binding: &&Binding| binding.place.target(&before.resources).project == Some(id);
        let ended = || before.policies.bindings.iter().filter(is_ended);
        let mut after = PolicySet::clone(&before.policies);
        after.bindings.retain(|binding| !is_ended(&binding));
        self.remove_bindings(ended());
        let losing = LossJudge::new(before, &after, &before.resources, now).losing_bindings(ended(), self);
        self.loss = Some(TargetNames::new(&losing, &before.resources));
    }

    /// An environment also has the labels of its cluster.
    fn set_attributes_with_host(&mut self, place: Place, resources: &Resources) {
        self.set_attributes(place, resources);
        let host = resources.cluster_of(&place.target(resources)).map(Place::Cluster);
        if let Some(host) = host.filter(|host| !self.has_attributes(*host)) {
            self.set_attributes(host, resources);
        }
    }

    /// Whether some target is less protected after the event, and nothing makes up for that.
    pub fn loses_protection(&self) -> bool {
        self.loss.as_ref().is_some_and(|loss| !loss.is_empty())
    }

    pub fn loses_protection_in_production(&self) -> bool {
        self.loss.as_ref().is_some_and(TargetNames::is_in_production)
    }
}

//! Follows the safeguards of moved namespaces, at their former and current targets.

use super::history::History;
use super::schedule_loss::{blocks, times};
use crate::Timestamp;
use crate::analysis::Change;
use crate::audit::SealedEntry;
use crate::changes::cluster_gate::changed_keys;
use crate::changes::safeguards::{ProtectedTarget, Safeguard};
use crate::event::Happening;
use crate::evidence::{Evidence, GateChange, StateChange};
use crate::grants::Resource;
use crate::ids::{ClusterId, EnvironmentId, ScheduleId, TemplateId};
use crate::labels::EffectiveLabels;
use crate::policy::Template;
use crate::resources::{GateSettings, Target};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

#[derive(Debug, Default)]
pub(super) struct NamespaceTargets {
    targets: BTreeMap<(Option<ClusterId>, Option<EnvironmentId>), ProtectedTarget>,
    /// The policies whose changes `targets` doesn't have yet.
    changed_policies: BTreeSet<TemplateId>,
    /// The future times after which schedules block nothing.
    schedule_ends: BTreeMap<ScheduleId, Timestamp>,
}

/// The safeguards that a namespace lacks since it left a target.
#[derive(Debug, PartialEq)]
pub(super) struct Move {
    lost: BTreeSet<Safeguard>,
    /// The safeguards that an open period had removed from the former target. Each is lost once it returns there.
    lifted: BTreeSet<Safeguard>,
    /// The former target at the time of the move.
    from: ProtectedTarget,
    /// Whether the move was possibly weaker, and the namespace has gained nothing since.
    pub is_suspect: bool,
}

impl NamespaceTargets {
    /// Reads an event, and returns whether it can change what protects a namespace.
    pub fn read(&mut self, entry: &SealedEntry, happening: &Happening, evidence: &Evidence) -> bool {
        for change in &evidence.changes {
            match change {
                StateChange::Policy { id, .. } => _ = self.changed_policies.insert(*id),
                StateChange::Binding(binding) | StateChange::BindingRemoved(binding) => {
                    self.changed_policies.insert(binding.policy);
                }
                StateChange::Access { resource: Resource::Project(id), access } => {
                    for one in self.targets.values_mut().filter(|one| one.target.project == Some(*id)) {
                        one.safeguards.retain(|safeguard| !matches!(safeguard, Safeguard::Requesters(_)));
                        one.safeguards.extend(Safeguard::for_access(access, &one.target));
                    }
                }
                _ => {}
            }
        }
        if let Some(change) = &evidence.schedule {
            self.set(&Safeguard::Schedule(change.id), |one| blocks(&change.after, &one.target, entry.at));
            let [before, after] = [&change.before, &change.after].map(|rules| times(rules).last_end());
            // A schedule that is shortened or archived stays lost until its former end.
            match before.zip(after).map(|(before, after)| before.max(after)).filter(|end| *end > entry.at) {
                Some(end) => self.schedule_ends.insert(change.id, end),
                None => self.schedule_ends.remove(&change.id),
            };
        }
        let is_frozen = matches!(happening, Happening::EnvironmentFrozen { .. });
        let changes_freeze = is_frozen || matches!(happening, Happening::EnvironmentUnfrozen);
        if changes_freeze && let Some(id) = entry.target.and_then(|target| target.environment) {
            let is_here = |one: &ProtectedTarget| one.target.environment == Some(id);
            self.set(&Safeguard::Freeze, |one| if is_here(one) { is_frozen } else { one.has(&Safeguard::Freeze) });
        }
        changes_freeze || evidence.schedule.is_some() || !evidence.changes.is_empty()
    }

    /// Applies the changes of policies and bindings, once `history` has them.
    pub fn update_policies(&mut self, history: &History) {
        let changed = std::mem::take(&mut self.changed_policies);
        if self.targets.is_empty() {
            return;
        }
        for policy in changed.into_iter().filter_map(|id| history.current_policy(id)) {
            let places = Vec::from_iter(history.enforced_places(policy.id));
            self.set(&Safeguard::Policy(policy.id), |one| {
                places.iter().any(|place| one.target.is_within(*place)) && matches_conditions(one, &policy.template)
            });
        }
    }

    /// Removes the first schedule that has ended by `now`, and returns it with its end.
    pub fn remove_ended_schedule(&mut self, now: Timestamp) -> Option<(Safeguard, Timestamp)> {
        let (&id, &end) = self.schedule_ends.iter().filter(|(_, end)| **end <= now).min_by_key(|(_, end)| **end)?;
        self.schedule_ends.remove(&id);
        self.set(&Safeguard::Schedule(id), |_| false);
        Some((Safeguard::Schedule(id), end))
    }

    fn set(&mut self, safeguard: &Safeguard, holds: impl Fn(&ProtectedTarget) -> bool) {
        for one in self.targets.values_mut() {
            _ = if holds(one) { one.safeguards.insert(safeguard.clone()) } else { one.safeguards.remove(safeguard) };
        }
    }

    /// Reads the targets of a gate's change, and returns its moves by namespace.
    pub fn read_moves(
        &mut self,
        change: &GateChange,
        lifted_at: impl Fn(&ProtectedTarget) -> BTreeSet<Safeguard>,
    ) -> BTreeMap<String, Move> {
        let GateChange { cluster, before, after, targets, schedule_ends } = change;
        self.schedule_ends.extend(schedule_ends);
        self.targets.extend(targets.iter().map(|one| ((one.target.cluster, one.target.environment), one.clone())));
        let read = |name: &String| {
            let (from, to) = self.sides(*cluster, name, before, after)?;
            let is_suspect = from.rate_move(to) == Some(Change::Undecided);
            let (lost, lifted) = (from.safeguards.clone(), lifted_at(from));
            Some((name.clone(), Move { lost, lifted, from: from.clone(), is_suspect }))
        };
        changed_keys(&before.namespaces, &after.namespaces).filter_map(read).collect()
    }

    /// Returns a namespace's former and current target, unless they're the same or the former one is deleted.
    pub fn sides(
        &self,
        cluster: ClusterId,
        namespace: &str,
        before: &GateSettings,
        current: &GateSettings,
    ) -> Option<(&ProtectedTarget, &ProtectedTarget)> {
        let at = |environment: Option<&EnvironmentId>| self.targets.get(&(Some(cluster), environment.copied()));
        let former = at(before.namespaces.get(namespace))?;
        // A namespace whose environment is deleted isn't mapped.
        let current = at(current.namespaces.get(namespace)).or_else(|| at(None))?;
        (former.target != current.target).then_some((former, current))
    }

    pub fn remove(&mut self, is_deleted: impl Fn(&Target) -> bool) {
        self.targets.retain(|_, one| !is_deleted(&one.target));
    }
}

impl Move {
    /// Compares the namespace's targets again. Returns whether the move is a loss, or can still become one.
    pub fn follow(&mut self, former: &ProtectedTarget, current: &ProtectedTarget) -> bool {
        self.lost.extend(self.lifted.extract_if(.., |one| former.has(one)));
        self.lifted.retain(|one| !current.has(one));
        self.lost.retain(|one| match one {
            Safeguard::Policy(_) | Safeguard::Schedule(_) => !current.has(one),
            // Lifting a freeze or widening access starts no period, so neither prolongs one.
            Safeguard::Freeze | Safeguard::Requesters(_) => {
                let is_missing = |now: &Safeguard| discriminant(now) == discriminant(one) && !current.has(now);
                !current.has(one) && former.safeguards.iter().any(is_missing)
            }
        });
        self.is_suspect &= self.from.has_all_of(current);
        self.is_loss() || !self.lifted.is_empty()
    }

    pub fn is_loss(&self) -> bool {
        self.is_suspect || !self.lost.is_empty()
    }

    pub fn remove(&mut self, ended: &Safeguard) {
        self.lost.remove(ended);
        self.lifted.remove(ended);
    }
}

pub(super) fn matches_conditions(target: &ProtectedTarget, template: &Template) -> bool {
    let labels = || EffectiveLabels::merged([&target.labels]);
    template.conditions.matches_attributes(target.environment_name.as_deref(), labels)
}

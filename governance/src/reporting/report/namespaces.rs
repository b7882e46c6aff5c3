//! Follows the safeguards of moved namespaces, at their former and current targets.
//!
//! A cluster's gate maps namespaces to environments. A namespace then has its environment's safeguards: enforced
//! policies and schedules, a freeze, and a restriction of access.
//!
//! # When a move starts a period
//!
//! In these examples, Marcus moves the namespace `shop` from `api / production` to `api / staging`.
//!
//! - The namespace loses a safeguard, such as a policy that only production has. The period starts with the move.
//! - It loses one on the way back, as when Marcus moves `shop` back to production while only staging is frozen. The
//!   period starts with the move back.
//! - A policy or schedule is missing during the move. Say Marcus unbinds production's policy on Monday. On Tuesday, he
//!   moves `shop` to staging, which has another policy. On Wednesday, he binds production's policy again. The period
//!   starts on Wednesday, when the policy returns without `shop`. The unbinding has its own period.
//! - It leaves an environment, and neither loses nor gains a safeguard, because both environments have the same ones or
//!   none. The period starts with the move, as "possibly weaker", because production's policies could be unbound only
//!   for now. It ends when `shop` returns or gains a safeguard.
//!
//! # When a move's period ends
//!
//! It ends when the former mapping is restored, or when every lost safeguard is settled:
//!
//! - A policy or a schedule is settled once any version of it protects the namespace, such as when Marcus binds it to
//!   staging, too. If it goes again while the period is open, it counts as lost only while production has it.
//! - A schedule is also settled after the latest end that it had in the former environment. Shortening it there doesn't
//!   end the period sooner.
//! - A freeze or a restriction of access is settled once it's lifted in the former environment.

use super::history::History;
use super::schedule_loss::{ENDLESS, blocks};
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::authoring::analysis::Change;
use crate::authoring::changes::cluster_gate::changed_keys;
use crate::authoring::changes::safeguards::{ProtectedTarget, Safeguard};
use crate::event::EventDetail;
use crate::ids::{ClusterId, EnvironmentId, ScheduleId, TemplateId};
use crate::organization::grants::Resource;
use crate::organization::labels::EffectiveLabels;
use crate::organization::resources::{ClusterGateSettings, EnvironmentNames, Place, Target};
use crate::policy::Template;
use crate::policy::labels::accepts;
use crate::reporting::erasure::ALIAS_PREFIX;
use crate::reporting::evidence::{Evidence, GateChange, StateChange};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

#[derive(Clone, Debug, Default)]
pub(super) struct NamespaceTargets {
    targets: BTreeMap<(Option<ClusterId>, Option<EnvironmentId>), ProtectedTarget>,
    /// The policies that a target has only if an erased label matches.
    uncertain: BTreeMap<Target, BTreeSet<Safeguard>>,
    /// The policies whose changes `targets` doesn't have yet.
    changed_policies: BTreeSet<TemplateId>,
    /// Whether names or labels have changed, so that `targets` must be compared with every policy again.
    has_new_attributes: bool,
    /// The times after which the current versions of schedules block nothing.
    schedule_ends: BTreeMap<ScheduleId, Timestamp>,
    /// The ends of current and former versions that haven't passed yet.
    pending_ends: BTreeSet<Timestamp>,
}

/// Safeguards, each with the time until which it would have held.
pub(super) type SafeguardEnds = BTreeMap<Safeguard, Timestamp>;

/// The safeguards that a namespace lacks since it left a target.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Move {
    /// The lost safeguards, including those that are back for now.
    lost: SafeguardEnds,
    /// The lost safeguards that have been back. They're missing again only while the former target has them.
    regained: BTreeSet<Safeguard>,
    /// The safeguards that an open period had removed from the former target. Each is lost once it returns there.
    lifted: SafeguardEnds,
    /// The former target at the time of the move.
    from: ProtectedTarget,
    /// Whether the move was possibly weaker, and the namespace has gained nothing since.
    pub is_suspect: bool,
    /// Whether the loss can depend on an erased label.
    pub is_uncertain: bool,
}

impl NamespaceTargets {
    /// Reads an event, and returns whether it can change what protects a namespace.
    pub fn read(&mut self, entry: &SealedEntry, detail: &EventDetail, evidence: &Evidence) -> bool {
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
                StateChange::Attributes { place, environment_name, counts_as, labels } => {
                    for one in self.targets.values_mut().filter(|one| one.target.is_within(*place)) {
                        let is_cluster = matches!(place, Place::Cluster(_));
                        labels.clone_into(if is_cluster { &mut one.cluster_labels } else { &mut one.labels });
                        if one.target.narrowest_place() == *place {
                            one.environment_name.clone_from(environment_name);
                            one.counts_as.clone_from(counts_as);
                        }
                        self.has_new_attributes = true;
                    }
                }
                _ => {}
            }
        }
        if let Some(change) = &evidence.schedule {
            self.set(&Safeguard::Schedule(change.id), |one| blocks(&change.after, &one.target, entry.at));
            let [before, after] = [&change.before, &change.after].map(|rules| rules.times().last_end());
            self.pending_ends.extend([before, after].into_iter().flatten().filter(|end| *end > entry.at));
            match after.filter(|end| *end > entry.at) {
                Some(end) => self.schedule_ends.insert(change.id, end),
                None => self.schedule_ends.remove(&change.id),
            };
        }
        let is_frozen = matches!(detail, EventDetail::EnvironmentFrozen { .. });
        let changes_freeze = is_frozen || matches!(detail, EventDetail::EnvironmentUnfrozen);
        if changes_freeze && let Some(id) = entry.target.and_then(|target| target.environment) {
            let is_here = |one: &ProtectedTarget| one.target.environment == Some(id);
            self.set(&Safeguard::Freeze, |one| if is_here(one) { is_frozen } else { one.has(&Safeguard::Freeze) });
        }
        changes_freeze || evidence.schedule.is_some() || !evidence.changes.is_empty()
    }

    /// Applies the changes of policies, bindings and attributes, once `history` has them.
    pub fn update_policies(&mut self, history: &History) {
        let mut changed = std::mem::take(&mut self.changed_policies);
        if std::mem::take(&mut self.has_new_attributes) {
            changed.extend(history.enforced_policies());
        }
        if self.targets.is_empty() {
            return;
        }
        for policy in changed.into_iter().filter_map(|id| history.current_policy(id)) {
            let places = Vec::from_iter(history.enforced_places(policy.id));
            let safeguard = Safeguard::Policy(policy.id);
            for one in self.targets.values_mut() {
                let is_bound = places.iter().any(|place| one.target.is_within(*place));
                let holds = if is_bound { matches_conditions(one, &policy.template) } else { Some(false) };
                include(&mut one.safeguards, &safeguard, holds == Some(true));
                include(self.uncertain.entry(one.target).or_default(), &safeguard, holds.is_none());
            }
        }
    }

    /// Advances to the next end of a schedule's version, if that has passed by `now`, and returns it.
    pub fn pass_next_end(&mut self, now: Timestamp) -> Option<Timestamp> {
        let next = self.pending_ends.extract_if(..=now, |_| true).next()?;
        for (id, _) in Vec::from_iter(self.schedule_ends.extract_if(.., |_, end| *end <= next)) {
            self.set(&Safeguard::Schedule(id), |_| false);
        }
        Some(next)
    }

    fn end(&self, safeguard: &Safeguard) -> Timestamp {
        let Safeguard::Schedule(id) = safeguard else { return ENDLESS };
        self.schedule_ends.get(id).copied().unwrap_or(ENDLESS)
    }

    fn set(&mut self, safeguard: &Safeguard, holds: impl Fn(&ProtectedTarget) -> bool) {
        for one in self.targets.values_mut() {
            let is_included = holds(one);
            include(&mut one.safeguards, safeguard, is_included);
        }
    }

    /// Reads the targets of a gate's change, and returns its moves by namespace. `lifted_at` also returns whether its
    /// result is uncertain.
    pub fn read_moves(
        &mut self,
        change: &GateChange,
        lifted_at: impl Fn(&ProtectedTarget) -> (SafeguardEnds, bool),
    ) -> BTreeMap<String, Move> {
        let GateChange { cluster, before, after, targets, schedule_ends } = change;
        self.schedule_ends.extend(schedule_ends);
        self.pending_ends.extend(schedule_ends.values());
        self.targets.extend(targets.iter().map(|one| ((one.target.cluster, one.target.environment), one.clone())));
        targets.iter().for_each(|one| _ = self.uncertain.remove(&one.target));
        let read = |name: &String| {
            let (from, to) = self.sides(*cluster, name, before, after)?;
            let is_suspect = from.rate_move(to) == Some(Change::Undecided);
            let lost = from.safeguards.iter().filter(|one| !to.has(one)).map(|one| (one.clone(), self.end(one)));
            let (lost, regained, (lifted, is_uncertain)) = (lost.collect(), BTreeSet::new(), lifted_at(from));
            Some((name.clone(), Move { lost, regained, lifted, from: from.clone(), is_suspect, is_uncertain }))
        };
        changed_keys(&before.namespaces, &after.namespaces).filter_map(read).collect()
    }

    /// Returns a namespace's former and current target, unless they're the same or the former one is deleted.
    pub fn sides(
        &self,
        cluster: ClusterId,
        namespace: &str,
        before: &ClusterGateSettings,
        current: &ClusterGateSettings,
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
    /// Compares the namespace's former and current target again. Returns whether the move is a loss at `now`.
    pub fn follow(
        &mut self,
        (former, current): (&ProtectedTarget, &ProtectedTarget),
        targets: &NamespaceTargets,
        now: Timestamp,
    ) -> bool {
        self.lifted.retain(|one, end| now < *end && !current.has(one));
        // If it's uncertain, assume that the former target has a policy and the current one lacks it.
        let uncertain = |at: &ProtectedTarget| targets.uncertain.get(&at.target).into_iter().flatten();
        for one in former.safeguards.iter().chain(uncertain(former)) {
            if self.lost.contains_key(one) || self.lifted.contains_key(one) {
                // A schedule that is shortened or archived stays lost until its former end.
                let end = self.lost.entry(one.clone()).or_insert(now);
                *end = targets.end(one).max(*end);
            }
        }
        // Lifting a freeze or widening access starts no period, so neither prolongs one.
        let has_id = |one: &Safeguard| matches!(one, Safeguard::Policy(_) | Safeguard::Schedule(_));
        let of_kind = |one: &Safeguard| former.safeguards.iter().find(|own| discriminant(*own) == discriminant(one));
        self.lost.retain(|one, end| now < *end && (has_id(one) || of_kind(one).is_some()));
        self.regained.extend(self.lost.keys().filter(|one| current.has(one)).cloned());
        self.is_suspect &= self.from.has_all_of(current);
        let is_needed = |one: &Safeguard| {
            if has_id(one) {
                former.has(one) || uncertain(former).any(|own| own == one) || !self.regained.contains(one)
            } else {
                of_kind(one).is_some_and(|own| !current.has(own))
            }
        };
        let needs_former = |one: &&Safeguard| self.regained.contains(one) || self.lifted.contains_key(one);
        let mut deciding = uncertain(former).filter(needs_former).chain(uncertain(current));
        self.is_uncertain |= (self.is_suspect && uncertain(current).next().is_some())
            || deciding.any(|one| self.lost.contains_key(one) && !current.has(one));
        self.is_suspect || self.lost.keys().any(|one| !current.has(one) && is_needed(one))
    }

    /// Clears the losses of a period that has ended. Returns whether a lifted safeguard can start another.
    pub fn end_period(&mut self) -> bool {
        (self.lost, self.regained) = Default::default();
        !self.lifted.is_empty()
    }

    pub fn replace_policy_id(&mut self, provisional: TemplateId, id: TemplateId) {
        if let Some(end) = self.lifted.remove(&Safeguard::Policy(provisional)) {
            self.lifted.insert(Safeguard::Policy(id), end);
        }
    }
}

fn include(safeguards: &mut BTreeSet<Safeguard>, one: &Safeguard, is_included: bool) {
    _ = if is_included { safeguards.insert(one.clone()) } else { safeguards.remove(one) };
}

/// Returns `None` if the result depends on a label in which an erasure has replaced a name.
pub(super) fn matches_conditions(target: &ProtectedTarget, template: &Template) -> Option<bool> {
    let conditions = &template.conditions;
    let names = EnvironmentNames { own: target.environment_name.as_deref(), counts_as: target.counts_as.as_deref() };
    let labels = EffectiveLabels::merged([&target.cluster_labels, &target.labels]);
    if conditions.matches_attributes(names, || &labels) {
        return Some(true);
    }
    let has_erased_key = target.labels.keys().chain(target.cluster_labels.keys()).any(|key| key.contains(ALIAS_PREFIX));
    let can_match = |(key, accepted): (&str, &BTreeSet<String>)| {
        labels.value(key).map_or(has_erased_key, |value| value.contains(ALIAS_PREFIX) || accepts(accepted, value))
    };
    (!conditions.matches_names(names) || !conditions.labels.iter().all(can_match)).then_some(false)
}

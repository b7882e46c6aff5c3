//! Finds the periods in which a policy, a schedule or a cluster's gate protected less than before.
//!
//! # When a period ends
//!
//! A period ends when the first of these happens:
//!
//! - The same policy, gate or schedule protects everything again that it protected before.
//! - Another policy or schedule replaces the lost one (see `policy_loss` and `schedule_loss`). If the replacement came
//!   first, or in the same change, no period starts.
//! - A wider access admits no further team any more.
//! - The resources that lost protection are deleted.
//! - For a schedule, the times that it no longer blocks have passed. If Marcus removes a freeze for next weekend, the
//!   period ends with that weekend.
//!
//! # Special cases
//!
//! - Deleting a project ends its bindings. The report lists that as one loss, which ends at once. A new project of the
//!   same name counts as another project.
//! - Loosening something while it isn't enforced prolongs the open period, or starts another. Say Marcus unbinds a
//!   policy, lowers it from two approvals to one, and binds it again. The unbinding's period ends, but the lower
//!   version has a period of its own.
//! - Reverting a weaker version of a policy or a schedule starts no period. Say version 2 requires the team security in
//!   place of SRE, which starts a period. Version 3 goes back to SRE. That ends the period, and dropping security
//!   starts no new one.
//! - A gate that has never enforced starts a period only if its mode is lowered. While a new gate is in test mode,
//!   exempting a namespace starts none, but turning the gate off does.
//! - `namespaces` has the rules for a namespace that moves to another environment.

use super::gate_loss::GateLoss;
use super::history::History;
use super::namespaces::{NamespaceTargets, SafeguardEnds, matches_conditions};
use super::policy_loss::{LostPolicy, MAX_COMPARISON_STEPS, Replacements, named_actions};
use super::schedule_loss::{ENDLESS, ScheduleLoss};
use super::selection::Subject;
use super::{Selection, WeakerPeriod};
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::authoring::analysis::compare::has_same_rules;
use crate::authoring::analysis::{Change, compare_within};
use crate::authoring::changes::safeguards::{ProtectedTarget, Safeguard};
use crate::authoring::policy_file::Planned;
use crate::evaluation::SearchBudget;
use crate::event::EventDetail;
use crate::facts::Facts;
use crate::ids::{MemberId, RequestId, ScheduleId, TemplateId};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::resources::{Resources, Target};
use crate::policy::{Binding, Mode, Place, Template};
use crate::reporting::evidence::{Evidence, GateChange, ScheduleChange, StateChange, parse_definition};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

#[derive(Clone, Debug, Default)]
pub(super) struct Protection {
    periods: Vec<TrackedPeriod>,
    /// The policies that an older process has saved, and whether each was enforced or lifted at one of those saves.
    older_saves: BTreeMap<TemplateId, bool>,
    namespace_targets: NamespaceTargets,
    /// Whether the current event can start or end a gate's period.
    affects_gates: bool,
    /// Whether the current event changes a policy, a binding, or what conditions compare.
    affects_policies: bool,
    replacements: Replacements,
    /// The last change of each schedule.
    schedules: BTreeMap<ScheduleId, ScheduleChange>,
}

#[derive(Clone, Debug)]
struct TrackedPeriod {
    period: WeakerPeriod,
    actor: Option<MemberId>,
    /// The resource of the weakened binding or gate.
    target: Option<Target>,
    loss: Loss,
    /// The policies that nothing replaces yet. The period also ends when none is left.
    lost_policies: Vec<LostPolicy>,
    /// The request whose further steps can still make up for the loss, unless the server has found that they don't.
    undecided_in: Option<RequestId>,
    /// `false` for a gate's change that hasn't been a loss so far, and for a loss that its own change made up for.
    is_listed: bool,
    /// A gate's change in words, without the rating that it had at the time.
    unrated_change: Option<String>,
}

/// The protection that must come back to end a period.
#[derive(Clone, Debug, PartialEq)]
enum Loss {
    Binding(TemplateId, Place),
    Rules(TemplateId, Box<Template>),
    Gate(Box<GateLoss>),
    Schedule(Box<ScheduleLoss>),
    /// The access before it let more people approve.
    Access(Resource, ResourceAccess),
    /// A loss that no later change of its own policy or gate undoes. Only `lost_policies` can still end its period.
    Final,
}

impl Loss {
    /// Returns the safeguard that a target can lack because of this loss, and until when.
    fn lifted_at(&self, at: &ProtectedTarget, history: &History, now: Timestamp) -> Option<(Safeguard, Timestamp)> {
        let is_here = |place| at.target.is_within(place);
        match self {
            Self::Binding(id, place) if is_here(*place) => Some((Safeguard::Policy(*id), ENDLESS)),
            Self::Rules(id, lost)
                if matches_conditions(at, lost) != Some(false) && history.enforced_places(*id).any(is_here) =>
            {
                Some((Safeguard::Policy(*id), ENDLESS))
            }
            Self::Schedule(loss) => Some((Safeguard::Schedule(loss.id()), loss.lifted_until(&at.target, now)?)),
            _ => None,
        }
    }
}

impl TrackedPeriod {
    /// Ends an open period with its last lost policy.
    fn drop_lost_policies(&mut self, at: Timestamp, mut is_settled: impl FnMut(&LostPolicy) -> bool) {
        if self.period.until.is_none() && !self.lost_policies.is_empty() {
            self.lost_policies.retain(|lost| !is_settled(lost));
            self.period.until = self.lost_policies.is_empty().then_some(at);
        }
    }
}

impl Protection {
    /// Reads an event. `before` doesn't have its changes yet. `request` is the subject of the event's request.
    pub fn read(
        &mut self,
        entry: &SealedEntry,
        detail: &EventDetail,
        evidence: &Evidence,
        before: &History,
        request: impl Fn() -> Option<Arc<Subject>>,
    ) {
        let was_enforced = |one: &Binding| before.enforced_places(one.policy).any(|place| place == one.place);
        self.end_schedules(entry.at);
        let mut losses = Vec::new();
        self.affects_gates = self.namespace_targets.read(entry, detail, evidence) || evidence.gate.is_some();
        for change in &evidence.changes {
            self.affects_policies |=
                matches!(change, StateChange::Binding(_) | StateChange::Policy { .. } | StateChange::Attributes { .. });
            match change {
                StateChange::Binding(binding) if binding.mode == Mode::Enforce => self.restore_bindings(entry, binding),
                StateChange::Binding(binding) | StateChange::BindingRemoved(binding) if was_enforced(binding) => {
                    losses.push(Loss::Binding(binding.policy, binding.place));
                }
                StateChange::Policy { id, definition, .. } => {
                    let Some(new) = parse_definition(definition) else { continue };
                    losses.extend(self.read_version(entry, *id, &new, evidence, before));
                }
                StateChange::Access { resource, access } => {
                    self.restore(entry, |loss| {
                        matches!(loss, Loss::Access(own, lost) if own == resource && !access.is_wider_than(lost))
                    });
                    losses.extend(evidence.weakens().then(|| Loss::Access(*resource, before.access(*resource))));
                }
                _ => {}
            }
        }
        self.read_removal(entry, detail, evidence, before);
        losses.extend(evidence.gate.as_ref().and_then(|change| self.read_gate(entry, change, before)));
        losses.extend(
            evidence.schedule.as_ref().and_then(|change| self.read_schedule(entry, change, evidence.weakens())),
        );
        let mut losses = Vec::from_iter(losses.into_iter().map(|loss| (self.lost_policies(&loss, before), loss)));
        if !evidence.uncovered.is_empty() {
            losses.push((evidence.uncovered.iter().map(LostPolicy::from_uncovered).collect(), Loss::Final));
        }
        // All bindings of an archived policy or a deleted project are one loss.
        if matches!(detail, EventDetail::PolicyArchived | EventDetail::ProjectDeleted) && !losses.is_empty() {
            losses = vec![(losses.into_iter().flat_map(|(policies, _)| policies).collect(), Loss::Final)];
        }
        for (lost_policies, loss) in losses {
            self.affects_policies = true;
            let is_gate = matches!(loss, Loss::Gate(_));
            let unrated = |summary: &Planned| Planned { effect: None, ..summary.clone() }.line();
            let mut period = WeakerPeriod::new(entry, detail, evidence, request().as_deref(), &before.targets);
            // A policy that is edited while it's unbound has no targets, except those that it was taken from.
            if let (Loss::Rules(id, _), None) = (&loss, entry.request)
                && let Some(lifted) = self.lifted(*id).map(|(_, one)| &one.subject).max_by_key(|one| one.is_production)
            {
                period.subject = lifted.clone();
            }
            self.periods.push(TrackedPeriod {
                period,
                actor: entry.actor,
                target: entry.target,
                loss,
                lost_policies,
                undecided_in: entry.request.filter(|_| !is_gate && !evidence.loses_protection()),
                is_listed: !is_gate,
                unrated_change: evidence.summary.as_ref().filter(|_| is_gate).map(unrated),
            });
        }
    }

    /// Returns the policy of a loss, for each place that had it.
    fn lost_policies(&self, loss: &Loss, before: &History) -> Vec<LostPolicy> {
        let (id, places) = match *loss {
            Loss::Binding(id, place) => (id, vec![place]),
            Loss::Rules(id, _) => (id, before.enforced_places(id).chain(self.lifted_places(id)).collect()),
            _ => return Vec::new(),
        };
        places.into_iter().filter_map(|place| LostPolicy::current(id, place, before)).collect()
    }

    /// Ends the periods whose lost policies or schedule are replaced, once `history` has the event's changes.
    pub fn update_policies(
        &mut self,
        entry: &SealedEntry,
        detail: &EventDetail,
        evidence: &Evidence,
        history: &History,
    ) {
        if !std::mem::take(&mut self.affects_policies) && evidence.schedule.is_none() {
            return;
        }
        for tracked in &mut self.periods {
            let is_new = tracked.period.event == entry.sequence;
            tracked.drop_lost_policies(entry.at, |lost| self.replacements.is_replaced(lost, history, entry.at));
            if let (Loss::Schedule(loss), None, Some(_)) = (&tracked.loss, tracked.period.until, &evidence.schedule)
                && loss.is_replaced(self.schedules.values(), entry.at)
            {
                tracked.period.until = loss.end(entry.at).or(Some(entry.at));
            }
            // A file that renames a policy archives one and binds another, and nothing can run in between.
            let is_same_change = tracked.undecided_in.is_some_and(|id| entry.request == Some(id))
                || (is_new && !evidence.loses_protection() && evidence.gate.is_none());
            if is_same_change && tracked.period.until.is_some() {
                tracked.is_listed = false;
            }
            // Nothing is left to protect, and a project that takes its name is another one.
            if is_new && matches!(detail, EventDetail::ProjectDeleted) {
                tracked.period.until = Some(entry.at);
            }
        }
    }

    fn read_gate(&mut self, entry: &SealedEntry, change: &GateChange, history: &History) -> Option<Loss> {
        let open = self.periods.iter().filter(|one| one.period.until.is_none());
        let moves = self.namespace_targets.read_moves(change, |target| {
            let mut lifted = SafeguardEnds::new();
            for (safeguard, end) in open.clone().filter_map(|one| one.loss.lifted_at(target, history, entry.at)) {
                lifted.entry(safeguard).and_modify(|latest| *latest = end.max(*latest)).or_insert(end);
            }
            let is_uncertain = |one: &TrackedPeriod| {
                matches!(&one.loss, Loss::Rules(_, lost) if matches_conditions(target, lost).is_none())
            };
            (lifted, open.clone().any(is_uncertain))
        });
        let open = self.gate_losses().filter(|loss| loss.cluster == change.cluster);
        GateLoss::read(change, moves, open.collect()).map(|loss| Loss::Gate(Box::new(loss)))
    }

    /// Starts and ends the periods of gates, once `history` has the event's changes.
    pub fn update_gates(&mut self, entry: &SealedEntry, history: &History) {
        if std::mem::take(&mut self.affects_gates) {
            self.namespace_targets.update_policies(history);
            self.update_gate_periods(entry.at);
        }
    }

    /// Ends the moves that have lost only schedules which block nothing any more.
    fn end_schedules(&mut self, now: Timestamp) {
        while let Some(end) = self.namespace_targets.pass_next_end(now) {
            self.update_gate_periods(end);
        }
    }

    fn update_gate_periods(&mut self, at: Timestamp) {
        let mut ended = Vec::new();
        for tracked in &mut self.periods {
            let Loss::Gate(loss) = &mut tracked.loss else { continue };
            loss.update_moves(&self.namespace_targets, at);
            if loss.is_undone() {
                tracked.period.until.get_or_insert(at);
                if loss.is_final() {
                    tracked.loss = Loss::Final;
                }
                continue;
            }
            let is_uncertain = loss.is_uncertain();
            // A lifted safeguard has returned without the namespace, which starts a period of its own.
            if tracked.period.until.is_some() {
                let change = tracked.unrated_change.as_ref().unwrap_or(&tracked.period.change);
                let change = t!(report.weaker_later, change);
                let next = WeakerPeriod { from: at, until: None, change, uncertain: false, ..tracked.period.clone() };
                let period = std::mem::replace(&mut tracked.period, next);
                let (loss, lost_policies) = (Loss::Final, Vec::new());
                ended.push(TrackedPeriod { period, loss, lost_policies, unrated_change: None, ..*tracked });
            }
            tracked.is_listed = true;
            tracked.period.uncertain |= is_uncertain;
        }
        self.periods.extend(ended);
    }

    fn read_schedule(&mut self, entry: &SealedEntry, change: &ScheduleChange, weakens: bool) -> Option<Loss> {
        let open = self.revertible(|loss| matches!(loss, Loss::Schedule(loss) if loss.id() == change.id));
        let is_revert =
            open.iter().any(|loss| matches!(loss, Loss::Schedule(loss) if loss.is_reverted_by(change, entry.at)));
        for (period, loss) in self.schedule_losses().filter(|(_, loss)| loss.id() == change.id) {
            period.until = loss.follow(change, entry.at);
        }
        self.schedules.insert(change.id, change.clone());
        let loss = (weakens && !is_revert).then(|| ScheduleLoss::new(change.clone(), entry.at))?;
        // Unbinding a schedule whose windows have all passed loses nothing.
        loss.end(entry.at).is_none().then(|| Loss::Schedule(Box::new(loss)))
    }

    /// Returns the open losses of one policy or schedule that can be reverted without starting a period. If an earlier
    /// period ended meanwhile, the revert could bring its loss back.
    fn revertible(&self, is_own: impl Fn(&Loss) -> bool) -> Vec<&Loss> {
        let (mut found, mut latest_end) = (Vec::new(), None);
        for TrackedPeriod { period, loss, .. } in self.periods.iter().filter(|one| is_own(&one.loss)) {
            found.extend((period.until.is_none() && latest_end < Some(period.from)).then_some(loss));
            latest_end = latest_end.max(period.until);
        }
        found
    }

    /// Reads the removal of a resource, an action or a member, which leaves nothing of theirs to restore.
    fn read_removal(&mut self, entry: &SealedEntry, detail: &EventDetail, evidence: &Evidence, history: &History) {
        let Target { project, environment, cluster } = entry.target.unwrap_or_default();
        match detail {
            EventDetail::ProjectDeleted => {
                self.remove_targets(entry, history, |one| project.is_some() && one.project == project)
            }
            EventDetail::EnvironmentDeleted => {
                self.remove_targets(entry, history, |one| environment.is_some() && one.environment == environment);
            }
            EventDetail::ClusterDeleted => {
                self.remove_targets(entry, history, |one| {
                    cluster.is_some() && *one == Target { cluster, ..Target::ORGANIZATION }
                });
            }
            EventDetail::ActionArchived => {
                let Some(action) = entry.subject.strip_prefix("action ").and_then(|key| key.parse().ok()) else {
                    return;
                };
                self.schedule_losses().for_each(|(period, loss)| period.until = loss.remove_action(action, entry.at));
            }
            EventDetail::MemberErased { .. } => {
                let Some(StateChange::Member { id, .. }) = evidence.changes.first() else { return };
                self.gate_losses().for_each(|loss| loss.remove_member(*id));
            }
            _ => {}
        }
    }

    fn remove_targets(&mut self, entry: &SealedEntry, history: &History, is_deleted: impl Fn(&Target) -> bool) {
        for tracked in &mut self.periods {
            tracked.drop_lost_policies(entry.at, |lost| is_deleted(&history.places.target(lost.place)));
        }
        self.schedule_losses().for_each(|(period, loss)| period.until = loss.remove_targets(&is_deleted, entry.at));
        self.namespace_targets.remove(&is_deleted);
        self.affects_gates = true;
        for tracked in self.periods.iter_mut().filter(|tracked| tracked.target.as_ref().is_some_and(&is_deleted)) {
            tracked.period.until.get_or_insert(entry.at);
            tracked.loss = Loss::Final;
        }
    }

    fn gate_losses(&mut self) -> impl Iterator<Item = &mut GateLoss> {
        self.periods
            .iter_mut()
            .filter_map(|one| if let Loss::Gate(loss) = &mut one.loss { Some(&mut **loss) } else { None })
    }

    /// Returns the open losses of schedules.
    fn schedule_losses(&mut self) -> impl Iterator<Item = (&mut WeakerPeriod, &mut ScheduleLoss)> {
        self.periods.iter_mut().filter_map(|TrackedPeriod { period, loss, .. }| match loss {
            Loss::Schedule(loss) if period.until.is_none() => Some((period, &mut **loss)),
            _ => None,
        })
    }

    /// A version is weaker if the server said so, or if it is for the log's members wherever it could be bound.
    fn read_version(
        &mut self,
        entry: &SealedEntry,
        id: TemplateId,
        new: &Template,
        evidence: &Evidence,
        before: &History,
    ) -> Option<Loss> {
        let older_save = self.older_saves.remove(&id);
        let old = before.current_policy(id).filter(|old| !has_same_rules(&old.template, new))?;
        let roster = before.roster(before.members.keys().copied(), &[old]);
        let compare = |old: &Template| {
            let resources = Resources::default().with_actions(named_actions([old, new]));
            let facts = Facts { roster: roster.clone(), resources, ..Facts::default() };
            compare_within(old, new, &[], &facts, entry.at, &SearchBudget::new(MAX_COMPARISON_STEPS))
        };
        // The server gives no verdict on a policy that is enforced nowhere.
        let effect = LazyCell::new(|| evidence.effect().unwrap_or_else(|| compare(&old.template).change()));
        let is_restored = |lost: &Template| {
            has_same_rules(lost, new)
                || (matches!(*effect, Change::Stronger | Change::Both) && !compare(lost).change().can_weaken())
        };
        let previous = before.policies.get(&(id, old.version.saturating_sub(1)));
        let open = self.revertible(|loss| matches!(loss, Loss::Rules(policy, _) if *policy == id));
        let is_revert = previous.is_some_and(|previous| has_same_rules(&previous.template, new))
            && open.iter().any(|loss| matches!(loss, Loss::Rules(_, lost) if has_same_rules(lost, new)));
        self.restore(entry, |loss| matches!(loss, Loss::Rules(policy, lost) if *policy == id && is_restored(lost)));
        if is_revert {
            return None;
        }
        let was_needed = older_save.unwrap_or_else(|| self.is_enforced_or_lifted(id, before));
        let is_weaker = evidence.weakens() || (was_needed && compare(&old.template).weaker.is_some());
        is_weaker.then(|| Loss::Rules(id, Box::new(old.template.clone())))
    }

    /// Reads a version without evidence. Its rules follow in the next baseline.
    pub fn read_older_version(&mut self, id: TemplateId, history: &History) {
        *self.older_saves.entry(id).or_default() |= self.is_enforced_or_lifted(id, history);
    }

    /// A policy that is edited while it's unbound, and then bound again, comes back weaker.
    fn is_enforced_or_lifted(&self, id: TemplateId, history: &History) -> bool {
        history.enforced_places(id).chain(self.lifted_places(id)).next().is_some()
    }

    /// Returns the places that have an open period for their binding of a policy.
    fn lifted_places(&self, id: TemplateId) -> impl Iterator<Item = Place> {
        self.lifted(id).map(|(place, _)| place)
    }

    fn lifted(&self, id: TemplateId) -> impl Iterator<Item = (Place, &WeakerPeriod)> {
        self.periods.iter().filter(|one| one.period.until.is_none()).filter_map(move |one| match one.loss {
            Loss::Binding(policy, place) if policy == id => Some((place, &one.period)),
            _ => None,
        })
    }

    pub fn replace_policy_id(&mut self, provisional: TemplateId, id: TemplateId, before: &History) {
        // A save that renames a policy has the new name.
        if let Some(was_needed) = self.older_saves.remove(&provisional) {
            *self.older_saves.entry(id).or_default() |= was_needed || self.is_enforced_or_lifted(id, before);
        }
        for tracked in &mut self.periods {
            match &mut tracked.loss {
                Loss::Binding(policy, _) if *policy == provisional => *policy = id,
                Loss::Gate(loss) => loss.replace_policy_id(provisional, id),
                _ => {}
            }
        }
    }

    /// Marks the open periods of policies that can have been bound again under another name.
    pub fn mark_renamed(&mut self, policies: &BTreeSet<TemplateId>) {
        for TrackedPeriod { period, loss, .. } in self.periods.iter_mut().filter(|one| one.period.until.is_none()) {
            period.uncertain |= matches!(loss, Loss::Binding(policy, _) if policies.contains(policy));
        }
    }

    /// Ends the periods of a policy's bindings at or within the place of an enforced one.
    fn restore_bindings(&mut self, entry: &SealedEntry, binding: &Binding) {
        for TrackedPeriod { period, target, loss, .. } in &mut self.periods {
            if let Loss::Binding(policy, lost) = *loss
                && policy == binding.policy
                && (lost == binding.place || target.unwrap_or_default().is_within(binding.place))
            {
                period.until.get_or_insert(entry.at);
            }
        }
    }

    fn restore(&mut self, entry: &SealedEntry, is_restored: impl Fn(&Loss) -> bool) {
        let restored = self.periods.iter_mut().filter(|one| one.period.until.is_none() && is_restored(&one.loss));
        restored.for_each(|one| one.period.until = Some(entry.at));
    }

    /// Returns the periods that overlap the selected one. `now` is the time at which the log's end was signed.
    pub fn finish(mut self, selection: &Selection, history: &History, now: Timestamp) -> Vec<WeakerPeriod> {
        let overlaps = |period: &WeakerPeriod| {
            selection.until.is_none_or(|until| period.from < until)
                && selection.from.zip(period.until).is_none_or(|(from, until)| from <= until)
        };
        self.schedule_losses().for_each(|(period, loss)| period.until = loss.end(now));
        self.end_schedules(now);
        self.periods.sort_by_key(|one| (one.period.from, one.period.event));
        let named = self.periods.into_iter().filter(|one| one.is_listed).map(|one| {
            let WeakerPeriod { change, by, .. } = one.period;
            let change = match one.loss {
                _ if !one.period.uncertain => change,
                Loss::Binding(..) => t!(report.weaker_renamed, change),
                _ => t!(report.weaker_uncertain, change),
            };
            WeakerPeriod { change, by: one.actor.map_or(by, |id| history.name(id)), ..one.period }
        });
        named.filter(overlaps).collect()
    }
}

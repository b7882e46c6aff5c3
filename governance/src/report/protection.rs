//! Finds the periods in which a policy, a schedule or a cluster's gate protected less than before.

use super::Selection;
use super::history::History;
use super::undo::Undo;
use crate::Timestamp;
use crate::analysis::compare::has_same_rules;
use crate::analysis::{Change, compare_within};
use crate::audit::SealedEntry;
use crate::evaluation::SearchBudget;
use crate::event::Happening;
use crate::evidence::{Evidence, FIELD, StateChange, parse_definition};
use crate::facts::Facts;
use crate::ids::{ClusterId, MemberId, TemplateId};
use crate::policy::{Binding, Mode, Place, Template};
use crate::policy_file::{Planned, Verb};
use serde::Serialize;
use std::collections::BTreeSet;

/// The limit on each comparison of two policy versions. Beyond it, the server's recorded verdict decides.
const MAX_COMPARISON_STEPS: usize = 200_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct WeakerPeriod {
    /// The sequence number of the event that weakened protection.
    pub event: u64,
    pub from: Timestamp,
    /// `None` if the change wasn't undone by the end of the log.
    pub until: Option<Timestamp>,
    pub change: String,
    pub by: String,
}

#[derive(Debug, Default)]
pub(super) struct Protection {
    periods: Vec<(WeakerPeriod, Option<MemberId>, Loss)>,
    /// The enforced bindings, as their policy's subject and their place's name.
    older_bindings: BTreeSet<(String, String)>,
}

/// The protection that must come back to end a period.
#[derive(Debug, PartialEq)]
enum Loss {
    Binding(TemplateId, Place),
    OlderBinding(String, String),
    Rules(TemplateId, Box<Template>),
    Gate(Option<ClusterId>, Undo),
    /// A schedule, by its newest name.
    Schedule(String, Undo),
    /// An archived policy or schedule, which can't be restored.
    Archived,
}

impl Protection {
    /// Reads an event. `before` doesn't have its changes yet.
    pub fn read(&mut self, entry: &SealedEntry, happening: &Happening, evidence: &Evidence, before: &History) {
        let was_enforced =
            |binding: &Binding| before.bindings.get(&binding.id).is_some_and(|known| known.mode == Mode::Enforce);
        let mut losses =
            Vec::from_iter(self.read_older_binding(entry, happening).filter(|_| entry.detail.get(FIELD).is_none()));
        for change in &evidence.changes {
            match change {
                StateChange::Binding(binding) if binding.mode == Mode::Enforce => {
                    self.restore(entry, |loss| *loss == Loss::Binding(binding.policy, binding.place));
                }
                StateChange::Binding(binding) | StateChange::BindingRemoved(binding) if was_enforced(binding) => {
                    losses.push(Loss::Binding(binding.policy, binding.place));
                }
                StateChange::Policy { id, definition, .. } => {
                    losses.extend(
                        parse_definition(definition)
                            .and_then(|new| self.read_version(entry, *id, &new, evidence, before)),
                    );
                }
                _ => {}
            }
        }
        match happening {
            // Nothing is left to protect.
            Happening::ProjectDeleted => losses.clear(),
            Happening::PolicyArchived if !losses.is_empty() => losses = vec![Loss::Archived],
            _ => losses.extend(evidence.summary.as_ref().and_then(|change| self.read_settings(entry, change))),
        }
        for loss in losses {
            let in_words = || format!("{}: {}", entry.subject, happening.sentence());
            let change = evidence.summary.as_ref().map_or_else(in_words, |summary| summary.line());
            let period = WeakerPeriod {
                event: entry.sequence,
                from: entry.at,
                until: None,
                change,
                by: happening.system_actor_name(),
            };
            self.periods.push((period, entry.actor, loss));
        }
    }

    /// Reads a change of a gate or a schedule. Tightening one setting doesn't end the period of another.
    fn read_settings(&mut self, entry: &SealedEntry, change: &Planned) -> Option<Loss> {
        let cluster = entry.target.and_then(|target| target.cluster);
        let renamed = change.fields.iter().find(|one| one.field == t!(policy.field_name));
        let earlier_name = renamed.map_or(&change.policy, |name| &name.was);
        for (period, _, loss) in self.periods.iter_mut().filter(|(period, ..)| period.until.is_none()) {
            // A new schedule can take the name of an archived one.
            if change.change == Verb::ArchiveSchedule && matches!(loss, Loss::Schedule(name, _) if name == earlier_name)
            {
                *loss = Loss::Archived;
            }
            let is_undone = match (change.change, loss) {
                (Verb::SetGate, Loss::Gate(id, undo)) if *id == cluster => undo.follow(change),
                (Verb::SaveSchedule, Loss::Schedule(name, undo)) if name == earlier_name => {
                    name.clone_from(&change.policy);
                    undo.follow(change)
                }
                _ => false,
            };
            period.until = is_undone.then_some(entry.at);
        }
        change.effect.filter(|effect| effect.can_weaken()).and_then(|_| match change.change {
            Verb::SetGate => Some(Loss::Gate(cluster, Undo::new(change))),
            Verb::SaveSchedule => Some(Loss::Schedule(change.policy.clone(), Undo::new(change))),
            Verb::ArchiveSchedule => Some(Loss::Archived),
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
        let old = before.current_policy(id).filter(|old| !has_same_rules(&old.template, new))?;
        let facts = Facts { roster: before.roster(before.members.keys().copied(), &[old]), ..Facts::default() };
        let compare =
            |old: &Template| compare_within(old, new, &[], &facts, entry.at, &SearchBudget::new(MAX_COMPARISON_STEPS));
        let is_stronger = matches!(evidence.effect(), Some(Change::Stronger | Change::Both));
        let is_restored =
            |lost: &Template| has_same_rules(lost, new) || (is_stronger && !compare(lost).change().can_weaken());
        self.restore(entry, |loss| matches!(loss, Loss::Rules(policy, lost) if *policy == id && is_restored(lost)));
        // A policy that is edited while it's unbound, and then bound again, comes back weaker.
        let is_lifted = self.periods.iter().any(|(period, _, loss)| {
            period.until.is_none() && matches!(loss, Loss::Binding(policy, _) if *policy == id)
        });
        let is_enforced = before.bindings.values().any(|binding| binding.policy == id && binding.mode == Mode::Enforce);
        let is_weaker = evidence.weakens() || ((is_enforced || is_lifted) && compare(&old.template).weaker.is_some());
        is_weaker.then(|| Loss::Rules(id, Box::new(old.template.clone())))
    }

    /// Follows bindings by name, because events of earlier releases have no IDs.
    fn read_older_binding(&mut self, entry: &SealedEntry, happening: &Happening) -> Option<Loss> {
        let subject = &entry.subject;
        let loss = |place: &String| Loss::OlderBinding(subject.clone(), place.clone());
        match happening {
            Happening::BindingCreated { place, mode: Mode::Enforce }
            | Happening::BindingChanged { place, mode: Mode::Enforce } => {
                self.restore(entry, |lost| *lost == loss(place));
                self.older_bindings.insert((subject.clone(), place.clone()));
                None
            }
            Happening::BindingChanged { place, .. } | Happening::BindingRemoved { place, .. } => {
                self.older_bindings.remove(&(subject.clone(), place.clone())).then(|| loss(place))
            }
            Happening::PolicyArchived => {
                self.older_bindings.extract_if(.., |(policy, _)| policy == subject).last().map(|_| Loss::Archived)
            }
            _ => None,
        }
    }

    fn restore(&mut self, entry: &SealedEntry, is_restored: impl Fn(&Loss) -> bool) {
        for (period, ..) in
            self.periods.iter_mut().filter(|(period, _, loss)| period.until.is_none() && is_restored(loss))
        {
            period.until = Some(entry.at);
        }
    }

    /// Returns the periods that overlap the selected one.
    pub fn finish(self, selection: &Selection, history: &History) -> Vec<WeakerPeriod> {
        let overlaps = |period: &WeakerPeriod| {
            selection.until.is_none_or(|until| period.from < until)
                && selection.from.zip(period.until).is_none_or(|(from, until)| from <= until)
        };
        let named = self
            .periods
            .into_iter()
            .map(|(period, by, _)| WeakerPeriod { by: by.map_or(period.by, |id| history.name(id)), ..period });
        named.filter(overlaps).collect()
    }
}

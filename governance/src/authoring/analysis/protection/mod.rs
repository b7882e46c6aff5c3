//! Whether an action on a target needs someone else's approval, at every time of the coming year and for every kind of
//! change (docs/reference/rules.md, section 19).
//!
//! More policies never need less, so two kinds of change stand for all: one without any danger, and one that meets every
//! `changes` condition. Time is cut into spans in which the same policies apply. Targets with the same policies and
//! schedules share one result.
//!
//! # Details that the manual leaves out
//!
//! - A policy that fails for every possible requester counts as one that no one can satisfy. It still protects.
//! - The number of approvals is the fewest that satisfy all policies together, outside the gap. If none do, or the
//!   search reaches its limit, it's a lower bound. A team, role or person is named only if every such request needs
//!   them.
//! - A gap's example is its first time, for a change without danger.
//! - The targets are the environments and clusters on which the action can be requested. An environment without a
//!   cluster also counts on each cluster whose gate maps a namespace to it. An action for neither has projects or the
//!   organization instead.

mod describe;
mod timeline;
mod view;

pub(crate) use describe::why_unsatisfiable;
pub use view::{ApprovalNeed, BoundPolicy, Gap, Protection};

use crate::Timestamp;
use crate::evaluation::{SearchBudget, evaluate};
use crate::facts::Facts;
use crate::gate::current_access_scope;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::grants::Insiders;
use crate::organization::people::Roster;
use crate::organization::resources::{ClusterGateMode, Resources, Target};
use crate::payloads::danger::{Assessment, Dangers};
use crate::policy::approvers::eligible;
use crate::policy::{Mode, Place, Policy, Week};
use crate::timing::schedule::Period;
use crate::timing::start::{Coverage, EarliestStart};
use crate::timing::zone::Tz;
use chrono::{DurationRound, TimeDelta};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use timeline::{Offsets, Span};

/// A year includes every known clock change.
const HORIZON: TimeDelta = TimeDelta::days(366);

/// The policies and the enforced schedules that can apply, as indexes into the facts' lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Profile {
    policies: BTreeMap<usize, Mode>,
    /// The policies that the action would lift, and that therefore apply at all times.
    guards: BTreeSet<usize>,
    schedules: BTreeSet<usize>,
    /// Whether every change meets every `changes` condition, because its payload isn't read.
    ignores_dangers: bool,
    /// Who approves where a policy names no one.
    insiders: Insiders,
}

/// A condition that depends on time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Track {
    HoursOfPolicy(usize),
    ScheduleIsClosed(usize),
}

/// The times at which the same policies apply.
struct Situation {
    spans: Vec<Span>,
    /// The enforced policies of a change without danger.
    routine: Vec<usize>,
    /// The enforced policies of a change with every danger.
    dangerous: Vec<usize>,
}

/// The ways in which a request gets by without anyone else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Opening {
    NoApproval,
    SelfApproval(MemberId),
}

/// Analyzes many actions and targets of one organization, and reuses what they share.
pub struct ProtectionAnalysis<'a> {
    facts: &'a Facts,
    now: Timestamp,
    year: Period,
    budget: SearchBudget,
    bound_at: BTreeMap<Place, Profile>,
    by_target: BTreeMap<Target, Profile>,
    offsets: BTreeMap<&'static str, Rc<Offsets>>,
    tracks: BTreeMap<Track, Rc<[Span]>>,
    situations: BTreeMap<Profile, Rc<[Situation]>>,
    openings: BTreeMap<(Insiders, Vec<usize>), Option<Opening>>,
    protections: BTreeMap<(Profile, Action), Protection>,
}

impl<'a> ProtectionAnalysis<'a> {
    pub fn new(facts: &'a Facts, now: Timestamp) -> Self {
        let mut bound_at = BTreeMap::<Place, Profile>::new();
        let indexes: BTreeMap<_, _> = facts.policies.policies.iter().map(|policy| policy.id).zip(0..).collect();
        for binding in &facts.policies.bindings {
            if let Some(index) = indexes.get(&binding.policy) {
                bound_at.entry(binding.place).or_default().add_policy(*index, binding.mode);
            }
        }
        for (index, bound) in facts.resources.schedules().iter().enumerate() {
            for binding in bound.bindings.iter().filter(|binding| binding.mode == Mode::Enforce) {
                bound_at.entry(binding.place).or_default().schedules.insert(index);
            }
        }
        // Examples are whole minutes, as the simulator's form has them.
        let start = now.duration_trunc(TimeDelta::minutes(1)).unwrap_or(now);
        Self {
            facts,
            now,
            year: start..start + HORIZON,
            budget: SearchBudget::default(),
            bound_at,
            by_target: BTreeMap::new(),
            offsets: BTreeMap::new(),
            tracks: BTreeMap::new(),
            situations: BTreeMap::new(),
            openings: BTreeMap::new(),
            protections: BTreeMap::new(),
        }
    }

    /// The short form of [`Self::protection`], which costs less.
    pub fn need(&mut self, action: Action, target: Target) -> ApprovalNeed {
        let profile = self.profile(action, target);
        self.need_of(&profile)
    }

    pub fn protection(&mut self, action: Action, target: Target) -> Protection {
        let key = (self.profile(action, target), action);
        let is_frozen_by_hand = self.facts.resources.freeze(&target).is_some();
        if let Some(known) = self.protections.get(&key).filter(|_| !is_frozen_by_hand) {
            return known.clone();
        }
        let start = Coverage::new(self.facts, &[action], &[target]).earliest_start(Vec::new(), self.now);
        let mut protection = self.describe(&key.0, Some(start).filter(EarliestStart::must_wait));
        let is_blocked = protection.frozen.as_ref().is_some_and(|frozen| frozen.at.is_none());
        if let Some(gap) = protection.gap.as_mut().filter(|_| is_frozen_by_hand && is_blocked) {
            gap.description = t!(coverage.gap_is_frozen, gap = gap.description);
        }
        if !is_frozen_by_hand {
            self.protections.insert(key, protection.clone());
        }
        protection
    }

    /// Returns whether the target would always need someone else, if the policy with this index were enforced there, too.
    pub(crate) fn is_always_with(&mut self, action: Action, target: Target, policy: usize) -> bool {
        let (mut profile, template) = (self.profile(action, target), &self.policy(policy).template);
        profile.insiders =
            self.facts.roster.insiders_of(&current_access_scope(action, &[target], &self.facts.resources));
        let applies = template.protects(action) && (profile.ignores_dangers || template.conditions.changes.is_empty());
        let tracks: Vec<Rc<[Span]>> = self.tracks_of(policy).into_iter().map(|track| self.spans(track)).collect();
        self.situations(&profile).iter().all(|Situation { spans, routine, .. }| {
            let is_covered = || tracks.iter().all(|track| spans.iter().all(|span| timeline::contains(track, span)));
            self.opening(&profile, routine).is_none()
                || (applies && is_covered() && self.opening(&profile, &[routine, &[policy][..]].concat()).is_none())
        })
    }

    /// Returns the next time at which an enforced schedule closes for an action on a target.
    pub fn next_freeze(&self, action: Action, target: Target) -> Option<Timestamp> {
        Coverage::new(self.facts, &[action], &[target]).next_closing(&(self.now..self.year.end))
    }

    /// Returns the time until which the results so far hold, unless the facts change.
    pub fn valid_until(&self) -> Timestamp {
        let schedules = self.tracks.iter().filter(|(track, _)| matches!(track, Track::ScheduleIsClosed(_)));
        let edges = schedules.flat_map(|(_, spans)| spans.iter().flat_map(|span| [span.start, span.end]));
        let next = edges.filter(|edge| *edge > self.now.timestamp()).min().map(timeline::to_instant);
        // The examples would move into the past.
        next.into_iter().fold(self.now + TimeDelta::hours(1), Timestamp::min)
    }

    fn policy(&self, index: usize) -> &'a Policy {
        &self.facts.policies.policies[index]
    }

    fn profile(&mut self, action: Action, target: Target) -> Profile {
        let Facts { resources, policies, roster, .. } = self.facts;
        let mut own = self.bound_profile(action, target);

        // Through a gate, a change in a namespace that isn't mapped meets only the cluster's own policies.
        let gate = target.cluster.and_then(|id| resources.gate(id));
        let is_at_gate = gate.is_some_and(|gate| gate.mode != ClusterGateMode::Off);
        for (implied, within) in policies.implied_by(action, &target, is_at_gate, resources) {
            self.bound_profile(implied, within)
                .policies
                .into_iter()
                .for_each(|(index, mode)| own.add_policy(index, mode));
        }
        for guard in policies.guards_at(action, &target, resources) {
            let Some(index) = policies.policies.iter().position(|policy| policy.id == guard) else { continue };
            own.add_policy(index, Mode::Enforce);
            own.guards.insert(index);
        }
        own.ignores_dangers = Assessment::certain(Dangers::NONE).for_action(action).doubt.is_some();
        if roster.has_restrictions()
            && own.policies.keys().any(|index| policies.policies[*index].template.approvers.is_none())
        {
            own.insiders = roster.insiders_of(&current_access_scope(action, &[target], resources));
        }
        own
    }

    /// Returns the policies and schedules that are bound at the target itself, and cover the action.
    fn bound_profile(&mut self, action: Action, target: Target) -> Profile {
        let Facts { resources, policies, .. } = self.facts;
        let all = self.by_target.entry(target).or_insert_with(|| {
            let mut all = Profile::default();
            for bound in Place::for_target(&target, resources).filter_map(|place| self.bound_at.get(&place)) {
                bound.policies.iter().for_each(|(index, mode)| all.add_policy(*index, *mode));
                all.schedules.extend(&bound.schedules);
            }
            all.policies
                .retain(|index, _| policies.policies[*index].template.conditions.matches_target(&target, resources));
            all.schedules.retain(|index| {
                let bound = &resources.schedules()[*index];
                bound.environments.is_empty() || bound.mode_at(&[target], resources) == Some(Mode::Enforce)
            });
            all
        });
        let is_blocked = resources.actions().definition(action).is_none_or(|own| own.blocked_by_freeze);
        let mut own = all.clone();
        own.policies.retain(|index, _| policies.policies[*index].template.protects(action));
        own.schedules.retain(|index| resources.schedules()[*index].schedule.covers(action, is_blocked));
        own
    }

    fn roster(&self, profile: &Profile) -> Roster {
        self.facts.roster.narrowed_to(profile.insiders.clone())
    }

    fn need_of(&mut self, profile: &Profile) -> ApprovalNeed {
        let situations = self.situations(profile);
        if situations.iter().all(|situation| self.opening(profile, &situation.routine).is_none()) {
            ApprovalNeed::Always
        } else if situations.iter().any(|situation| self.opening(profile, &situation.dangerous).is_none()) {
            ApprovalNeed::Sometimes
        } else {
            ApprovalNeed::Never
        }
    }

    /// Leaves out the times at which a schedule refuses every request, unless that is all the time.
    fn situations(&mut self, profile: &Profile) -> Rc<[Situation]> {
        let profile = &Profile { insiders: Insiders::default(), ..profile.clone() };
        if let Some(known) = self.situations.get(profile) {
            return known.clone();
        }
        let tracks_of = |index| if profile.guards.contains(&index) { Vec::new() } else { self.tracks_of(index) };
        let conditions: Vec<_> = profile.enforced().map(|index| (index, tracks_of(index))).collect();
        let closures: Vec<Track> = profile.schedules.iter().copied().map(Track::ScheduleIsClosed).collect();
        let tracks: BTreeSet<Track> = conditions.iter().flat_map(|(_, own)| own).chain(&closures).copied().collect();
        let spans: Vec<Rc<[Span]>> = tracks.iter().map(|track| self.spans(*track)).collect();
        let spans: Vec<&[Span]> = spans.iter().map(|spans| &**spans).collect();
        let (mut open, mut closed) = (Vec::new(), Vec::new());
        for (flags, spans) in timeline::combinations(&spans, &timeline::to_span(&self.year)) {
            let holding: BTreeSet<&Track> =
                tracks.iter().zip(flags).filter_map(|(one, holds)| holds.then_some(one)).collect();
            let applying = conditions.iter().filter(|(_, own)| own.iter().all(|track| holding.contains(track)));
            let dangerous: Vec<usize> = applying.map(|(index, _)| *index).collect();
            let mut routine = dangerous.clone();
            routine
                .retain(|index| profile.ignores_dangers || self.policy(*index).template.conditions.changes.is_empty());
            let is_closed = closures.iter().any(|track| holding.contains(track));
            if is_closed { &mut closed } else { &mut open }.push(Situation { spans, routine, dangerous });
        }
        let found: Rc<[Situation]> = if open.is_empty() { closed } else { open }.into();
        self.situations.insert(profile.clone(), found.clone());
        found
    }

    /// Returns the conditions on time that must all hold for a policy to apply.
    fn tracks_of(&self, policy: usize) -> Vec<Track> {
        let (conditions, resources) = (&self.policy(policy).template.conditions, &self.facts.resources);
        let during = conditions.during.as_deref().and_then(|name| resources.schedule_named(name));
        let during = during.and_then(|named| resources.schedules().iter().position(|bound| bound.id == named.id));
        let hours = conditions.limits_time().then_some(Track::HoursOfPolicy(policy));
        hours.into_iter().chain(during.map(Track::ScheduleIsClosed)).collect()
    }

    fn spans(&mut self, track: Track) -> Rc<[Span]> {
        if let Some(known) = self.tracks.get(&track) {
            return known.clone();
        }
        let spans = match track {
            Track::HoursOfPolicy(index) => {
                let conditions = &self.policy(index).template.conditions;
                self.offsets(conditions.zone(self.facts.settings.timezone)).spans_of(Week::from_conditions(conditions))
            }
            Track::ScheduleIsClosed(index) => {
                timeline::closed_spans(&self.facts.resources.schedules()[index].schedule, &self.year)
            }
        };
        self.tracks.entry(track).or_insert(spans.into()).clone()
    }

    fn offsets(&mut self, zone: Tz) -> Rc<Offsets> {
        self.offsets.entry(zone.name()).or_insert_with(|| Rc::new(Offsets::new(zone, &self.year))).clone()
    }

    /// Returns how someone can satisfy these policies alone, if anyone can. Every member counts as a possible requester,
    /// because starting a pipeline needs no permission here.
    fn opening(&mut self, profile: &Profile, policies: &[usize]) -> Option<Opening> {
        let key = (profile.insiders.clone(), policies.to_vec());
        if let Some(known) = self.openings.get(&key) {
            return *known;
        }
        let (asking, roster) = (self.asking(policies), &self.roster(profile));
        let allows_one =
            |policy: &&Policy| policy.template.requester_can_approve && policy.template.quorum.min_approvals <= 1;
        let is_enough =
            |id: &MemberId| asking.iter().all(|policy| evaluate(policy, [*id], Some(*id), roster).satisfied);
        let found = match asking.first() {
            None => Some(Opening::NoApproval),
            Some(first) if asking.iter().all(allows_one) => {
                let mut members: Vec<MemberId> = eligible(first, None, roster).map(|(member, _)| member.id).collect();
                // The simulator can confirm only the example of someone who can request.
                members.sort_by_key(|id| !roster.can_request(*id, Action::ReleaseDeploy));
                members.into_iter().find(is_enough).map(Opening::SelfApproval)
            }
            Some(_) => None,
        };
        self.openings.insert(key, found);
        found
    }

    /// Returns those of the policies that ask for an approval.
    fn asking(&self, policies: &[usize]) -> Vec<&'a Policy> {
        let all = policies.iter().map(|index| self.policy(*index));
        all.filter(|policy| !policy.template.quorum.asks_for_nothing()).collect()
    }
}

impl Profile {
    fn add_policy(&mut self, index: usize, mode: Mode) {
        self.policies.entry(index).and_modify(|known| *known = mode.max(*known)).or_insert(mode);
    }

    fn enforced(&self) -> impl Iterator<Item = usize> {
        self.policies.iter().filter(|(_, mode)| **mode == Mode::Enforce).map(|(index, _)| *index)
    }
}

/// Returns the environments and clusters on which an action can be requested. An environment without a cluster also counts
/// on each cluster whose gate maps a namespace to it. An action for neither has its projects or the organization.
pub fn targets_of(action: Action, resources: &Resources) -> Vec<Target> {
    let is_valid = |target: &Target| resources.check(action, target).is_ok();
    let mut found: Vec<Target> = resources.environments().map(Target::for_environment).filter(is_valid).collect();
    for cluster in resources.clusters() {
        let namespaces = resources.gate(cluster.id).into_iter().flat_map(|gate| gate.namespaces.keys());
        let mut mapped: BTreeSet<Target> =
            namespaces.map(|name| resources.namespace_target(cluster.id, name)).collect();
        mapped.retain(|target| target.environment.is_some() && !is_valid(&Target { cluster: None, ..*target }));
        found.extend(mapped.into_iter().chain([Place::Cluster(cluster.id).target(resources)]).filter(is_valid));
    }
    if found.is_empty() {
        let projects = resources.projects().map(|project| Place::Project(project.id).target(resources));
        found.extend(projects.chain([Target::ORGANIZATION]).filter(is_valid));
    }
    found
}

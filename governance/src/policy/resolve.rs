//! Binding resolution, which finds the policies that a request must satisfy (docs/reference/rules.md, section 3).
//!
//! A binding matches if its resource contains the target, its template protects the action, and the template's
//! conditions match. Policies never override each other and are never merged.

use super::protects::every_action;
use super::{Binding, Conditions, Mode, Place, Policy, PolicySet, Template};
use crate::Timestamp;
use crate::authoring::finding::{Finding, Rule};
use crate::ids::TemplateId;
use crate::organization::action::Action;
use crate::organization::labels::EffectiveLabels;
use crate::organization::resources::{EnvironmentNames, Resources, Target};
use crate::payloads::danger::Assessment;
use crate::support::names;
use crate::timing::schedule::{Period, next_opening};
use crate::timing::zone::Tz;
use chrono::{DurationRound, TimeDelta};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

/// A snapshot of the policy version that matched a request, with the bindings that caused the match.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyMatch {
    pub policy: Policy,
    /// The matching bindings, ordered by scope.
    pub bindings: Vec<Binding>,
    /// `Enforce` if any of the bindings enforces the policy.
    pub mode: Mode,
    /// Whether the policy applies only because the request would lift it. The snapshot then lacks its conditions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_guard: bool,
}

impl PolicyMatch {
    /// Whether the policy requires approval, rather than only being observed.
    pub fn enforced(&self) -> bool {
        self.mode == Mode::Enforce
    }
}

/// The matched policies sorted by name, and a finding for every policy that explains why it did or didn't match.
#[derive(Clone, Debug, Default)]
pub struct Resolution {
    pub matched: Vec<PolicyMatch>,
    pub findings: Vec<Finding>,
}

impl Resolution {
    /// Returns the matched policies that require approval.
    pub fn enforced(&self) -> impl Iterator<Item = &PolicyMatch> {
        self.matched.iter().filter(|matched| matched.enforced())
    }

    /// Joins the resolutions of two actions.
    fn merge(mut self, other: Self) -> Self {
        self.add_matches(other.matched);
        self.findings.extend(other.findings);
        self
    }

    /// Adds the policies that apply at a later time. Their findings replace those that said they don't apply.
    fn add_later(&mut self, later: Self) {
        self.add_matches(later.matched);
        // Both have one finding for each policy, in the same order.
        for (finding, later) in self.findings.iter_mut().zip(later.findings) {
            if later.holds && !finding.holds {
                *finding = later;
            }
        }
    }

    fn add_matches(&mut self, more: Vec<PolicyMatch>) {
        for matched in more {
            if self.matched.iter().all(|known| known.policy.id != matched.policy.id) {
                self.matched.push(matched);
            }
        }
        self.matched.sort_by_cached_key(|matched| names::sort_key(&matched.policy.template.name));
    }
}

/// The parts of a request that decide which policies apply to it.
#[derive(Clone, Debug)]
pub struct ResolveInput<'a> {
    /// Usually one. A change at a cluster's gate can hold several, and must satisfy the policies of all.
    pub actions: &'a [Action],
    /// Usually one. A policy applies if it matches any.
    pub targets: &'a [Target],
    pub at: Timestamp,
    /// The dangers in the payload.
    pub assessment: Assessment,
    /// The time in which a planned request can start.
    pub start_period: Option<Period>,
    /// Whether a cluster's gate has seen the change, so that the targets are those of its namespaces.
    pub is_at_gate: bool,
    /// The guards that a change of policies lifts. `None` stands for a change of every policy at the targets.
    pub guards: Option<&'a BTreeSet<TemplateId>>,
}

impl<'a> ResolveInput<'a> {
    /// Describes a request without a payload or a planned start.
    pub const fn new(actions: &'a [Action], targets: &'a [Target], at: Timestamp) -> Self {
        Self {
            actions,
            targets,
            at,
            assessment: Assessment::NO_PAYLOAD,
            start_period: None,
            is_at_gate: false,
            guards: None,
        }
    }
}

impl PolicySet {
    /// Finds the policies that apply to a request. `zone` is that of the policies that name no time zone.
    ///
    /// Takes policies × targets steps, because at most four resources contain a target and only their bindings count.
    pub fn resolve(&self, input: &ResolveInput<'_>, resources: &Resources, zone: Tz) -> Resolution {
        let resolver = Resolver { set: self, bindings: BindingIndex::new(self), input, resources, zone };
        let mut resolution = resolver.resolve_at(input.at);

        // A policy for nights would stop a request that is planned for tonight, so it applies from the opening on.
        for later in resolver.times_in_start_period() {
            resolution.add_later(resolver.resolve_at(later));
        }
        resolution
    }
}

struct Resolver<'a> {
    set: &'a PolicySet,
    bindings: BindingIndex<'a>,
    input: &'a ResolveInput<'a>,
    resources: &'a Resources,
    zone: Tz,
}

impl<'a> Resolver<'a> {
    fn resolve_at(&self, at: Timestamp) -> Resolution {
        let each = self.input.actions.iter().map(|action| self.resolve_action(*action, at));
        each.reduce(Resolution::merge).unwrap_or_default()
    }

    fn resolve_action(&self, action: Action, at: Timestamp) -> Resolution {
        let mut resolution = Resolution::default();
        let targets = self.describe_targets(action);
        if targets.is_empty() {
            return resolution;
        }

        let assessment = self.input.assessment.for_action(action);
        let guards = self.find_guards(action);
        for policy in self.set.by_name() {
            let (mut matched, mut finding) = self.check_policy(policy, &targets, assessment, at);
            if guards.contains(&policy.id) && !matched.as_ref().is_some_and(PolicyMatch::enforced) {
                matched = Some(self.set.match_as_guard(policy));
                let why = Finding::new(Rule::Protects, true, t!(evaluation.guards_itself));
                finding = policy_finding(policy, true).because([why]);
            }
            resolution.matched.extend(matched);
            resolution.findings.push(finding);
        }
        resolution
    }

    fn find_guards(&self, action: Action) -> BTreeSet<TemplateId> {
        match self.input.guards {
            Some(guards) if action == Action::EnvironmentPolicyUpdate => guards.clone(),
            _ => self.input.targets.iter().flat_map(|one| self.set.guards_at(action, one, self.resources)).collect(),
        }
    }

    /// Also has the targets that the action implies, as deleting a project deletes its environments.
    fn describe_targets(&self, action: Action) -> Vec<TargetContext<'a>> {
        let resources = self.resources;
        let named = self.input.targets.iter().map(|target| (action, *target));
        let imply = |target| self.set.implied_by(action, target, self.input.is_at_gate, resources);
        let implied = self.input.targets.iter().flat_map(imply);
        let describe = |(action, target): (Action, Target)| TargetContext {
            action,
            noun: target_noun(&target),
            environment: resources.environment_names(&target),
            labels: resources.labels_at(&target),
            places: Place::for_target(&target, resources).collect(),
        };
        named.chain(implied).map(describe).collect()
    }

    /// Returns the match, if the policy applies, and the finding that says why or why not. `targets` isn't empty.
    fn check_policy(
        &self,
        policy: &Policy,
        targets: &[TargetContext<'_>],
        assessment: Assessment,
        at: Timestamp,
    ) -> (Option<PolicyMatch>, Finding) {
        let conditions = &policy.template.conditions;
        let in_schedule = conditions.matches_schedule(at, self.resources);
        let conditions_hold =
            in_schedule && conditions.matches_time(at, self.zone) && assessment.meets(conditions.changes);

        let mut bindings = BTreeMap::new();
        let mut first_match = None;
        for target in targets.iter().filter(|target| conditions_hold && target.satisfies(&policy.template)) {
            for binding in self.bindings.bindings_at(policy.id, target) {
                bindings.insert((binding.place.scope(), binding.id), binding);
                first_match.get_or_insert(target);
            }
        }
        // One enforcing binding is enough to enforce the policy.
        let mode = bindings.values().map(|binding| binding.mode).max();
        let matched = mode.map(|mode| PolicyMatch {
            policy: policy.clone(),
            bindings: bindings.into_values().cloned().collect(),
            mode,
            is_guard: false,
        });

        let explained = first_match.unwrap_or(&targets[0]);
        let mut why = vec![
            binding_finding(self.bindings.bindings_at(policy.id, explained), self.resources),
            action_finding(policy, explained.action, self.resources),
        ];
        why.extend(conditions.labels.check(&explained.labels, explained.noun));
        why.extend(conditions.check_with_names(at, explained.environment, self.zone));
        why.extend(conditions.check_schedule(in_schedule));
        why.extend(assessment.check(conditions.changes));
        let finding = policy_finding(policy, matched.is_some()).because(why);
        (matched, finding)
    }

    /// Returns the first time in the start period at which each policy's days, hours and schedule hold.
    fn times_in_start_period(&self) -> BTreeSet<Timestamp> {
        let Some(period) = &self.input.start_period else { return BTreeSet::new() };
        let first = |policy: &Policy| first_match_in(&policy.template.conditions, period, self.resources, self.zone);
        self.set.policies.iter().filter_map(first).collect()
    }
}

/// Whether an enforced policy applies to one of the actions on the target, at some time or for some change.
pub(crate) fn can_ever_apply(set: &PolicySet, actions: &[Action], target: &Target, resources: &Resources) -> bool {
    let places: Vec<Place> = Place::for_target(target, resources).collect();
    let (environment, labels) = (resources.environment_names(target), resources.labels_at(target));
    let bound = set.bindings.iter().filter(|binding| binding.mode == Mode::Enforce && places.contains(&binding.place));
    bound.filter_map(|binding| set.policy(binding.policy)).any(|Policy { template, .. }| {
        actions.iter().any(|action| template.protects(*action))
            && template.conditions.matches_attributes(environment, || &labels)
    })
}

/// Returns the first instant of a period at which the conditions on days, hours and the schedule hold.
fn first_match_in(conditions: &Conditions, period: &Period, resources: &Resources, zone: Tz) -> Option<Timestamp> {
    let named = conditions.during.as_deref().and_then(|name| resources.schedule_named(name));
    let parts = named.map_or_else(|| vec![period.clone()], |bound| bound.schedule.closed_periods(period.clone()));
    parts.into_iter().find_map(|part| quarter_hours(part).find(|at| conditions.matches_time(*at, zone)))
}

impl Conditions {
    /// Returns the first instant after `from` at which the days, hours or schedule don't hold. Looks a week ahead for
    /// days and hours. `None` if they always hold.
    pub(crate) fn next_pause(&self, from: Timestamp, resources: &Resources, zone: Tz) -> Option<Timestamp> {
        let named = self.during.as_deref().and_then(|name| resources.schedule_named(name));
        let opens = named.and_then(|bound| next_opening(&[&bound.schedule], from));
        if !self.limits_time() {
            return opens;
        }

        // The eighth day covers a week that a change of the clocks makes longer.
        let week = from..from + TimeDelta::days(8);
        quarter_hours(week).find(|at| !self.matches_time(*at, zone)).into_iter().chain(opens).min()
    }

    /// Returns the first instant after a period's start at which the days and hours begin to hold, or the schedule
    /// closes.
    pub(crate) fn next_start(&self, period: &Period, resources: &Resources, zone: Tz) -> Option<Timestamp> {
        let named = self.during.as_deref().and_then(|name| resources.schedule_named(name));
        let closed = named.map(|bound| bound.schedule.closed_periods(period.clone())).unwrap_or_default();
        let closes = closed.into_iter().map(|closed| closed.start).find(|at| *at > period.start);
        let times = quarter_hours(period.clone()).take_while(|_| self.limits_time());
        let begins = times.skip_while(|at| self.matches_time(*at, zone)).find(|at| self.matches_time(*at, zone));
        begins.into_iter().chain(closes).min()
    }
}

/// Returns the start of a period and each quarter of an hour in it. In every time zone, hours begin on a quarter.
fn quarter_hours(period: Period) -> impl Iterator<Item = Timestamp> {
    const STEP: TimeDelta = TimeDelta::minutes(15);
    successors(Some(period.start), |at| (*at + STEP).duration_trunc(STEP).ok()).take_while(move |at| *at < period.end)
}

/// An action with the attributes of its target that resolution needs, looked up once for all policies.
struct TargetContext<'d> {
    action: Action,
    /// The phrase for the target in findings, such as "this environment".
    noun: &'static str,
    environment: EnvironmentNames<'d>,
    labels: EffectiveLabels<'d>,
    places: Vec<Place>,
}

impl TargetContext<'_> {
    fn satisfies(&self, template: &Template) -> bool {
        template.protects(self.action) && template.conditions.matches_attributes(self.environment, || &self.labels)
    }
}

const fn target_noun(target: &Target) -> &'static str {
    match target {
        Target { environment: Some(_), .. } => t!(evaluation.this_environment),
        Target { cluster: Some(_), .. } => t!(evaluation.this_cluster),
        _ => t!(evaluation.the_target),
    }
}

/// An index of bindings by template and place.
struct BindingIndex<'a>(BTreeMap<(TemplateId, Place), Vec<&'a Binding>>);

impl<'a> BindingIndex<'a> {
    fn new(set: &'a PolicySet) -> Self {
        let mut all: BTreeMap<_, Vec<&Binding>> = BTreeMap::new();
        for binding in &set.bindings {
            all.entry((binding.policy, binding.place)).or_default().push(binding);
        }
        all.values_mut().for_each(|bindings| bindings.sort_by_key(|binding| binding.id));
        Self(all)
    }

    /// Returns a template's bindings to the resources that contain the target, ordered by scope.
    fn bindings_at(&self, policy: TemplateId, context: &TargetContext<'_>) -> impl Iterator<Item = &'a Binding> {
        context.places.iter().filter_map(move |place| self.0.get(&(policy, *place))).flatten().copied()
    }
}

fn policy_finding(policy: &Policy, applies: bool) -> Finding {
    let policy = &policy.template.name;
    let message = if applies { t!(evaluation.applies, policy) } else { t!(evaluation.does_not_apply, policy) };
    Finding::new(Rule::Policy, applies, message)
}

fn binding_finding<'a>(bindings: impl Iterator<Item = &'a Binding>, resources: &Resources) -> Finding {
    let places: Vec<String> = bindings
        .map(|binding| {
            let observed = if binding.mode == Mode::Observe { t!(evaluation.binding_test_mode) } else { "" };
            format!("{} ({}{observed})", binding.place.name(resources), binding.place.scope())
        })
        .collect();
    if places.is_empty() {
        return Finding::new(Rule::Bound, false, t!(evaluation.not_bound));
    }
    Finding::new(Rule::Bound, true, t!(evaluation.bound_to, places = places.join(t!(policy.spaced_and))))
}

fn action_finding(policy: &Policy, action: Action, resources: &Resources) -> Finding {
    let template = &policy.template;
    let name = resources.actions().short_name(action);
    let message = if !template.protects(action) {
        t!(evaluation.does_not_protect, action = name)
    } else if template.actions.is_empty() {
        t!(evaluation.protects, action = every_action(&template.except_actions, resources.actions()))
    } else {
        t!(evaluation.protects, action = name)
    };
    Finding::new(Rule::Protects, template.protects(action), message)
}

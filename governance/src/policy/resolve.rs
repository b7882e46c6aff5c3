//! Binding resolution, which finds the policies that a request must satisfy (docs/rules.md, section 3).
//!
//! A binding matches if its resource contains the target, its template protects the action, and the template's
//! conditions match. Policies never override each other and are never merged.

use super::protects::every_action;
use super::{Binding, Conditions, Mode, Place, Policy, PolicySet, Template};
use crate::Timestamp;
use crate::action::Action;
use crate::danger::{Assessment, NarrowedAssessment};
use crate::finding::{Finding, Rule};
use crate::ids::TemplateId;
use crate::labels::EffectiveLabels;
use crate::names;
use crate::resources::{Directory, EnvironmentNames, Target};
use crate::schedule::{Period, next_opening};
use crate::zone::Tz;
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

    fn add_matches(&mut self, more: Vec<PolicyMatch>) {
        for matched in more {
            if self.matched.iter().all(|known| known.policy.id != matched.policy.id) {
                self.matched.push(matched);
            }
        }
        self.matched.sort_by_cached_key(|matched| names::sort_key(&matched.policy.template.name));
    }
}

/// Resolves the bindings for an action on a target at an instant, for a request without a payload.
pub fn resolve(
    set: &PolicySet,
    action: Action,
    target: &Target,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    resolve_assessed(set, action, std::slice::from_ref(target), Assessment::NO_PAYLOAD, directory, zone, at)
}

/// Resolves the bindings for an action that affects several targets at once. A policy matches if it matches any target,
/// and lists the matching bindings of all targets. Its finding describes the first matching target, or the first target
/// if none matches.
///
/// Takes policies × targets steps, because at most four resources contain a target and only their bindings count.
pub fn resolve_assessed(
    set: &PolicySet,
    action: Action,
    targets: &[Target],
    assessment: Assessment,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    resolve_narrowed(set, action, targets, assessment.into(), directory, zone, at)
}

fn resolve_narrowed(
    set: &PolicySet,
    action: Action,
    targets: &[Target],
    NarrowedAssessment { assessment, ruled_out }: NarrowedAssessment,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    let assessment = assessment.for_action(action);
    let mut resolution = Resolution::default();
    let bound = BindingIndex::new(set);
    let named = targets.iter().map(|target| (action, *target));
    let implied = targets.iter().flat_map(|target| set.implied_by(action, target, directory));
    let contexts = named.chain(implied).map(|(action, target)| TargetContext {
        action,
        noun: target_noun(&target),
        environment: directory.environment_names(&target),
        labels: directory.labels_at(&target),
        places: Place::for_target(&target, directory).collect(),
    });
    let contexts: Vec<TargetContext<'_>> = contexts.collect();
    let Some(first) = contexts.first() else { return resolution };
    for policy in set.by_name() {
        let Policy { id, template, .. } = policy;
        let assessment = assessment.for_condition(template.conditions.changes, ruled_out);
        let in_schedule = template.conditions.matches_schedule(at, directory);
        let can_match =
            in_schedule && template.conditions.matches_time(at, zone) && assessment.meets(template.conditions.changes);
        let (mut causes, mut first_match) = (BTreeMap::new(), None);
        for context in contexts.iter().filter(|context| can_match && context.satisfies(template)) {
            causes
                .extend(bound.bindings_at(*id, context).map(|binding| ((binding.place.scope(), binding.id), binding)));
            first_match = first_match.or((!causes.is_empty()).then_some(context));
        }
        let context = first_match.unwrap_or(first);
        let mut why = vec![
            binding_finding(bound.bindings_at(*id, context), directory),
            action_finding(policy, context.action, directory),
        ];
        why.extend(template.conditions.labels.check(&context.labels, context.noun));
        why.extend(template.conditions.check_with_names(at, context.environment, zone));
        why.extend(template.conditions.check_schedule(in_schedule));
        why.extend(assessment.check(template.conditions.changes));
        let message = if first_match.is_some() {
            t!(evaluation.applies, policy = template.name)
        } else {
            t!(evaluation.does_not_apply, policy = template.name)
        };
        let finding = Finding::new(Rule::Policy, first_match.is_some(), message);
        resolution.findings.push(finding.because(why));
        if let Some(mode) = causes.values().map(|binding| binding.mode).max() {
            let bindings = causes.into_values().cloned().collect();
            resolution.matched.push(PolicyMatch { policy: policy.clone(), bindings, mode });
        }
    }
    resolution
}

/// Whether an enforced policy applies to one of the actions on the target, at some time or for some change.
pub(crate) fn can_ever_apply(set: &PolicySet, actions: &[Action], target: &Target, directory: &Directory) -> bool {
    let places: Vec<Place> = Place::for_target(target, directory).collect();
    let (environment, labels) = (directory.environment_names(target), directory.labels_at(target));
    let bound = set.bindings.iter().filter(|binding| binding.mode == Mode::Enforce && places.contains(&binding.place));
    bound.filter_map(|binding| set.policy(binding.policy)).any(|Policy { template, .. }| {
        actions.iter().any(|action| template.protects(*action))
            && template.conditions.matches_attributes(environment, || &labels)
    })
}

/// Like [`resolve_assessed`], for a change that holds several actions. It must satisfy the policies of all of them.
pub(crate) fn resolve_actions(
    set: &PolicySet,
    actions: &[Action],
    targets: &[Target],
    assessment: NarrowedAssessment,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    let each = actions.iter().map(|action| resolve_narrowed(set, *action, targets, assessment, directory, zone, at));
    let merge = |mut all: Resolution, next: Resolution| {
        all.add_matches(next.matched);
        all.findings.extend(next.findings);
        all
    };
    each.reduce(merge).unwrap_or_default()
}

/// Like [`resolve_actions`], and adds the policies that apply at any time of the `period` in which the request can
/// start. They would otherwise stop it then.
pub(crate) fn resolve_with_period(
    set: &PolicySet,
    actions: &[Action],
    targets: &[Target],
    assessment: NarrowedAssessment,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
    period: Option<Period>,
) -> Resolution {
    let resolve = |at| resolve_actions(set, actions, targets, assessment, directory, zone, at);
    let mut all = resolve(at);
    let Some(period) = period else { return all };
    let first = |policy: &Policy| first_match_in(&policy.template.conditions, &period, directory, zone);
    for later in set.policies.iter().filter_map(first).collect::<BTreeSet<_>>().into_iter().map(resolve) {
        all.add_matches(later.matched);
        for (finding, later) in all.findings.iter_mut().zip(later.findings) {
            if later.holds && !finding.holds {
                *finding = later;
            }
        }
    }
    all
}

/// Returns the first instant of a period at which the conditions on days, hours and the schedule hold.
fn first_match_in(conditions: &Conditions, period: &Period, directory: &Directory, zone: Tz) -> Option<Timestamp> {
    let named = conditions.during.as_deref().and_then(|name| directory.schedule_named(name));
    let parts = named.map_or_else(|| vec![period.clone()], |bound| bound.schedule.closed_periods(period.clone()));
    parts.into_iter().find_map(|part| quarter_hours(part).find(|at| conditions.matches_time(*at, zone)))
}

impl Conditions {
    /// Returns the first instant after `from` at which the days, hours or schedule don't hold. Looks a week ahead for
    /// days and hours. `None` if they always hold.
    pub(crate) fn next_pause(&self, from: Timestamp, directory: &Directory, zone: Tz) -> Option<Timestamp> {
        let named = self.during.as_deref().and_then(|name| directory.schedule_named(name));
        let opens = named.and_then(|bound| next_opening(&[&bound.schedule], from));
        let week = from..from + TimeDelta::days(if self.limits_time() { 8 } else { 0 });
        quarter_hours(week).find(|at| !self.matches_time(*at, zone)).into_iter().chain(opens).min()
    }

    /// Returns the first instant after a period's start at which the days and hours begin to hold, or the schedule
    /// closes.
    pub(crate) fn next_start(&self, period: &Period, directory: &Directory, zone: Tz) -> Option<Timestamp> {
        let named = self.during.as_deref().and_then(|name| directory.schedule_named(name));
        let closed = named.map(|bound| bound.schedule.closed_periods(period.clone())).unwrap_or_default();
        let closes = closed.into_iter().map(|closed| closed.start).find(|at| *at > period.start);
        let times = quarter_hours(period.clone()).take_while(|_| self.limits_time());
        let begins = times.skip_while(|at| self.matches_time(*at, zone)).find(|at| self.matches_time(*at, zone));
        begins.into_iter().chain(closes).min()
    }
}

/// Returns the start of a period and each quarter of an hour in it. Local hours begin at one in every time zone.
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

fn binding_finding<'a>(bindings: impl Iterator<Item = &'a Binding>, directory: &Directory) -> Finding {
    let places: Vec<String> = bindings
        .map(|binding| {
            let observed = if binding.mode == Mode::Observe { t!(evaluation.binding_test_mode) } else { "" };
            format!("{} ({}{observed})", binding.place.name(directory), binding.place.scope())
        })
        .collect();
    if places.is_empty() {
        return Finding::new(Rule::Bound, false, t!(evaluation.not_bound));
    }
    Finding::new(Rule::Bound, true, t!(evaluation.bound_to, places = places.join(t!(policy.spaced_and))))
}

fn action_finding(policy: &Policy, action: Action, directory: &Directory) -> Finding {
    let template = &policy.template;
    let name = directory.actions().short_name(action);
    let message = if !template.protects(action) {
        t!(evaluation.does_not_protect, action = name)
    } else if template.actions.is_empty() {
        t!(evaluation.protects, action = every_action(&template.except_actions, directory.actions()))
    } else {
        t!(evaluation.protects, action = name)
    };
    Finding::new(Rule::Protects, template.protects(action), message)
}

pub use crate::deprecated::policy_resolve::*;

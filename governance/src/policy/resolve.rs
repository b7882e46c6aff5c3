//! Binding resolution, which finds the policies that a request must satisfy (docs/rules.md, section 3).
//!
//! A binding matches if its place contains the target, its template protects the action, and the template's conditions
//! match. Policies never override each other and are never merged.

use super::protects::every_action;
use super::{Binding, Conditions, Mode, Place, Policy, PolicySet};
use crate::Timestamp;
use crate::action::Action;
use crate::finding::{Finding, Rule};
use crate::ids::TemplateId;
use crate::labels::LabelsAt;
use crate::resources::{Directory, Target};
use crate::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A policy that applies to a request, frozen at the version that matched, with the bindings that caused the match.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Matched {
    pub policy: Policy,
    /// The matching bindings, ordered by scope.
    pub bindings: Vec<Binding>,
    /// `Enforce` if any of the bindings enforces the policy.
    pub mode: Mode,
}

impl Matched {
    /// Whether the policy requires approval, rather than only being observed.
    pub fn enforced(&self) -> bool {
        self.mode == Mode::Enforce
    }
}

/// The matched policies sorted by name, and a finding for every policy that explains why it did or didn't match.
#[derive(Clone, Debug, Default)]
pub struct Resolution {
    pub matched: Vec<Matched>,
    pub findings: Vec<Finding>,
}

impl Resolution {
    /// Returns the matched policies that require approval.
    pub fn enforced(&self) -> impl Iterator<Item = &Matched> {
        self.matched.iter().filter(|matched| matched.enforced())
    }
}

/// Resolves the bindings for an action on a target at an instant.
pub fn resolve(
    set: &PolicySet,
    action: Action,
    target: &Target,
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    resolve_over(set, action, std::slice::from_ref(target), directory, zone, at)
}

/// Resolves the bindings for an action that affects several targets at once. A policy matches if it matches any target,
/// and lists the matching bindings of all targets. Its finding describes the first matching target, or the first target
/// if none matches.
///
/// Takes policies × targets steps, because a target is in at most four places and only their bindings are checked.
pub fn resolve_over(
    set: &PolicySet,
    action: Action,
    targets: &[Target],
    directory: &Directory,
    zone: Tz,
    at: Timestamp,
) -> Resolution {
    let mut resolution = Resolution::default();
    let bound = ByPlace::of(set);
    let stands = targets.iter().map(|target| Stand {
        noun: noun(target),
        environment: directory.environment_name(target),
        labels: directory.labels_at(target),
        places: Place::of(target, directory).collect(),
    });
    let stands: Vec<Stand<'_>> = stands.collect();
    let Some(first) = stands.first() else { return resolution };
    for policy in set.by_name() {
        let Policy { id, template, .. } = policy;
        let may = template.protects(action) && template.conditions.hold_at(at, zone);
        let (mut causes, mut told) = (BTreeMap::new(), None);
        for stand in stands.iter().filter(|stand| may && stand.suits(&template.conditions)) {
            causes.extend(bound.here(*id, stand).map(|binding| ((binding.place.scope(), binding.id), binding)));
            told = told.or((!causes.is_empty()).then_some(stand));
        }
        let stand = told.unwrap_or(first);
        let mut why = vec![bound_at(bound.here(*id, stand), directory), protects(policy, action, directory)];
        why.extend(template.conditions.labels.check(&stand.labels, stand.noun));
        why.extend(template.conditions.check(at, stand.environment, zone));
        let says = if told.is_some() {
            t!(evaluation.applies, policy = template.name)
        } else {
            t!(evaluation.does_not_apply, policy = template.name)
        };
        let finding = Finding::new(Rule::Policy, told.is_some(), says);
        resolution.findings.push(finding.because(why));
        if let Some(mode) = causes.values().map(|binding| binding.mode).max() {
            let bindings = causes.into_values().cloned().collect();
            resolution.matched.push(Matched { policy: policy.clone(), bindings, mode });
        }
    }
    resolution
}

/// The attributes of a target that resolution needs, looked up once for all policies.
struct Stand<'d> {
    /// The phrase for the target in findings, such as "this environment".
    noun: &'static str,
    environment: Option<&'d str>,
    labels: LabelsAt<'d>,
    places: Vec<Place>,
}

impl Stand<'_> {
    /// Equivalent to [`Conditions::matches_target`].
    fn suits(&self, conditions: &Conditions) -> bool {
        conditions.hold_in(self.environment) && conditions.labels.hold(&self.labels)
    }
}

const fn noun(target: &Target) -> &'static str {
    match target {
        Target { environment: Some(_), .. } => t!(evaluation.this_environment),
        Target { cluster: Some(_), .. } => t!(evaluation.this_cluster),
        _ => t!(evaluation.the_target),
    }
}

/// An index of bindings by template and place.
struct ByPlace<'a>(BTreeMap<(TemplateId, Place), Vec<&'a Binding>>);

impl<'a> ByPlace<'a> {
    fn of(set: &'a PolicySet) -> Self {
        let mut all: BTreeMap<_, Vec<&Binding>> = BTreeMap::new();
        for binding in &set.bindings {
            all.entry((binding.policy, binding.place)).or_default().push(binding);
        }
        all.values_mut().for_each(|bindings| bindings.sort_by_key(|binding| binding.id));
        Self(all)
    }

    /// Returns a template's bindings at the places that contain the target, ordered by scope.
    fn here(&self, policy: TemplateId, stand: &Stand<'_>) -> impl Iterator<Item = &'a Binding> {
        stand.places.iter().filter_map(move |place| self.0.get(&(policy, *place))).flatten().copied()
    }
}

fn bound_at<'a>(here: impl Iterator<Item = &'a Binding>, directory: &Directory) -> Finding {
    let places: Vec<String> = here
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

fn protects(policy: &Policy, action: Action, directory: &Directory) -> Finding {
    let template = &policy.template;
    let says = if !template.protects(action) {
        t!(evaluation.does_not_protect, action)
    } else if template.actions.is_empty() {
        t!(evaluation.protects, action = every_action(&template.except_actions, directory.actions()))
    } else {
        t!(evaluation.protects, action)
    };
    Finding::new(Rule::Protects, template.protects(action), says)
}

//! The targets that a policy change affects, and the target of the request for that change.
//!
//! Deleted environments and clusters count with their last names and labels. For each distinct set of policies that
//! protects changes there, only the oldest one counts.

use super::schedules::affected_places;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use crate::policy::{Change, ChangeSet, Mode, Place, Policy};
use crate::request::Request;
use std::collections::{BTreeMap, BTreeSet};

impl ChangeSet {
    /// Returns the targets whose approval rules these changes affect. Saving an identical version affects nothing.
    ///
    /// These are the environments within each resource where a changed policy is bound, or where a binding changes. A
    /// resource without environments counts as a target itself, as does such a cluster within the organization. Further
    /// targets ensure that no one avoids an approval by deleting or adding an environment first.
    pub fn affected_targets(&self, facts: &Facts) -> BTreeSet<Target> {
        let resources = &facts.resources;
        let mut places: BTreeSet<Place> =
            self.changes.iter().flat_map(|change| change.affected_places(facts)).collect();
        let mut affected: BTreeSet<Target> = places.iter().flat_map(|place| targets_within(place, resources)).collect();

        for change in &self.changes {
            if let Change::SetGate { cluster, settings, .. } = change {
                let behind_gate = super::cluster_gate::affected_targets(*cluster, settings, resources);
                if !behind_gate.is_empty() {
                    places.insert(Place::Cluster(*cluster));
                }
                affected.extend(behind_gate);
            }
        }

        let guards = Guards::new(facts);
        let is_within = |target: &Target| Place::for_target(target, resources).any(|place| places.contains(&place));
        let clusters = resources.clusters().map(|cluster| Place::Cluster(cluster.id).target(resources));
        affected.extend(guards.with_further_guard(clusters.filter(is_within), &affected));
        affected.extend(guards.one_for_each_set(resources.deleted_targets().filter(is_within)));
        affected
    }

    /// Returns a target that these changes affect now, and that their request's approval doesn't cover.
    ///
    /// A new environment is never covered. A cluster, a deleted target, or a resource that has lost its environments is,
    /// unless it has a further policy for changes. Before 0.5.0, a request for the organization left out clusters.
    pub fn target_beyond(&self, request: &Request, facts: &Facts) -> Option<Target> {
        let resources = &facts.resources;
        let guards = Guards::new(facts);
        let asked: BTreeSet<TemplateId> = request.enforced().map(|matched| matched.policy.id).collect();
        let own_places = request.places(resources);

        let is_new_resource = |target: &Target| match target.narrowest_place() {
            Place::Environment(id) => resources.environment(id).is_some(),
            place @ Place::Project(_) => !own_places.contains(&place),
            Place::Organization | Place::Cluster(_) => false,
        };
        let mut others = self.affected_targets(facts).into_iter().filter(|target| !request.has_target(target));
        others.find(|target| is_new_resource(target) || !guards.at(target).is_subset(&asked))
    }
}

/// The enforced policies that protect policy changes, by the place that they're bound to.
struct Guards<'a> {
    by_place: BTreeMap<Place, Vec<&'a Policy>>,
    resources: &'a Resources,
}

impl<'a> Guards<'a> {
    fn new(Facts { policies, resources, .. }: &'a Facts) -> Self {
        let mut by_place = BTreeMap::<Place, Vec<&Policy>>::new();
        for policy in policies.policies.iter().filter(|one| one.template.protects(Action::EnvironmentPolicyUpdate)) {
            for binding in policies.bindings_of(policy.id).filter(|binding| binding.mode == Mode::Enforce) {
                by_place.entry(binding.place).or_default().push(policy);
            }
        }
        Self { by_place, resources }
    }

    /// Returns the guards that can apply to a target, at any time.
    fn at(&self, target: &Target) -> BTreeSet<TemplateId> {
        let bound = Place::for_target(target, self.resources).filter_map(|place| self.by_place.get(&place)).flatten();
        let matching = bound.filter(|policy| policy.template.conditions.matches_target(target, self.resources));
        matching.map(|policy| policy.id).collect()
    }

    /// Returns the candidates with a guard that none of the `known` targets has, such as a production cluster that hosts
    /// only staging.
    fn with_further_guard(&self, candidates: impl Iterator<Item = Target>, known: &BTreeSet<Target>) -> Vec<Target> {
        let known: BTreeSet<TemplateId> = known.iter().flat_map(|target| self.at(target)).collect();
        candidates.filter(|target| !self.at(target).is_subset(&known)).collect()
    }

    /// Returns the first candidate for each set of guards, so that a thousand deleted previews count as one.
    fn one_for_each_set(&self, candidates: impl Iterator<Item = Target>) -> Vec<Target> {
        let mut first = BTreeMap::new();
        for target in candidates {
            first.entry(self.at(&target)).or_insert(target);
        }
        first.remove(&BTreeSet::new());
        first.into_values().collect()
    }
}

impl Change {
    /// Returns the places whose rules the change affects, other than through a gate.
    pub(crate) fn affected_places(&self, facts: &Facts) -> Vec<Place> {
        let set = &facts.policies;
        let place_of = |id| set.bindings.iter().find(|known| known.id == id).map(|known| known.place);
        match self {
            Change::Create { .. }
            | Change::CreateAction { .. }
            | Change::ChangeAction { .. }
            | Change::ArchiveAction { .. }
            | Change::RestoreAction { .. }
            | Change::SetGate { .. } => Vec::new(),
            Change::Save { policy, template, .. }
                if set.policy(*policy).is_some_and(|known| known.template == *template) =>
            {
                Vec::new()
            }
            Change::Save { policy, .. } | Change::Archive { policy } => {
                set.bindings_of(*policy).map(|binding| binding.place).collect()
            }
            Change::SaveSchedule { next } => affected_places(next.id, Some(next), facts),
            Change::ArchiveSchedule { schedule } => affected_places(*schedule, None, facts),
            Change::Bind { place, .. } => vec![*place],
            Change::SetMode { binding, .. } | Change::Unbind { binding } => place_of(*binding).into_iter().collect(),
        }
    }
}

/// Returns the environments within a bound resource, or the resource itself if it has none. The organization also has
/// the clusters that no environment stands for.
fn targets_within(place: &Place, resources: &Resources) -> Vec<Target> {
    let environments = resources.environments().map(Target::for_environment);
    let mut within: Vec<Target> = environments.filter(|target| place.contains_target(target, resources)).collect();
    if within.is_empty() {
        within.push(match *place {
            Place::Project(id) => Target { project: Some(id), ..Target::ORGANIZATION },
            Place::Cluster(id) => Target { cluster: Some(id), ..Target::ORGANIZATION },
            Place::Organization | Place::Environment(_) => Target::ORGANIZATION,
        });
    }
    if *place == Place::Organization {
        let hosts: BTreeSet<_> = resources.environments().filter_map(|environment| environment.cluster).collect();
        let others = resources.clusters().filter(|cluster| !hosts.contains(&cluster.id));
        within.extend(others.map(|cluster| Target { cluster: Some(cluster.id), ..Target::ORGANIZATION }));
    }
    within
}

impl Target {
    /// Returns the narrowest target containing all `targets`: the only one, their common project, the cluster that they
    /// all name, or the organization.
    pub fn enclosing(targets: &BTreeSet<Self>) -> Self {
        let mut all = targets.iter();
        let Some(first) = all.next() else { return Self::ORGANIZATION };
        if targets.len() == 1 {
            *first
        } else if first.project.is_some() && all.all(|other| other.project == first.project) {
            Self { project: first.project, ..Self::ORGANIZATION }
        } else if targets.iter().all(|other| other.cluster == first.cluster) {
            Self { cluster: first.cluster, ..Self::ORGANIZATION }
        } else {
            Self::ORGANIZATION
        }
    }
}

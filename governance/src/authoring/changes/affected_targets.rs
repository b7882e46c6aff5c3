//! The targets that a policy change affects, and the target of the request for that change.
//!
//! Deleted environments and clusters count with their last names and labels. For each distinct set of policies that
//! protects changes there, only the oldest one counts.

use super::schedules::affected_places;
use crate::facts::Facts;
use crate::ids::TemplateId;
use crate::organization::action::Action;
use crate::organization::resources::{Resources, Target};
use crate::policy::{Change, ChangeSet, Mode, Place, Policy, ResourceChange};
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
        let protectors = Protectors::new(facts);
        let mut places: BTreeSet<Place> =
            self.changes.iter().flat_map(|change| change.affected_places(facts)).collect();
        let mut affected = targets_within(&places, resources);

        for change in &self.changes {
            if let Change::Resource(change) = change {
                // The others combine a cluster with a project or an environment, and there can be thousands of them.
                let losing = change.losing_targets(facts);
                let narrowest = losing.iter().map(|target| target.narrowest_place().target(resources));
                affected.extend(narrowest.filter(|target| resources.has_target(target)));
                affected.extend(
                    protectors.one_for_each_set(protectors.with_further(losing.into_iter(), &affected).into_iter()),
                );
            }
            if let Change::SetGate { cluster, settings, .. } = change {
                let behind_gate = super::cluster_gate::affected_targets(*cluster, settings, resources);
                if !behind_gate.is_empty() {
                    places.insert(Place::Cluster(*cluster));
                }
                affected.extend(behind_gate);
            }
        }

        let is_within = |target: &Target| Place::for_target(target, resources).any(|place| places.contains(&place));
        let clusters = resources.clusters().map(|cluster| Place::Cluster(cluster.id).target(resources));
        affected.extend(protectors.with_further(clusters.filter(is_within), &affected));
        affected.extend(protectors.one_for_each_set(resources.deleted_targets().filter(is_within)));
        affected
    }

    /// Whether the facts need [`Resources::with_deleted`]. Changing one environment or cluster doesn't, so that deleting
    /// a preview costs the same after a thousand others.
    pub fn depends_on_deleted_targets(&self) -> bool {
        use ResourceChange::{DeleteEnvironment, SaveCluster, SaveEnvironment};
        !matches!(
            self.changes[..],
            [Change::Resource(SaveEnvironment { .. } | DeleteEnvironment { .. } | SaveCluster { .. })]
        )
    }

    /// Whether the changes are made through a request. Those of resources are only if some policy can apply to it.
    pub fn needs_request(&self, affected: &BTreeSet<Target>, facts: &Facts) -> bool {
        if !self.changes.iter().all(|change| matches!(change, Change::Resource(_))) {
            return !affected.is_empty();
        }
        let protectors = Protectors::new(facts);
        affected.iter().any(|target| !protectors.at(target).is_empty()) || !self.lifted_guards(facts).is_empty()
    }

    /// Says why an open request can no longer make these changes, if it can't.
    pub fn obstacle(&self, request: &Request, facts: &Facts) -> Option<String> {
        match self.apply(facts) {
            Ok(_) => Some(t!(policy_changes.needs_policy, policy = self.missing_policy(request, facts)?.template.name)),
            Err(error) => Some(error.message()),
        }
    }

    /// Returns a policy that the changes need now, and that their request lacks. A new target alone changes nothing.
    fn missing_policy<'a>(&self, request: &Request, facts: &'a Facts) -> Option<&'a Policy> {
        let protectors = Protectors::new(facts);
        let own = BTreeSet::from_iter(request.targets().iter().flat_map(|target| protectors.at(target)));
        // At the request's own targets, the claim judges a policy for some times by the time of the run.
        let is_left_to_claim = |policy: &Policy| {
            let conditions = &policy.template.conditions;
            own.contains(&policy.id) && (conditions.limits_time() || conditions.during.is_some())
        };

        let at_targets = self.affected_targets(facts).into_iter().flat_map(|target| protectors.at(&target));
        let at_targets = BTreeSet::from_iter(at_targets).into_iter().filter_map(|id| facts.policies.policy(id));
        let guards = self.lifted_guards(facts).into_iter().filter_map(|id| facts.policies.policy(id));
        let mut needed = guards.chain(at_targets.filter(|policy| !is_left_to_claim(policy)));
        needed.find(|policy| request.enforced().all(|matched| matched.policy.id != policy.id))
    }
}

/// The enforced policies that protect policy changes, by the place that they're bound to.
struct Protectors<'a> {
    by_place: BTreeMap<Place, Vec<&'a Policy>>,
    resources: &'a Resources,
}

impl<'a> Protectors<'a> {
    fn new(Facts { policies, resources, .. }: &'a Facts) -> Self {
        let mut by_place = BTreeMap::<Place, Vec<&Policy>>::new();
        for policy in policies.policies.iter().filter(|one| one.template.protects(Action::EnvironmentPolicyUpdate)) {
            for binding in policies.bindings_of(policy.id).filter(|binding| binding.mode == Mode::Enforce) {
                by_place.entry(binding.place).or_default().push(policy);
            }
        }
        Self { by_place, resources }
    }

    /// Returns the protectors that can apply to a target, at any time.
    fn at(&self, target: &Target) -> BTreeSet<TemplateId> {
        let bound = Place::for_target(target, self.resources).filter_map(|place| self.by_place.get(&place)).flatten();
        let matching = bound.filter(|policy| policy.template.conditions.matches_target(target, self.resources));
        matching.map(|policy| policy.id).collect()
    }

    /// Returns the candidates with a protector that none of the `known` targets has, such as a production cluster that hosts
    /// only staging.
    fn with_further(&self, candidates: impl Iterator<Item = Target>, known: &BTreeSet<Target>) -> Vec<Target> {
        let known: BTreeSet<TemplateId> = known.iter().flat_map(|target| self.at(target)).collect();
        candidates.filter(|target| !self.at(target).is_subset(&known)).collect()
    }

    /// Returns the first candidate for each set of protectors, so that a thousand deleted previews count as one.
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
    /// Returns the places whose rules the change affects, other than through a gate or a single resource.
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
            Change::Resource(change @ ResourceChange::SetTimeZone { .. }) => {
                change.losing_targets(facts).iter().map(Target::narrowest_place).collect()
            }
            Change::Resource(_) => Vec::new(),
            Change::Bind { place, .. } => vec![*place],
            Change::SetMode { binding, .. } | Change::Unbind { binding } => place_of(*binding).into_iter().collect(),
        }
    }
}

/// Returns the environments within each bound resource, or the resource itself if it has none. The organization also has
/// the clusters that no environment stands for.
fn targets_within(places: &BTreeSet<Place>, resources: &Resources) -> BTreeSet<Target> {
    let mut within = BTreeSet::from_iter(Place::environments_in(places, resources).map(Target::for_environment));
    let occupied = BTreeSet::from_iter(within.iter().flat_map(|target| Place::for_target(target, resources)));
    within.extend(places.difference(&occupied).map(|place| match place {
        Place::Environment(_) => Target::ORGANIZATION,
        _ => place.target(resources),
    }));
    if places.contains(&Place::Organization) {
        let clusters = resources.clusters().map(|cluster| Place::Cluster(cluster.id));
        within.extend(clusters.filter(|place| !occupied.contains(place)).map(|place| place.target(resources)));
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

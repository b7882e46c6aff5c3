//! Detects resource changes that would remove a target from a policy.
//!
//! Names, hosting clusters and labels determine which policies match, so changing them can do what unbinding does. A
//! target is guarded if a policy there guards itself, or protects `environment.policy_update`. Some changes can't be
//! judged by their approvers, and are refused at such a target: pipelines refer to targets by name, so moving a name to
//! another resource is one. A deleted target stays guarded against changes of actions, because someone can add it again
//! afterwards.

use super::production::{is_preview, means_production};
use super::{Mode, Policy, PolicySet, Template};
use crate::ids::{ClusterId, ProjectId, TemplateId};
use crate::organization::action::{Action, Definition};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::labels::EffectiveLabels;
use crate::organization::resources::{Environment, EnvironmentNames, Place, Resources, Scope, Target};
use crate::timing::schedule::Schedule;
use std::collections::BTreeSet;

/// A target, and a policy that would no longer apply to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoverageLoss {
    /// The target's name before the change.
    pub target: String,
    pub policy: String,
}

impl PolicySet {
    /// Returns the policies that are enforced at a target according to their bindings, environments and labels. Ignores
    /// the action and the time.
    pub(crate) fn enforced_at(&self, target: &Target, resources: &Resources) -> Vec<&Policy> {
        let places = Vec::from_iter(Place::for_target(target, resources));
        let here =
            self.bindings.iter().filter(|binding| binding.mode == Mode::Enforce && places.contains(&binding.place));
        let bound = Vec::from_iter(here.map(|binding| binding.policy));
        let policies = self.policies.iter().filter(|policy| bound.contains(&policy.id));
        policies.filter(|policy| policy.template.conditions.matches_target(target, resources)).collect()
    }

    pub(crate) fn is_enforced_at(&self, policy: &Policy, target: &Target, resources: &Resources) -> bool {
        self.enforced_bindings_of(policy.id).any(|binding| binding.place.contains_target(target, resources))
            && policy.template.conditions.matches_target(target, resources)
    }

    /// Like [`Self::enforced_at`]. A whole cluster also has the policies of the lasting environments on it.
    fn enforced_within(&self, target: &Target, resources: &Resources) -> Vec<&Policy> {
        let hosted = match *target {
            Target { project: None, environment: None, cluster: Some(id) } => lasting_environments_on(id, resources),
            _ => BTreeSet::new(),
        };
        let inherited = hosted.iter().flat_map(|one| self.enforced_at(one, resources));
        let inherited = inherited.filter(|policy| policy.template.protects_clusters(resources));
        let held = BTreeSet::from_iter(inherited.chain(self.enforced_at(target, resources)).map(|policy| policy.id));
        self.policies.iter().filter(|policy| held.contains(&policy.id)).collect()
    }

    /// Returns each policy that a whole cluster has only through its environments and would lose, with that cluster.
    /// A name that the cluster gives up loses them all.
    pub(crate) fn lost_by_clusters(&self, before: &Resources, after: &Resources) -> Vec<(&Policy, Target)> {
        let mut lost = Vec::new();
        for cluster in before.clusters() {
            let place = Place::Cluster(cluster.id);
            let remaining = lasting_environments_on(cluster.id, after);
            let is_changed = |one: &Target| {
                !remaining.contains(one) || TargetAttributes::new(one, before) != TargetAttributes::new(one, after)
            };
            // No record says what the cluster hosted under that name, so a later holder of it couldn't be checked.
            let frees_name = before.names(place).any(|name| !after.is_named(place, name));
            if !frees_name && !lasting_environments_on(cluster.id, before).iter().any(is_changed) {
                continue;
            }

            let target = place.target(before);
            let kept = if frees_name { Vec::new() } else { self.enforced_within(&target, after) };
            let is_lost = |policy: &&Policy| {
                kept.iter().all(|one| one.id != policy.id) && !self.is_enforced_at(policy, &target, before)
            };
            lost.extend(self.enforced_within(&target, before).into_iter().filter(is_lost).map(|one| (one, target)));
        }
        lost
    }

    /// Returns each policy that a target would lose through a resource change, with that target.
    pub fn lost_policies<'a>(&'a self, before: &Resources, after: &Resources) -> Vec<(&'a Policy, Target)> {
        [self.uncovered(before, after), self.lost_by_clusters(before, after)].concat()
    }

    /// Returns the policies and schedules that guarded targets would lose through a resource change.
    pub fn coverage_losses(&self, before: &Resources, after: &Resources) -> Vec<CoverageLoss> {
        let lost = self.guarded_targets(changed_targets(before, after), before).flat_map(|(target, held)| {
            let policies = self.no_longer_enforced(held, &target, after).map(|policy| &policy.template.name);
            let schedule = before.lost_schedule(&target, &target, after).map(|schedule| &schedule.name);
            policies
                .chain(schedule)
                .map(move |name| CoverageLoss { target: before.name(&target), policy: name.clone() })
        });
        lost.chain(self.redirected_promotions(before, after)).collect()
    }

    /// Returns those [`Self::coverage_losses`] whose policy would require success in another environment.
    pub fn redirected_promotions(&self, before: &Resources, after: &Resources) -> Vec<CoverageLoss> {
        let renamed = renamed_projects(before, after);
        let targets = guardable_targets(before).filter(|target| target.project.is_some_and(|id| renamed.contains(&id)));
        let redirected = self.guarded_targets(targets, before).filter_map(|(target, held)| {
            let policy = held.into_iter().find(|policy| redirects_promotion(policy, &target, before, after))?;
            Some(CoverageLoss { target: before.name(&target), policy: policy.template.name.clone() })
        });
        redirected.collect()
    }

    /// Like [`Self::lost_policies`], without those that a cluster has only through its environments.
    pub(crate) fn uncovered<'a>(&'a self, before: &Resources, after: &Resources) -> Vec<(&'a Policy, Target)> {
        let lost = changed_targets(before, after).flat_map(|target| {
            let held = self.enforced_at(&target, before).into_iter();
            held.filter(move |policy| !self.is_enforced_at(policy, &target, after)).map(move |policy| (policy, target))
        });
        lost.collect()
    }

    fn no_longer_enforced<'a>(
        &self,
        enforced_before: Vec<&'a Policy>,
        target: &Target,
        after: &Resources,
    ) -> impl Iterator<Item = &'a Policy> + use<'a> {
        let enforced_after: BTreeSet<TemplateId> =
            self.enforced_within(target, after).into_iter().map(|policy| policy.id).collect();
        enforced_before.into_iter().filter(move |policy| !enforced_after.contains(&policy.id))
    }

    /// Returns a policy that a guarded target would lose if a name moved from the resource `earlier` to the resource
    /// `later`. `self` and `before` are the state before the move, and `now` and `after` the state after it.
    pub fn loss_from_moved_name<'a>(
        &'a self,
        earlier: (Place, &'a Resources),
        now: &Self,
        (later, after): (Place, &Resources),
    ) -> Option<&'a Policy> {
        let mut moved = self.moved_targets(earlier, (later, after));
        moved.find_map(|(_, held, target)| now.no_longer_enforced(held, &target, after).next())
    }

    /// Like [`Self::loss_from_moved_name`], for schedules. Returns the name of one.
    pub fn schedule_lost_by_moved_name(
        &self,
        earlier: (Place, &Resources),
        later: (Place, &Resources),
    ) -> Option<String> {
        let mut moved = self.moved_targets(earlier, later);
        moved.find_map(|(from, _, to)| Some(earlier.1.lost_schedule(&from, &to, later.1)?.name.clone()))
    }

    /// Like [`Self::loss_from_moved_name`], for a guard under which the later resource lets more people approve.
    pub fn loosened_by_moved_name<'a>(
        &'a self,
        earlier: (Place, &'a Resources),
        later: (Place, &Resources),
        access: impl Fn(Resource) -> ResourceAccess,
    ) -> Option<&'a Policy> {
        self.moved_targets(earlier, later).find_map(|(from, held, to)| {
            let approvers = |resource, target: &Target| {
                let access = access(resource);
                let environment = target.environment.filter(|_| matches!(resource, Resource::Project(_)));
                access.is_restricted().then(|| access.teams(environment))
            };
            let projects = from.project.map(Resource::Project).zip(to.project.map(Resource::Project));
            let clusters = from.cluster.map(Resource::Cluster).zip(to.cluster.map(Resource::Cluster));
            let mut wider = projects.into_iter().chain(clusters).filter(|(old, new)| {
                let is_kept = |teams| approvers(*new, &to).is_some_and(|now| now.is_subset(&teams));
                !approvers(*old, &from).is_none_or(is_kept)
            });

            wider.find_map(|(resource, _)| {
                let mut guards = held.iter().copied().filter(|policy| self.guards.contains(&policy.id));
                guards.find(|policy| policy.template.depends_on_access(resource, earlier.1))
            })
        })
    }

    /// Returns the guarded targets that name `earlier`, each with its policies and the target that names `later`.
    fn moved_targets<'a>(
        &'a self,
        (earlier, before): (Place, &'a Resources),
        (later, after): (Place, &Resources),
    ) -> impl Iterator<Item = (Target, Vec<&'a Policy>, Target)> {
        let projects = before.projects().map(|project| Target { project: Some(project.id), ..Target::ORGANIZATION });
        let all = projects.chain(guardable_targets(before)).chain(unhosted_environment_targets(before));
        let named = all.filter(move |target| match earlier {
            Place::Organization => false,
            Place::Project(id) => target.project == Some(id) && target.environment.is_none(),
            Place::Environment(id) => target.environment == Some(id),
            Place::Cluster(id) => target.cluster == Some(id),
        });
        self.guarded_targets(named, before).map(move |(target, held)| {
            let moved = match later {
                Place::Organization => target,
                Place::Project(id) => Target { project: Some(id), ..target },
                Place::Environment(id) => {
                    let project = after.environment(id).map(|environment| environment.project);
                    Target { project, environment: Some(id), ..target }
                }
                Place::Cluster(id) => Target { cluster: Some(id), ..target },
            };
            (target, held, moved)
        })
    }

    /// Returns a policy or schedule that a guarded target would lose if an action were redefined. That happens if
    /// requests could then name another kind of target, at which it isn't enforced.
    pub fn loss_from_redefinition(&self, after: &Definition, resources: &Resources) -> Option<CoverageLoss> {
        let action = after.action;
        let before = resources.actions().definition(action)?;
        let new: Vec<Scope> = after.targets.iter().copied().filter(|kind| !before.targets.contains(kind)).collect();
        if new.is_empty() {
            return None;
        }
        let projects = resources.projects().map(|project| Target { project: Some(project.id), ..Target::ORGANIZATION });
        let all = guardable_targets(resources).chain(projects).chain(resources.deleted_targets());
        let suiting = all.filter(|target| resources.check(action, target).is_ok());
        self.guarded_targets(suiting, resources).find_map(|(target, held)| {
            let mut others = new.iter().flat_map(|kind| related_targets(&target, *kind, resources));
            let escaped = others.find_map(|other| {
                let there: BTreeSet<TemplateId> =
                    self.enforced_within(&other, resources).into_iter().map(|policy| policy.id).collect();
                let policy = held.iter().find(|policy| policy.template.protects(action) && !there.contains(&policy.id));
                let schedule = resources.schedules().iter().find(|bound| {
                    let is_enforced_at = |target: Target| bound.mode_at(&[target], resources) == Some(Mode::Enforce);
                    bound.schedule.covers(action, before.blocked_by_freeze)
                        && is_enforced_at(target)
                        && !is_enforced_at(other)
                });
                policy.map(|policy| &policy.template.name).or(schedule.map(|bound| &bound.schedule.name))
            });
            let policy = escaped?.clone();
            Some(CoverageLoss { target: resources.name(&target), policy })
        })
    }

    /// Whether any target can be guarded.
    pub fn has_guarded_targets(&self) -> bool {
        self.policies.iter().any(|policy| self.guards_its_targets(policy))
    }

    fn guards_its_targets(&self, policy: &Policy) -> bool {
        self.guards.contains(&policy.id) || policy.template.protects(Action::EnvironmentPolicyUpdate)
    }

    /// Returns the guarded targets, each with its enforced policies.
    fn guarded_targets<'a>(
        &'a self,
        targets: impl Iterator<Item = Target> + 'a,
        resources: &'a Resources,
    ) -> impl Iterator<Item = (Target, Vec<&'a Policy>)> {
        targets.filter_map(|target| {
            let held = self.enforced_within(&target, resources);
            held.iter().any(|policy| self.guards_its_targets(policy)).then_some((target, held))
        })
    }
}

impl Template {
    /// Whether a resource's access decides who approves.
    pub(crate) fn depends_on_access(&self, resource: Resource, resources: &Resources) -> bool {
        self.approvers.is_none()
            && !self.quorum.asks_for_nothing()
            && (matches!(resource, Resource::Project(_)) || self.protects_clusters(resources))
    }

    /// Whether the policy protects an action that can be requested for a whole cluster.
    pub(crate) fn protects_clusters(&self, resources: &Resources) -> bool {
        resources.actions().all().any(|one| one.targets.contains(&Scope::Cluster) && self.protects(one.action))
    }
}

/// Returns the environments on a cluster, without previews. Those come and go, and deleting one needs no approval.
fn lasting_environments_on(cluster: ClusterId, resources: &Resources) -> BTreeSet<Target> {
    let is_lasting = |target: &Target| {
        let names = resources.environment_names(target);
        !names.own.is_some_and(is_preview) || names.counts_as.is_some_and(means_production)
    };
    resources.environments_on(cluster).filter(is_lasting).collect()
}

/// Returns each schedule that a target would lose through a resource change, with that target.
pub fn lifted_schedules<'a>(before: &'a Resources, after: &Resources) -> Vec<(&'a Schedule, Target)> {
    let lost_at = |target| before.lost_schedules(target, target, after).into_iter().map(move |lost| (lost, target));
    // Labels don't decide where a schedule applies.
    let is_changed = |target: &Target| {
        !Place::for_target(target, before).eq(Place::for_target(target, after))
            || before.environment_names(target) != after.environment_names(target)
    };
    targets_changed_by(before, after, is_changed).flat_map(lost_at).collect()
}

/// Returns the projects in which an existing environment's name or aliases change.
fn renamed_projects(before: &Resources, after: &Resources) -> BTreeSet<ProjectId> {
    let is_renamed = |environment: &&Environment| {
        let place = Place::Environment(environment.id);
        after.environment(environment.id).is_some() && !before.names(place).eq(after.names(place))
    };
    before.environments().filter(is_renamed).map(|environment| environment.project).collect()
}

/// Whether a name that the policy requires success in comes to mean another environment, or none. Runs elsewhere would
/// then count, and an environment doesn't wait for itself.
fn redirects_promotion(policy: &Policy, target: &Target, before: &Resources, after: &Resources) -> bool {
    let mut required = policy.template.require_success_in.iter().flat_map(|rule| &rule.environments);
    required.any(|name| before.environment_named(target.project, name) != after.environment_named(target.project, name))
}

/// Returns the targets whose enclosing resources, environment name or labels change. Most targets are unaffected.
fn changed_targets<'a>(before: &'a Resources, after: &'a Resources) -> impl Iterator<Item = Target> + 'a {
    let is_changed = |target: &Target| TargetAttributes::new(target, before) != TargetAttributes::new(target, after);
    targets_changed_by(before, after, is_changed)
}

/// Like [`changed_targets`], where `is_changed` compares some of the [`TargetAttributes`].
fn targets_changed_by<'a>(
    before: &'a Resources,
    after: &'a Resources,
    is_changed: impl Fn(&Target) -> bool + Copy + 'a,
) -> impl Iterator<Item = Target> + 'a {
    let clusters = before.clusters().map(|cluster| Place::Cluster(cluster.id).target(before));
    let clusters = BTreeSet::from_iter(clusters.filter(is_changed).map(|one| one.cluster));
    let is_edited = |old: &&Environment| {
        let has_same_host = old.cluster.is_none_or(|id| before.cluster(id) == after.cluster(id));
        after.environment(old.id).is_some_and(|new| new != *old || !has_same_host)
    };
    let edited = before.environments().filter(is_edited).map(Target::for_environment);
    let environments = BTreeSet::from_iter(edited.filter(is_changed).map(|one| one.environment));

    // There can be thousands of combined targets, and each changes only if its environment or its cluster does.
    let can_change =
        move |target: &Target| environments.contains(&target.environment) || clusters.contains(&target.cluster);
    let stays = |target: &Target| target.environment.is_none_or(|id| after.environment(id).is_some());
    let all = guardable_targets(before).chain(unhosted_environment_targets(before));
    all.filter(can_change).filter(stays).filter(is_changed)
}

/// Returns the targets of the given kind that contain or are inside `target`, which a request could name instead.
fn related_targets(target: &Target, kind: Scope, resources: &Resources) -> Vec<Target> {
    let cluster = resources.cluster_of(target);
    match kind {
        Scope::Organization => vec![Target::ORGANIZATION],
        Scope::Project => target
            .project
            .map(|project| Target { project: Some(project), ..Target::ORGANIZATION })
            .into_iter()
            .collect(),
        Scope::Cluster => {
            cluster.map(|cluster| Target { cluster: Some(cluster), ..Target::ORGANIZATION }).into_iter().collect()
        }
        Scope::Environment => {
            let within = resources.environments().filter(|environment| {
                target.environment.is_none_or(|id| id == environment.id)
                    && target.project.is_none_or(|project| project == environment.project)
                    && target.cluster.is_none_or(|cluster| environment.cluster == Some(cluster))
            });
            within.map(Target::for_environment).collect()
        }
    }
}

/// The attributes of a target that bindings and conditions match against.
#[derive(PartialEq, Eq)]
struct TargetAttributes<'a> {
    places: Vec<Place>,
    environment: EnvironmentNames<'a>,
    labels: EffectiveLabels<'a>,
}

impl<'a> TargetAttributes<'a> {
    fn new(target: &Target, resources: &'a Resources) -> Self {
        Self {
            places: Place::for_target(target, resources).collect(),
            environment: resources.environment_names(target),
            labels: resources.labels_at(target),
        }
    }
}

/// Returns all targets whose policies depend on names, labels and hosting: environments, clusters, and clusters within
/// projects.
fn guardable_targets(resources: &Resources) -> impl Iterator<Item = Target> {
    let environments = resources.environments().map(Target::for_environment);
    let clusters = resources.clusters().flat_map(|cluster| {
        let alone = Target { cluster: Some(cluster.id), ..Target::ORGANIZATION };
        let within = resources.projects().map(move |project| Target { project: Some(project.id), ..alone });
        std::iter::once(alone).chain(within)
    });
    environments.chain(clusters)
}

/// Returns a target for each cluster combined with each environment that has no cluster. It has the labels of both.
fn unhosted_environment_targets(resources: &Resources) -> impl Iterator<Item = Target> {
    let unhosted = |environment: &&Environment| environment.cluster.is_none();
    resources.environments().filter(unhosted).flat_map(|environment| {
        resources
            .clusters()
            .map(move |cluster| Target { cluster: Some(cluster.id), ..Target::for_environment(environment) })
    })
}

//! The targets that policies can distinguish.

use super::condition_terms::ConditionTerms;
use crate::ids::{ClusterId, EnvironmentId, ProjectId};
use crate::organization::labels::Labels;
use crate::organization::resources::{Cluster, Environment, Project, Resources, Scope, Target};
use crate::policy::{Conditions, Place};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Returns one target from each class of equivalent targets. Equivalent targets are within the same bound resources
/// (`places`), agree on the names and labels that conditions mention, and are valid for the same actions. Of the
/// environments, only those count that a request in those resources can name.
///
/// A target can combine resources: a project with a cluster, or an unhosted environment with a cluster.
pub(super) fn distinct_targets(
    resources: &Resources,
    places: &BTreeSet<Place>,
    mentioned: &ConditionTerms,
) -> Vec<Target> {
    let bound_place = |place: Place| places.contains(&place).then_some(place);
    let labels = |target: &Target| mentioned.label_values(&resources.labels_at(target));
    let on_cluster = |cluster: &Cluster| Target { cluster: Some(cluster.id), ..Target::ORGANIZATION };

    let binds_cluster = places.iter().any(|place| place.scope() == Scope::Cluster);
    let reachable = resources.environments().filter(|environment| {
        Place::any_contains(places, environment) || (binds_cluster && environment.cluster.is_none())
    });

    let projects = first_per_key(resources.projects(), |project| bound_place(Place::Project(project.id)));
    let clusters = first_per_key(resources.clusters(), |cluster| {
        let name = mentioned.mentioned_name(cluster.environment.as_deref());
        (bound_place(Place::Cluster(cluster.id)), name, labels(&on_cluster(cluster)))
    });
    let environments = first_per_key(reachable, |environment| {
        let hosted = environment.cluster.map(|cluster| bound_place(Place::Cluster(cluster)));
        let bound_places =
            (bound_place(Place::Project(environment.project)), bound_place(Place::Environment(environment.id)));
        (
            bound_places,
            hosted,
            mentioned.mentioned_name(Some(&environment.name)),
            mentioned.mentioned_name(resources.counts_as(environment.id)),
            labels(&Target::for_environment(environment)),
        )
    });

    let in_environment = |environment: &Environment| Target {
        project: Some(environment.project),
        environment: Some(environment.id),
        cluster: None,
    };
    let in_project = |project: &Project| Target { project: Some(project.id), ..Target::ORGANIZATION };
    let mut targets: Vec<Target> = environments.iter().map(|environment| in_environment(environment)).collect();
    targets.extend(clusters.iter().map(|cluster| on_cluster(cluster)));
    targets.extend(projects.iter().map(|project| in_project(project)));
    targets.push(Target::ORGANIZATION);
    for cluster in &clusters {
        let cluster = Some(cluster.id);
        targets.extend(projects.iter().map(|project| Target { cluster, ..in_project(project) }));
        let unhosted = environments.iter().filter(|environment| environment.cluster.is_none());
        targets.extend(unhosted.map(|environment| Target { cluster, ..in_environment(environment) }));
    }
    targets
}

/// Returns the environments and clusters within a resource.
pub(crate) fn targets_in(place: Place, resources: &Resources) -> Vec<Target> {
    if place.scope() == Scope::Environment {
        return vec![place.target(resources)];
    }
    let all = [Scope::Environment, Scope::Cluster].into_iter().flat_map(|scope| Place::all(scope, resources));
    all.map(|one| one.target(resources)).filter(|target| place.contains_target(target, resources)).collect()
}

fn first_per_key<'a, T, K: Ord>(items: impl Iterator<Item = &'a T>, key: impl Fn(&T) -> K) -> Vec<&'a T> {
    let mut seen = BTreeSet::new();
    items.filter(|item| seen.insert(key(item))).collect()
}

/// Adds hypothetical resources that two sets of conditions could apply to later. They sort after the real ones.
///
/// Adds one project and one cluster that hosts its environments, plus an environment and a cluster for each mentioned
/// name. If the conditions mention labels, also adds an environment for each class that can distinguish them.
pub(super) fn with_hypothetical_resources(
    resources: &Resources,
    conditions: &Conditions,
    other: &Conditions,
) -> Resources {
    // Use the highest ids, so that these resources sort after the real ones.
    let id = |number: usize| Uuid::from_u128(u128::MAX - number as u128);
    let (project, host) = (ProjectId(id(0)), ClusterId(id(0)));
    let cluster = |number: usize, name: Option<&String>| Cluster {
        id: ClusterId(id(number)),
        slug: name.map_or_else(
            || t!(analysis.any_cluster).to_owned(),
            |name| t!(analysis.any_named_cluster, environment = name),
        ),
        name: String::new(),
        environment: name.cloned(),
        aliases: Vec::new(),
        labels: Default::default(),
        gate: None,
    };
    let any =
        Project { id: project, slug: t!(analysis.any_project).to_owned(), name: String::new(), aliases: Vec::new() };
    let mut extended = resources.clone().with_project(any).with_cluster(cluster(0, None));

    let names = ConditionTerms::from_conditions([conditions, other]).names;
    let unlabelled = names.iter().cloned().map(Some).chain([None]).map(|name| (name, Labels::new()));
    // Unlabelled environments sort first, because a larger number gives a smaller id.
    for (number, (name, labels)) in
        ConditionTerms::distinguishing_classes(conditions, other).into_iter().chain(unlabelled).enumerate()
    {
        let environment = Environment {
            id: EnvironmentId(id(number)),
            project,
            name: name.unwrap_or_else(|| t!(analysis.any_environment).to_owned()),
            cluster: Some(host),
            freeze: None,
            aliases: Vec::new(),
            labels,
            counts_as: None,
        };
        extended = extended.with_environment(environment);
    }
    let named = names.iter().enumerate().map(|(number, name)| cluster(number + 1, Some(name)));
    named.fold(extended, Resources::with_cluster)
}

//! Looks up projects, environments and clusters by slug, name, alias or id.

use super::{Cluster, Environment, Place, Project, Resources};
use crate::ids::{EnvironmentId, ProjectId};
use crate::support::names;
use crate::support::nearest::nearest;
use std::iter;

/// The maximum number of `/` in a project name, such as the path of a nested group.
const MAX_PROJECT_NAME_SLASHES: usize = 32;

pub(crate) const MAX_SUGGESTED_BYTES: usize = 100;

impl Resources {
    /// Finds a project by slug, alias or id. [`Self::project_lookup_error`] explains an unknown or ambiguous name.
    pub fn find_project(&self, text: &str) -> Option<&Project> {
        names::only(&self.projects_named(text))
    }

    /// Finds a project's environment by name, alias or id. An ambiguous name finds nothing, which
    /// [`Self::environment_lookup_error`] explains.
    pub fn find_environment(&self, project: Option<ProjectId>, text: &str) -> Option<&Environment> {
        names::only(&self.environments_named(project, text))
    }

    /// Like [`Self::find_environment`], and also takes `project/name`, which must agree with a given `project`.
    pub fn find_environment_or_path(&self, project: Option<ProjectId>, text: &str) -> Option<&Environment> {
        let by_path = || self.find_environment_path(text).filter(|found| project.is_none_or(|id| id == found.project));
        self.find_environment(project, text).or_else(by_path)
    }

    /// Finds a project's environment by name or alias, as `requireSuccessIn` names it.
    pub(crate) fn environment_named(&self, project: Option<ProjectId>, name: &str) -> Option<EnvironmentId> {
        let in_project = || self.environments().filter(|environment| Some(environment.project) == project);
        let by_alias = || in_project().find(|environment| self.is_named(Place::Environment(environment.id), name));
        in_project().find(|environment| names::same(&environment.name, name)).or_else(by_alias).map(|found| found.id)
    }

    /// Finds an environment by `project/name` or by id. Aliases can contain a `/`, too.
    pub fn find_environment_path(&self, text: &str) -> Option<&Environment> {
        let by_id = text.trim().parse().ok().and_then(|id| self.environment(id));
        let named = |(project, name): (&Project, &str)| self.find_environment(Some(project.id), name);
        by_id.or_else(|| self.split_project_prefixes(text).find_map(named))
    }

    /// Splits `text` into a project and an environment name, at each `/` that follows a known project name.
    fn split_project_prefixes<'a>(&'a self, text: &'a str) -> impl Iterator<Item = (&'a Project, &'a str)> {
        let slashes = text.match_indices('/').take(MAX_PROJECT_NAME_SLASHES);
        slashes.filter_map(move |(at, _)| Some((self.find_project(&text[..at])?, &text[at + 1..])))
    }

    /// Finds a cluster by slug, alias or id. [`Self::cluster_lookup_error`] explains an unknown or ambiguous name.
    pub fn find_cluster(&self, text: &str) -> Option<&Cluster> {
        names::only(&self.clusters_named(text))
    }

    /// Returns whether `text` matches the resource's slug, name or one of its aliases.
    pub fn is_named(&self, place: Place, text: &str) -> bool {
        self.names(place).any(|name| names::same(name, text))
    }

    /// Returns the resource's slug or name, followed by its aliases.
    pub fn names(&self, place: Place) -> impl Iterator<Item = &str> {
        let own = match place {
            Place::Organization => None,
            Place::Project(id) => self.project(id).map(|project| project.slug.as_str()),
            Place::Environment(id) => self.environment(id).map(|environment| environment.name.as_str()),
            Place::Cluster(id) => self.cluster(id).map(|cluster| cluster.slug.as_str()),
        };
        own.into_iter().chain(self.other_names(place))
    }

    /// Returns the error message for a project name that is unknown or ambiguous.
    pub fn project_lookup_error(&self, text: &str) -> String {
        let named =
            self.projects_named(text).into_iter().map(|project| (project.slug.as_str(), project.id.to_string()));
        let known = self.projects().map(|project| project.slug.as_str());
        let not_found = suggest(t!(resources.project_not_found, text), text, known);
        lookup_error(not_found, t!(resources.projects), text, named.collect())
    }

    /// Returns the error message for an environment name that is unknown or ambiguous in a project.
    pub fn environment_lookup_error(&self, project: Option<ProjectId>, text: &str) -> String {
        let named = self.environments_named(project, text).into_iter();
        let named = named.map(|environment| (environment.name.as_str(), environment.id.to_string())).collect();
        // A form sends the ID, which means nothing to its user.
        if text.trim().parse().is_ok_and(|id| self.environment(id).is_some()) {
            return t!(resources.environment_of_other_project).to_owned();
        }
        let not_found = match project {
            Some(_) => t!(resources.environment_not_in_project, text),
            None => t!(resources.environment_not_found, text),
        };
        let known = self.environments().filter(|environment| project.is_none_or(|id| id == environment.project));
        let not_found = suggest(not_found, text, known.map(|environment| environment.name.as_str()));
        lookup_error(not_found, t!(resources.environments), text, named)
    }

    /// Returns the error message for a `project/name` path that is unknown or ambiguous.
    pub fn environment_path_lookup_error(&self, text: &str) -> String {
        match self.split_project_prefixes(text).next() {
            Some((project, name)) => self.environment_lookup_error(Some(project.id), name),
            None => {
                let path = |one: &Environment| Some(format!("{}/{}", self.project(one.project)?.slug, one.name));
                let known: Vec<String> = self.environments().filter_map(path).collect();
                suggest(t!(resources.environment_path_not_found, text), text, known.iter().map(String::as_str))
            }
        }
    }

    /// Returns the error message for a cluster name that is unknown or ambiguous.
    pub fn cluster_lookup_error(&self, text: &str) -> String {
        let named =
            self.clusters_named(text).into_iter().map(|cluster| (cluster.slug.as_str(), cluster.id.to_string()));
        let known = self.clusters().map(|cluster| cluster.slug.as_str());
        let not_found = suggest(t!(resources.cluster_not_found, text), text, known);
        lookup_error(not_found, t!(resources.clusters), text, named.collect())
    }

    fn projects_named(&self, text: &str) -> Vec<&Project> {
        if let Some(project) = text.trim().parse().ok().and_then(|id| self.project(id)) {
            return vec![project];
        }
        names::find(self.0.projects.values(), text, |project| {
            iter::once(project.slug.as_str()).chain(self.other_names(Place::Project(project.id)))
        })
    }

    fn environments_named(&self, project: Option<ProjectId>, text: &str) -> Vec<&Environment> {
        let by_id = text.trim().parse().ok().and_then(|id| self.environment(id));
        if let Some(environment) = by_id.filter(|found| project.is_none_or(|project| project == found.project)) {
            return vec![environment];
        }
        let in_project = self.0.environments.values().filter(|environment| Some(environment.project) == project);
        names::find(in_project, text, |environment| self.names_of_environment(environment))
    }

    fn clusters_named(&self, text: &str) -> Vec<&Cluster> {
        if let Some(cluster) = text.trim().parse().ok().and_then(|id| self.cluster(id)) {
            return vec![cluster];
        }
        names::find(self.0.clusters.values(), text, |cluster| {
            iter::once(cluster.slug.as_str()).chain(self.other_names(Place::Cluster(cluster.id)))
        })
    }

    fn names_of_environment<'a>(&'a self, environment: &'a Environment) -> impl Iterator<Item = &'a str> {
        iter::once(environment.name.as_str()).chain(self.other_names(Place::Environment(environment.id)))
    }

    fn other_names(&self, place: Place) -> impl Iterator<Item = &str> {
        self.aliases(place).iter().map(String::as_str)
    }
}

/// Adds the known name that's closest to `text` to an error message.
fn suggest<'a>(message: String, text: &str, known: impl Iterator<Item = &'a str>) -> String {
    // The comparison's time grows with the text's length.
    let meant = (text.len() <= MAX_SUGGESTED_BYTES).then(|| nearest(text, known)).flatten();
    meant.map(|meant| format!("{message}{}", t!(actions.unknown_did_you_mean, meant))).unwrap_or(message)
}

/// Returns `not_found` if nothing matched, or else a message that lists the ambiguous `matches` by name and id.
fn lookup_error(not_found: String, kind: &str, text: &str, matches: Vec<(&str, String)>) -> String {
    if matches.is_empty() { not_found } else { names::ambiguous(kind, text, &matches) }
}

//! Finds the projects, environments and clusters that a filter names. A name selects every target that has it or ever had it.

use super::filter::non_blank;
use crate::requests::lists::filter::matching_environments;
use crate::store::audit::log;
use crate::{Caller, Error, System};
use governance::reporting::target_history::TargetHistory;
use governance::{Permission, Place, Resources, Scope};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Returns every target that the log knows, including deleted ones. Needs `audit.read`.
#[operation]
pub async fn target_history(system: &System, caller: &Caller) -> Result<Arc<TargetHistory>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    log::target_history(&tx, caller.organization).await
}

/// Looks up names. Only today's resources have the other names.
pub(crate) struct TargetLookup<'a> {
    pub history: &'a TargetHistory,
    pub resources: &'a Resources,
}

impl TargetLookup<'_> {
    /// Returns a group of places for each filter that is set, the narrowest first. Returns `None` if one finds nothing.
    pub fn resolve(&self, [project, environment, cluster]: [&Option<String>; 3]) -> Option<Vec<BTreeSet<Place>>> {
        let mut projects = non_blank(project.as_deref()).map(|text| self.projects(text));
        let mut environments = non_blank(environment.as_deref()).map(|text| self.environments(text));
        let clusters = non_blank(cluster.as_deref()).map(|text| self.clusters(text));

        // An environment implies its project.
        if let Some(environments) = &mut environments
            && let Some(projects) = projects.take()
        {
            environments.retain(|environment| self.is_in(*environment, &projects));
        }
        let groups = Vec::from_iter([environments, projects, clusters].into_iter().flatten());
        groups.iter().all(|places| !places.is_empty()).then_some(groups)
    }

    fn projects(&self, text: &str) -> BTreeSet<Place> {
        let mut found = self.history.find(Scope::Project, text);
        found.extend(self.resources.find_project(text).map(|project| Place::Project(project.id)));
        found
    }

    fn clusters(&self, text: &str) -> BTreeSet<Place> {
        let mut found = self.history.find(Scope::Cluster, text);
        found.extend(self.resources.find_cluster(text).map(|cluster| Place::Cluster(cluster.id)));
        found
    }

    /// Takes a name in any project, `project/name` or an ID. Other names can contain a `/`, too.
    fn environments(&self, text: &str) -> BTreeSet<Place> {
        let named = |name: &str| {
            let mut found = self.history.find(Scope::Environment, name);
            found.extend(self.history.counting_as(name));
            found.extend(matching_environments(name, self.resources).map(|one| Place::Environment(one.id)));
            found
        };
        let mut found = named(text);
        for (slash, _) in text.match_indices('/') {
            let projects = self.projects(&text[..slash]);
            if !projects.is_empty() {
                found.extend(named(&text[slash + 1..]).into_iter().filter(|one| self.is_in(*one, &projects)));
            }
        }
        found
    }

    fn is_in(&self, environment: Place, projects: &BTreeSet<Place>) -> bool {
        let project = environment.target(self.resources).project.or(self.history.target(environment).project);
        project.is_some_and(|id| projects.contains(&Place::Project(id)))
    }
}

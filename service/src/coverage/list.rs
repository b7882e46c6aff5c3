//! Lists the protection of one action on each of its targets.

use super::{begin_read, cache, find_action, with_deployments};
use crate::requests::lists::filter::matching_environments;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Target;
use governance::wire::coverage::CoverageView;
use std::collections::BTreeSet;

/// Absent fields match everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CoverageFilter {
    /// Defaults to `release.deploy`.
    pub action: Option<String>,
    pub project: Option<String>,
    /// A name in any project, `project/name`, or an ID.
    pub environment: Option<String>,
    /// Matches the cluster, and the environments that it hosts.
    pub cluster: Option<String>,
    pub production: Option<bool>,
}

/// Fails with [`Error::Invalid`] for an unknown name, so that a mistyped check doesn't pass.
#[operation]
pub async fn list(system: &System, caller: &Caller, filter: &CoverageFilter) -> Result<CoverageView, Error> {
    let (tx, facts) = begin_read(system, caller).await?;
    let action = find_action(filter.action.as_deref(), &facts)?;
    let facts = facts::add_deleted_for(&tx, caller.organization, action, facts).await?;
    let resources = &facts.resources;
    let find_project = |text: &str| {
        resources.find_project(text).ok_or_else(|| Error::field("project", resources.project_lookup_error(text)))
    };
    let find_cluster = |text: &str| {
        resources.find_cluster(text).ok_or_else(|| Error::field("cluster", resources.cluster_lookup_error(text)))
    };
    let project = filter.project.as_deref().map(find_project).transpose()?.map(|project| project.id);
    let cluster = filter.cluster.as_deref().map(find_cluster).transpose()?.map(|cluster| cluster.id);
    let environments = filter
        .environment
        .as_deref()
        .map(|text| (text, BTreeSet::from_iter(matching_environments(text, resources).map(|one| one.id))));
    if let Some((text, named)) = &environments
        && !named
            .iter()
            .filter_map(|id| resources.environment(*id))
            .any(|one| project.is_none_or(|id| id == one.project))
    {
        return Err(Error::field("environment", resources.environment_lookup_error(project, text)));
    }
    let is_wanted = |target: &Target| {
        project.is_none_or(|id| target.project == Some(id))
            && cluster.is_none_or(|id| resources.cluster_of(target) == Some(id))
            && environments.as_ref().is_none_or(|(_, named)| target.environment.is_some_and(|id| named.contains(&id)))
    };
    let all = cache::items(system, caller, &facts, &[action]).await?;
    let found = all
        .iter()
        .filter(|(target, item)| is_wanted(target) && filter.production.is_none_or(|is| is == item.production));
    Ok(CoverageView { action, items: with_deployments(&tx, system, caller, &Vec::from_iter(found)).await? })
}

//! Loads one page of the table of projects and environments.

use super::{action_for_clusters, begin_read, cache, find_action, with_deployments};
use crate::{Caller, Error, System};
use governance::names::search_key;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

const PROJECTS_PER_PAGE: usize = 50;

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CoverageTable {
    pub action: Action,
    /// The page's environments, project by project.
    pub environments: Vec<CoverageItem>,
    /// The action that `clusters` are about: `manifest.apply`, if the chosen one can't target a cluster.
    pub cluster_action: Action,
    pub clusters: Vec<CoverageItem>,
    /// The number of matching projects, on all pages.
    pub projects: usize,
    pub has_next_page: bool,
    /// The number of production targets that have a gap for `action`, whatever the search.
    pub production_gaps: usize,
    /// The IDs of the environments and clusters on all pages, whatever the search.
    pub target_ids: BTreeSet<Uuid>,
}

/// `search` is a part of a target's name. Pages count from 0.
#[operation]
pub async fn table(
    system: &System,
    caller: &Caller,
    action: Option<&str>,
    search: &str,
    page: usize,
) -> Result<CoverageTable, Error> {
    let (tx, facts) = begin_read(system, caller).await?;
    let (action, search) = (find_action(action, &facts)?, search_key(search));
    let cluster_action = action_for_clusters(action, &facts);
    let all = cache::items(system, caller, &facts, action).await?;
    let for_clusters = cache::items(system, caller, &facts, cluster_action).await?;

    let is_found =
        |(_, item): &&(Target, CoverageItem)| search.is_empty() || search_key(&item.target.name).contains(&search);
    let found: Vec<_> = all.iter().filter(|(target, _)| target.environment.is_some()).filter(is_found).collect();
    let projects: Vec<_> = found.chunk_by(|(one, _), (next, _)| one.project == next.project).collect();
    let mut pages = projects.chunks(PROJECTS_PER_PAGE).skip(page);
    let shown = pages.next().unwrap_or_default().concat();
    let has_next_page = pages.next().is_some();
    let clusters = for_clusters.iter().filter(|(target, _)| target.project.is_none());
    let target_ids =
        all.iter().chain(clusters.clone()).filter_map(|(_, item)| Some(item.target.resource?.id)).collect();
    Ok(CoverageTable {
        action,
        cluster_action,
        target_ids,
        clusters: clusters.filter(is_found).map(|(_, item)| item.clone()).collect(),
        projects: projects.len(),
        has_next_page,
        production_gaps: all.iter().filter(|(_, item)| item.production && item.has_gap()).count(),
        environments: with_deployments(&tx, system, caller, &shown).await?,
    })
}

//! Loads one page of the table of projects and environments.

use super::production_gaps::ProductionGaps;
use super::{actions_for_clusters, begin_read, cache, find_action, shown_actions, with_deployments};
use crate::store::organization::unused_targets;
use crate::{Caller, Error, System};
use governance::ids::{ProjectId, TeamId};
use governance::organization::grants::Resource;
use governance::organization::resources::Project;
use governance::support::names::{search_key, sort_key};
use governance::wire::coverage::CoverageItem;
use governance::{Action, Facts, Policy, Resources, Target};
use std::collections::BTreeSet;
use uuid::Uuid;

const PROJECTS_PER_PAGE: usize = 50;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoverageTable {
    pub action: Action,
    /// The page's environments, project by project.
    pub environments: Vec<CoverageItem>,
    /// The page's projects. Those without environments come last.
    pub page_projects: Vec<Project>,
    /// The action that `clusters` are about: `manifest.apply`, if the chosen one can't target a cluster. Then each
    /// shows a critical action instead, if that is less protected.
    pub cluster_action: Action,
    pub clusters: Vec<CoverageItem>,
    /// The number of matching projects, on all pages.
    pub projects: usize,
    pub has_next_page: bool,
    /// The number of production targets that have a gap for `action`, whatever the search.
    pub production_gaps: usize,
    /// The gaps that the home page warns of. Only set for `release.deploy`, which is what the table shows first.
    pub gaps_by_kind: Option<ProductionGaps>,
    /// The IDs of the environments and clusters on all pages, whatever the search.
    pub target_ids: BTreeSet<Uuid>,
    /// The IDs of the page's environments and clusters that never got a request.
    pub never_requested: BTreeSet<Uuid>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TableQuery {
    /// Defaults to `release.deploy`, which includes promotions and rollbacks.
    pub action: Option<String>,
    /// A part of a target's name, or of its project's.
    pub search: String,
    /// Keeps the targets that are restricted to this team, or whose policies name it.
    pub team: Option<TeamId>,
    /// Keeps only this project.
    pub project: Option<ProjectId>,
    /// Counts from 0.
    pub page: usize,
}

#[operation]
pub async fn table(system: &System, caller: &Caller, query: &TableQuery) -> Result<CoverageTable, Error> {
    let (tx, facts) = begin_read(system, caller).await?;
    let action = find_action(query.action.as_deref(), &facts)?;
    let cluster_actions = actions_for_clusters(action, &facts);
    let all = cache::items(system, caller, &facts, &shown_actions(action)).await?;
    let for_clusters = cache::clusters(system, caller, &facts, &cluster_actions).await?;

    let projects = matching_projects(&all, query, &facts);
    let mut pages = projects.chunks(PROJECTS_PER_PAGE).skip(query.page);
    let page = pages.next().unwrap_or_default();
    let shown = Vec::from_iter(page.iter().flat_map(|(_, row)| row.iter().copied()));
    let has_next_page = pages.next().is_some();
    let clusters = for_clusters.iter();
    let search = Search::new(query, &facts);
    let target_ids =
        all.iter().chain(clusters.clone()).filter_map(|(_, item)| Some(item.target.resource?.id)).collect();
    let visible = Vec::from_iter(shown.iter().copied().chain(clusters.clone()).map(|(target, _)| *target));
    let gaps = ProductionGaps::count(&all, &for_clusters);
    Ok(CoverageTable {
        action,
        page_projects: page.iter().map(|(project, _)| (*project).clone()).collect(),
        cluster_action: cluster_actions[0],
        never_requested: unused_targets::among(&tx, caller.reader(), &visible).await?,
        target_ids,
        clusters: clusters.filter(|(target, item)| search.finds(target, item)).map(|(_, item)| item.clone()).collect(),
        projects: projects.len(),
        has_next_page,
        production_gaps: gaps.environments,
        gaps_by_kind: (action == Action::ReleaseDeploy).then_some(gaps),
        environments: with_deployments(&tx, system, caller, &shown).await?,
    })
}

/// Returns the projects that the query finds, each with its matching environments. Those without any come last.
pub(super) fn matching_projects<'a>(
    all: &'a [(Target, CoverageItem)],
    query: &TableQuery,
    facts: &'a Facts,
) -> Vec<(&'a Project, Vec<&'a (Target, CoverageItem)>)> {
    let search = Search::new(query, facts);
    let is_found =
        |(target, item): &&(Target, CoverageItem)| target.environment.is_some() && search.finds(target, item);
    let found = Vec::from_iter(all.iter().filter(is_found));
    let rows = found.chunk_by(|(one, _), (next, _)| one.project == next.project);
    let rows = rows.filter_map(|row| Some((facts.resources.project(row[0].0.project?)?, row.to_vec())));
    let empty = without_environments(&facts.resources).into_iter().filter(|project| search.finds_project(project));
    rows.chain(empty.map(|project| (project, Vec::new()))).collect()
}

struct Search<'a> {
    text: String,
    query: &'a TableQuery,
    facts: &'a Facts,
}

impl<'a> Search<'a> {
    fn new(query: &'a TableQuery, facts: &'a Facts) -> Self {
        Self { text: search_key(&query.search), query, facts }
    }

    fn is_in(&self, name: &str) -> bool {
        self.text.is_empty() || search_key(name).contains(&self.text)
    }

    fn names(&self, project: &Project) -> bool {
        [&project.slug, &project.name].into_iter().chain(&project.aliases).any(|name| self.is_in(name))
    }

    fn finds(&self, target: &Target, item: &CoverageItem) -> bool {
        let project = || target.project.and_then(|id| self.facts.resources.project(id));
        self.query.project.is_none_or(|id| target.project == Some(id))
            && (self.is_in(&item.target.name) || project().is_some_and(|project| self.names(project)))
            && self.query.team.is_none_or(|team| involves(team, target, item, self.facts))
    }

    fn finds_project(&self, project: &Project) -> bool {
        let has_team = |team| self.facts.roster.access(project.id.into()).own_teams().contains(&team);
        self.query.project.is_none_or(|id| project.id == id)
            && self.names(project)
            && self.query.team.is_none_or(has_team)
    }
}

fn without_environments(resources: &Resources) -> Vec<&Project> {
    let with_some = BTreeSet::from_iter(resources.environments().map(|environment| environment.project));
    let mut projects = Vec::from_iter(resources.projects().filter(|project| !with_some.contains(&project.id)));
    projects.sort_by_cached_key(|project| sort_key(&project.slug));
    projects
}

fn involves(team: TeamId, target: &Target, item: &CoverageItem, facts: &Facts) -> bool {
    let resource = target.project.map(Resource::from).or(target.cluster.map(Resource::from));
    let mut policies = item.protection.policies.iter().filter_map(|bound| facts.policies.policy(bound.id));
    let names_team = |Policy { template, .. }: &Policy| {
        template.quorum.required_team_ids.contains(&team)
            || template.approvers.as_ref().is_some_and(|named| named.teams.contains(&team))
    };
    resource.is_some_and(|resource| facts.roster.access(resource).own_teams().contains(&team))
        || policies.any(names_team)
}

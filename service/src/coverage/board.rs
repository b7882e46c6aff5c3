//! Loads one page of the board: the version in each environment, and the releases on their way there.

use super::production_gaps::ProductionGaps;
use super::releases::{Release, describe};
use super::table::{TableQuery, matching_projects};
use super::{actions_for_clusters, begin_read, cache};
use crate::store::requests::releases;
use crate::{Caller, Error, System};
use governance::ids::EnvironmentId;
use governance::organization::resources::Project;
use governance::policy::production::is_preview;
use governance::request::RELEASE_ACTIONS;
use governance::support::names::sort_key;
use governance::wire::coverage::CoverageItem;
use governance::wire::directory::TokenScope;
use governance::{Action, StateName, Target};
use std::collections::BTreeMap;

const PROJECTS_PER_PAGE: usize = 25;
const MAX_LINES_PER_CELL: usize = 2;
/// Besides those in production. The project's page links to all.
const MAX_ENVIRONMENTS_PER_PROJECT: usize = 6;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Board {
    /// The page's projects, by slug.
    pub rows: Vec<BoardRow>,
    /// The number of matching projects, on all pages.
    pub projects: usize,
    pub has_next_page: bool,
    /// The gaps of all projects, whatever the search.
    pub gaps: ProductionGaps,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoardRow {
    pub project: Project,
    /// The names of the teams that the project is restricted to.
    pub teams: Vec<String>,
    pub cells: Vec<BoardCell>,
    /// Whether the project is private, and the caller can read only some of its requests.
    pub hides_requests: bool,
    /// The number of environments without a cell, such as previews.
    pub other_environments: usize,
}

/// An environment with the releases that the caller can read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoardCell {
    pub id: EnvironmentId,
    pub coverage: CoverageItem,
    /// The last release that succeeded.
    pub deployed: Option<Release>,
    /// A release that has failed since, and the first that run or wait.
    pub lines: Vec<Release>,
    /// The number of further releases that run or wait.
    pub more: usize,
}

/// Ignores the query's action.
#[operation]
pub async fn board(system: &System, caller: &Caller, query: &TableQuery) -> Result<Board, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let (tx, facts) = begin_read(system, caller).await?;
    let now = system.now();
    let all = cache::items(system, caller, &facts, RELEASE_ACTIONS).await?;
    let clusters =
        cache::clusters(system, caller, &facts, &actions_for_clusters(Action::ReleaseDeploy, &facts)).await?;
    let mut projects = matching_projects(&all, query, &facts);
    projects.sort_by_cached_key(|(project, _)| sort_key(&project.slug));
    let mut pages = projects.chunks(PROJECTS_PER_PAGE).skip(query.page);
    let limit = caller.reader().limit(&tx).await?;
    let mut rows = Vec::new();
    for (project, items) in pages.next().unwrap_or_default() {
        let teams = facts.roster.access(project.id.into()).own_teams();
        let teams = teams.into_iter().map(|team| facts.roster.team_name(team).to_owned()).collect();
        let cells = empty_cells(items);
        rows.push(BoardRow {
            project: (*project).clone(),
            teams,
            hides_requests: limit.as_ref().is_some_and(|limit| limit.hides_resource(project.id.into())),
            other_environments: items.len() - cells.len(),
            cells,
        });
    }

    let mut cells = BTreeMap::from_iter(rows.iter_mut().flat_map(|row| &mut row.cells).map(|cell| (cell.id, cell)));
    let ids = Vec::from_iter(cells.keys().copied());
    let endings = releases::last_endings(&tx, caller.reader(), &ids, now).await?;
    let mut unfinished = releases::unfinished(&tx, caller.reader(), &ids, now).await?;
    for (id, open) in &mut unfinished {
        let failures = endings.iter().filter(|ending| ending.environment == *id && ending.state == StateName::Failed);
        let room = MAX_LINES_PER_CELL - failures.count();
        if let Some(cell) = cells.get_mut(id) {
            cell.more = open.len().saturating_sub(room);
        }
        open.truncate(room);
    }
    let shown = Vec::from_iter(unfinished.values().flatten().copied());
    let mut found = describe(system, tx, caller, &shown, &endings, facts.clone(), now).await?;
    let ended = endings.iter().map(|ending| (ending.environment, ending.request));
    let open = unfinished.iter().flat_map(|(environment, ids)| ids.iter().map(|id| (*environment, *id)));
    for (environment, id) in ended.chain(open) {
        let Some((cell, release)) = cells.get_mut(&environment).zip(found.remove(&id)) else { continue };
        if release.state == StateName::Succeeded {
            cell.deployed = Some(release);
        } else {
            cell.lines.push(release);
        }
    }
    let gaps = ProductionGaps::count(&all, &clusters);
    Ok(Board { rows, projects: projects.len(), has_next_page: pages.next().is_some(), gaps })
}

/// Leaves out previews, which come and go. A project's production environments come first among `items`.
fn empty_cells(items: &[&(Target, CoverageItem)]) -> Vec<BoardCell> {
    let in_production = items.iter().filter(|(_, item)| item.production).count();
    let lasting =
        items.iter().filter(|(_, item)| item.production || !item.target.environment.as_deref().is_some_and(is_preview));
    let cell = |(target, item): &&(Target, CoverageItem)| {
        Some(BoardCell { id: target.environment?, coverage: item.clone(), deployed: None, lines: Vec::new(), more: 0 })
    };
    lasting.take(in_production + MAX_ENVIRONMENTS_PER_PROJECT).filter_map(cell).collect()
}

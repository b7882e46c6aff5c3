//! Loads the data for a resource's page.

use governance::policy::Scope;
use governance::wire::Page;
use governance::wire::events::EventView;
use governance::wire::requests::RequestWithContext;
use service::coverage::{self, BoardRow, PlaceCoverage, Release, TableQuery};
use service::page::PageRequest;
use service::policies::ChangeSubject;
use service::requests::RequestQuery;
use service::{directory, requests};
use uuid::Uuid;

use super::lookup::{ResourceDetails, find_resource};
use crate::components::policies::HISTORY_PAGE_SIZE;
use crate::pages::pending_change::WaitingChanges;
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

pub(super) struct ResourcePageData {
    pub(super) resource: ResourceDetails,
    pub(super) coverage: PlaceCoverage,
    /// A project's row of the board.
    pub(super) board: Vec<BoardRow>,
    /// An environment's releases.
    pub(super) releases: Vec<Release>,
    /// The name of the member who froze the environment.
    pub(super) frozen_by: Option<String>,
    pub(super) can_change_freeze: bool,
    pub(super) history: Page<EventView>,
    pub(super) recent_requests: Vec<RequestWithContext>,
    pub(super) waiting: WaitingChanges,
    pub(super) viewer: Viewer,
}

const MAX_RECENT_REQUESTS: u64 = 5;

pub(super) async fn load() -> Result<ResourcePageData, AppError> {
    let (kind, id): (Scope, Uuid) = (page::param("kind")?, page::param("id")?);
    let (system, viewer) = (system()?, viewer().await?);
    let caller = &viewer.caller;
    let resource = find_resource(&system, caller, kind, id).await?;
    let frozen_by = match &resource.freeze {
        Some(freeze) => Some(directory::members::show(&system, caller, freeze.by).await?.name),
        None => None,
    };
    let recent = PageRequest { after: None, limit: Some(MAX_RECENT_REQUESTS) };
    let changes = PageRequest { after: page::query("after"), limit: Some(HISTORY_PAGE_SIZE) };
    let mut board = Vec::new();
    let mut releases = Vec::new();
    if kind == Scope::Project {
        let query = TableQuery { project: Some(id.into()), ..TableQuery::default() };
        board = coverage::board(&system, caller, &query).await?.rows;
        board.retain(|row| !row.cells.is_empty());
    } else if kind == Scope::Environment {
        releases = coverage::releases(&system, caller, id.into()).await?;
    }
    Ok(ResourcePageData {
        board,
        releases,
        coverage: coverage::show(&system, caller, resource.place).await?,
        history: coverage::history(&system, caller, resource.place, &changes).await?,
        recent_requests: requests::list_with_context(&system, caller, &request_filter(kind, id), &recent).await?.items,
        waiting: WaitingChanges::load(&system, caller, ChangeSubject::Place(resource.place)).await?,
        frozen_by,
        can_change_freeze: kind == Scope::Environment && viewer.can_change_freeze(&system, id.into()).await?,
        resource,
        viewer,
    })
}

fn request_filter(kind: Scope, id: Uuid) -> RequestQuery {
    let id = Some(id.to_string());
    match kind {
        Scope::Organization => RequestQuery::default(),
        Scope::Project => RequestQuery { project: id, ..RequestQuery::default() },
        Scope::Environment => RequestQuery { environment: id, ..RequestQuery::default() },
        Scope::Cluster => RequestQuery { cluster: id, ..RequestQuery::default() },
    }
}

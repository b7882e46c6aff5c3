//! Says whether a restricted project has enough approvers, and a pipeline.

use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::ProjectId;
use governance::wire::Ref;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Staffing {
    pub teams: Vec<Ref>,
    /// The number of people in these teams who can review requests.
    pub approvers: usize,
    /// Whether an active service account can request.
    pub has_pipeline: bool,
}

/// Returns `None` if the project is open.
#[operation]
pub async fn staffing(system: &System, caller: &Caller, id: ProjectId) -> Result<Option<Staffing>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let access = roster.access(id.into());
    let teams = access.own_teams().into_iter().filter_map(|id| roster.team(id));
    Ok(access.is_restricted().then(|| Staffing {
        teams: teams.map(|team| Ref::new(team.id.0, &team.name)).collect(),
        approvers: roster.count_approvers_in(access.own_teams()),
        has_pipeline: access.service_accounts().into_iter().any(|id| roster.can_act(id)),
    }))
}

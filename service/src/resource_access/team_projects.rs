//! Lists the projects of some teams.

use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::TeamId;
use governance::wire::Ref;
use std::collections::BTreeSet;

/// Returns the restricted projects in which any of the teams can request, by slug.
#[operation]
pub async fn team_projects(system: &System, caller: &Caller, teams: &BTreeSet<TeamId>) -> Result<Vec<Ref>, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let own = facts
        .resources
        .projects()
        .filter(|project| !facts.roster.access(project.id.into()).own_teams().is_disjoint(teams));
    let mut projects = Vec::from_iter(own.map(|project| Ref::new(project.id.0, &project.slug)));
    projects.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(projects)
}

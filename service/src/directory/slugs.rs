//! Finds the ID of a project or cluster that a path names by its ID or slug. Any token can, because the operation
//! that follows checks its scope.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Resources;
use governance::ids::{ClusterId, ProjectId};

#[operation]
pub async fn project_id(system: &System, caller: &Caller, id_or_slug: &str) -> Result<ProjectId, Error> {
    if let Ok(id) = id_or_slug.parse() {
        return Ok(id);
    }
    let resources = load(system, caller).await?;
    resources.find_project(id_or_slug).map(|project| project.id).ok_or(Error::NotFound(t!(errors.project)))
}

#[operation]
pub async fn cluster_id(system: &System, caller: &Caller, id_or_slug: &str) -> Result<ClusterId, Error> {
    if let Ok(id) = id_or_slug.parse() {
        return Ok(id);
    }
    let resources = load(system, caller).await?;
    resources.find_cluster(id_or_slug).map(|cluster| cluster.id).ok_or(Error::NotFound(t!(errors.cluster)))
}

async fn load(system: &System, caller: &Caller) -> Result<Resources, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    facts::resources(&tx, caller.organization).await
}

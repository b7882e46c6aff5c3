//! Lists the restricted and private projects and clusters.

use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Place;
use governance::grants::Resource;

/// Returns each with a name such as "project api", sorted by that.
#[operation]
pub async fn restricted(system: &System, caller: &Caller) -> Result<Vec<(String, Resource)>, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let projects = facts.directory.projects().map(|project| Resource::from(project.id));
    let clusters = facts.directory.clusters().map(|cluster| Resource::from(cluster.id));
    let restricted = projects.chain(clusters).filter(|resource| facts.roster.access(*resource).is_restricted());
    let mut named = Vec::from_iter(restricted.map(|one| (Place::from(one).describe(&facts.directory), one)));
    named.sort();
    Ok(named)
}

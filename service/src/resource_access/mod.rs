//! The access to a project or a cluster (docs/guides/access.md). Every member can read it, and changing it needs
//! `resources.manage`.

mod confirmation;
mod for_account;
mod set;
mod set_for_account;
mod show;
mod staffing;
mod team_projects;

pub use for_account::{AccountGrant, RestrictedResource, for_account};
pub use set::set;
pub use set_for_account::{AccountAccessChange, set_for_account};
pub use show::show;
pub use staffing::{Staffing, staffing};
pub use team_projects::team_projects;

use crate::Error;
use crate::policies::change::ChangeAuthor;
use crate::store::Tx;
use crate::store::audit::events::EventSubject;
use crate::store::organization::resource_access as store;
use governance::event::EventDetail;
use governance::organization::access_body::AccessBody;
use governance::organization::grants::{Resource, ResourceAccess};
use governance::{Facts, Place, Resources};

fn subject(resource: Resource, resources: &Resources) -> Result<EventSubject, Error> {
    match Place::from(resource) {
        Place::Project(id) => resources.project(id).map(EventSubject::for_project).ok_or(t!(errors.project)),
        Place::Cluster(id) => resources.cluster(id).map(EventSubject::for_cluster).ok_or(t!(errors.cluster)),
        Place::Organization | Place::Environment(_) => Err(t!(errors.project)),
    }
    .map_err(Error::NotFound)
}

/// Stores a resource's access and records the change, if it is one. `facts` have the access before it.
pub(crate) async fn save(
    tx: &Tx,
    author: &ChangeAuthor,
    resource: Resource,
    access: &ResourceAccess,
    facts: &Facts,
) -> Result<(), Error> {
    let subject = subject(resource, &facts.resources)?;
    let [before, after] = [&facts.roster.access(resource), access]
        .map(|one| AccessBody::from_access(one, &facts.roster, &facts.resources));
    if before != after {
        store::save(tx, resource, access).await?;
        tx.evidence().replace_access(resource, facts.roster.access(resource), access);
        let detail = EventDetail::OrganizationChanged { change: before.describe_change_to(&after) };
        author.record(tx, subject, detail).await?;
    }
    Ok(())
}

//! Shows the access to a project or a cluster.

use super::subject;
use crate::directory::begin_read;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::organization::access_body::AccessBody;
use governance::organization::grants::Resource;

#[operation]
pub async fn show(system: &System, caller: &Caller, resource: Resource) -> Result<AccessBody, Error> {
    let tx = begin_read(system, caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    subject(resource, &facts.resources)?;
    Ok(AccessBody::from_access(&facts.roster.access(resource), &facts.roster, &facts.resources))
}

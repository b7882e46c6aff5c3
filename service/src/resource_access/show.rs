//! Shows the access to a project or a cluster.

use super::subject;
use crate::store::facts;
use crate::{Caller, Error, System};
use governance::grants::Resource;
use governance::wire::directory::TokenScope;
use governance::wire::grants::AccessBody;

#[operation]
pub async fn show(system: &System, caller: &Caller, resource: Resource) -> Result<AccessBody, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    subject(resource, &facts.directory)?;
    Ok(AccessBody::from_access(&facts.roster.access(resource), &facts.roster, &facts.directory))
}

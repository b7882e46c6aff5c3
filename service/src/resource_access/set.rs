//! Replaces the access to a project or a cluster.

use super::confirmation::require_confirmation;
use super::{save, subject};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::organization::grants::Resource;
use governance::payloads::payload::Digest;
use governance::wire::grants::AccessBody;

/// Fails with [`Error::Unconfirmed`] if the change would refuse a recent requester, or leave a policy or a pending
/// request without approvers, unless `confirmed` is that impact's digest.
#[operation]
pub async fn set(
    system: &System,
    caller: &Caller,
    resource: Resource,
    body: &AccessBody,
    confirmed: Option<Digest>,
) -> Result<AccessBody, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    subject(resource, &facts.resources)?;
    let access = body.check(resource, &facts.roster, &facts.resources)?;
    require_confirmation(&tx, system, caller, &[(resource, access.clone())], &facts, confirmed).await?;
    let saved = save(&tx, system, caller, resource, &access, &facts).await?;
    tx.commit().await?;
    Ok(saved)
}

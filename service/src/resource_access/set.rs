//! Replaces the access to a project or a cluster.

use super::confirmation::require_confirmation;
use super::subject;
use crate::directory::{Saved, resource_changes};
use crate::policies::ChangeReason;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::organization::access_body::AccessBody;
use governance::organization::grants::Resource;
use governance::policy::ResourceChange;

/// Letting more people approve for a policy can need approval.
///
/// Fails with [`Error::Unconfirmed`] if the change would refuse a recent requester, or leave a policy or a pending
/// request without approvers, unless the reason confirms that impact.
#[operation]
pub async fn set(
    system: &System,
    caller: &Caller,
    resource: Resource,
    body: &AccessBody,
    reason: &ChangeReason,
) -> Result<Saved<AccessBody>, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    subject(resource, &facts.resources)?;
    let access = body.check(resource, &facts.roster, &facts.resources)?;
    require_confirmation(&tx, system, caller, &[(resource, access.clone())], &facts, reason.confirmed).await?;
    let view = AccessBody::from_access(&access, &facts.roster, &facts.resources);
    let change = ResourceChange::set_access(resource, access, &facts.roster);
    let outcome = resource_changes::submit(&tx, system, caller, [change], reason).await?;
    tx.commit().await?;
    Ok(Saved { view, outcome })
}

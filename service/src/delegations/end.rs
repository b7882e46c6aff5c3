//! Ends delegations before their last day.

use super::close;
use crate::store::Tx;
use crate::store::organization::{delegations, facts};
use crate::{Caller, Error, System};
use governance::event::Actor;
use governance::ids::{DelegationId, MemberId, OrganizationId};
use governance::{Permission, Roster};

/// Ends a delegation immediately. Needs `members.manage`, unless the caller is the delegator or the delegate and uses
/// no token.
///
/// Fails with [`Error::NotFound`] if the delegation has already ended.
#[operation]
pub async fn end(system: &System, caller: &Caller, id: DelegationId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    let roster = facts::load_for_change(&tx, caller.organization).await?.roster;
    let unended = delegations::list_unended(&tx, caller.organization).await?;
    let found = unended.iter().map(|unended| &unended.delegation).find(|delegation| delegation.id == id);
    let delegation = found.ok_or(Error::NotFound(t!(errors.delegation)))?;
    if caller.token.is_some() || ![delegation.from, delegation.to].contains(&caller.member) {
        tx.authorize(caller, Permission::MembersManage).await?;
    }
    close(&tx, system, caller.organization, caller.actor(), delegation, &roster, true).await?;
    tx.commit().await
}

/// Ends all delegations from or to a member. Deactivated members can't approve or delegate, and must create their
/// delegations again if they return.
pub(crate) async fn end_all_for_member(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    member: MemberId,
    roster: &Roster,
) -> Result<(), Error> {
    let unended = delegations::list_unended(tx, organization).await?.into_iter().map(|unended| unended.delegation);
    for delegation in unended.filter(|delegation| [delegation.from, delegation.to].contains(&member)) {
        close(tx, system, organization, actor, &delegation, roster, true).await?;
    }
    Ok(())
}

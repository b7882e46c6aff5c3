//! Ending delegations before their last day.

use super::close;
use crate::store::{Tx, delegations, facts};
use crate::{Caller, Error, System};
use governance::event::Actor;
use governance::ids::{DelegationId, MemberId, OrganizationId};
use governance::{Permission, Roster};

/// Ends a delegation at once: the caller's own, one in which they approve for someone else, or with `members.manage` any.
///
/// # Errors
/// [`Error::NotFound`], also for one that has ended; a missing permission.
#[tracing::instrument(skip_all)]
pub async fn end(system: &System, caller: &Caller, id: DelegationId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    let roster = facts::load_for_change(&tx, caller.organization).await?.roster;
    let unended = delegations::unended(&tx, caller.organization).await?;
    let found = unended.iter().map(|unended| &unended.delegation).find(|delegation| delegation.id == id);
    let delegation = found.ok_or(Error::NotFound(t!(errors.delegation)))?;
    if caller.token.is_some() || ![delegation.from, delegation.to].contains(&caller.member) {
        tx.authorize(caller, Permission::MembersManage).await?;
    }
    close(&tx, system, caller.organization, caller.actor(), delegation, &roster, true).await?;
    tx.commit().await
}

/// Ends all in which a member has a part: who is deactivated neither approves nor lets others do it, and has to set them up
/// anew if they come back.
pub(crate) async fn end_of_member(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    by: Actor,
    member: MemberId,
    roster: &Roster,
) -> Result<(), Error> {
    let unended = delegations::unended(tx, organization).await?.into_iter().map(|unended| unended.delegation);
    for delegation in unended.filter(|delegation| [delegation.from, delegation.to].contains(&member)) {
        close(tx, system, organization, by, &delegation, roster, true).await?;
    }
    Ok(())
}

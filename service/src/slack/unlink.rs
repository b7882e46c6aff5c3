//! Removes a member's link to their Slack user.

use super::begin_write;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::organization::facts;
use crate::store::outgoing::slack::{queue, users};
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::{Actor, EventDetail};
use governance::ids::{LoginId, MemberId, OrganizationId};

/// Removing someone else's link needs `organization.manage`.
#[operation]
pub async fn unlink(system: &System, caller: &Caller, id: MemberId) -> Result<(), Error> {
    let tx = begin_write(system, caller).await?;
    if id != caller.member {
        tx.authorize(caller, Permission::OrganizationManage).await?;
    }
    let roster = facts::roster(&tx, caller.organization).await?;
    let member = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
    remove_link(&tx, system, caller.organization, caller.actor(), id, &member.name).await?;
    tx.commit().await
}

/// Removes a login's links in all organizations, when it's recovered from someone who might have linked themselves.
pub(crate) async fn unlink_login(tx: &Tx, system: &System, login: LoginId) -> Result<(), Error> {
    for (organization, member) in users::linked_members(tx, login).await? {
        let roster = facts::load_for_change(tx, organization).await?.roster;
        remove_link(tx, system, organization, Actor::System, member, roster.member_name(member)).await?;
    }
    Ok(())
}

/// The organization must be locked.
pub(crate) async fn remove_link(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    by: Actor,
    member: MemberId,
    name: &str,
) -> Result<(), Error> {
    let account = users::read(tx, member).await?;
    if account.linked_at.is_none() {
        return Ok(());
    }
    users::save(tx, organization, member, account.without_user()).await?;
    queue::updates_of_member(tx, member, system.now()).await?;
    let detail = EventDetail::MemberChanged { change: t!(slack.unlinked).to_owned() };
    events::record_as(tx, system, organization, by, t!(subjects.member, name), detail).await
}

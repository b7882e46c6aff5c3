//! Removes the access of a member whom the provider deactivated or deleted.

use crate::accounts::providers::duplicates;
use crate::accounts::providers::groups::{self, MemberSync};
use crate::directory::grants;
use crate::directory::lost_rights;
use crate::store::audit::events;
use crate::store::identity::scim::removals;
use crate::store::identity::{logins, sessions, tokens};
use crate::store::organization::{facts, members};
use crate::{Error, delegations};
use governance::Member;
use governance::event::{Actor, EventDetail};
use governance::ids::MemberId;
use std::collections::BTreeSet;

/// Deactivates a member, and every other member who is the same person.
pub(super) async fn deactivate_person(sync: MemberSync<'_>, member: &Member) -> Result<(), Error> {
    let MemberSync { tx, organization, roster, .. } = sync;
    deactivate(sync, member).await?;
    let person = duplicates::identify_member(tx, organization, member.id).await?;
    let found = duplicates::find(tx, organization, roster, person).await?.into_iter().map(|other| other.id);
    let same: BTreeSet<MemberId> = found.chain([member.id]).flat_map(|id| roster.same_person(id)).collect();
    for other in same.into_iter().filter(|id| *id != member.id) {
        deactivate_duplicate(sync, other).await?;
    }
    Ok(())
}

/// Deactivates a member who is the same person as another member. The last owner is only logged out, because an
/// organization needs an active owner and the provider's update must not fail.
pub(in crate::accounts::providers) async fn deactivate_duplicate(
    sync: MemberSync<'_>,
    id: MemberId,
) -> Result<(), Error> {
    // Reload the roster, because an owner might have just been deactivated.
    let roster = &facts::roster(sync.tx, sync.organization).await?;
    let sync = MemberSync { roster, ..sync };
    match roster.active(id) {
        Some(_) if grants::is_last_owner(roster, id) => log_out_last_owner(sync, id).await,
        Some(member) => deactivate(sync, member).await,
        None => Ok(()),
    }
}

/// Removes the teams and org roles that a member's groups granted.
pub(super) async fn leave_groups(sync: MemberSync<'_>, member: &Member) -> Result<(), Error> {
    let mut known = groups::load(sync.tx, sync.organization, sync.provider, Some(member.id)).await?;
    let Some(left) = known.remove(&member.id) else { return Ok(()) };
    removals::edit(sync.tx, member.id, &sync.provider.issuer, |removal| removal.left_groups.extend(left)).await?;
    sync.save_memberships(member, &groups::apply_rules(&sync.rules().await?, sync.provider, member, &BTreeSet::new()))
        .await
}

/// Deactivates a member, and permanently ends their delegations, API tokens, Slack link and sessions.
pub(super) async fn deactivate(sync: MemberSync<'_>, member: &Member) -> Result<(), Error> {
    let MemberSync { tx, system, organization, roster, .. } = sync;
    let Member { id, name, .. } = member;
    if grants::is_last_owner(roster, *id) {
        let message = t!(single_sign_on.last_owner, name);
        return Err(Error::field("active", message));
    }
    removals::edit(tx, *id, &sync.provider.issuer, |removal| removal.deactivated = true).await?;
    if member.active {
        members::update(tx, *id, name, false).await?;
        sync.log_change(name, t!(single_sign_on.removed_access, name)).await?;
        sync.log(name, EventDetail::MemberDeactivated).await?;
        delegations::end_all_for_member(tx, system, organization, Actor::System, *id, roster).await?;
    }
    revoke_credentials(sync, *id).await?;
    lost_rights::end_logins(tx, *id).await
}

/// Ends the sessions, API tokens and Slack link of the last owner, who can't be deactivated, and records the attempt.
pub(super) async fn log_out_last_owner(sync: MemberSync<'_>, id: MemberId) -> Result<(), Error> {
    let name = sync.roster.member_name(id);
    let change = t!(single_sign_on.logged_out_last_owner, name);
    sync.log_change(name, change).await?;
    revoke_credentials(sync, id).await?;
    let login = logins::for_member(sync.tx, id).await?.id;
    sessions::delete_all_for_login(sync.tx, login, None).await
}

/// Revokes what acts as the member without a login: their API tokens and their Slack link.
async fn revoke_credentials(sync: MemberSync<'_>, member: MemberId) -> Result<(), Error> {
    let MemberSync { tx, system, organization, roster, .. } = sync;
    for token in tokens::usable_for_member(tx, organization, member, system.now()).await? {
        tokens::revoke(tx, token.id, system.now()).await?;
        let subject = t!(subjects.token, name = token.name);
        events::record_as(tx, system, organization, Actor::System, subject, EventDetail::TokenRevoked).await?;
    }
    crate::slack::remove_link(tx, system, organization, Actor::System, member, roster.member_name(member)).await
}

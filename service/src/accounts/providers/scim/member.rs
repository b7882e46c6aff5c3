//! How a member follows their user at the provider.
//!
//! A SCIM token belongs to one organization, and a login can belong to several. So the token proves nothing about a login: it
//! verifies no email address, and never changes that of a login in use. Both wait until the person logs in with the provider.

use crate::accounts::providers::Identity;
use crate::accounts::providers::groups::{self, MemberSync};
use crate::accounts::{email, is_verified};
use crate::directory::grants;
use crate::store::logins::Login;
use crate::store::scim::connections::{self, Connection};
use crate::store::scim::removals;
use crate::store::scim::users::{self, StoredUser};
use crate::store::{Tx, account_links, events, invitations, logins, members, providers, sessions, tokens};
use crate::{Error, System, delegations};
use governance::Member;
use governance::event::{Actor, Happening};
use governance::ids::{MemberId, OrganizationId};
use governance::scim::User;
use std::collections::BTreeSet;

/// Saves a user, and makes its member what it says.
pub(super) async fn follow(sync: MemberSync<'_>, connection: &Connection, user: &mut StoredUser) -> Result<(), Error> {
    let email = user.resource.attributes.email();
    if user.active {
        correct_address(sync, user, &email).await?;
    }
    if user.member.is_none() {
        user.member = member_with(sync, connection, &email).await?;
    }
    if user.member.is_none() && !user.active {
        revoke_invitations(sync, &email).await?;
    } else if user.member.is_none() && logins::by_email(sync.tx, &email).await?.is_none() {
        // Someone with a login joins when the provider vouches for it: anyone can have made it.
        return join(sync, connection, user, None).await;
    }
    users::save(sync.tx, connection.id, user).await?;
    let Some(member) = user.member.and_then(|id| sync.roster.member(id)) else { return Ok(()) };
    let member = rename(sync, member, &user.resource.attributes).await?;
    if !user.active {
        return deactivate(sync, &member).await;
    }
    let before = removals::edit(sync.tx, member.id, &connection.issuer, |theirs| theirs.deactivated = false).await?;
    let mut wanted = member.clone();
    if !member.active && before.deactivated && !removals::is_deactivated(sync.tx, member.id).await? {
        members::update(sync.tx, member.id, &member.name, true).await?;
        sync.log_change(&member.name, t!(single_sign_on.restored_access, name = member.name)).await?;
        sync.log(&member.name, Happening::MemberReactivated).await?;
        // Only owners make owners.
        if grants::owner(sync.roster).is_some_and(|owner| wanted.roles.remove(&owner)) {
            wanted.roles.extend(sync.roster.role(connection.role).map(|role| role.id));
        }
    }
    sync.follow_groups(&member, &wanted).await
}

/// Someone logs in with the provider, which vouches for their address. Gives whether it manages them by SCIM. If so, their
/// `member` is up to date now.
pub(in crate::accounts::providers) async fn at_login(
    sync: MemberSync<'_>,
    identity: &Identity,
    login: &Login,
    member: Option<MemberId>,
) -> Result<bool, Error> {
    let tx = sync.tx;
    if let Some(member) = member.filter(|_| identity.groups.is_some()) {
        removals::edit(tx, member, &identity.issuer, |theirs| theirs.left_groups.clear()).await?;
    }
    let Some(connection) = connections::find(tx, sync.organization, &identity.issuer).await? else { return Ok(false) };
    let own = match member {
        Some(member) => users::of_member(tx, connection.id, member).await?,
        None => None,
    };
    let found = match own {
        None => users::by_email(tx, connection.id, &identity.email).await?,
        own => own,
    };
    let Some(mut user) = found else { return Ok(false) };
    if user.member.is_some() && user.member != member {
        // The address is another member's at the provider. No rule lets the same person join twice.
        return Ok(member.is_none());
    }
    if member.is_none() {
        if user.active {
            Box::pin(join(sync, &connection, &mut user, Some(login.clone()))).await?;
        }
        return Ok(true);
    }
    user.member = member;
    Box::pin(follow(sync, &connection, &mut user)).await?;
    Ok(true)
}

/// Gives a login the address with which it logs in, if SCIM announced that address.
pub(in crate::accounts::providers) async fn confirm_address(
    tx: &Tx,
    system: &System,
    identity: &Identity,
    login: &Login,
) -> Result<(), Error> {
    if login.email == identity.email || logins::by_email(tx, &identity.email).await?.is_some() {
        return Ok(());
    }
    for (organization, member, _) in logins::members(tx, login.id).await? {
        let Some(connection) = connections::find(tx, organization, &identity.issuer).await? else { continue };
        if users::by_email(tx, connection.id, &identity.email).await?.is_some_and(|user| user.member == Some(member)) {
            email::change(tx, system, login, &identity.email).await?;
            return account_links::delete_of(tx, login.id).await;
        }
    }
    Ok(())
}

/// Someone joins by an invitation. A provider that sent them before manages them from now on.
pub(in crate::accounts) async fn at_invitation(
    tx: &Tx,
    organization: OrganizationId,
    member: MemberId,
    email: &str,
) -> Result<(), Error> {
    for connection in connections::of_organization(tx, organization).await? {
        let Some(user) = users::by_email(tx, connection.id, email).await? else { continue };
        if !user.active {
            return Err(Error::Conflict(t!(single_sign_on.deactivated_at_provider, email)));
        }
        users::save(tx, connection.id, &StoredUser { member: user.member.or(Some(member)), ..user }).await?;
    }
    Ok(())
}

/// The member who has an address here, or else the active one who had it at their last login with the provider.
async fn member_with(sync: MemberSync<'_>, connection: &Connection, email: &str) -> Result<Option<MemberId>, Error> {
    if let Some(member) = sync.roster.members().find(|member| member.email == email) {
        if users::of_member(sync.tx, connection.id, member.id).await?.is_some() {
            return Err(Error::Conflict(t!(single_sign_on.member_of_other_user, email)));
        }
        return Ok(Some(member.id));
    }
    let Some(link) = providers::by_email(sync.tx, &connection.issuer, email).await? else { return Ok(None) };
    let linked = providers::member(sync.tx, sync.organization, link.login).await?;
    let Some(member) = linked.filter(|id| sync.roster.active(*id).is_some()) else { return Ok(None) };
    Ok(users::of_member(sync.tx, connection.id, member).await?.is_none().then_some(member))
}

async fn revoke_invitations(sync: MemberSync<'_>, email: &str) -> Result<(), Error> {
    let MemberSync { tx, system, organization, .. } = sync;
    let waiting = invitations::waiting(tx, organization, system.now()).await?;
    let Some(invitation) = waiting.into_iter().find(|invitation| invitation.email == email) else { return Ok(()) };
    invitations::revoke(tx, invitation.id, system.now()).await?;
    let subject = t!(subjects.invitation, email);
    events::tell_of(tx, system, organization, Actor::System, subject, Happening::InvitationRevoked).await
}

/// Adds the member for a user, with a new login if there is none.
async fn join(
    sync: MemberSync<'_>,
    connection: &Connection,
    user: &mut StoredUser,
    login: Option<Login>,
) -> Result<(), Error> {
    let email = user.resource.attributes.email();
    let name = user.resource.attributes.member_name().unwrap_or_else(|| email.clone());
    let login = if let Some(login) = login {
        login
    } else {
        let login = Login { id: sync.system.new_id(), email, name: name.clone(), password_hash: String::new() };
        logins::insert(sync.tx, &login, sync.system.now()).await?;
        login
    };
    sync.log_change(&name, t!(single_sign_on.gave_access, name)).await?;
    let new = sync.enrol(&login, name).await?;
    user.member = Some(new.id);
    users::save(sync.tx, connection.id, user).await?;
    let roles = sync.roster.role(connection.role).map(|role| role.id).into_iter().collect();
    sync.follow_groups(&new, &Member { roles, ..new.clone() }).await
}

async fn rename(sync: MemberSync<'_>, member: &Member, user: &User) -> Result<Member, Error> {
    let Some(name) = user.member_name().filter(|name| *name != member.name) else { return Ok(member.clone()) };
    members::update(sync.tx, member.id, &name, member.active).await?;
    sync.log_change(&name, t!(subjects.renamed, before = member.name, after = name)).await?;
    Ok(Member { name, ..member.clone() })
}

/// Changes the address of a member who never logged in. If another login has the new one, the member was added by mistake.
async fn correct_address(sync: MemberSync<'_>, user: &mut StoredUser, email: &str) -> Result<(), Error> {
    let tx = sync.tx;
    let Some(member) = user.member.and_then(|id| sync.roster.member(id)) else { return Ok(()) };
    if member.email == email || grants::owner(sync.roster).is_some_and(|owner| member.roles.contains(&owner)) {
        return Ok(());
    }
    let login = logins::of_member(tx, member.id).await?;
    if login.has_password()
        || is_verified(tx, login.id).await?
        || logins::is_elsewhere(tx, login.id, sync.organization).await?
    {
        return Ok(());
    }
    if logins::by_email(tx, email).await?.is_some() {
        user.member = None;
        return deactivate(sync, member).await;
    }
    logins::change_email(tx, login.id, email, None).await?;
    sync.log_change(&member.name, t!(subjects.changed_email, before = member.email, after = email)).await
}

/// Takes from a member all that their groups gave.
pub(super) async fn leave_groups(sync: MemberSync<'_>, member: &Member) -> Result<(), Error> {
    let mut known = groups::known(sync.tx, sync.organization, sync.provider, Some(member.id)).await?;
    let Some(left) = known.remove(&member.id) else { return Ok(()) };
    removals::edit(sync.tx, member.id, &sync.provider.issuer, |theirs| theirs.left_groups.extend(left)).await?;
    sync.settle(member, &groups::applied(&sync.rules().await?, sync.provider, member, &BTreeSet::new())).await
}

/// Deactivates a member, and ends their delegations, API tokens and sessions for good.
async fn deactivate(sync: MemberSync<'_>, member: &Member) -> Result<(), Error> {
    let MemberSync { tx, system, organization, roster, .. } = sync;
    let Member { id, name, .. } = member;
    if grants::is_last_owner(roster, *id) {
        let says = t!(single_sign_on.last_owner, name);
        return Err(Error::field("active", says));
    }
    removals::edit(tx, *id, &sync.provider.issuer, |theirs| theirs.deactivated = true).await?;
    if member.active {
        members::update(tx, *id, name, false).await?;
        sync.log_change(name, t!(single_sign_on.removed_access, name)).await?;
        sync.log(name, Happening::MemberDeactivated).await?;
        delegations::end_of_member(tx, system, organization, Actor::System, *id, roster).await?;
    }
    revoke_tokens(sync, *id).await?;
    // A session is for all organizations of a login, and no longer opens this one.
    let login = logins::of_member(tx, *id).await?.id;
    if members::memberships(tx, login).await?.is_empty() {
        sessions::delete_of(tx, login, None).await?;
        account_links::delete_of(tx, login).await?;
    }
    Ok(())
}

/// Ends the sessions and API tokens of a member who can't be deactivated because they're the last owner, and logs the attempt.
pub(super) async fn log_out_last_owner(sync: MemberSync<'_>, id: MemberId) -> Result<(), Error> {
    let name = sync.roster.member_name(id);
    let change = t!(single_sign_on.logged_out_last_owner, name);
    sync.log_change(name, change).await?;
    revoke_tokens(sync, id).await?;
    let login = logins::of_member(sync.tx, id).await?.id;
    sessions::delete_of(sync.tx, login, None).await
}

async fn revoke_tokens(sync: MemberSync<'_>, member: MemberId) -> Result<(), Error> {
    let MemberSync { tx, system, organization, .. } = sync;
    for token in tokens::usable_of(tx, organization, member, system.now()).await? {
        tokens::revoke(tx, token.id, system.now()).await?;
        let subject = t!(subjects.token, name = token.name);
        events::tell_of(tx, system, organization, Actor::System, subject, Happening::TokenRevoked).await?;
    }
    Ok(())
}

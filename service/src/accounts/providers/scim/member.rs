//! Syncs a member with their SCIM user.
//!
//! A SCIM token belongs to one organization, but a login can belong to several. So the token proves nothing about a
//! login: it never verifies an email address, and never changes the address of a login that is in use. Both happen only
//! when the user logs in with the provider.

use super::removal::{deactivate, deactivate_person};
use crate::accounts::email;
use crate::accounts::providers::groups::MemberSync;
use crate::accounts::providers::{Identity, duplicates};
use crate::directory::grants;
use crate::directory::lost_rights;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::logins::Login;
use crate::store::identity::scim::connections::{self, ScimConnection};
use crate::store::identity::scim::removals;
use crate::store::identity::scim::users::{self, StoredScimUser};
use crate::store::identity::{account_links, invitations, logins};
use crate::store::organization::{facts, members};
use crate::{Error, System};
use governance::Member;
use governance::event::{Actor, EventDetail};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::people::Identifiers;
use governance::organization::scim::User;
use std::collections::BTreeSet;

/// Saves a SCIM user, and creates, updates or deactivates its member to match.
pub(super) async fn sync_user(
    sync: MemberSync<'_>,
    connection: &ScimConnection,
    user: &mut StoredScimUser,
) -> Result<(), Error> {
    let email = user.resource.attributes.email();
    if user.active {
        correct_address(sync, connection, user, &email).await?;
    }
    if user.member.is_none() {
        user.member = find_member_for_user(sync, connection, user).await?;
    }
    if user.member.is_none() && !user.active {
        revoke_invitations(sync, &user.resource.attributes.addresses()).await?;
    } else if user.member.is_none() && logins::by_email(sync.tx, &email).await?.is_none() {
        // Create the member now only if no login has the address. Anyone could have created an existing login, so its
        // user must first log in with the provider.
        return create_member(sync, connection, user, None).await;
    }
    users::save(sync.tx, connection.id, user).await?;
    let Some(member) = user.member.and_then(|id| sync.roster.member(id)) else { return Ok(()) };
    if !user.active {
        deactivate_person(sync, &sync_name(sync, member, &user.resource.attributes).await?).await?;
    }
    let roster = &Box::pin(duplicates::merge(sync, member.id, None)).await?;
    user.member = users::by_email(sync.tx, connection.id, &email).await?.and_then(|saved| saved.member);
    let Some(member) = user.member.and_then(|id| roster.member(id)).filter(|_| user.active) else { return Ok(()) };
    let sync = MemberSync { roster, ..sync };
    let member = sync_name(sync, member, &user.resource.attributes).await?;
    let before = removals::edit(sync.tx, member.id, &connection.issuer, |removal| removal.deactivated = false).await?;
    let mut desired = member.clone();
    if !member.active && before.deactivated && !removals::is_deactivated(sync.tx, member.id).await? {
        members::update(sync.tx, member.id, &member.name, true).await?;
        lost_rights::end_logins(sync.tx, member.id).await?;
        sync.log_change(&member.name, t!(single_sign_on.restored_access, name = member.name)).await?;
        sync.log(&member.name, EventDetail::MemberReactivated).await?;
        // Only owners can grant the owner role, so reactivation doesn't restore it.
        if grants::owner_role(sync.roster).is_some_and(|owner| desired.roles.remove(&owner)) {
            desired.roles.extend(sync.roster.role(connection.role).map(|role| role.id));
        }
    }
    sync.sync_groups(&member, &desired).await
}

/// Syncs the SCIM user of someone who is logging in with the provider, which vouches for their address. Returns whether
/// SCIM manages them. If so, their `member` is now up to date.
pub(in crate::accounts::providers) async fn sync_on_login(
    sync: MemberSync<'_>,
    identity: &Identity,
    login: &Login,
    member: Option<MemberId>,
) -> Result<bool, Error> {
    let tx = sync.tx;
    if let Some(member) = member.filter(|_| identity.groups.is_some()) {
        removals::edit(tx, member, &identity.issuer, |removal| removal.left_groups.clear()).await?;
    }
    let Some(connection) = connections::find(tx, sync.organization, &identity.issuer).await? else { return Ok(false) };
    let member_user = match member {
        Some(member) => users::for_member(tx, connection.id, member).await?,
        None => None,
    };
    let found = match member_user {
        None if !identity.email.is_empty() => {
            users::by_any_email(tx, connection.id, &identity.email).await?.into_iter().next()
        }
        member_user => member_user,
    };
    let Some(mut user) = found else { return Ok(false) };
    if user.member.is_some() && user.member != member {
        // The provider assigns this address to another member. Joining rules must not add the same person twice.
        return Ok(member.is_none());
    }
    if member.is_none() {
        let person = duplicates::identify_login(tx, sync.organization, login).await?;
        let matching_members = duplicates::find(tx, sync.organization, sync.roster, person).await?;
        if user.active && matching_members.iter().all(|other| !other.active) {
            Box::pin(create_member(sync, &connection, &mut user, Some(login.clone()))).await?;
        }
        return Ok(true);
    }
    user.member = member;
    Box::pin(sync_user(sync, &connection, &mut user)).await?;
    Ok(true)
}

/// Changes a login's email address to the one in `identity`, if SCIM has already sent that address for the member.
pub(in crate::accounts::providers) async fn confirm_address(
    tx: &Tx,
    system: &System,
    identity: &Identity,
    login: &Login,
) -> Result<(), Error> {
    if identity.email.is_empty()
        || login.email == identity.email
        || logins::by_email(tx, &identity.email).await?.is_some()
    {
        return Ok(());
    }
    for (organization, member, _) in logins::memberships(tx, login.id).await? {
        let Some(connection) = connections::find(tx, organization, &identity.issuer).await? else { continue };
        if users::by_email(tx, connection.id, &identity.email).await?.is_some_and(|user| user.member == Some(member)) {
            email::change(tx, system, login, &identity.email).await?;
            return account_links::delete_for_login(tx, login.id).await;
        }
    }
    Ok(())
}

/// Links a member who accepted an invitation to any SCIM user with their address, so that the provider manages them
/// from now on.
pub(in crate::accounts) async fn link_invited_member(
    tx: &Tx,
    organization: OrganizationId,
    member: MemberId,
    email: &str,
) -> Result<(), Error> {
    for connection in connections::for_organization(tx, organization).await? {
        let Some(user) = users::by_any_email(tx, connection.id, email).await?.into_iter().next() else { continue };
        if !user.active {
            return Err(Error::Conflict(t!(single_sign_on.deactivated_at_provider, email)));
        }
        users::save(tx, connection.id, &StoredScimUser { member: user.member.or(Some(member)), ..user }).await?;
    }
    Ok(())
}

/// Finds the member with the user's primary address, or else an active member known by any of the user's addresses. A
/// deactivated member's old address might now belong to someone else.
async fn find_member_for_user(
    sync: MemberSync<'_>,
    connection: &ScimConnection,
    user: &StoredScimUser,
) -> Result<Option<MemberId>, Error> {
    let email = user.resource.attributes.email();
    if let Some(member) = sync.roster.members().find(|member| member.email == email) {
        if let Some(other) = users::for_member(sync.tx, connection.id, member.id).await? {
            // Another SCIM user is linked to this member. Unlink it if it matched only by listing a colleague's address
            // as a secondary one.
            let other_attributes = &other.resource.attributes;
            let is_linked =
                !duplicates::identify_member(sync.tx, sync.organization, member.id).await?.subjects.is_empty();
            if is_linked || other_attributes.email() == email || !other_attributes.addresses().contains(&email) {
                return Err(Error::Conflict(t!(single_sign_on.member_of_other_user, email)));
            }
            users::save(sync.tx, connection.id, &StoredScimUser { member: None, ..other }).await?;
        }
        return Ok(Some(member.id));
    }
    let person = Identifiers {
        scim_addresses: user.resource.attributes.addresses(),
        scim_users: [(connection.id, user.resource.id)].into(),
        ..Identifiers::default()
    };
    for member in duplicates::find(sync.tx, sync.organization, sync.roster, person).await? {
        if member.active && users::for_member(sync.tx, connection.id, member.id).await?.is_none() {
            return Ok(Some(member.id));
        }
    }
    Ok(None)
}

async fn revoke_invitations(sync: MemberSync<'_>, addresses: &BTreeSet<String>) -> Result<(), Error> {
    let MemberSync { tx, system, organization, .. } = sync;
    let waiting = invitations::list_pending(tx, organization, system.now()).await?;
    for invitation in waiting.into_iter().filter(|invitation| addresses.contains(&invitation.email)) {
        invitations::revoke(tx, invitation.id, system.now()).await?;
        let subject = t!(subjects.invitation, email = invitation.email);
        events::record_as(tx, system, organization, Actor::System, subject, EventDetail::InvitationRevoked).await?;
    }
    Ok(())
}

/// Creates the member for a SCIM user, and a login if `login` is `None`.
async fn create_member(
    sync: MemberSync<'_>,
    connection: &ScimConnection,
    user: &mut StoredScimUser,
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
    let new = sync.add_member(&login, name).await?;
    sync.record_maker(new.id, &new.email, connection.made_by).await?;
    user.member = Some(new.id);
    users::save(sync.tx, connection.id, user).await?;
    let roles = sync.roster.role(connection.role).map(|role| role.id).into_iter().collect();
    sync.sync_groups(&new, &Member { roles, ..new.clone() }).await?;
    // Check for duplicates, because a deactivated member might have had one of the user's addresses.
    let roster = &facts::roster(sync.tx, sync.organization).await?;
    Box::pin(duplicates::merge(MemberSync { roster, ..sync }, new.id, None)).await.map(drop)
}

async fn sync_name(sync: MemberSync<'_>, member: &Member, user: &User) -> Result<Member, Error> {
    let Some(name) = user.member_name().filter(|name| *name != member.name) else { return Ok(member.clone()) };
    members::update(sync.tx, member.id, &name, member.active).await?;
    sync.log_change(&name, t!(subjects.renamed, before = member.name, after = name)).await?;
    Ok(Member { name, ..member.clone() })
}

/// Changes the address of a member who has never logged in. If another login has the new address, the member was added
/// by mistake and is deactivated.
async fn correct_address(
    sync: MemberSync<'_>,
    connection: &ScimConnection,
    user: &mut StoredScimUser,
    email: &str,
) -> Result<(), Error> {
    let tx = sync.tx;
    let Some(member) = user.member.and_then(|id| sync.roster.member(id)) else { return Ok(()) };
    if member.email == email || grants::owner_role(sync.roster).is_some_and(|owner| member.roles.contains(&owner)) {
        return Ok(());
    }
    let login = logins::for_member(tx, member.id).await?;
    if duplicates::is_in_use(tx, member.id).await?
        || logins::has_other_organization(tx, login.id, sync.organization).await?
    {
        return Ok(());
    }
    if logins::by_email(tx, email).await?.is_some() {
        user.member = None;
        return deactivate(sync, member).await;
    }
    logins::change_email(tx, login.id, email, None).await?;
    // The holder of the new address gets the account.
    sync.record_maker(member.id, email, connection.made_by).await?;
    sync.log_change(&member.name, t!(subjects.changed_email, before = member.email, after = email)).await
}

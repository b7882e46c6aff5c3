//! Password reset links that an administrator creates and gives to a user.
//!
//! Anyone with the link can log in as that user, so no one can create a link for a user with more permissions than
//! their own. The user gets an alert, and the audit log records the link.

use super::{ADMIN_LINK_TTL, required_provider, reset_url};
use crate::accounts::password;
use crate::directory::grants;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins;
use crate::store::identity::logins::Login;
use crate::store::organization::facts;
use crate::{Caller, Error, System, secret};
use governance::Permission;
use governance::event::{Actor, EventDetail};
use governance::ids::{LoginId, MemberId, OrganizationId};
use governance::organization::people::Roster;
use governance::wire::accounts::PasswordLink;

/// Creates a password reset link for a member. The caller needs every permission that the member has, and only owners
/// can create a link for an owner. API tokens can't call this.
///
/// Fails with [`Error::Conflict`] if passwords are turned off, or if the member is the caller, is deactivated, also
/// belongs to another organization, or has a provider and no password.
#[operation]
pub async fn link_for(system: &System, caller: &Caller, id: MemberId) -> Result<PasswordLink, Error> {
    caller.require_in_person(t!(errors.create_password_links))?;
    password::require_enabled(system)?;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let name = roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?.name.clone();
    if id == caller.member {
        return Err(Error::Conflict(t!(accounts.link_for_yourself).to_owned()));
    }
    let login = logins::for_member(&tx, id).await?;
    authorize_link(&tx, system, (caller.organization, &roster), caller.member, id, &login).await?;
    record_link_created(&tx, system, caller.organization, caller.actor(), (id, name)).await?;
    let link = insert_link(&tx, system, login.id, Some(caller.member)).await?;
    tx.commit().await?;
    Ok(link)
}

/// Creates a password reset link for the login with this address, as the server administrator. Records an event in each
/// of the login's organizations.
///
/// Fails with [`Error::Conflict`] if passwords are turned off.
#[operation]
pub async fn link_by_administrator(system: &System, email: &str) -> Result<PasswordLink, Error> {
    password::require_enabled(system)?;
    let tx = system.store.write().await?;
    let login =
        logins::by_email(&tx, &email.trim().to_lowercase()).await?.ok_or(Error::NotFound(t!(errors.account)))?.id;
    for (organization, member, name) in logins::memberships(&tx, login).await? {
        record_link_created(&tx, system, organization, Actor::System, (member, name)).await?;
    }
    let link = insert_link(&tx, system, login, None).await?;
    tx.commit().await?;
    Ok(link)
}

/// Returns whether the member who created a link for `login` is still allowed to create it.
pub(super) async fn is_creator_still_authorized(
    tx: &Tx,
    system: &System,
    creator: MemberId,
    login: &Login,
) -> Result<bool, Error> {
    let members = logins::memberships(tx, login.id).await?;
    let [(organization, member, _)] = members[..] else { return Ok(false) };
    let roster = facts::roster(tx, organization).await?;
    if !roster.has_permission(creator, Permission::MembersManage) {
        return Ok(false);
    }
    match authorize_link(tx, system, (organization, &roster), creator, member, login).await {
        Ok(()) => Ok(true),
        Err(error @ (Error::Unavailable(_) | Error::Internal(_))) => Err(error),
        Err(_) => Ok(false),
    }
}

/// Checks that `creator` can create a link for `recipient`, as described on [`link_for`]. A login that is shared with
/// another organization is refused, because this organization has no authority there.
async fn authorize_link(
    tx: &Tx,
    system: &System,
    (organization, roster): (OrganizationId, &Roster),
    creator: MemberId,
    recipient: MemberId,
    login: &Login,
) -> Result<(), Error> {
    let Some(member) = roster.active(recipient) else {
        return Err(Error::Conflict(t!(accounts.link_for_deactivated).to_owned()));
    };
    grants::check_can_grant(roster, creator, &member.roles)?;
    if logins::has_other_organization(tx, login.id, organization).await? {
        let message = t!(accounts.link_for_shared_login);
        return Err(Error::Conflict(message.to_owned()));
    }
    if let Some(provider) = required_provider(tx, system, login).await? {
        let message = t!(accounts.link_without_password, name = member.name, provider);
        return Err(Error::Conflict(message));
    }
    Ok(())
}

async fn record_link_created(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    (member, name): (MemberId, String),
) -> Result<(), Error> {
    tx.evidence().create_password_link(member);
    let detail = EventDetail::PasswordLinkCreated { name: name.clone(), by_administrator: actor == Actor::System };
    events::record_about_member(tx, system, organization, actor, (member, &name), detail).await
}

async fn insert_link(
    tx: &Tx,
    system: &System,
    login: LoginId,
    made_by: Option<MemberId>,
) -> Result<PasswordLink, Error> {
    let (secret, now) = (secret::random(), system.now());
    let link = AccountLink { login, email: None, created_by: made_by, expires_at: now + ADMIN_LINK_TTL };
    account_links::insert(tx, LinkPurpose::Password, &link, &secret::fingerprint(&secret), now).await?;
    Ok(PasswordLink { url: reset_url(system, &secret), expires_at: link.expires_at })
}

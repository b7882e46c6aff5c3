//! Invitations: joining an organization by a one-time address.
//!
//! Whoever invites answers for the invitation until it is accepted: once they could no longer
//! send it (deactivated, or without the permissions that it grants), it opens nothing.

use super::founding::enrol;
use super::providers::{duplicates, scim};
use super::{SignedIn, login, password};
use crate::directory::grants;
use crate::store::account_mails::{self, About};
use crate::store::idempotency::{Idempotency, once, recall, remember};
use crate::store::invitations::Invitation;
use crate::store::logins::Login;
use crate::store::{Tx, events, facts, invitations, logins, organizations};
use crate::{Caller, Error, System, input, secret};
use chrono::TimeDelta;
use governance::event::{Actor, Happening};
use governance::ids::{InvitationId, OrgRoleId, OrganizationId};
use governance::people::Roster;
use governance::wire::Ref;
use governance::wire::accounts::InvitationShown;
use governance::wire::directory::{AcceptBody, InvitationBody, InvitationView, Invited};
use governance::{FieldErrors, Permission};
use messages::mail::AccountNews;
use secrecy::SecretString;
use std::collections::BTreeSet;
use uuid::Uuid;

/// How long an address can be used.
const LASTS: TimeDelta = TimeDelta::days(7);

/// Invites somebody, and mails them a link of their own where mail goes out. Without org roles they get the built-in role
/// `member`. A repeated call with the same key gives the same invitation with a new address, since the first one is not kept.
///
/// # Errors
/// [`Error::Invalid`] with the fields of [`InvitationBody`]; a missing permission, also one that a
/// role would grant; [`Error::OwnersOnly`] for the role owner.
#[tracing::instrument(skip_all)]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: InvitationBody,
    key: Option<&Idempotency>,
) -> Result<Invited, Error> {
    let body = &body;
    once(key, || async {
        let secret = secret::random();
        let (hash, now) = (secret::fingerprint(&secret), system.now());
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::MembersManage).await?;
        if let Some(id) = recall(&tx, caller, key).await? {
            let invitation = invitations::lock(&tx, caller.organization, id.into(), now).await?;
            invitations::renew(&tx, invitation.id, &hash).await?;
            let roster = facts::roster(&tx, caller.organization).await?;
            tx.commit().await?;
            return Ok(Invited { invitation: view(&invitation, &roster), url: url(system, &secret) });
        }
        let id: InvitationId = system.new_id();
        // Before who is invited already is looked up: a call with this key that is ahead is waited for.
        remember(&tx, caller, key, id.0, now).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        let waiting = invitations::waiting(&tx, caller.organization, now).await?;
        let invitation = drafted(id, system, caller, body, &roster, &waiting)?;
        let person = duplicates::identify_address(&invitation.email);
        if let Some(member) = duplicates::find(&tx, caller.organization, &roster, person).await?.first() {
            let says = if member.active {
                t!(accounts.invitee_has_other_address, name = member.name)
            } else {
                t!(accounts.invitee_is_deactivated, name = member.name)
            };
            return Err(Error::field("email", says));
        }
        grants::check(&roster, caller, &invitation.roles.iter().copied().collect(), &BTreeSet::new())?;
        invitations::insert(&tx, &invitation, &hash).await?;
        let about = About::Invitation { organization: caller.organization, id };
        account_mails::enqueue(&tx, None, &invitation.email, &about, now).await?;
        let subject = t!(subjects.invitation, email = invitation.email);
        events::tell(&tx, system, caller, subject, Happening::MemberInvited).await?;
        tx.commit().await?;
        Ok(Invited { invitation: view(&invitation, &roster), url: url(system, &secret) })
    })
    .await
}

/// What the invited person is mailed, with a new link; `None` where the invitation waits no longer. Nobody else sees the link,
/// so who joins by it has the address.
pub(super) async fn mailed_link(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    id: InvitationId,
) -> Result<Option<AccountNews>, Error> {
    let invitation = match invitations::lock(tx, organization, id, system.now()).await {
        Ok(invitation) => invitation,
        Err(Error::NotFound(_)) => return Ok(None),
        Err(error) => return Err(error),
    };
    let secret = secret::random();
    invitations::set_mailed(tx, id, &secret::fingerprint(&secret)).await?;
    let roster = facts::roster(tx, organization).await?;
    let by = invitation.invited_by.map(|by| roster.member_name(by).to_owned());
    let organization = organizations::reference(tx, organization).await?.name;
    Ok(Some(AccountNews::Invitation { organization, by, url: url(system, &secret) }))
}

fn drafted(
    id: InvitationId,
    system: &System,
    caller: &Caller,
    body: &InvitationBody,
    roster: &Roster,
    waiting: &[Invitation],
) -> Result<Invitation, Error> {
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", &body.email);
    if let Some(member) = roster.members().find(|member| member.email == email) {
        let says = if member.active {
            t!(accounts.invitee_is_member).to_owned()
        } else {
            t!(accounts.invitee_is_deactivated, name = member.name)
        };
        errors.add("email", says);
    } else if waiting.iter().any(|other| other.email == email) {
        errors.add("email", t!(accounts.already_invited));
    }
    let mut roles = grants::roles(&mut errors, "orgRoles", &body.org_roles, roster);
    let teams = grants::teams(&mut errors, "teams", &body.teams, roster);
    if body.org_roles.is_empty() {
        roles.extend(roster.roles().find(|role| role.built_in && role.name == "member").map(|role| role.id));
    }
    let now = system.now();
    let invitation = Invitation {
        id,
        organization: caller.organization,
        email,
        roles: roles.into_iter().collect(),
        teams: teams.into_iter().collect(),
        invited_by: Some(caller.member),
        created_at: now,
        expires_at: now + LASTS,
    };
    Ok(errors.or(invitation)?)
}

/// The invitations that wait, the newest first.
///
/// # Errors
/// A missing permission.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<InvitationView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let waiting = invitations::waiting(&tx, caller.organization, system.now()).await?;
    Ok(waiting.iter().map(|invitation| view(invitation, &roster)).collect())
}

/// Takes a waiting invitation back.
///
/// # Errors
/// A missing permission, [`Error::NotFound`].
#[tracing::instrument(skip_all)]
pub async fn revoke(system: &System, caller: &Caller, id: InvitationId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let invitation = invitations::lock(&tx, caller.organization, id, system.now()).await?;
    invitations::revoke(&tx, id, system.now()).await?;
    let subject = t!(subjects.invitation, email = invitation.email);
    events::tell(&tx, system, caller, subject, Happening::InvitationRevoked).await?;
    tx.commit().await
}

/// What the address with this secret leads to.
///
/// # Errors
/// [`Error::NotFound`] where it cannot be used, or no longer.
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, secret: &str) -> Result<InvitationShown, Error> {
    let tx = system.store.read().await?;
    let (invitation, _) = standing(&tx, system, secret, false).await?;
    let login = logins::by_email(&tx, &invitation.email).await?;
    Ok(InvitationShown {
        organization: organizations::show(&tx, invitation.organization).await?.name,
        email: invitation.email,
        has_login: login.is_some(),
        needs_provider: login.map_or(!system.has_passwords(), |login| !password::works(system, &login)),
    })
}

/// Joins the organization and uses the invitation up. Who has a login proves it with its password
/// and keeps its name unless another is given; who has none gets one.
///
/// # Errors
/// [`Error::NotFound`] as [`show`]; [`Error::BadCredentials`] and [`Error::TooMany`] for an existing
/// login; [`Error::Invalid`] with the fields of [`AcceptBody`]; [`Error::Conflict`] where the address
/// became a member's meanwhile, and where passwords are turned off.
#[tracing::instrument(skip_all)]
pub async fn accept(system: &System, secret: &str, body: AcceptBody) -> Result<SignedIn, Error> {
    let shown = show(system, secret).await?;
    password::allowed(system)?;
    let password = SecretString::from(body.password);
    let mut errors = FieldErrors::default();
    let (login, name) = if shown.has_login {
        let login = login::prove(system, &shown.email, &password).await?;
        let name = Some(body.name.trim()).filter(|name| !name.is_empty()).unwrap_or(&login.name).to_owned();
        (login, input::name(&mut errors, "name", &name))
    } else {
        let name = input::name(&mut errors, "name", &body.name);
        password::check(&mut errors, "password", &password, &shown.email);
        errors = errors.or(FieldErrors::default())?;
        let password_hash = system.hashing().hash(&password).await?;
        (Login { id: system.new_id(), email: shown.email, name: name.clone(), password_hash }, name)
    };
    errors.or(())?;

    let tx = system.store.write().await?;
    let standing = standing(&tx, system, secret, true).await?;
    if !shown.has_login {
        logins::insert(&tx, &login, system.now()).await?;
    }
    if invitations::was_mailed(&tx, standing.0.id, &secret::fingerprint(secret)).await? {
        logins::verify(&tx, login.id, system.now()).await?;
    }
    let organization = join(&tx, system, standing, &login, &name).await?;
    tx.commit().await?;
    Ok(SignedIn { login: login.id, organization })
}

/// The same for someone who logged in with a provider, within the transaction that does so. The provider verified `email`.
///
/// # Errors
/// [`Error::NotFound`] as [`show`]; [`Error::Conflict`] where the invitation is for another address, or the address is a
/// member's.
pub(super) async fn accept_with_provider(
    tx: &Tx,
    system: &System,
    secret: &str,
    login: &Login,
    email: &str,
) -> Result<OrganizationId, Error> {
    let standing = standing(tx, system, secret, true).await?;
    let invited = &standing.0.email;
    if *invited != login.email && invited != email {
        let says = t!(accounts.invitation_for_other, invited, email = login.email);
        return Err(Error::Conflict(says));
    }
    join(tx, system, standing, login, &login.name).await
}

/// Makes a login a member of the organization that invited it, and uses the invitation up.
async fn join(
    tx: &Tx,
    system: &System,
    (invitation, roster): (Invitation, Roster),
    login: &Login,
    name: &str,
) -> Result<OrganizationId, Error> {
    if roster.members().any(|member| member.email == login.email) {
        return Err(Error::Conflict(t!(accounts.already_member).to_owned()));
    }
    let person = duplicates::identify_login(tx, invitation.organization, login).await?;
    if !duplicates::find(tx, invitation.organization, &roster, person).await?.is_empty() {
        return Err(Error::Conflict(t!(accounts.member_under_other_address).to_owned()));
    }
    // Roles and teams may have been deleted since.
    let roles = invitation.roles.iter().copied().filter(|id| roster.role(*id).is_some());
    let teams = invitation.teams.iter().copied().filter(|id| roster.team(*id).is_some());
    let member = enrol(tx, system, invitation.organization, login, name, roles, teams).await?;
    scim::at_invitation(tx, invitation.organization, member, &invitation.email).await?;
    invitations::accept(tx, invitation.id, system.now()).await?;
    let (actor, subject) = (Actor::member(member), t!(subjects.member, name));
    events::tell_of(tx, system, invitation.organization, actor, subject, Happening::MemberJoined).await?;
    Ok(invitation.organization)
}

/// The waiting invitation with this secret, if who sent it still could.
async fn standing(tx: &Tx, system: &System, secret: &str, lock: bool) -> Result<(Invitation, Roster), Error> {
    let hash = secret::fingerprint(secret);
    let mut invitation = invitations::by_hash(tx, &hash, system.now(), false).await?;
    if lock {
        organizations::lock(tx, invitation.organization).await?;
        invitation = invitations::by_hash(tx, &hash, system.now(), true).await?;
    }
    let roster = facts::roster(tx, invitation.organization).await?;
    let stands = invitation.invited_by.is_none_or(|by| {
        roster.may(by, Permission::MembersManage) && grants::may_grant(&roster, by, &invitation.roles).is_ok()
    });
    if stands { Ok((invitation, roster)) } else { Err(Error::NotFound(t!(errors.invitation))) }
}

/// Invites the first owner of a new organization, on behalf of nobody in it; gives the address.
pub(super) async fn of_first_owner(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    email: &str,
    owner: OrgRoleId,
) -> Result<String, Error> {
    let (secret, now) = (secret::random(), system.now());
    let invitation = Invitation {
        id: system.new_id(),
        organization,
        email: email.to_owned(),
        roles: vec![owner],
        teams: Vec::new(),
        invited_by: None,
        created_at: now,
        expires_at: now + LASTS,
    };
    invitations::insert(tx, &invitation, &secret::fingerprint(&secret)).await?;
    Ok(url(system, &secret))
}

fn url(system: &System, secret: &str) -> String {
    format!("{}/invitations/{secret}", system.base_url())
}

fn view(invitation: &Invitation, roster: &Roster) -> InvitationView {
    let by = invitation.invited_by;
    InvitationView {
        id: invitation.id.0,
        email: invitation.email.clone(),
        org_roles: invitation.roles.iter().map(|id| Ref::new(id.0, roster.role_name(*id))).collect(),
        teams: invitation.teams.iter().map(|id| Ref::new(id.0, roster.team_name(*id))).collect(),
        invited_by: by
            .map_or_else(|| Ref::new(Uuid::nil(), "Countersign"), |id| Ref::new(id.0, roster.member_name(id))),
        created_at: invitation.created_at,
        expires_at: invitation.expires_at,
    }
}

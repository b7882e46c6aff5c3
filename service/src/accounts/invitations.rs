//! Invitations to join an organization through a one-time link.
//!
//! An invitation depends on its sender until it's accepted. It stops working if the sender is deactivated or loses the
//! permissions that it grants.

use super::providers::{duplicates, scim};
use super::provisioning::add_member;
use super::{SignedIn, login, password};
use crate::directory::grants;
use crate::store::Tx;
use crate::store::audit::{events, given_rights};
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::identity::invitations::Invitation;
use crate::store::identity::logins::Login;
use crate::store::identity::{invitations, logins, makers};
use crate::store::organization::{facts, first_approval, organizations};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Caller, Error, System, input, secret};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail};
use governance::ids::{InvitationId, MemberId, OrgRoleId, OrganizationId};
use governance::organization::people::{Roster, Unconfirmed};
use governance::wire::Ref;
use governance::wire::accounts::InvitationShown;
use governance::wire::directory::{AcceptBody, InvitationBody, InvitationView, Invited};
use governance::{FieldErrors, Permission};
use messages::mail::AccountEmail;
use secrecy::SecretString;
use std::collections::BTreeSet;
use uuid::Uuid;

const INVITATION_TTL: TimeDelta = TimeDelta::days(7);

/// Invites someone, and emails them a separate link if mail is configured. An invitation without org roles grants the
/// built-in role `member`. A retry with the same idempotency key returns the same invitation with a new link, because
/// the first link isn't stored.
///
/// The caller needs every permission that the roles grant. Only owners can invite an owner ([`Error::OwnersOnly`]).
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: InvitationBody,
    key: Option<&Idempotency>,
) -> Result<Invited, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let now = system.now();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::MembersManage).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let invitation = invitations::lock(&tx, caller.organization, id.into(), now).await?;
            let invited = renew_link(&tx, system, caller, &invitation).await?;
            tx.commit().await?;
            return Ok(invited);
        }
        let id: InvitationId = system.new_id();
        // Store the idempotency key first, so that this call waits for an earlier one with the same key.
        record_created(&tx, caller, key, id.0, now).await?;
        let pending = invitations::list_pending(&tx, caller.organization, now).await?;
        let invited = insert(&tx, system, caller, id, body, &pending).await?;
        tx.commit().await?;
        Ok(invited)
    })
    .await
}

pub(super) async fn insert(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    id: InvitationId,
    body: &InvitationBody,
    pending: &[Invitation],
) -> Result<Invited, Error> {
    let roster = facts::roster(tx, caller.organization).await?;
    let mut invitation = build_invitation(id, system, caller, body, &roster, pending)?;
    invitation.made_by = Some(makers::for_caller(tx, caller).await?);
    invitation.first_made_by = Some(makers::first_for_caller(tx, caller).await?);
    let person = duplicates::identify_address(&invitation.email);
    if let Some(member) = duplicates::find(tx, caller.organization, &roster, person).await?.first() {
        let message = if member.active {
            t!(accounts.invitee_has_other_address, name = member.name)
        } else {
            t!(accounts.invitee_is_deactivated, name = member.name)
        };
        return Err(Error::field("email", message));
    }
    grants::check_role_change(&roster, caller, &invitation.roles.iter().copied().collect(), &BTreeSet::new())?;

    // An earlier invitation has a problem, and would work again if that went away.
    for earlier in pending.iter().filter(|other| other.email == invitation.email) {
        revoke_and_record(tx, system, caller, earlier).await?;
    }

    let secret = secret::random();
    invitations::insert(tx, &invitation, &secret::fingerprint(&secret)).await?;
    let about = AccountMailKind::Invitation { organization: caller.organization, id };
    account_mails::enqueue(tx, None, &invitation.email, &about, system.now()).await?;
    let subject = t!(subjects.invitation, email = invitation.email);
    let change = describe_invitation(&invitation, &roster);
    events::record(tx, system, caller, subject, EventDetail::MemberInvited { change }).await?;
    Ok(Invited { invitation: to_view(&invitation, &roster), url: invitation_url(system, &secret) })
}

fn describe_invitation(invitation: &Invitation, roster: &Roster) -> String {
    let roles = Vec::from_iter(invitation.roles.iter().map(|id| roster.role_name(*id)));
    let teams = Vec::from_iter(invitation.teams.iter().map(|id| roster.team_name(*id)));
    let mut change = if roles.is_empty() {
        t!(accounts.invited_without_role).to_owned()
    } else {
        t!(accounts.invited_as, roles = roles.join(", "))
    };
    if !teams.is_empty() {
        change += &t!(accounts.invited_into, count = teams.len(), teams = teams.join(", "));
    }
    change
}

pub(super) async fn renew_link(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    invitation: &Invitation,
) -> Result<Invited, Error> {
    // A token's idempotency keys outlast a rotation, whose maker must not get someone else's link.
    if invitation.made_by != Some(makers::for_caller(tx, caller).await?) {
        return Err(Error::field("email", t!(accounts.already_invited)));
    }
    let secret = secret::random();
    invitations::replace_secret(tx, invitation.id, &secret::fingerprint(&secret)).await?;
    let roster = facts::roster(tx, invitation.organization).await?;
    Ok(Invited { invitation: to_view(invitation, &roster), url: invitation_url(system, &secret) })
}

/// Builds the invitation email with a new link, or returns `None` if the invitation is no longer pending. Only the
/// recipient sees this link, so joining through it verifies the email address.
pub(super) async fn build_invitation_mail(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    id: InvitationId,
) -> Result<Option<AccountEmail>, Error> {
    let invitation = match invitations::lock(tx, organization, id, system.now()).await {
        Ok(invitation) => invitation,
        Err(Error::NotFound(_)) => return Ok(None),
        Err(error) => return Err(error),
    };
    let secret = secret::random();
    invitations::set_mailed_secret(tx, id, &secret::fingerprint(&secret)).await?;
    let roster = facts::roster(tx, organization).await?;
    let by = invitation.invited_by.map(|by| roster.member_name(by).to_owned());
    let organization = organizations::reference(tx, organization).await?.name;
    Ok(Some(AccountEmail::Invitation { organization, inviter: by, url: invitation_url(system, &secret) }))
}

fn build_invitation(
    id: InvitationId,
    system: &System,
    caller: &Caller,
    body: &InvitationBody,
    roster: &Roster,
    pending: &[Invitation],
) -> Result<Invitation, Error> {
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", &body.email);
    if let Some(member) = roster.members().find(|member| member.email == email) {
        let message = if member.active {
            t!(accounts.invitee_is_member).to_owned()
        } else {
            t!(accounts.invitee_is_deactivated, name = member.name)
        };
        errors.add("email", message);
    } else if pending.iter().any(|other| other.email == email && find_problem(other, roster).is_none()) {
        errors.add("email", t!(accounts.already_invited));
    }
    let mut roles = grants::resolve_roles(&mut errors, "orgRoles", &body.org_roles, roster);
    let teams = grants::resolve_teams(&mut errors, "teams", &body.teams, roster);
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
        made_by: None,
        first_made_by: None,
        created_at: now,
        expires_at: now + INVITATION_TTL,
    };
    Ok(errors.or(invitation)?)
}

/// Lists the pending invitations, newest first.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<InvitationView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let waiting = invitations::list_pending(&tx, caller.organization, system.now()).await?;
    Ok(waiting.iter().map(|invitation| to_view(invitation, &roster)).collect())
}

#[operation]
pub async fn revoke(system: &System, caller: &Caller, id: InvitationId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let invitation = invitations::lock(&tx, caller.organization, id, system.now()).await?;
    revoke_and_record(&tx, system, caller, &invitation).await?;
    tx.commit().await
}

async fn revoke_and_record(tx: &Tx, system: &System, caller: &Caller, invitation: &Invitation) -> Result<(), Error> {
    invitations::revoke(tx, invitation.id, system.now()).await?;
    let subject = t!(subjects.invitation, email = invitation.email);
    events::record(tx, system, caller, subject, EventDetail::InvitationRevoked).await
}

/// Returns the details of the invitation with this secret. Fails with [`Error::NotFound`] if it's unknown or no longer
/// valid.
#[operation]
pub async fn show(system: &System, secret: &str) -> Result<InvitationShown, Error> {
    let tx = system.store.read().await?;
    let (invitation, _) = find_valid_invitation(&tx, system, secret, false).await?;
    let login = logins::by_email(&tx, &invitation.email).await?;
    Ok(InvitationShown {
        organization: organizations::load_view(&tx, invitation.organization).await?.name,
        email: invitation.email,
        has_login: login.is_some(),
        needs_provider: login.map_or(!system.has_passwords(), |login| !password::is_usable(system, &login)),
    })
}

/// Accepts an invitation and joins its organization. An existing user must enter their password, and keeps their name
/// unless they enter another. A new user gets a login.
///
/// Fails with [`Error::BadCredentials`] for an existing user's wrong password, and with [`Error::Conflict`] if a member
/// now has the email address or passwords are turned off.
#[operation]
pub async fn accept(system: &System, secret: &str, body: AcceptBody) -> Result<SignedIn, Error> {
    let details = show(system, secret).await?;
    password::require_enabled(system)?;
    let password = SecretString::from(body.password);
    let mut errors = FieldErrors::default();
    let (login, name) = if details.has_login {
        let login = login::verify_credentials(system, &details.email, &password).await?;
        let name = Some(body.name.trim()).filter(|name| !name.is_empty()).unwrap_or(&login.name).to_owned();
        (login, input::name(&mut errors, "name", &name))
    } else {
        let name = input::name(&mut errors, "name", &body.name);
        password::validate(&mut errors, "password", &password, &details.email);
        errors = errors.or(FieldErrors::default())?;
        let password_hash = system.hashing().hash(&password).await?;
        (Login { id: system.new_id(), email: details.email, name: name.clone(), password_hash }, name)
    };
    errors.or(())?;

    let tx = system.store.write().await?;
    let standing = find_valid_invitation(&tx, system, secret, true).await?;
    if !details.has_login {
        logins::insert(&tx, &login, system.now()).await?;
    }
    if invitations::was_mailed(&tx, standing.0.id, &secret::fingerprint(secret)).await? {
        logins::mark_verified(&tx, login.id, system.now()).await?;
    }
    let organization = join(&tx, system, standing, &login, &name).await?;
    tx.commit().await?;
    Ok(SignedIn { login: login.id, organization })
}

/// Accepts an invitation inside the transaction of a single sign-on login. `email` is the address that the provider
/// verified.
///
/// Fails with [`Error::Conflict`] if the invitation is for another address, or a member already has the address.
pub(super) async fn accept_with_provider(
    tx: &Tx,
    system: &System,
    secret: &str,
    login: &Login,
    email: &str,
) -> Result<OrganizationId, Error> {
    let standing = find_valid_invitation(tx, system, secret, true).await?;
    let invited = &standing.0.email;
    if *invited != login.email && invited != email {
        let message = t!(accounts.invitation_for_other, invited, email = login.email);
        return Err(Error::Conflict(message));
    }
    join(tx, system, standing, login, &login.name).await
}

/// Adds the login to the inviting organization, and marks the invitation as accepted.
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
    let roles = invitation.roles.iter().copied();
    // Teams might have been deleted since the invitation was sent.
    let teams = invitation.teams.iter().copied().filter(|id| roster.team(*id).is_some());
    let member = add_member(tx, system, invitation.organization, login, name, roles, teams).await?;
    scim::link_invited_member(tx, invitation.organization, member, &invitation.email).await?;
    invitations::accept(tx, invitation.id, system.now()).await?;
    record_inviter(tx, &invitation, member).await?;
    let (actor, subject) = (Actor::member(member), t!(subjects.member, name));
    events::record_as(tx, system, invitation.organization, actor, subject, EventDetail::MemberJoined).await?;
    Ok(invitation.organization)
}

/// Records who let the member in. An account from the setup needs no confirmation.
async fn record_inviter(tx: &Tx, invitation: &Invitation, member: MemberId) -> Result<(), Error> {
    let Some((inviter, maker)) = invitation.invited_by.zip(invitation.made_by) else { return Ok(()) };
    let is_from_setup = !first_approval::existed_at(tx, invitation.organization, invitation.created_at).await?;
    if !is_from_setup {
        let first_maker = invitation.first_made_by.unwrap_or(maker);
        let account = Unconfirmed { id: member.0, maker, first_maker, awaits_provider: false };
        makers::save_account(tx, invitation.organization, account).await?;
    }

    let first_enforced_at = given_rights::first_enforced_at(tx, invitation.organization).await?;
    if first_enforced_at.is_some_and(|at| at <= invitation.created_at) {
        tx.evidence().accept_invitation(member, inviter, is_from_setup);
    }
    Ok(())
}

/// Finds the pending invitation with this secret, unless it has a problem.
async fn find_valid_invitation(
    tx: &Tx,
    system: &System,
    secret: &str,
    lock: bool,
) -> Result<(Invitation, Roster), Error> {
    let hash = secret::fingerprint(secret);
    let mut invitation = invitations::by_hash(tx, &hash, system.now(), false).await?;
    if lock {
        organizations::lock(tx, invitation.organization).await?;
        invitation = invitations::by_hash(tx, &hash, system.now(), true).await?;
    }
    let roster = facts::roster(tx, invitation.organization).await?;
    if find_problem(&invitation, &roster).is_some() {
        return Err(Error::NotFound(t!(errors.invitation)));
    }
    Ok((invitation, roster))
}

/// Explains why no one can accept a pending invitation.
fn find_problem(invitation: &Invitation, roster: &Roster) -> Option<String> {
    if invitation.roles.iter().any(|id| roster.role(*id).is_none()) {
        return Some(t!(accounts.invitation_role_deleted).to_owned());
    }
    let sender = invitation.invited_by?;
    let can_send = roster.has_permission(sender, Permission::MembersManage)
        && grants::check_can_grant(roster, sender, &invitation.roles).is_ok();
    (!can_send).then(|| t!(accounts.invitation_sender_lost_rights, name = roster.member_name(sender)))
}

/// Invites the first owner of a new organization, without a sender, and returns the link.
pub(super) async fn invite_first_owner(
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
        made_by: None,
        first_made_by: None,
        created_at: now,
        expires_at: now + INVITATION_TTL,
    };
    invitations::insert(tx, &invitation, &secret::fingerprint(&secret)).await?;
    Ok(invitation_url(system, &secret))
}

fn invitation_url(system: &System, secret: &str) -> String {
    format!("{}/invitations/{secret}", system.base_url())
}

fn to_view(invitation: &Invitation, roster: &Roster) -> InvitationView {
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
        problem: find_problem(invitation, roster),
    }
}

//! Verifies and changes the email address of a login.
//!
//! An address is verified when someone opens a link that was only sent by email: an invitation, a password reset or a
//! verification link. Logging in with a provider that vouches for the address also verifies it. A verification link
//! works only for the login that requested it, so no one can take over an account by getting its owner to click.

pub use crate::store::identity::logins::Account;

use super::factors::Proof;
use super::password;
use super::providers::duplicates;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins;
use crate::store::identity::logins::Login;
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::account_mails::{self, AccountMail, AccountMailKind};
use crate::{Caller, Error, System, input, secret};
use chrono::TimeDelta;
use governance::FieldErrors;
use governance::event::{Actor, EventDetail};
use governance::ids::{LoginId, MemberId};
use messages::mail::AccountEmail;
use secrecy::SecretString;

const VERIFICATION_LINK_TTL: TimeDelta = TimeDelta::hours(1);

/// Returns whether the user has proved that they receive mail at their address. Only then can another system identify
/// them by that address.
pub async fn is_verified(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    Ok(logins::load_account(tx, login).await?.is_some_and(|account| account.verified))
}

/// Returns whether a member of the caller's organization has a verified email address.
#[operation]
pub async fn is_member_verified(system: &System, caller: &Caller, member: MemberId) -> Result<bool, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let login = logins::for_member(&tx, member).await?;
    if !logins::memberships(&tx, login.id).await?.iter().any(|(organization, ..)| *organization == caller.organization)
    {
        return Err(Error::NotFound(t!(errors.member)));
    }
    is_verified(&tx, login.id).await
}

/// Loads a login's account. Fails with [`Error::Unauthenticated`] if the login no longer exists.
#[operation]
pub async fn account(system: &System, login: LoginId) -> Result<Account, Error> {
    logins::load_account(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)
}

/// Emails a verification link to the login's current address, and returns that address.
///
/// Fails with [`Error::Conflict`] if no mail server is configured or the address is already verified.
#[operation]
pub async fn request_verification(system: &System, login: LoginId) -> Result<String, Error> {
    let Account { email, verified, .. } = account(system, login).await?;
    if verified {
        return Err(Error::Conflict(t!(accounts.already_verified).to_owned()));
    }
    send_link(system, login, &email).await?;
    Ok(email)
}

/// Emails a verification link to a new address, and returns that address. The login switches to it when the link is
/// opened. Requires the current `password`, or a recent `proof` if the user has no password.
///
/// Fails with [`Error::Conflict`] if no mail server is configured, or if that proof is missing.
#[operation]
pub async fn request_change(
    system: &System,
    login: LoginId,
    email: &str,
    password: &SecretString,
    proof: Option<Proof>,
) -> Result<String, Error> {
    let login = logins::find(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)?;
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", email);
    if email == login.email {
        errors.add("email", t!(accounts.same_email));
    }
    errors.or(())?;
    if password::is_usable(system, &login) {
        system.login_attempts().count_for_account(&login.email)?;
        if !system.hashing().verify(password, Some(&login.password_hash)).await? {
            return Err(Error::field("password", t!(accounts.wrong_password)));
        }
    } else if !proof.is_some_and(|proof| proof.is_recent(system.now())) {
        return Err(Error::Conflict(t!(accounts.confirm_first).to_owned()));
    }
    send_link(system, login.id, &email).await?;
    Ok(email)
}

async fn send_link(system: &System, login: LoginId, email: &str) -> Result<(), Error> {
    if system.mail_from().is_none() {
        return Err(Error::Conflict(t!(accounts.no_mail_server).to_owned()));
    }
    system.login_attempts().count_mail_to(email)?;
    let tx = system.store.write().await?;
    account_mails::enqueue(&tx, Some(login), email, &AccountMailKind::VerifyAddress, system.now()).await?;
    tx.commit().await
}

/// Builds the content of a verification email: a new link, or a notice that another login has the address.
pub(super) async fn build_verification_mail(
    tx: &Tx,
    system: &System,
    mail: &AccountMail,
    login: LoginId,
) -> Result<AccountEmail, Error> {
    if logins::by_email(tx, &mail.address).await?.is_some_and(|other| other.id != login) {
        return Ok(AccountEmail::AddressTaken);
    }
    let (secret, now) = (secret::random(), system.now());
    let link = AccountLink { login, email: Some(mail.address.clone()), expires_at: now + VERIFICATION_LINK_TTL };
    account_links::insert(tx, LinkPurpose::Email, &link, &secret::fingerprint(&secret), now).await?;
    Ok(AccountEmail::VerifyAddress { url: format!("{}/account/email/{secret}", system.base_url()) })
}

/// Returns the address that a link verifies. Fails with [`Error::NotFound`] if the link is invalid, expired or belongs
/// to another login.
#[operation]
pub async fn show(system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    address_for_link(&system.store.read().await?, system, login, secret).await
}

async fn address_for_link(tx: &Tx, system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    let link = account_links::find(tx, LinkPurpose::Email, &secret::fingerprint(secret), system.now()).await?;
    link.filter(|link| link.login == login)
        .and_then(|link| link.email)
        .ok_or(Error::NotFound(t!(errors.verification_link)))
}

/// Verifies the link's address, makes it the login's address in all organizations, and returns it. Invalidates the
/// login's other one-time links.
///
/// Fails with [`Error::Conflict`] if another login now has the address, or a provider knows another member by it.
#[operation]
pub async fn verify(system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let email = address_for_link(&tx, system, login, secret).await?;
    let before = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    if before.email == email {
        logins::mark_verified(&tx, login, now).await?;
    } else {
        change(&tx, system, &before, &email).await?;
        for (organization, member, _) in logins::memberships(&tx, login).await? {
            let (roster, person) = (facts::roster(&tx, organization).await?, duplicates::identify_address(&email));
            if !duplicates::find_unmarked(&tx, organization, &roster, member, person).await?.is_empty() {
                return Err(Error::Conflict(t!(accounts.email_of_other_member).to_owned()));
            }
        }
    }
    account_links::delete_for_login(&tx, login).await?;
    tx.commit().await?;
    Ok(email)
}

/// Changes a login's address to one that is already verified.
pub(super) async fn change(tx: &Tx, system: &System, login: &Login, email: &str) -> Result<(), Error> {
    if logins::by_email(tx, email).await?.is_some() {
        return Err(Error::Conflict(t!(accounts.email_has_account).to_owned()));
    }
    let now = system.now();
    let memberships = logins::memberships(tx, login.id).await?;
    for (organization, ..) in &memberships {
        organizations::lock(tx, *organization).await?;
    }
    logins::change_email(tx, login.id, email, Some(now)).await?;
    for (organization, member, name) in memberships {
        let change = t!(subjects.changed_email, before = login.email, after = email);
        let detail = EventDetail::MemberChanged { change };
        events::record_as(tx, system, organization, Actor::member(member), t!(subjects.member, name), detail).await?;
    }
    let about = AccountMailKind::AddressChanged { to: email.to_owned() };
    account_mails::enqueue(tx, Some(login.id), &login.email, &about, now).await
}

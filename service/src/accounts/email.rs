//! The email address of a login: whether it is verified, and changing it.
//!
//! An address is verified once its reader opened a link that only an email had: an invitation, a new password, or one made for
//! that. So it is once they log in with a provider that vouches for it. A link that verifies an address works for the login that
//! asked for it alone, so nobody takes over an account by getting its owner to click.

pub use crate::store::logins::Account;

use super::factors::Proof;
use super::password;
use super::providers::duplicates;
use crate::store::account_links::{self, Link, Purpose};
use crate::store::account_mails::{self, About, AccountMail};
use crate::store::logins::Login;
use crate::store::{Tx, events, facts, logins, organizations};
use crate::{Caller, Error, System, input, secret};
use chrono::TimeDelta;
use governance::FieldErrors;
use governance::event::{Actor, Happening};
use governance::ids::{LoginId, MemberId};
use messages::mail::AccountNews;
use secrecy::SecretString;

/// How long a link works.
const LASTS: TimeDelta = TimeDelta::hours(1);

/// Whether a login's holder proved that they get what is sent to its address. Only then can another system vouch for them by
/// naming that address.
pub async fn is_verified(tx: &Tx, login: LoginId) -> Result<bool, Error> {
    Ok(logins::account(tx, login).await?.is_some_and(|account| account.verified))
}

/// The same of a member, for those who see them.
///
/// # Errors
/// [`Error::NotFound`], [`Error::Unauthenticated`].
#[tracing::instrument(skip_all)]
pub async fn is_verified_of(system: &System, caller: &Caller, member: MemberId) -> Result<bool, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let login = logins::of_member(&tx, member).await?;
    if !logins::members(&tx, login.id).await?.iter().any(|(organization, ..)| *organization == caller.organization) {
        return Err(Error::NotFound(t!(errors.member)));
    }
    is_verified(&tx, login.id).await
}

/// The account of a login.
///
/// # Errors
/// [`Error::Unauthenticated`] where it is gone.
#[tracing::instrument(skip_all)]
pub async fn account(system: &System, login: LoginId) -> Result<Account, Error> {
    logins::account(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)
}

/// Mails a link that verifies the address that the login has. Gives the address.
///
/// # Errors
/// [`Error::Conflict`] where no mail server is configured, or it is verified already; [`Error::TooMany`].
#[tracing::instrument(skip_all)]
pub async fn request_verification(system: &System, login: LoginId) -> Result<String, Error> {
    let Account { email, verified, .. } = account(system, login).await?;
    if verified {
        return Err(Error::Conflict(t!(accounts.already_verified).to_owned()));
    }
    send_link(system, login, &email).await?;
    Ok(email)
}

/// Mails a link to another address, which the login has as soon as it is opened. Gives the address. Someone without a password
/// proved lately who they are instead.
///
/// # Errors
/// [`Error::Invalid`] with the fields `email` and `password`; [`Error::Conflict`] where no mail server is configured, and without
/// a password or a proof; [`Error::TooMany`].
#[tracing::instrument(skip_all)]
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
    if password::works(system, &login) {
        system.attempts().at(&login.email)?;
        if !system.hashing().verify(password, Some(&login.password_hash)).await? {
            return Err(Error::field("password", t!(accounts.wrong_password)));
        }
    } else if !proof.is_some_and(|proof| proof.counts(system.now())) {
        return Err(Error::Conflict(t!(accounts.confirm_first).to_owned()));
    }
    send_link(system, login.id, &email).await?;
    Ok(email)
}

async fn send_link(system: &System, login: LoginId, email: &str) -> Result<(), Error> {
    if system.mail_from().is_none() {
        return Err(Error::Conflict(t!(accounts.no_mail_server).to_owned()));
    }
    system.attempts().mail_to(email)?;
    let tx = system.store.write().await?;
    account_mails::enqueue(&tx, Some(login), email, &About::VerifyAddress, system.now()).await?;
    tx.commit().await
}

/// What a mail says to an address that someone wants to have: a new link, unless another login has the address.
pub(super) async fn mailed_link(
    tx: &Tx,
    system: &System,
    mail: &AccountMail,
    login: LoginId,
) -> Result<AccountNews, Error> {
    if logins::by_email(tx, &mail.address).await?.is_some_and(|other| other.id != login) {
        return Ok(AccountNews::AddressTaken);
    }
    let (secret, now) = (secret::random(), system.now());
    let link = Link { login, email: Some(mail.address.clone()), made_by: None, expires_at: now + LASTS };
    account_links::insert(tx, Purpose::Email, &link, &secret::fingerprint(&secret), now).await?;
    Ok(AccountNews::VerifyAddress { url: format!("{}/account/email/{secret}", system.base_url()) })
}

/// The address that a link verifies, for the login that asked for it.
///
/// # Errors
/// [`Error::NotFound`] where the link doesn't work, or no longer.
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    standing(&system.store.read().await?, system, login, secret).await
}

async fn standing(tx: &Tx, system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    let link = account_links::find(tx, Purpose::Email, &secret::fingerprint(secret), system.now()).await?;
    link.filter(|link| link.login == login)
        .and_then(|link| link.email)
        .ok_or(Error::NotFound(t!(errors.verification_link)))
}

/// Verifies an address, which the login has from now on, in all its organizations. Its other links end. Gives the address.
///
/// # Errors
/// [`Error::NotFound`] as [`show`]; [`Error::Conflict`] where another login has the address by now, or a provider knows
/// another member by it.
#[tracing::instrument(skip_all)]
pub async fn verify(system: &System, login: LoginId, secret: &str) -> Result<String, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let email = standing(&tx, system, login, secret).await?;
    let before = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    if before.email == email {
        logins::verify(&tx, login, now).await?;
    } else {
        change(&tx, system, &before, &email).await?;
        for (organization, member, _) in logins::members(&tx, login).await? {
            let (roster, person) = (facts::roster(&tx, organization).await?, duplicates::identify_address(&email));
            if !duplicates::find_unmarked(&tx, organization, &roster, member, person).await?.is_empty() {
                return Err(Error::Conflict(t!(accounts.email_of_other_member).to_owned()));
            }
        }
    }
    account_links::delete_of(&tx, login).await?;
    tx.commit().await?;
    Ok(email)
}

/// Gives a login an address that is verified.
pub(super) async fn change(tx: &Tx, system: &System, login: &Login, email: &str) -> Result<(), Error> {
    if logins::by_email(tx, email).await?.is_some() {
        return Err(Error::Conflict(t!(accounts.email_has_account).to_owned()));
    }
    let now = system.now();
    let held = logins::members(tx, login.id).await?;
    for (organization, ..) in &held {
        organizations::lock(tx, *organization).await?;
    }
    logins::change_email(tx, login.id, email, Some(now)).await?;
    for (organization, member, name) in held {
        let change = t!(subjects.changed_email, before = login.email, after = email);
        let happening = Happening::MemberChanged { change };
        events::tell_of(tx, system, organization, Actor::member(member), t!(subjects.member, name), happening).await?;
    }
    let about = About::AddressChanged { to: email.to_owned() };
    account_mails::enqueue(tx, Some(login.id), &login.email, &about, now).await
}

//! Password login, password changes, and choosing the current organization.

use super::{SignedIn, password};
use crate::store::identity::{account_links, factors, logins, sessions};
use crate::store::organization::memberships;
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Caller, Error, System, input};
use governance::ids::{LoginId, OrganizationId};
use governance::wire::accounts::Membership;
use governance::{FieldErrors, Refusal};
use secrecy::SecretString;
use std::net::IpAddr;

pub use memberships::Memberships;

/// Logs in with an email address and a password, into the user's first organization by name. The response and its
/// timing are the same whether or not the account exists.
///
/// Fails with [`Error::BadCredentials`] also if the user has no active membership, and with [`Error::Conflict`] if
/// passwords are turned off.
#[operation]
pub async fn login(system: &System, email: &str, password: &SecretString, address: IpAddr) -> Result<SignedIn, Error> {
    let email = email.trim().to_lowercase();
    system.login_attempts().count_from_address(address)?;
    if !input::is_email(&email) {
        system.hashing().verify(password, None).await?;
        return Err(Error::BadCredentials);
    }
    let login = verify_credentials(system, &email, password).await?;
    let memberships = memberships(system, login.id).await?;
    let first = memberships.first().ok_or(Error::BadCredentials)?;
    Ok(SignedIn { login: login.id, organization: first.organization.id })
}

/// Returns the login with this email address, if the password is correct. A wrong one counts toward the account's limit.
///
/// Fails with [`Error::BadCredentials`] otherwise, or with [`Error::Conflict`] if passwords are turned off.
pub(super) async fn verify_credentials(
    system: &System,
    email: &str,
    password: &SecretString,
) -> Result<logins::Login, Error> {
    password::require_enabled(system)?;
    system.login_attempts().count_for_account(email)?;
    let login = logins::by_email(&system.store.read().await?, email).await?;
    let hash = login.as_ref().map(|login| login.password_hash.as_str());
    let is_correct = system.hashing().verify(password, hash).await?;
    let login = login.filter(|_| is_correct).ok_or(Error::BadCredentials)?;
    system.login_attempts().refund_for_account(email);
    Ok(login)
}

/// Checks the password of a logged-in user. Fails with [`Refusal::StepUpRequired`] if they have a second factor, which
/// they must use instead.
#[operation]
pub async fn confirm_password(system: &System, login: LoginId, password: &SecretString) -> Result<(), Error> {
    let tx = system.store.read().await?;
    let login = logins::find(&tx, login).await?.ok_or(Error::Unauthenticated)?;
    if factors::has_any(&tx, login.id).await? {
        return Err(Refusal::StepUpRequired.into());
    }
    drop(tx);
    match verify_credentials(system, &login.email, password).await {
        Err(Error::BadCredentials) => Err(Error::field("password", t!(accounts.wrong_password))),
        proved => proved.map(drop),
    }
}

/// Changes the password, invalidates the login's one-time links, and ends all its sessions except `keep`.
#[operation]
pub async fn change_password(
    system: &System,
    login: LoginId,
    old: &SecretString,
    new: &SecretString,
    keep: Option<&str>,
) -> Result<(), Error> {
    password::require_enabled(system)?;
    let login = logins::find(&system.store.read().await?, login).await?.ok_or(Error::Unauthenticated)?;
    let mut errors = FieldErrors::default();
    password::validate(&mut errors, "new", new, &login.email);
    errors.or(())?;
    system.login_attempts().count_for_account(&login.email)?;
    if !system.hashing().verify(old, Some(&login.password_hash)).await? {
        return Err(Error::field("old", t!(accounts.wrong_password)));
    }
    let hash = system.hashing().hash(new).await?;

    let tx = system.store.write().await?;
    if !logins::set_password(&tx, &login, &hash).await? {
        return Err(Error::Conflict(t!(accounts.password_just_changed).to_owned()));
    }
    sessions::delete_all_for_login(&tx, login.id, keep).await?;
    account_links::delete_for_login(&tx, login.id).await?;
    account_mails::enqueue(&tx, Some(login.id), &login.email, &AccountMailKind::PasswordChanged, system.now()).await?;
    tx.commit().await
}

/// Returns the login's active memberships, sorted by organization name.
#[operation]
pub async fn memberships(system: &System, login: LoginId) -> Result<Vec<Membership>, Error> {
    Ok(memberships_with_requirements(system, login).await?.all)
}

/// Like [`memberships()`], and says which organizations require a second factor.
#[operation]
pub async fn memberships_with_requirements(system: &System, login: LoginId) -> Result<Memberships, Error> {
    memberships::load(&system.store.read_autocommit().await?, login).await
}

/// Builds the [`Caller`] for a login in `organization`. Falls back to the first organization by name if the login isn't
/// a member there.
///
/// Fails with [`Error::Unauthenticated`] if the login has no active membership.
#[operation]
pub async fn caller(system: &System, login: LoginId, organization: Option<OrganizationId>) -> Result<Caller, Error> {
    caller_among(&memberships(system, login).await?, organization)
}

/// Builds the [`Caller`] like [`caller`], from memberships that are already loaded.
pub fn caller_among(memberships: &[Membership], organization: Option<OrganizationId>) -> Result<Caller, Error> {
    let chosen = memberships.iter().find(|membership| Some(membership.organization.id) == organization);
    let membership = chosen.or(memberships.first()).ok_or(Error::Unauthenticated)?;
    Ok(Caller {
        organization: membership.organization.id,
        member: membership.member,
        name: membership.name.clone(),
        token: None,
        on_page: true,
        confirmed: None,
        revision: None,
    })
}

//! Requests a password reset link by email.
//!
//! The request only queues an email. The account is looked up when the email is composed, so neither the response nor
//! its timing reveals whether the account exists.

use super::{EMAILED_LINK_TTL, reset_url};
use crate::accounts::password;
use crate::store::Tx;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins::Login;
use crate::store::identity::{logins, providers, scim};
use crate::store::organization::members;
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Error, System, input, secret};
use governance::FieldErrors;
use messages::mail::AccountEmail;
use std::net::IpAddr;

/// Emails a password reset link to this address, if it belongs to an active member.
///
/// Fails with [`Error::Conflict`] if no mail server is configured or passwords are turned off.
#[operation]
pub async fn request(system: &System, email: &str, ip_address: IpAddr) -> Result<(), Error> {
    password::require_enabled(system)?;
    if system.mail_from().is_none() {
        return Err(Error::Conflict(t!(accounts.reset_needs_mail).to_owned()));
    }
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", email);
    errors.or(())?;
    system.login_attempts().count_from_address(ip_address)?;
    system.login_attempts().count_mail_to(&email)?;
    let tx = system.store.write().await?;
    account_mails::enqueue_deduplicated(&tx, &email, &AccountMailKind::PasswordReset, system.now()).await?;
    tx.commit().await
}

/// Returns the login with this address and the content of its email: a new link, or a notice that the login has no
/// password. Returns `None` if no active member has the address.
pub(in crate::accounts) async fn build_reset_mail(
    tx: &Tx,
    system: &System,
    email: &str,
) -> Result<Option<(Login, AccountEmail)>, Error> {
    let Some(login) = logins::by_email(tx, email).await? else { return Ok(None) };
    if members::memberships(tx, login.id).await?.is_empty() {
        return Ok(None);
    }
    if let Some(provider) = required_provider(tx, system, &login).await? {
        return Ok(Some((login, AccountEmail::NoPassword { provider })));
    }
    let (secret, now) = (secret::random(), system.now());
    let link = AccountLink { login: login.id, email: Some(email.to_owned()), expires_at: now + EMAILED_LINK_TTL };
    account_links::insert(tx, LinkPurpose::Password, &link, &secret::fingerprint(&secret), now).await?;
    let url = reset_url(system, &secret);
    Ok(Some((login, AccountEmail::PasswordReset { url })))
}

/// Returns the name of the provider that a user without a password must log in with. Setting a first password by email,
/// or logging in with only a passkey, would bypass that provider.
pub(in crate::accounts) async fn required_provider(
    tx: &Tx,
    system: &System,
    login: &Login,
) -> Result<Option<String>, Error> {
    if login.has_password() {
        return Ok(None);
    }
    let links = providers::for_login(tx, login.id).await?;
    let managing = scim::users::managing_connections(tx, login.id).await?;
    let mut issuers = links.iter().map(|link| &link.issuer).chain(managing.iter().map(|connection| &connection.issuer));
    Ok(issuers.find_map(|issuer| system.provider(issuer)).map(|provider| provider.name.clone()))
}

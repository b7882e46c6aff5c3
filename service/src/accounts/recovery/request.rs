//! Requests a password reset link by email.
//!
//! The request only queues an email. The account is looked up when the email is composed, so neither the response nor
//! its timing reveals whether the account exists.

use super::{MAILED_LASTS, url};
use crate::accounts::password;
use crate::store::account_links::{self, Link, Purpose};
use crate::store::account_mails::{self, About};
use crate::store::logins::Login;
use crate::store::{Tx, logins, members, providers, scim};
use crate::{Error, System, input, secret};
use governance::FieldErrors;
use messages::mail::AccountNews;
use std::net::IpAddr;

/// Emails a password reset link to this address, if it belongs to an active member.
///
/// Fails with [`Error::Conflict`] if no mail server is configured or passwords are turned off.
#[tracing::instrument(skip_all)]
pub async fn request(system: &System, email: &str, from: IpAddr) -> Result<(), Error> {
    password::allowed(system)?;
    if system.mail_from().is_none() {
        return Err(Error::Conflict(t!(accounts.reset_needs_mail).to_owned()));
    }
    let mut errors = FieldErrors::default();
    let email = input::email(&mut errors, "email", email);
    errors.or(())?;
    system.attempts().from(from)?;
    system.attempts().mail_to(&email)?;
    let tx = system.store.write().await?;
    account_mails::enqueue_alone(&tx, &email, &About::PasswordReset, system.now()).await?;
    tx.commit().await
}

/// Returns the login with this address and the content of its email: a new link, or a notice that the login has no
/// password. Returns `None` if no active member has the address.
pub(in crate::accounts) async fn mailed_link(
    tx: &Tx,
    system: &System,
    email: &str,
) -> Result<Option<(Login, AccountNews)>, Error> {
    let Some(login) = logins::by_email(tx, email).await? else { return Ok(None) };
    if members::memberships(tx, login.id).await?.is_empty() {
        return Ok(None);
    }
    if let Some(provider) = provider_of(tx, system, &login).await? {
        return Ok(Some((login, AccountNews::NoPassword { provider })));
    }
    let (secret, now) = (secret::random(), system.now());
    let link = Link { login: login.id, email: Some(email.to_owned()), made_by: None, expires_at: now + MAILED_LASTS };
    account_links::insert(tx, Purpose::Password, &link, &secret::fingerprint(&secret), now).await?;
    let url = url(system, &secret);
    Ok(Some((login, AccountNews::PasswordReset { url })))
}

/// Returns the name of the provider that a user without a password must log in with. Setting a first password by email,
/// or logging in with only a passkey, would bypass that provider.
pub(in crate::accounts) async fn provider_of(tx: &Tx, system: &System, login: &Login) -> Result<Option<String>, Error> {
    if login.has_password() {
        return Ok(None);
    }
    let links = providers::of_login(tx, login.id).await?;
    let managing = scim::users::managing(tx, login.id).await?;
    let mut issuers = links.iter().map(|link| &link.issuer).chain(managing.iter().map(|connection| &connection.issuer));
    Ok(issuers.find_map(|issuer| system.provider(issuer)).map(|provider| provider.name.clone()))
}

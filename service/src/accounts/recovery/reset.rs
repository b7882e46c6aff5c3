//! Sets a new password through a reset link.

use crate::accounts::password;
use crate::store::Tx;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins::Login;
use crate::store::identity::{logins, sessions};
use crate::store::outgoing::account_mails::{self, AccountMailKind};
use crate::{Error, System, secret};
use governance::FieldErrors;
use secrecy::SecretString;

/// Returns the email address of the login that a reset link is for. Fails with [`Error::NotFound`] if the link is
/// unknown or no longer valid.
#[operation]
pub async fn show(system: &System, secret: &str) -> Result<String, Error> {
    Ok(find_valid_link(&system.store.read().await?, system, secret).await?.1.email)
}

/// Sets a new password, ends all of the login's sessions and invalidates its one-time links. Doesn't log the user in,
/// so the login page's other checks still apply.
///
/// Fails with [`Error::Conflict`] if the password was changed concurrently or passwords are turned off.
#[operation]
pub async fn reset(system: &System, secret: &str, password: &SecretString) -> Result<(), Error> {
    password::require_enabled(system)?;
    let email = show(system, secret).await?;
    let mut errors = FieldErrors::default();
    password::validate(&mut errors, "password", password, &email);
    errors.or(())?;
    let hash = system.hashing().hash(password).await?;

    let now = system.now();
    let tx = system.store.write().await?;
    let (link, login) = find_valid_link(&tx, system, secret).await?;
    crate::slack::unlink_login(&tx, system, login.id).await?;
    if !logins::set_password(&tx, &login, &hash).await? {
        return Err(Error::Conflict(t!(accounts.password_just_reset).to_owned()));
    }
    account_links::delete_for_login(&tx, login.id).await?;
    sessions::delete_all_for_login(&tx, login.id, None).await?;
    if link.email.is_some() {
        logins::mark_verified(&tx, login.id, now).await?;
    }
    account_mails::enqueue(&tx, Some(login.id), &login.email, &AccountMailKind::PasswordChanged, now).await?;
    tx.commit().await
}

/// Returns the link with this secret and its login, if the link is still valid.
async fn find_valid_link(tx: &Tx, system: &System, secret: &str) -> Result<(AccountLink, Login), Error> {
    let not_found = || Error::NotFound(t!(errors.password_link));
    let hash = secret::fingerprint(secret);
    let link = account_links::find(tx, LinkPurpose::Password, &hash, system.now()).await?.ok_or_else(not_found)?;
    let login = logins::find(tx, link.login).await?.ok_or_else(not_found)?;
    let has_address_changed = link.email.as_ref().is_some_and(|email| *email != login.email);
    if has_address_changed {
        return Err(not_found());
    }
    Ok((link, login))
}

//! One-time login links for owners. The server administrator creates one when no provider works and passwords are
//! turned off.

use crate::accounts::SignedIn;
use crate::directory::grants::is_owner;
use crate::store::audit::events;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins;
use crate::store::organization::{facts, members};
use crate::{Error, System, secret};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail};

const LOGIN_LINK_TTL: TimeDelta = TimeDelta::minutes(30);

/// Creates a login link for the owner with this email address, replacing older links. Alerts the owner, and records an
/// event in each organization that they own.
///
/// Fails with [`Error::Conflict`] if no active owner has this address.
#[operation]
pub async fn create(system: &System, email: &str) -> Result<String, Error> {
    let email = email.trim().to_lowercase();
    let no_owner_error = || Error::Conflict(t!(single_sign_on.no_such_owner, email));
    let secret = secret::random();
    let tx = system.store.write().await?;
    let login = logins::by_email(&tx, &email).await?.ok_or_else(no_owner_error)?;
    let mut owns_any = false;
    for (organization, member, name) in logins::memberships(&tx, login.id).await? {
        if is_owner(&facts::roster(&tx, organization).await?, member) {
            owns_any = true;
            let (about, detail) = ((member, name.as_str()), EventDetail::LoginLinkCreated);
            events::record_about_member(&tx, system, organization, Actor::System, about, detail).await?;
        }
    }
    if !owns_any {
        return Err(no_owner_error());
    }
    let now = system.now();
    let link = AccountLink { login: login.id, email: None, expires_at: now + LOGIN_LINK_TTL };
    account_links::replace(&tx, LinkPurpose::Login, &link, &secret::fingerprint(&secret), now).await?;
    tx.commit().await?;
    Ok(format!("{}/login/link/{secret}", system.base_url()))
}

/// Fails with [`Error::NotFound`] if the link with this secret is unknown, used or expired.
#[operation]
pub async fn check(system: &System, secret: &str) -> Result<(), Error> {
    let tx = system.store.read().await?;
    let link = account_links::find(&tx, LinkPurpose::Login, &secret::fingerprint(secret), system.now()).await?;
    link.map(drop).ok_or_else(link_not_found)
}

/// Logs in and consumes the link. Fails with [`Error::NotFound`] if the link is invalid, or the user has no active
/// membership.
#[operation]
pub async fn log_in(system: &System, secret: &str) -> Result<SignedIn, Error> {
    let hash = secret::fingerprint(secret);
    let tx = system.store.write().await?;
    let login =
        account_links::find(&tx, LinkPurpose::Login, &hash, system.now()).await?.ok_or_else(link_not_found)?.login;
    if !account_links::consume(&tx, LinkPurpose::Login, &hash).await? {
        return Err(link_not_found());
    }
    let memberships = members::memberships(&tx, login).await?;
    let organization = memberships.first().ok_or_else(link_not_found)?.organization.id;
    tx.commit().await?;
    Ok(SignedIn { login, organization })
}

fn link_not_found() -> Error {
    Error::NotFound(t!(errors.login_link))
}

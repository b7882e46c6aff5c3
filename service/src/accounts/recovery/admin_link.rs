//! Password reset links that the server's administrator creates and gives to a user.
//!
//! Anyone with the link can log in as that user, and approve as them. So members can't create one.

use super::{ADMIN_LINK_TTL, reset_url};
use crate::accounts::password;
use crate::store::audit::events;
use crate::store::identity::account_links::{self, AccountLink, LinkPurpose};
use crate::store::identity::logins;
use crate::{Error, System, secret};
use governance::event::{Actor, EventDetail};
use governance::wire::accounts::PasswordLink;

/// Creates a password reset link for the login with this address. Records an event in each of the login's
/// organizations, which alerts the user.
///
/// Fails with [`Error::Conflict`] if passwords are turned off.
#[operation]
pub async fn link_by_administrator(system: &System, email: &str) -> Result<PasswordLink, Error> {
    password::require_enabled(system)?;
    let tx = system.store.write().await?;
    let login =
        logins::by_email(&tx, &email.trim().to_lowercase()).await?.ok_or(Error::NotFound(t!(errors.account)))?.id;

    for (organization, member, name) in logins::memberships(&tx, login).await? {
        tx.evidence().create_password_link(member);
        let detail = EventDetail::PasswordLinkCreated { name: name.clone(), by_administrator: true };
        events::record_about_member(&tx, system, organization, Actor::System, (member, &name), detail).await?;
    }

    let (secret, now) = (secret::random(), system.now());
    let link = AccountLink { login, email: None, expires_at: now + ADMIN_LINK_TTL };
    account_links::insert(&tx, LinkPurpose::Password, &link, &secret::fingerprint(&secret), now).await?;
    tx.commit().await?;
    Ok(PasswordLink { url: reset_url(system, &secret), expires_at: link.expires_at })
}

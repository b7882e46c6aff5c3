//! Unlinks a user's provider accounts, so that they can log in with new ones.

use crate::store::audit::events;
use crate::store::identity::{logins, providers};
use crate::{Error, System};
use governance::event::{Actor, EventDetail};

/// Unlinks all provider accounts from the login with this email address. The next single sign-on login links an account
/// again. Alerts the user, and records an event in each of their organizations.
///
/// Fails with [`Error::Conflict`] if no account is linked.
#[operation]
pub async fn unlink(system: &System, email: &str) -> Result<(), Error> {
    let email = email.trim().to_lowercase();
    let not_linked_error = || Error::Conflict(t!(single_sign_on.nothing_linked, email));
    let tx = system.store.write().await?;
    let login = logins::by_email(&tx, &email).await?.ok_or_else(not_linked_error)?;
    if !providers::unlink_all(&tx, login.id).await? {
        return Err(not_linked_error());
    }
    for (organization, member, name) in logins::memberships(&tx, login.id).await? {
        let (about, detail) = ((member, name.as_str()), EventDetail::ProviderUnlinked);
        events::record_about_member(&tx, system, organization, Actor::System, about, detail).await?;
    }
    tx.commit().await
}

//! Single sign-on with an identity provider, such as Okta.
//!
//! | item | purpose |
//! |---|---|
//! | [`sign_in()`] | log in, linking the account to a login or creating one if an organization lets people join |
//! | [`link()`] | link a provider account to the current user's login |
//! | `duplicates` | keep each person to one member |
//! | [`rules`] | configure who can join automatically, and map groups to teams and org roles |
//! | [`scim`] | provision users and groups from a provider |
//! | [`ProviderManagedFields`] | block manual changes to fields that a provider controls |
//! | [`linked`] | list a login's provider accounts |
//! | [`unlink()`] | unlink a user's provider accounts |
//! | [`login_link`] | create a one-time login link for an owner when no provider works |
//!
//! Providers are configured on the server. The `server` crate talks to them and verifies their claims, which this
//! module trusts. The decision logic is in [`governance::organization::single_sign_on`].

pub(crate) mod duplicates;
mod groups;
mod link;
pub mod login_link;
mod managed;
pub mod rules;
pub mod scim;
mod sign_in;
mod unlink;
mod vouching;

pub use link::link;
pub use managed::ProviderManagedFields;
pub use sign_in::{Identity, sign_in};
pub use unlink::unlink;

use super::password;
use crate::store::identity::{logins, providers};
use crate::{Error, System};
use governance::Timestamp;
use governance::ids::LoginId;
use std::net::IpAddr;

/// The settings of an identity provider that the service layer needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Provider {
    /// The display name, such as "Okta".
    pub name: String,
    /// The issuer URL, which identifies the provider even if its name changes.
    pub issuer: String,
    /// The lowercase email domains that can log in. If empty, any domain can.
    pub domains: Vec<String>,
    /// Whether the provider sends a user's groups at login.
    pub sends_groups: bool,
}

impl Provider {
    /// Returns the slug used in URLs, such as "okta".
    pub fn key(&self) -> String {
        slug::slugify(&self.name)
    }

    /// Returns the domain of `email` if this provider doesn't allow it.
    fn refused_domain<'a>(&self, email: &'a str) -> Option<&'a str> {
        let domain = email.rsplit('@').next().unwrap_or_default();
        (!self.domains.is_empty() && !self.domains.iter().any(|allowed| allowed == domain)).then_some(domain)
    }
}

/// A provider, and the login's linked account there, if any.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderLinkStatus {
    /// The provider's name.
    pub provider: String,
    /// The provider's slug in URLs.
    pub key: String,
    /// The account's email address (empty unless the provider verified one), and the time of its last login here.
    pub account: Option<(String, Timestamp)>,
}

/// Counts the start of a single sign-on login toward the IP address's rate limit. Fails with [`Error::TooMany`] above
/// the limit.
pub fn count_attempt(system: &System, address: IpAddr) -> Result<(), Error> {
    system.login_attempts().count_sign_on_start(address)
}

/// Lists all providers, each with the login's linked account, if any.
#[operation]
pub async fn linked(system: &System, login: LoginId) -> Result<Vec<ProviderLinkStatus>, Error> {
    if system.providers().is_empty() {
        return Ok(Vec::new());
    }
    let links = providers::for_login(&system.store.read().await?, login).await?;
    let to_status = |provider: &Provider| {
        let link = links.iter().find(|link| link.issuer == provider.issuer);
        ProviderLinkStatus {
            provider: provider.name.clone(),
            key: provider.key(),
            account: link.map(|link| (link.email.clone(), link.used_at)),
        }
    };
    Ok(system.providers().iter().map(to_status).collect())
}

/// Returns whether password login is turned on and the login has a password.
#[operation]
pub async fn has_password(system: &System, login: LoginId) -> Result<bool, Error> {
    let login = logins::find(&system.store.read().await?, login).await?;
    Ok(login.is_some_and(|login| password::is_usable(system, &login)))
}

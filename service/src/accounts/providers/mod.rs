//! Single sign-on: logging in with the account of a provider, such as Okta.
//!
//! | module | verbs |
//! |---|---|
//! | [`sign_in()`] | log in, linking the account to a login, or creating one where an organization lets people join |
//! | [`link()`] | link an account to the login of someone who is logged in |
//! | `duplicates` | keep each person to one member |
//! | [`rules`] | who can join an organization by themselves, and what the groups of a provider give |
//! | [`scim`] | a provider adds, changes and deactivates people, and says who is in which group |
//! | [`Managed`] | what providers decide, so that no one changes it by hand |
//! | [`linked`] | the provider accounts of a login |
//! | [`unlink()`] | forget the provider accounts of a person |
//! | [`login_link`] | a one-time address for owners, where no provider works |
//!
//! Which providers there are is a setting of the server. The server talks to them, and checks what they say; here, it is
//! taken for true. The decisions are in [`governance::single_sign_on`].

pub(crate) mod duplicates;
mod groups;
mod link;
pub mod login_link;
mod managed;
pub mod rules;
pub mod scim;
mod sign_in;
mod unlink;

pub use link::link;
pub use managed::Managed;
pub use sign_in::{Identity, sign_in};
pub use unlink::unlink;

use super::password;
use crate::store::{logins, providers};
use crate::{Error, System};
use governance::Timestamp;
use governance::ids::LoginId;
use std::net::IpAddr;

/// A provider, as far as verbs know it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Provider {
    /// As people read it: "Okta".
    pub name: String,
    /// The address by which it is known. It stays when the name changes.
    pub issuer: String,
    /// The domains, in lower case, of the email addresses that can log in with it. Any can, if there are none.
    pub domains: Vec<String>,
    /// Whether it says in which groups people are when they log in.
    pub sends_groups: bool,
}

impl Provider {
    /// What stands for it in addresses: "okta".
    pub fn key(&self) -> String {
        slug::slugify(&self.name)
    }

    /// The domain of an email address, if people from there can't log in with it.
    fn refused_domain<'a>(&self, email: &'a str) -> Option<&'a str> {
        let domain = email.rsplit('@').next().unwrap_or_default();
        (!self.domains.is_empty() && !self.domains.iter().any(|allowed| allowed == domain)).then_some(domain)
    }
}

/// The account that a login has at a provider, if it has one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Linked {
    /// The provider's name.
    pub provider: String,
    /// What stands for it in addresses.
    pub key: String,
    /// The address there, which is empty unless the provider verified one, and when the account was last used here.
    pub account: Option<(String, Timestamp)>,
}

/// Counts the start of a login with a provider, from a network address.
///
/// # Errors
/// [`Error::TooMany`] attempts.
pub fn attempt(system: &System, address: IpAddr) -> Result<(), Error> {
    system.attempts().at_provider(address)
}

/// Every provider, with the account that a login has there.
#[tracing::instrument(skip_all)]
pub async fn linked(system: &System, login: LoginId) -> Result<Vec<Linked>, Error> {
    if system.providers().is_empty() {
        return Ok(Vec::new());
    }
    let links = providers::of_login(&system.store.read().await?, login).await?;
    let of = |provider: &Provider| {
        let link = links.iter().find(|link| link.issuer == provider.issuer);
        Linked {
            provider: provider.name.clone(),
            key: provider.key(),
            account: link.map(|link| (link.email.clone(), link.used_at)),
        }
    };
    Ok(system.providers().iter().map(of).collect())
}

/// Whether a login has a password that works here.
#[tracing::instrument(skip_all)]
pub async fn has_password(system: &System, login: LoginId) -> Result<bool, Error> {
    let login = logins::find(&system.store.read().await?, login).await?;
    Ok(login.is_some_and(|login| password::works(system, &login)))
}

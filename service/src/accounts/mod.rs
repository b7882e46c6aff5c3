//! Accounts and authentication, independent of permissions in an organization.
//!
//! | module | purpose |
//! |---|---|
//! | [`setup`] | create the first organization and owner through a one-time link |
//! | [`bootstrap`] | create them from the configuration instead |
//! | [`organizations`] | create more organizations, as the server administrator |
//! | [`login`] | log in, change the password, choose an organization |
//! | [`recovery`] | reset a password through a one-time link |
//! | [`email`] | verify and change an email address |
//! | [`sessions`] | store browser sessions for the web layer |
//! | [`command_login`] | log the command in from a browser |
//! | [`browsers`] | recognize browsers, and send an email when a new one logs in |
//! | [`invitations`] | join through a one-time link |
//! | [`confirmations`] | confirm an account or a secret that counts as its maker |
//! | [`providers`] | single sign-on |
//! | [`code_hosts`] | the caller's GitHub and GitLab usernames |
//! | [`password`], [`attempts`] | password hashing and rate limits |
//! | [`factors`] | passkeys, authenticator apps and recovery codes |
//!
//! A login has an email address and usually a password, and can be a member of any number of organizations. One-time
//! links and tokens are 190-bit secrets, and only their SHA-256 is stored. The secret alone determines what a link
//! opens.

pub mod attempts;
pub mod bootstrap;
pub mod browsers;
pub mod code_hosts;
pub mod command_login;
pub mod confirmations;
pub mod email;
pub mod factors;
pub mod invitation_lists;
pub mod invitations;
pub mod login;
pub(crate) mod mail_content;
pub mod organizations;
pub mod password;
pub mod providers;
mod provisioning;
pub mod recovery;
pub mod sessions;
pub mod setup;

pub use email::is_verified;

use governance::ids::{LoginId, OrganizationId};

/// An authenticated login, and the organization that its session starts in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SignedIn {
    pub login: LoginId,
    pub organization: OrganizationId,
}

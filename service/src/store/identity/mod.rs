//! How people and pipelines prove who they are: logins, sessions, second factors, invitations, single sign-on, SCIM,
//! service accounts and API tokens.
//!
//! Their teams and permissions belong in `organization`.

pub mod account_links;
pub mod code_host_ids;
pub(crate) mod code_host_tokens;
pub mod factors;
pub mod invitations;
pub mod known_browsers;
pub mod logins;
pub(crate) mod makers;
pub mod pipeline_sessions;
pub mod providers;
pub mod scim;
pub(crate) mod secret_viewers;
pub mod service_accounts;
pub mod sessions;
pub mod setup_links;
pub mod tokens;
pub mod wrong_codes;

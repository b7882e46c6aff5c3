//! How people and pipelines prove who they are: accounts, factors, invitations, single sign-on and tokens.

mod account_access;
mod accounts;
mod duplicate_members;
pub(crate) mod factors;
mod invitations;
mod service_accounts;
mod single_sign_on;
mod tokens;

//! Every verb of Countersign.
//!
//! A verb goes one way: load facts, let `governance` decide, record, commit. It is one
//! transaction, checks tenant and permission inside it, and writes its events in it. The verbs
//! know no HTTP and no page; [`store`] is the one place that names the database.
//!
//! | module | verbs |
//! |---|---|
//! | [`requests`] | open, show, list, review, retract, comment, nudge, cancel, claim, report, expire |
//! | [`policies`], [`bindings`] | create, save, archive; bind, change mode, unbind |
//! | [`simulations`], [`replay`] | what would happen; what a policy would have done |
//! | [`directory`] | members, teams, org roles, projects, environments, clusters, organization |
//! | [`delegations`] | list, create, end |
//! | [`accounts`] | set-up, log in and out, sessions, invitations, passwords, single sign-on |
//! | [`tokens`] | issue, revoke, authenticate |
//! | [`service_accounts`] | create, change, issue, trust pipelines; secrets for jobs |
//! | [`notifications`] | list, unread, bell, mark as read, preferences |
//! | [`break_glass`] | start, revoke, list, show, review, finish follow-ups, limits |
//! | [`retention`] | how long payloads are kept; removing them |
//! | [`audit`] | list, export; verification, verify, public key |
//! | [`insights`] | how long requests wait, as figures, as a table, and the requests behind them |
//! | [`webhooks`] | create, change, rotate, test, delete; deliveries, retry |
//! | [`executors`] | create, change, rotate, delete; callbacks |
//! | [`mail`] | how email stands, test, retry |
//! | [`outbox`] | lease, settle and purge outgoing mails, deliveries and executions |
//! | [`live`] | following what happens |
//! | [`search`] | finding anything by a few words |
//! | [`home`] | set-up steps, recent failures, the caller's follow-ups |
//! | [`access`] | what the caller may do, for navigation |
//!
//! Every verb takes the [`System`] (database, clock, ids) and, but for the first few, the
//! [`Caller`] on whose behalf it acts.

#[macro_use(t)]
extern crate words;

words::track!();

pub mod access;
pub mod accounts;
pub mod actions;
pub mod audit;
pub mod bindings;
mod blocking;
pub mod break_glass;
pub mod caller;
pub mod clock;
pub mod copy;
pub mod delegations;
mod deprecated;
pub mod directory;
pub mod error;
pub mod executors;
pub mod home;
mod input;
pub mod insights;
pub mod live;
pub mod mail;
pub mod notifications;
pub mod outbox;
pub mod page;
pub mod policies;
mod rate;
pub mod replay;
pub mod requests;
pub mod retention;
pub mod search;
mod secret;
pub mod service_accounts;
pub mod simulations;
pub mod store;
pub mod system;
pub mod tokens;
pub mod webhooks;

pub use caller::{Caller, TokenCaller};
pub use clock::Clock;
pub use error::{Error, OrInternal};
pub use store::idempotency::Idempotency;
pub use system::System;

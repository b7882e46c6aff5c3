//! The service layer: all of Countersign's operations.
//!
//! An operation loads facts, lets `governance` decide, records the result and commits. It runs in one transaction,
//! which also covers the tenant and permission checks and the audit events. Operations don't depend on HTTP or the UI,
//! and only [`store`] accesses the database.
//!
//! | module | operations |
//! |---|---|
//! | [`requests`] | open, show, list, review, retract, comment, nudge, cancel, claim, report, expire |
//! | [`policies`], [`bindings`] | create, save, archive; bind, change mode, unbind |
//! | [`coverage`] | which targets need someone else's approval, and the gaps |
//! | [`simulations`], [`replay`] | simulate a request; replay past requests against a policy |
//! | [`directory`] | members, teams, org roles, projects, environments, clusters, organization |
//! | [`delegations`] | list, create, end |
//! | [`accounts`] | setup, log in and out, sessions, invitations, passwords, single sign-on |
//! | [`tokens`] | issue, revoke, authenticate |
//! | [`service_accounts`] | create, change, issue tokens, trust pipelines, authenticate CI jobs |
//! | [`credentials`] | the issuer of the tokens that a claim returns, and the subjects to trust |
//! | [`notifications`] | list, mark as read, preferences |
//! | [`break_glass`] | start, revoke, list, show, review, finish follow-ups, limits |
//! | [`retention`] | set the payload retention period, purge payloads |
//! | [`audit`] | list, export, verify, public key |
//! | [`insights`] | wait-time statistics, and the requests behind them |
//! | [`webhooks`] | create, change, rotate, test, delete; deliveries, retry |
//! | [`executors`] | create, change, rotate, delete; callbacks |
//! | [`cluster_gates`] | connect, change, rotate the key; answer admission reviews; submit and discard drafts |
//! | [`mail`] | delivery status, test, retry |
//! | [`slack`] | connect, disconnect, test; link accounts; decide from a message; lease the socket |
//! | [`reruns`] | list, save and remove the tokens with which Countersign re-runs jobs |
//! | [`outbox`] | lease, settle and purge outgoing mails, Slack messages, deliveries, executions and re-runs |
//! | [`live`] | subscribe to live updates |
//! | [`search`] | global text search |
//! | [`home`] | setup steps, recent runs, the caller's follow-ups |
//! | [`access`] | the caller's permissions, for navigation |
//!
//! Every operation takes the [`System`] (database, clock, ids). Operations that need authentication also take the
//! [`Caller`] they act for.

#[macro_use(boxed, operation)]
extern crate service_macros;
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
pub mod cluster_gates;
pub mod copy;
pub mod coverage;
pub mod credentials;
pub mod delegations;
pub mod directory;
pub mod error;
pub mod executors;
pub mod home;
mod input;
pub mod insights;
pub mod live;
mod log_throttle;
pub mod mail;
pub mod memory;
pub mod notifications;
pub mod outbox;
pub mod page;
pub mod payload_cache;
pub mod policies;
mod rate;
pub mod replay;
pub mod requests;
pub mod reruns;
pub mod resource_access;
pub mod restores;
pub mod retention;
pub mod revisions;
pub mod schedules;
pub mod search;
mod secret;
pub mod secrets;
pub mod service_accounts;
pub mod simulations;
pub mod slack;
pub mod store;
pub mod system;
pub mod tokens;
pub mod webhooks;

pub use caller::{Caller, TokenCaller};
pub use clock::Clock;
pub use error::{Error, OrInternal};
pub use log_throttle::LogThrottle;
pub use store::database::idempotency::Idempotency;
pub use system::System;

//! Reactions to events: notifications, alerts, emails, webhooks, Slack messages and calls of executors.
//!
//! `reactions` writes them in the event's transaction. Each message that leaves the server has an outbox table, and
//! those share `lease`.

pub mod account_mails;
pub mod alerts;
pub(crate) mod backlog;
pub mod deliveries;
pub mod executions;
pub mod executors;
pub(super) mod lease;
pub mod mails;
pub mod message_settings;
pub mod notifications;
pub(super) mod reactions;
pub(crate) mod request_jobs;
pub mod signing;
pub mod slack;
pub mod webhooks;

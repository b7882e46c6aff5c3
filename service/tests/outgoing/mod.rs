//! Reactions to events: notifications, emails, webhooks, Slack messages and calls of executors.

mod executors;
mod interruptions;
mod mails;
mod notifications;
pub(crate) mod slack;
mod webhooks;

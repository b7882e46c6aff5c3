//! Tests of outgoing emails, Slack messages and webhooks.
#![allow(clippy::unwrap_used, reason = "a test may fail by panicking, in helpers as well")]

mod briefs;
mod mail;
mod outgoing;
mod slack_app;

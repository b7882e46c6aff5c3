//! The messages that Countersign sends: emails, chat messages and webhooks.
//!
//! Like [`governance`], this crate is pure: no clock, no randomness and no I/O. `governance` decides what happens and
//! whom to notify. This crate decides the wording, the signatures, the allowed addresses and the retry times. The
//! service stores the outbox, and the server makes the connections.
//!
//! | module | contents |
//! |---|---|
//! | [`mail`] | scheduling and rendering of emails |
//! | [`outgoing`] | event filters, and the bodies for webhooks, chats and executors |
//! | [`slack_app`] | the Slack app: its manifest, direct messages, clicks, and the answers of Slack's API |
//! | [`brief`] | summaries of requests and break-glass sessions for emails and chat messages |
//! | [`webhooks`] | the REST API's JSON types for webhooks and deliveries |

#[macro_use(t)]
extern crate words;

words::track!();

mod back_off;
pub mod brief;
pub mod mail;
pub mod outgoing;
pub mod slack_app;
pub mod webhooks;

//! Outgoing HTTP, for webhooks, executors, Slack and single sign-on providers.
//!
//! `messages::outgoing` and `governance::delivery::execution` build and sign the messages, and interpret the responses.
//! `service::outbox` stores the queue and the results.

pub mod connections;
mod proxy;
mod resolver;
mod sender;

pub use proxy::Proxies;
pub use sender::HttpSender;

//! Sending events to webhooks and requests to executors: the connections. What is sent, signed how, and what an answer
//! means is decided in `messages::outgoing` and `governance::execution`; what is due, and what became of it, is kept
//! by `service::outbox`. Providers of single sign-on are called through the same
//! connections.

pub mod connections;
mod names;
mod proxy;
mod sender;

pub use proxy::Proxies;
pub use sender::Sender;

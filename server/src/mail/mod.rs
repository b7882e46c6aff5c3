//! Sending email: the connections. What is sent, when, and what follows from an attempt is decided in
//! `messages::mail`; what is due, and what became of it, is kept by `service::outbox`.

mod greeting;
mod message;
mod outbox;
mod relay;
mod settings;
mod transport;

pub use settings::{BadMail, Mailing};
pub use transport::Transport;

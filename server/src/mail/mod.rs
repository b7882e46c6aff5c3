//! Sending email: the connections. What is sent, when, and what follows from an attempt is decided in
//! `messages::mail`; what is due, and what became of it, is kept by `service::mail::sending`.

mod greeting;
mod lane;
mod message;
mod relay;
mod settings;
mod transport;
mod worker;

pub use settings::{BadMail, Mailing};
pub use transport::Transport;
pub use worker::run;

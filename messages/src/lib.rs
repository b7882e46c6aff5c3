//! What Countersign sends: emails, chat messages and webhooks.
//!
//! Everything here is pure, as in [`governance`]: no clock, no randomness, no I/O. `governance` decides what happens and who
//! must hear of it. This crate decides what is sent of that: in which words, signed how, to which addresses, and when to
//! try again. The service keeps what is due, and the server makes the connections.
//!
//! | module | what it decides |
//! |---|---|
//! | [`mail`] | which of a member's emails go out now, and what they say |
//! | [`outgoing`] | which events a webhook gets, and what webhooks, chats and executors are sent |
//! | [`brief`] | the few words that emails and chat messages have of a request or a break-glass session |
//! | [`webhooks`] | the JSON in which webhooks and their deliveries are set up and shown |

#[macro_use(t)]
extern crate words;

words::track!();

mod back_off;
pub mod brief;
pub mod mail;
pub mod outgoing;
pub mod webhooks;

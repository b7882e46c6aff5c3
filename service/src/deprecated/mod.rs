//! Former names of operations, kept for programs that were written against earlier releases.
#![allow(deprecated)]

pub mod operations;
mod outbox;
#[rustfmt::skip]
mod renamed;

pub use outbox::{executor_sending, mail_sending, webhook_sending};
pub use renamed::*;

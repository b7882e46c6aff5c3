//! Former names of operations, kept for programs that were written against earlier releases.
#![allow(deprecated)]

mod outbox;

pub use outbox::{executor_sending, mail_sending, webhook_sending};

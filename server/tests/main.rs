//! HTTP tests of the server: pages and forms, logins, live updates, outgoing messages and operations. The REST API is
//! tested in `rest`.
//!
//! The tests share one binary, because linking one per file takes longer than running them.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod accounts;
mod auth;
mod base;
mod break_glass;
mod confirmation;
mod copy;
mod demo;
mod executors;
mod live;
mod mails;
mod manual;
mod operation;
mod outages;
mod outbox;
mod outgoing;
mod passkeys;
mod payload;
mod pipelines;
mod proxies;
mod released;
mod sessions;
mod single_sign_on;
mod site;
mod twice;
mod unsent;
mod upgrades;
mod web;

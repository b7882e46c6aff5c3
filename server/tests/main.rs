//! The server over HTTP: pages and their forms, logins, live news, what goes out, and how it is operated. The REST
//! interface is tried in `rest`.
//!
//! One program, because linking one for each file takes longer than the tests.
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

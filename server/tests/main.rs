//! HTTP tests of the server: pages and forms, REST, logins, live updates, outgoing messages and operations.
//!
//! The tests share one binary, because linking one per file takes longer than running them.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod accounts;
mod auth;
mod base_path;
mod break_glass;
mod confirmation;
mod copy;
mod demo;
mod double_submit;
mod driver;
mod executors;
mod forms;
mod live;
mod mail_logins;
mod mail_refusals;
mod mails;
mod manual;
mod manual_examples;
mod manual_tables;
mod operation;
mod outages;
mod outbox;
mod passkeys;
mod payload;
mod pipelines;
mod private_requests;
mod process;
mod proxies;
mod released;
mod rest;
mod restores;
mod sessions;
mod single_sign_on;
mod site;
mod stored_secrets;
mod unsent_forms;
mod upgrades;
mod web;
mod webhooks_http;
#[path = "../../service/tests/support/mod.rs"]
mod world;

//! REST API tests, which check status and body through the in-process router. They run on SQLite, or on PostgreSQL if
//! `TEST_DATABASE_URL` is set.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod api;
mod audit;
mod audit_chain;
mod bound_inputs;
mod break_glass;
mod command;
mod confirmation;
mod coverage;
mod delegations;
mod description;
mod errors;
mod examples;
mod expiring;
mod factors;
mod gate;
mod gated;
mod idempotency;
mod insights;
mod journey;
mod labels;
mod lists;
mod notifications;
mod own_actions;
mod payloads;
mod policy_files;
mod quorums;
mod reminders;
mod scim;
mod session;
mod simulations;
mod statements;
mod strictness;
mod superseding;
mod targets;
mod tokens;
mod waiting;
#[path = "../../../service/tests/support/mod.rs"]
mod world;

//! REST API tests, which check status and body through the in-process router. They run on SQLite, or on PostgreSQL if
//! `TEST_DATABASE_URL` is set.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod api;
mod audit;
mod audit_chain;
mod bound_inputs;
mod break_glass;
mod cluster_gates;
mod command;
mod confirmation;
mod coverage;
mod dangers;
mod delegations;
mod errors;
mod examples;
mod expiring;
mod factors;
mod gate;
mod idempotency;
mod insights;
mod journey;
mod labels;
mod lists;
mod long_poll;
mod notifications;
mod openapi;
mod own_actions;
mod payloads;
mod policy_files;
mod protected_changes;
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
#[path = "../../../service/tests/support/mod.rs"]
mod world;

//! Tests of the service's operations against a database: SQLite, or PostgreSQL if `TEST_DATABASE_URL` points to one.
//!
//! The tests share one binary, because linking one per file takes longer than running them.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod audit;
mod break_glass;
mod cluster_gates;
mod conventions;
mod database;
#[path = "support/history.rs"]
mod history;
mod identity;
mod organization;
mod outgoing;
mod policies;
mod requests;
mod support;
#[path = "support/timeline.rs"]
mod timeline;

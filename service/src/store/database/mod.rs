//! The database's machinery: connections, transactions, caches, encryption, outages, copies and restores.
//!
//! A file belongs here if it serves every subject alike. The queries of one subject go into that subject's folder.
//!
//! # Before you change the store
//!
//! - Read `cache`, `group_commit`, `sqlite_batch`, `postgres_batch`, `prepared` and `connect`, which keep it fast.
//! - Use `write_later` for a frequent write whose result you don't need. If its table has a trigger, tell `postgres_batch`.
//! - `RUST_LOG=sql=trace` logs each statement or batch with its time, but without its values.
//! - `server/tests/rest/statements.rs` limits the number of statements that a call can run, and `trips.rs` its trips to PostgreSQL.
//! - Give a column that holds a secret the type `StoredSecret`, so that the store can encrypt it.

pub(crate) mod backup_files;
pub mod cache;
pub(super) mod cancellation;
pub(super) mod changes;
pub(super) mod connect;
pub mod copy;
pub mod demo;
pub(super) mod encryption;
pub(super) mod group_commit;
pub mod idempotency;
pub(crate) mod identity;
pub(super) mod json;
pub(super) mod opaque;
pub(super) mod outage;
pub(super) mod postgres;
mod postgres_batch;
mod postgres_checked;
pub(super) mod prepared;
pub(crate) mod restores;
pub(super) mod scrub;
pub mod secrets;
pub(super) mod sqlite_batch;
pub(super) mod statements;
pub(super) mod tx;
pub(crate) mod witness;

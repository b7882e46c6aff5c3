//! The database's machinery: connections, transactions, caches, encryption, outages, copies and restores.
//!
//! A file belongs here if it serves every subject alike. The queries of one subject go into that subject's folder.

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
pub(super) mod json;
pub(super) mod opaque;
pub(super) mod outage;
pub(super) mod postgres;
pub(super) mod prepared;
pub(crate) mod restores;
pub(super) mod scrub;
pub mod secrets;
pub(super) mod sqlite_batch;
pub(super) mod statements;
pub(super) mod tx;
pub(crate) mod witness;

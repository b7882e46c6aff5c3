//! The audit log's hash chain: appended events verify, and tampering is detected.

mod alerting;
mod appended;
pub mod helpers;
mod keys;
mod migrated;
mod on_demand;
mod tampering;
mod unreadable;

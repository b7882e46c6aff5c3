//! The audit log's hash chain: appended events verify, and tampering is detected.

mod appended;
mod asked;
mod keys;
mod migrated;
mod tampering;
mod told;
mod unreadable;
pub mod work;

//! Reads many requests at once: the inbox with its filters and counts, the details of rows, and exports.

pub(super) mod bases;
pub(super) mod counts;
pub(super) mod discussions;
pub mod export;
pub(crate) mod filter;
pub(crate) mod list;
pub(super) mod older_versions;
pub(super) mod policy_changes;
pub(super) mod unknown_names;

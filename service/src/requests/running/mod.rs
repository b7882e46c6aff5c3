//! The steps after an approval: waiting, claiming, running and reporting the result.

pub(super) mod allow_older;
pub(super) mod claim;
pub(super) mod credentials;
pub(super) mod end_access;
pub(crate) mod execute;
pub(super) mod gate;
pub(super) mod renew_tokens;
pub(super) mod result;
pub(super) mod resume;
pub(super) mod roles;
pub(super) mod wait;
pub(crate) mod waits;
pub(super) mod watcher;

//! Who runs a request, and who hears of it: pipelines, executors, their credentials, and the members to notify.
//! Also what must not run again after a restore.

pub mod audience;
pub mod credentials;
pub mod execution;
pub mod pipelines;
pub mod restore;

//! Requests: their life from opening to the result, their timing, their lists, and releases.

mod builtin_execution;
mod credentials;
mod export;
mod inbox;
pub(crate) mod inbox_plans;
pub(crate) mod insights;
mod large_payloads;
mod lifecycle;
mod payload_digests;
pub(crate) mod releases;
mod reminders;
mod review_many;
mod superseding;
mod timing;
mod weeks;

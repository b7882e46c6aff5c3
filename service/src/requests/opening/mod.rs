//! Opens requests: checks the payload, finds the requester, asks the policies, and supersedes older requests.

pub(super) mod checked_payload;
pub(super) mod earlier_starters;
pub(super) mod empty_plan;
pub mod gated;
pub(crate) mod new_request;
pub(crate) mod open;
mod proposed_changes;
mod refused_plan;
pub(super) mod requestable;
pub(crate) mod summarize;
pub(crate) mod superseding;
pub(crate) mod trigger;
mod validate;

//! Reads one request for a page, a REST call or a message, and compares a release with its last deployment.

pub(crate) mod base;
pub(super) mod bound_inputs;
pub(super) mod brief;
pub(super) mod bypass;
mod change_requests;
mod commits;
pub(super) mod comparison;
pub(crate) mod context;
mod job;
pub(super) mod large_payload;
pub(super) mod overview;
pub(super) mod payload_text;
pub(super) mod show;
pub(crate) mod view;

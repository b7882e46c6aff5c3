//! The audit log: its timeline, chain, exports and erasures, and the evidence for the report.

pub(crate) mod chain;
mod erasure;
pub(crate) mod evidence;
mod export;
mod log;
pub(crate) mod plans;

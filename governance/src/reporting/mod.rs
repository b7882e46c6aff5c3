//! What is learnt from the audit log: the evidence in events, the report and statistics.
//! Also the erasure of personal data from it.

pub mod erasure;
pub mod evidence;
pub mod insights;
mod protection_events;
#[cfg(feature = "report")]
pub mod report;
pub mod target_history;

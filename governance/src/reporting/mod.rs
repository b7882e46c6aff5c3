//! What is learnt from the audit log: the evidence in events, the report and statistics.
//! Also the erasure of personal data from it.

pub mod erasure;
pub mod evidence;
pub mod insights;
#[cfg(feature = "report")]
pub mod report;

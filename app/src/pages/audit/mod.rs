//! The audit log page, and the page that verifies its exports.

mod days;
mod filter_form;
mod filters;
mod kinds;
mod log;
mod verify;

pub use days::EventDays;
pub use log::AuditPage;
pub use verify::VerifyExportPage;

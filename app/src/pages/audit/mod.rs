//! The audit log page, its report, and the page that verifies its exports.

mod days;
mod filter_form;
mod filters;
mod fold;
mod kinds;
mod log;
mod overview;
mod report;
mod session_band;
mod story;
mod tabs;
mod verify;

pub use days::EventDays;
pub use log::AuditPage;
pub use report::ReportPage;
pub use verify::VerifyExportPage;

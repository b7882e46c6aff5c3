//! The audit log page.

mod days;
mod filter_form;
mod filters;
mod kinds;
mod log;

pub use days::EventDays;
pub use log::AuditPage;

//! The page that opens a new request, and its form fields.

pub(super) mod fields;
mod new;
mod options;

pub use new::NewRequestPage;

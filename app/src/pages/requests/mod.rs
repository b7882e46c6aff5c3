//! The page that opens a new request, and its form fields.

pub(super) mod fields;
mod new;

pub use new::NewRequestPage;

//! The pages that open a request, and their form fields.

mod access;
pub(super) mod fields;
mod new;
mod options;

pub use access::AccessPage;
pub use new::NewRequestPage;

//! The inbox, the request page and the bulk review page.

mod beside;
mod bulk;
mod detail;
mod filter_form;
mod filters;
mod inbox;
mod nothing;

pub use bulk::BulkPage;
pub use detail::RequestPage;
pub use inbox::InboxPage;

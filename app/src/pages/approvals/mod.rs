//! The inbox, the request page and the bulk review page.

mod bulk;
mod detail;
mod draft;
mod empty_state;
mod filter_form;
mod filters;
mod inbox;
mod sidebar;

pub use bulk::BulkPage;
pub use detail::RequestPage;
pub(crate) use filters::{InboxQuery, InboxTab};
pub use inbox::InboxPage;

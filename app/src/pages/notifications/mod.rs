//! The pages that list the viewer's notifications and alerts.

mod alerts;
mod list;

pub use alerts::AlertsPage;
pub use list::NotificationsPage;

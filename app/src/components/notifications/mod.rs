//! Notifications and alerts, in the bell menu and on their own pages.

mod alert;
mod bell;
mod item;
mod line;
mod preferences;

pub use alert::AlertLine;
pub use bell::Bell;
pub use line::NotificationLine;
pub use preferences::NotificationPreferencesCard;

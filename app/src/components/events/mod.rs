//! Renders events for request timelines and the audit log.

mod icon;
mod item;
mod titles;

pub use icon::icon_and_tone;
pub(crate) use item::proposed_change;
pub use item::{EventItem, highlight_badge, is_about_session, is_change, is_highlighted, version_difference};
pub use titles::{provide_titles, request_title};

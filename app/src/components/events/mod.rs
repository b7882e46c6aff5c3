//! Renders events for request timelines and the audit log.

mod item;
mod mark;

pub use item::EventItem;
pub use mark::mark;

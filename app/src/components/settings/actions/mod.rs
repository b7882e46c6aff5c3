//! Components to manage the organization's custom actions.

mod fields;
mod headline;
mod ready_made;

pub use fields::{ACTION_FORM_ID, ACTION_LABELS, ActionFields};
pub use headline::HeadlineExample;
pub use ready_made::ReadyMadeActions;

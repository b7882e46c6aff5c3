//! Components to manage the organization's custom actions.

mod fields;
mod headline;
mod ready;

pub use fields::{ACTION_FORM, ACTION_LABELS, ActionFields};
pub use headline::HeadlineExample;
pub use ready::ReadyActions;

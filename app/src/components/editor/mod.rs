//! The policy preview next to the policy editor. It's rendered with the page, and again whenever a field changes.

mod approvers;
mod labels;
mod next_days;
mod problems;
mod summary;
mod view;
mod week;

pub use labels::{EDITOR_FIELD_LABELS, editor_field_label, message_with_labels};
#[cfg(feature = "ssr")]
pub(crate) use summary::setting_rows;
pub use summary::{EditorPreview, SummaryRow};
pub use view::PolicyPreviewCards;

//! The policy preview next to the policy editor. It's rendered with the page, and again whenever a field changes.

mod approvers;
mod labels;
mod next_days;
mod problems;
mod view;
mod week;

pub use labels::{APPROVALS_NOUN_ID, EDITOR_FIELD_LABELS, approvals_noun, editor_field_label, message_with_labels};
pub(crate) use labels::{OFF_HOURS_NOTICE_ID, OFF_HOURS_TEXT_ID, QUORUM_TEXT_ID, describe_quorum};
pub use view::PolicyPreviewCards;

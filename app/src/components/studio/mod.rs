//! The policy preview next to the policy editor. It's rendered with the page, and again whenever a field changes.

mod labels;
mod next;
mod people;
mod problems;
mod view;
mod week;

pub use labels::{LABELS, in_labels, label};
pub use view::StudioView;

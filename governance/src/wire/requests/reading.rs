//! What an approver reads outside the browser.

use serde::{Deserialize, Serialize};

/// `GET /requests/{id}/text`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct PayloadText {
    /// The text, with its secrets hidden.
    pub text: String,
    /// Whether it's a unified diff, and not the whole payload.
    pub is_diff: bool,
}

impl PayloadText {
    pub const fn new(text: String, is_diff: bool) -> Self {
        Self { text, is_diff }
    }
}

/// `GET /requests/{id}/discussion`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct DiscussionView {
    /// The number of comments.
    pub comments: usize,
    /// Whether someone has requested changes, and hasn't reviewed since.
    pub changes_requested: bool,
}

impl DiscussionView {
    pub const fn new(comments: usize, changes_requested: bool) -> Self {
        Self { comments, changes_requested }
    }
}

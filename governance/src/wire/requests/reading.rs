//! What an approver reads outside the browser.

use super::RequestView;
use crate::event::{EventKind, to_plain_text};
use crate::wire::events::EventView;
use crate::{StateName, Timestamp};
use serde::{Deserialize, Serialize};

/// `GET /requests/{id}/text`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PayloadText {
    /// The text, with its secrets hidden.
    pub text: String,
    /// Whether it's a unified diff, and not the whole payload.
    pub is_diff: bool,
}

/// `GET /requests/{id}/discussion`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct DiscussionView {
    /// The newest comment without a review.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latest_comment: Option<CommentView>,
    /// The newest request for changes whose author hasn't reviewed, while the request is pending.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change_request: Option<CommentView>,
}

/// A comment, without its Markdown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CommentView {
    /// The author's name.
    pub by: String,
    pub text: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
}

impl DiscussionView {
    pub fn new(request: &RequestView, timeline: &[EventView]) -> Self {
        let view = |event: &EventView| CommentView {
            by: event.actor_name(),
            text: to_plain_text(event.kind, event.text.as_deref().unwrap_or_default()),
            at: event.at,
        };
        let latest = timeline.iter().rfind(|event| event.kind == Some(EventKind::RequestCommented));
        Self { latest_comment: latest.map(view), change_request: find_change_request(request, timeline).map(view) }
    }
}

/// Whether the event is a comment that requests changes.
pub fn requests_changes(event: &EventView) -> bool {
    event.kind == Some(EventKind::RequestCommented) && event.detail["changesRequested"] == true
}

/// Finds the newest comment that requests changes and whose author hasn't reviewed. Returns `None` unless the request
/// is pending.
pub fn find_change_request<'a>(request: &RequestView, timeline: &'a [EventView]) -> Option<&'a EventView> {
    let author = |event: &EventView| event.actor.as_ref().map(|actor| actor.id);
    // A review answers it for good, even if that is retracted.
    let is_answered = |comment: &EventView| {
        let mut reviews = timeline.iter().filter(|event| event.kind == Some(EventKind::RequestReviewed));
        reviews.any(|review| review.sequence > comment.sequence && author(review) == author(comment))
    };
    let pending = request.state == StateName::Pending;
    timeline.iter().rfind(|event| pending && requests_changes(event) && !is_answered(event))
}

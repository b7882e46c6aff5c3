//! Finds the comments of a request, and among them an approver's request for changes.

use governance::StateName;
use governance::event::{EventKind, to_plain_text};
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;

use super::hidden_chars::reveal_hidden;

/// Whether the event is a comment, with or without a review.
pub fn is_comment(event: &EventView) -> bool {
    matches!(event.kind, Some(EventKind::RequestCommented | EventKind::RequestReviewed))
        && event.text.as_ref().is_some_and(|text| !text.is_empty())
}

/// Returns a comment without its Markdown.
pub fn comment_text(comment: &EventView) -> String {
    reveal_hidden(&to_plain_text(comment.kind, comment.text.as_deref().unwrap_or_default())).0
}

pub fn requests_changes(event: &EventView) -> bool {
    event.kind == Some(EventKind::RequestCommented) && event.detail["changesRequested"] == true
}

/// Finds the newest comment that requests changes and whose author hasn't reviewed. Returns `None` unless the request
/// is pending.
pub fn find_change_request<'a>(request: &RequestView, timeline: &'a [EventView]) -> Option<&'a EventView> {
    let has_reviewed = |event: &EventView| {
        request.reviews.iter().any(|review| event.actor.as_ref().is_some_and(|by| by.id == review.by.id))
    };
    let pending = request.state == StateName::Pending;
    timeline.iter().rev().filter(|event| requests_changes(event)).find(|event| pending && !has_reviewed(event))
}

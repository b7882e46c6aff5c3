//! Finds the comments of a request, and among them an approver's request for changes.

use governance::event::{EventKind, to_plain_text};
use governance::ids::MemberId;
use governance::wire::events::EventView;
pub use governance::wire::requests::{find_change_request, requests_changes};

use super::hidden_chars::reveal_hidden;

/// Returns the last comment by someone other than `me`.
pub(crate) fn latest_comment(timeline: &[EventView], me: MemberId) -> Option<&EventView> {
    timeline.iter().rfind(|event| is_comment(event) && event.actor.as_ref().is_none_or(|actor| actor.id != me.0))
}

/// Whether the event is a comment, with or without a review.
pub fn is_comment(event: &EventView) -> bool {
    matches!(event.kind, Some(EventKind::RequestCommented | EventKind::RequestReviewed))
        && event.text.as_ref().is_some_and(|text| !text.is_empty())
}

/// Returns a comment without its Markdown.
pub fn comment_text(comment: &EventView) -> String {
    reveal_hidden(&to_plain_text(comment.kind, comment.text.as_deref().unwrap_or_default())).0
}

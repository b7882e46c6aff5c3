//! Converts an event's free text to plain text for quoting in email and chat.

use super::EventKind;
use crate::support::markdown::{plain, strip_markdown};

/// Whether the event's text is a Markdown comment by a person. Other events carry a request's reason or result, which
/// is rendered with [`plain`].
pub fn has_comment(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::RequestReviewed
            | EventKind::RequestCommented
            | EventKind::RequestCancelled
            | EventKind::BreakGlassRevoked
            | EventKind::BreakGlassReviewed
            | EventKind::FollowUpAsked
            | EventKind::FollowUpOverdue
            | EventKind::FollowUpDone
    )
}

/// Converts an event's text to plain text. Comments lose their Markdown formatting. Reasons and results often come from
/// a commit message or a log, so they aren't parsed as Markdown.
pub fn to_plain_text(kind: Option<EventKind>, text: &str) -> String {
    if kind.is_some_and(has_comment) { strip_markdown(text) } else { plain(text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markdown_is_stripped_from_comments_but_not_reasons_or_results() {
        for text in [
            "Scale to 2*3*4 nodes",
            "Fix __init__ in setup.py",
            "Delete C:\\temp\\_old and \\\\srv\\*",
            "> 10 % traffic",
            "A <a@example.com>",
            "  indented\n\n- [a](b)",
        ] {
            for kind in [EventKind::RequestOpened, EventKind::RequestFailed, EventKind::BreakGlassStarted] {
                assert_eq!(to_plain_text(Some(kind), &format!("\n{text}\n")), text);
            }
        }
        assert_eq!(to_plain_text(Some(EventKind::RequestCommented), "**Not** now"), "Not now");
        assert_eq!(to_plain_text(Some(EventKind::RequestFailed), "\u{1b}[31mError:\u{1b}[0m no"), "Error: no");
    }
}

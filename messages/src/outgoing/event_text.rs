//! The texts about an event that all chat formats share.

use super::EventMessage;
use crate::brief::RequestBrief;
use governance::event::{EventKind, to_plain_text};
use governance::request::StateName;
use governance::wire::events::EventView;

/// Returns a title that identifies the event and its subject: "#42 needs approval: Deploy api / production".
pub(super) fn title(message: &EventMessage<'_>) -> String {
    let EventMessage { event, request, session, zone, .. } = *message;
    let Some(kind) = event.kind else { return t!(chat.unreadable_event, subject = event.subject) };
    // Break-glass must stand out, even to someone who only reads the title.
    let is_break_glass = request.is_some_and(RequestBrief::is_break_glass_request);
    let prefix = if event.session.is_some() || is_break_glass { t!(chat.break_glass_prefix) } else { "" };
    let Some(request) = request else {
        return match session {
            Some(session) => format!("{prefix}{}", session.headline(event, zone)),
            None => format!("{prefix}{}: {}", event.title().unwrap_or_default(), event.subject),
        };
    };
    let phrase = match kind {
        // "Bo approved #42: Deploy api", "Bo approved for Ana, confirmed with a code: #42 Deploy api".
        EventKind::RequestReviewed => {
            let has_qualifier = ["onBehalfOf", "confirmed", "via"].iter().any(|name| event.detail.get(name).is_some());
            let separators = if has_qualifier { (":", "") } else { ("", ":") };
            let (actor_phrase, number, headline) = (event.headline(), request.number, request.headline());
            return format!("{prefix}{actor_phrase}{} #{number}{} {headline}", separators.0, separators.1);
        }
        EventKind::RequestOpened if request.missing.is_empty() => t!(chat.opened).to_owned(),
        EventKind::RequestOpened => t!(chat.needs_approval).to_owned(),
        EventKind::RequestApproved if message.timing.is_waiting => t!(brief.approved_and_waiting).to_owned(),
        EventKind::RequestReopened => t!(chat.needs_approval_again).to_owned(),
        EventKind::RequestEscalated => t!(chat.escalated).to_owned(),
        EventKind::RequestNudged | EventKind::RequestReminded => t!(chat.still_needs_approval).to_owned(),
        other => match other.resulting_state() {
            Some(state) => state.phrase().to_owned(),
            None => format!("({})", other.title().to_lowercase()),
        },
    };
    format!("{prefix}#{} {phrase}: {}", request.number, request.headline())
}

/// Returns the comment or result detail to quote. Omits a request's reason, which has its own block, and a rejecting
/// review's comment, which the rejection's message quotes.
pub(super) fn event_comment(event: &EventView, request: Option<&RequestBrief>) -> Option<String> {
    let text = event.text.as_deref().map(|text| to_plain_text(event.kind, text));
    match (event.kind, request) {
        (Some(EventKind::RequestOpened), _) => None,
        (Some(EventKind::RequestRejected), Some(request)) => Some(request.rejection_comment.clone()),
        (Some(EventKind::RequestReviewed), Some(request)) => {
            text.filter(|text| request.state != StateName::Rejected || *text != request.rejection_comment)
        }
        _ => text,
    }
}

/// Returns the first `max_lines` lines, and "and 2 more" if there are others.
pub(crate) fn shorten_list(lines: &[String], max_lines: usize) -> (&[String], Option<String>) {
    let (shown, rest) = lines.split_at(lines.len().min(max_lines));
    (shown, (!rest.is_empty()).then(|| t!(chat.and_more, count = rest.len())))
}

/// Returns at most `max_changes` changes, and then the commits. Returns `None` if there is nothing to list.
pub(crate) fn change_lines(request: &RequestBrief, max_changes: usize) -> Option<Vec<String>> {
    let (changes, commits) = request.payload.as_ref()?.split_lines();
    let (shown, more) = shorten_list(changes, max_changes);
    let lines = Vec::from_iter(shown.iter().chain(&more).chain(commits).cloned());
    (!lines.is_empty()).then_some(lines)
}

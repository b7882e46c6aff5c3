//! Block Kit elements. People's text goes only into `plain_text`, where Slack makes no mentions, links or formatting.

use crate::outgoing::slack::{MAX_HEADER_CHARS, break_mentions, first_lines, link};
use governance::support::visible::{cut, one_line, sanitize};
use serde_json::{Value, json};

pub(super) fn plain(text: &str, max_chars: usize) -> Value {
    let lines: Vec<_> = first_lines(text.trim()).map(sanitize).collect();
    let text = cut(&break_mentions(&lines.join("\n")), max_chars);
    // Slack refuses an empty text.
    json!({ "type": "plain_text", "text": if text.trim().is_empty() { "…" } else { &text }, "emoji": false })
}

/// Builds a text object from our own words.
pub(super) fn markup(text: &str) -> Value {
    json!({ "type": "mrkdwn", "text": text, "verbatim": true })
}

pub(super) fn header(text: &str) -> Value {
    json!({ "type": "header", "text": plain(&one_line(text, MAX_HEADER_CHARS), MAX_HEADER_CHARS) })
}

pub(super) fn section(text: &Value) -> Value {
    json!({ "type": "section", "text": text })
}

pub(super) fn link_section(label: &str, url: &str) -> Value {
    section(&markup(&link(label, url)))
}

pub(super) fn context(text: &Value) -> Value {
    json!({ "type": "context", "elements": [text] })
}

pub(super) fn button(action: &str, label: &str, value: &str) -> Value {
    json!({ "type": "button", "action_id": action, "text": plain(label, 75), "value": value })
}

pub(super) fn actions(buttons: &[Value]) -> Value {
    json!({ "type": "actions", "elements": buttons })
}

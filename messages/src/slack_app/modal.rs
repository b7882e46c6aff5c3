//! The modal that asks for the reason of a rejection.

use super::Click;
use super::blocks::plain;
use super::interaction::REJECT;
use serde_json::{Value, json};

/// The ID of the input and its block.
pub(super) const REASON: &str = "reason";

const MAX_TITLE_CHARS: usize = 24;
const MAX_REASON_CHARS: usize = 2_000;

/// Builds the modal from the click alone, because it must open within three seconds.
pub fn rejection_modal(click: &Click) -> Value {
    let input = json!({
        "type": "plain_text_input",
        "action_id": REASON,
        "multiline": true,
        "max_length": MAX_REASON_CHARS,
        "focus_on_load": true,
    });
    json!({
        "type": "modal",
        "callback_id": REJECT,
        "private_metadata": json!(click).to_string(),
        "title": plain(&t!(slack_app.reject_title, number = click.target.number), MAX_TITLE_CHARS),
        "submit": plain(t!(slack_app.reject_submit), MAX_TITLE_CHARS),
        "close": plain(t!(slack_app.cancel), MAX_TITLE_CHARS),
        "blocks": [{
            "type": "input",
            "block_id": REASON,
            "optional": true,
            "label": plain(t!(slack_app.reason_label), 100),
            "hint": plain(t!(slack_app.reason_hint), 200),
            "element": input,
        }],
    })
}

/// Builds the acknowledgement that keeps the modal open, and shows `sentence` below the reason.
pub fn reason_error(sentence: &str) -> Value {
    json!({ "response_action": "errors", "errors": { REASON: sentence } })
}

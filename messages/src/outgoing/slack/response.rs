//! Interprets Slack's responses, whose body is a single error code.

use super::super::attempts::DeliveryOutcome;
use governance::Timestamp;

/// Classifies a response like any other receiver's, except that 403 and 404 also mean that the URL is gone, which
/// disables the webhook.
pub fn classify_response(status: u16, retry_after: Option<&str>, body: &[u8], now: Timestamp) -> DeliveryOutcome {
    let word = parse_error_code(body);
    let code_suffix = || word.map(|word| format!(" ({word})")).unwrap_or_default();
    match status {
        403 | 404 | 410 => {
            let because = word.and_then(explain_error_code).unwrap_or(t!(webhooks.slack_other_reason));
            DeliveryOutcome::Gone { reason: t!(webhooks.slack_gone, status, code = code_suffix(), reason = because) }
        }
        400 => {
            DeliveryOutcome::Failed { reason: t!(webhooks.slack_bad_request, code = code_suffix()), retry_after: None }
        }
        _ => DeliveryOutcome::from_response(status, retry_after, now),
    }
}

/// Returns the body if it looks like a Slack error code.
fn parse_error_code(body: &[u8]) -> Option<&str> {
    let code = std::str::from_utf8(body).ok()?.trim();
    let is_code_byte = |byte: u8| byte.is_ascii_lowercase() || byte == b'_';
    (!code.is_empty() && code.len() <= 40 && code.bytes().all(is_code_byte)).then_some(code)
}

/// Explains an error code (see Slack's "Sending messages using incoming webhooks").
fn explain_error_code(code: &str) -> Option<&'static str> {
    Some(match code {
        "no_service" | "no_service_id" | "invalid_token" => t!(webhooks.slack_webhook_removed),
        "channel_is_archived" => t!(webhooks.slack_channel_archived),
        "channel_not_found" => t!(webhooks.slack_channel_missing),
        "no_team" | "team_disabled" => t!(webhooks.slack_workspace_missing),
        "action_prohibited" | "posting_to_general_channel_denied" => t!(webhooks.slack_prohibited),
        "user_not_found" => t!(webhooks.slack_creator_left),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;
    use governance::samples::noon;

    #[test]
    fn removed_url_disables_the_webhook_with_a_reason() {
        let reason = |status: u16, body: &str| match classify_response(status, None, body.as_bytes(), noon()) {
            DeliveryOutcome::Gone { reason } => reason,
            other => panic!("{other:?}"),
        };
        assert_eq!(
            reason(404, "no_service"),
            "the receiver answered 404 (no_service): the webhook was removed or switched off there"
        );
        assert_eq!(
            reason(410, "channel_is_archived\n"),
            "the receiver answered 410 (channel_is_archived): the channel is archived"
        );
        assert_eq!(
            reason(403, "<html>no</html>"),
            "the receiver answered 403: it takes no more messages at this address"
        );
        assert_eq!(
            reason(404, "new_word"),
            "the receiver answered 404 (new_word): it takes no more messages at this address"
        );
    }

    #[test]
    fn temporary_failures_are_retried() {
        assert_eq!(classify_response(200, None, b"ok", noon()), DeliveryOutcome::Delivered);
        let limited = classify_response(429, Some("30"), b"rate_limited", noon());
        let DeliveryOutcome::Failed { retry_after: wait, .. } = limited else { panic!("{limited:?}") };
        assert_eq!(wait, Some(TimeDelta::seconds(30)));
        let reason = "the receiver answered 400 (invalid_payload)".to_owned();
        assert_eq!(
            classify_response(400, None, b"invalid_payload", noon()),
            DeliveryOutcome::Failed { reason, retry_after: None }
        );
        assert_eq!(classify_response(500, None, b"rollup_error", noon()).error(), Some("the receiver answered 500"));
    }
}

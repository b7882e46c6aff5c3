//! Pauses all deliveries to a receiver after a failed attempt.

use super::Format;
use super::attempts::{DeliveryOutcome, MAX_RETRY_DELAY, NextDeliveryStep};
use chrono::TimeDelta;
use governance::Timestamp;

/// The longest time that a failed chat message can delay the messages after it.
const MAX_ORDERING_DELAY: TimeDelta = TimeDelta::minutes(10);

impl Format {
    /// Returns whether deliveries are sent one at a time and in order, because people read them as a timeline.
    pub const fn is_ordered(self) -> bool {
        self.is_chat()
    }
}

impl DeliveryOutcome {
    /// Returns the time until which all deliveries to the receiver pause after this attempt. Honours `Retry-After` for
    /// up to a day. For ordered formats, later deliveries also wait for the failed one, unless it was rejected for its
    /// content.
    pub fn paused_until(
        &self,
        format: Format,
        status: Option<u16>,
        next: NextDeliveryStep,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let Self::Failed { retry_after: wait, .. } = self else { return None };
        let requested = wait.map(|wait| now + wait.min(MAX_RETRY_DELAY));
        let refused = matches!(status, Some(400 | 413 | 422));
        let blocked_until = match next {
            NextDeliveryStep::RetryAt(at) if format.is_ordered() && !refused => Some(at.min(now + MAX_ORDERING_DELAY)),
            _ => None,
        };
        requested.max(blocked_until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outgoing::slack;
    use governance::samples::noon;

    /// Returns the pause in seconds after the given response.
    fn pause_seconds(format: Format, status: u16, retry_after: Option<&str>, attempts: u32) -> Option<i64> {
        let outcome = match format {
            Format::Standard | Format::Teams => DeliveryOutcome::from_response(status, retry_after, noon()),
            Format::Slack => slack::classify_response(status, retry_after, b"", noon()),
        };
        let until = outcome.paused_until(format, Some(status), outcome.next_step(attempts, noon(), 20), noon());
        until.map(|until| (until - noon()).num_seconds())
    }

    #[test]
    fn receiver_is_paused_for_its_retry_after() {
        for format in Format::ALL {
            assert_eq!(pause_seconds(format, 429, Some("90"), 1), Some(90));
            assert_eq!(pause_seconds(format, 503, Some("900000"), 1), Some(86_400));
            assert_eq!(pause_seconds(format, 200, Some("90"), 1), None);
        }
        assert_eq!(pause_seconds(Format::Standard, 500, None, 1), None);
    }

    #[test]
    fn failed_chat_message_delays_later_ones_up_to_a_limit() {
        assert_eq!(pause_seconds(Format::Slack, 500, None, 1), Some(5));
        assert_eq!(pause_seconds(Format::Slack, 500, None, 12), Some(600));
        assert_eq!(pause_seconds(Format::Slack, 400, None, 1), None, "only this one is refused");
    }
}

//! Pauses all deliveries to a receiver after a failed attempt.

use super::Format;
use super::attempts::{LONGEST_WAIT, Next, Outcome};
use chrono::TimeDelta;
use governance::Timestamp;

/// The longest time that a failed chat message can delay the messages after it.
const IN_ORDER_MOST: TimeDelta = TimeDelta::minutes(10);

impl Format {
    /// Returns whether deliveries are sent one at a time and in order, because people read them as a timeline.
    pub const fn in_order(self) -> bool {
        matches!(self, Self::Slack)
    }
}

impl Outcome {
    /// Returns the time until which all deliveries to the receiver pause after this attempt. Honours `Retry-After` for
    /// up to a day. For ordered formats, later deliveries also wait for the failed one, unless it was rejected for its
    /// content.
    pub fn pause(&self, format: Format, status: Option<u16>, next: Next, now: Timestamp) -> Option<Timestamp> {
        let Self::Failed { wait, .. } = self else { return None };
        let asked = wait.map(|wait| now + wait.min(LONGEST_WAIT));
        let refused = matches!(status, Some(400 | 413 | 422));
        let held_up = match next {
            Next::Again(at) if format.in_order() && !refused => Some(at.min(now + IN_ORDER_MOST)),
            _ => None,
        };
        asked.max(held_up)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::outgoing::slack;
    use governance::samples::noon;

    /// Returns the pause in seconds after the given response.
    fn paused(format: Format, status: u16, retry_after: Option<&str>, attempts: u32) -> Option<i64> {
        let outcome = match format {
            Format::Standard => Outcome::of_answer(status, retry_after, noon()),
            Format::Slack => slack::answer(status, retry_after, b"", noon()),
        };
        let until = outcome.pause(format, Some(status), outcome.next(attempts, noon(), 20), noon());
        until.map(|until| (until - noon()).num_seconds())
    }

    #[test]
    fn a_receiver_is_left_alone_for_as_long_as_it_asks() {
        for format in Format::ALL {
            assert_eq!(paused(format, 429, Some("90"), 1), Some(90));
            assert_eq!(paused(format, 503, Some("900000"), 1), Some(86_400));
            assert_eq!(paused(format, 200, Some("90"), 1), None);
        }
        assert_eq!(paused(Format::Standard, 500, None, 1), None);
    }

    #[test]
    fn in_a_chat_messages_wait_for_the_one_before_but_not_for_long() {
        assert_eq!(paused(Format::Slack, 500, None, 1), Some(5));
        assert_eq!(paused(Format::Slack, 500, None, 12), Some(600));
        assert_eq!(paused(Format::Slack, 400, None, 1), None, "only this one is refused");
    }
}

//! The outcome of a delivery attempt, and the retry schedule. The caller supplies the time and a random number.
//!
//! The delay doubles from 5 seconds up to a day (Standard Webhooks: exponential backoff with jitter over several days).
//! A delivery that fails [`MAX_ATTEMPTS`] times is given up after about three days.

use super::address::Forbidden;
use crate::back_off::back_off;
use chrono::{DateTime, TimeDelta};
use governance::Timestamp;
use std::net::IpAddr;

pub const MOST_ATTEMPTS: u32 = 17;

/// A webhook is disabled once this many deliveries were given up since its last successful one.
pub const DEAD_MOST: u64 = 10;

/// The limit on the stored part of a response body.
pub const RESPONSE_MOST: usize = 4096;

const FIRST_WAIT: TimeDelta = TimeDelta::seconds(5);
pub(super) const LONGEST_WAIT: TimeDelta = TimeDelta::days(1);

/// The reason why an attempt got no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The host name didn't resolve.
    #[error("{}", t!(webhooks.unresolved, host = .0))]
    Unresolved(String),
    #[error(transparent)]
    Forbidden(#[from] Forbidden),
    #[error("{}", t!(webhooks.http_not_allowed, address = .0))]
    Unencrypted(IpAddr),
    #[error("{}", t!(webhooks.connection_failed, error = .0))]
    Connection(String),
    /// The TLS handshake failed, or the certificate isn't trusted. Holds the reason.
    #[error("{}", t!(webhooks.tls_failed, error = .0))]
    Tls(String),
    /// Holds the timeout in seconds.
    #[error("{}", t!(webhooks.timeout, seconds = .0))]
    Timeout(u64),
}

/// The outcome of one delivery attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Delivered,
    /// The receiver wants no more events, so the webhook must be disabled.
    Gone {
        /// A sentence without a full stop.
        says: String,
    },
    Failed {
        /// A sentence without a full stop.
        says: String,
        /// The delay that the receiver requested with `Retry-After`.
        wait: Option<TimeDelta>,
    },
}

impl Outcome {
    /// Classifies a response by its status and `Retry-After` header (seconds or a date, RFC 9110 §10.2.3). Any 2xx
    /// counts as delivered. A redirect is a failure, because no one configured the new URL and it could be a blocked
    /// address.
    pub fn of_answer(status: u16, retry_after: Option<&str>, now: Timestamp) -> Self {
        let says = match status {
            200..=299 => return Self::Delivered,
            410 => return Self::Gone { says: t!(webhooks.answered_gone).to_owned() },
            300..=399 => t!(webhooks.answered_redirect, status),
            429 => t!(webhooks.answered_too_many).to_owned(),
            _ => t!(webhooks.answered, status),
        };
        Self::Failed { says, wait: retry_after.and_then(|text| wait(text, now)) }
    }

    pub fn of_fault(fault: &Fault) -> Self {
        Self::Failed { says: fault.to_string(), wait: None }
    }

    /// Returns the reason for the failure, or `None` if the delivery succeeded.
    pub fn error(&self) -> Option<&str> {
        match self {
            Self::Delivered => None,
            Self::Gone { says } | Self::Failed { says, .. } => Some(says),
        }
    }

    /// Decides whether and when to retry. `attempts` includes this attempt. `random` must be uniformly distributed.
    pub fn next(&self, attempts: u32, now: Timestamp, random: u64) -> Next {
        match self {
            Self::Delivered => Next::Done,
            Self::Gone { .. } => Next::Disable,
            Self::Failed { .. } if attempts >= MOST_ATTEMPTS => Next::GiveUp,
            Self::Failed { .. } => Next::Again(self.again(attempts, now, random)),
        }
    }

    /// Returns the time of the next attempt: after the backoff, and no earlier than the receiver requested.
    pub fn again(&self, attempts: u32, now: Timestamp, random: u64) -> Timestamp {
        let asked = match self {
            Self::Failed { wait, .. } => wait.unwrap_or_default().min(LONGEST_WAIT),
            Self::Delivered | Self::Gone { .. } => TimeDelta::zero(),
        };
        // Jitter must not push the delay above a day.
        let wait = back_off(FIRST_WAIT, LONGEST_WAIT, attempts, random).min(LONGEST_WAIT);
        now + wait.max(asked)
    }
}

/// The step that follows a delivery attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    Done,
    /// Retry at this time or later.
    Again(Timestamp),
    /// Mark the delivery as dead. Each manual retry makes one more attempt.
    GiveUp,
    /// Mark the delivery as dead, disable the webhook and cancel its waiting deliveries.
    Disable,
}

/// Parses `Retry-After` as a delay. Returns `None` if it's invalid or not positive.
fn wait(retry_after: &str, now: Timestamp) -> Option<TimeDelta> {
    let text = retry_after.trim();
    let wait = if text.bytes().all(|byte| byte.is_ascii_digit()) {
        // A number that overflows counts as the maximum delay.
        text.parse().ok().and_then(TimeDelta::try_seconds).unwrap_or(LONGEST_WAIT)
    } else {
        DateTime::parse_from_rfc2822(text).ok()?.to_utc() - now
    };
    (wait > TimeDelta::zero() && !text.is_empty()).then_some(wait)
}

/// Returns the reason to disable a webhook, as a sentence without a full stop, once `dead` reaches
/// [`MAX_DEAD_DELIVERIES`]. `dead` counts the deliveries given up since the last successful one.
pub fn disabled_by_dead(dead: u64) -> Option<String> {
    (dead >= DEAD_MOST).then(|| t!(webhooks.too_many_failures, count = dead))
}

/// Returns the start of a response body for storage: at most [`MAX_RESPONSE_BYTES`], and without NUL, which PostgreSQL
/// can't store.
pub fn excerpt(body: &[u8]) -> String {
    let mut text = String::from_utf8_lossy(&body[..body.len().min(RESPONSE_MOST)]).replace('\0', "\u{fffd}");
    text.truncate(text.floor_char_boundary(RESPONSE_MOST));
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::samples::noon;
    use proptest::prelude::*;

    fn failed() -> Outcome {
        Outcome::of_answer(500, None, noon())
    }

    fn waits_after(attempts: u32, random: u64) -> TimeDelta {
        match failed().next(attempts, noon(), random) {
            Next::Again(at) => at - noon(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn any_success_is_a_delivery_and_nothing_else_is() {
        for status in 100..=599 {
            let outcome = Outcome::of_answer(status, Some("10"), noon());
            assert_eq!(outcome == Outcome::Delivered, (200..300).contains(&status), "{status}");
            assert_eq!(matches!(outcome, Outcome::Gone { .. }), status == 410, "{status}");
            assert_eq!(outcome.error().is_some(), outcome != Outcome::Delivered, "{status}");
        }
    }

    #[test]
    fn a_failure_is_told_in_words() {
        let says = |status: u16| Outcome::of_answer(status, None, noon()).error().unwrap().to_owned();
        assert_eq!(says(500), "the receiver answered 500");
        assert_eq!(says(404), "the receiver answered 404");
        for status in [301, 302, 303, 307, 308] {
            assert_eq!(
                says(status),
                format!("the receiver answered {status}, a redirect, which Countersign doesn't follow")
            );
        }
        assert_eq!(says(410), "the receiver answered 410: it wants no more events");
        assert_eq!(says(429), "the receiver answered 429: too many requests");
        let faults = [
            (Fault::Unresolved("hooks.example".into()), "can't resolve hooks.example"),
            (Fault::Connection("connection refused".into()), "the connection failed: connection refused"),
            (Fault::Tls("unknown issuer".into()), "TLS failed: unknown issuer"),
            (Fault::Timeout(15), "no answer within 15 seconds"),
        ];
        for (fault, says) in faults {
            assert_eq!(Outcome::of_fault(&fault), Outcome::Failed { says: says.to_owned(), wait: None });
        }
    }

    #[test]
    fn the_waits_double_from_five_seconds_to_a_day() {
        // A random value of 20 means no jitter.
        let waits: Vec<_> = (1..MOST_ATTEMPTS).map(|attempts| waits_after(attempts, 20).num_seconds()).collect();
        assert_eq!(waits, [5, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 5120, 10240, 20480, 40960, 81920, 86400]);
        let total = TimeDelta::seconds(waits.iter().sum());
        assert!(total > TimeDelta::hours(66) && total < TimeDelta::hours(78), "about three days: {total}");
        assert_eq!((waits_after(1, 0), waits_after(1, 40)), (TimeDelta::seconds(4), TimeDelta::seconds(6)));
        assert_eq!(waits_after(16, 40), TimeDelta::days(1), "never more than a day");
    }

    #[test]
    fn what_follows_is_told_by_the_outcome_and_the_number_of_attempts() {
        assert_eq!(Outcome::Delivered.next(1, noon(), 7), Next::Done);
        assert_eq!(Outcome::Delivered.next(MOST_ATTEMPTS + 1, noon(), 7), Next::Done, "also when retried by hand");
        let gone = Outcome::of_answer(410, None, noon());
        assert_eq!(gone.next(1, noon(), 7), Next::Disable);
        assert!(matches!(failed().next(MOST_ATTEMPTS - 1, noon(), 7), Next::Again(_)));
        assert_eq!(failed().next(MOST_ATTEMPTS, noon(), 7), Next::GiveUp);
        assert_eq!(failed().next(u32::MAX, noon(), 7), Next::GiveUp);
    }

    #[test]
    fn a_receiver_may_ask_to_be_left_alone_for_a_day_at_most() {
        let waits = |retry_after: &str| match Outcome::of_answer(503, Some(retry_after), noon()).next(1, noon(), 20) {
            Next::Again(at) => (at - noon()).num_seconds(),
            other => panic!("{other:?}"),
        };
        let day = 24 * 60 * 60;
        for (asked, expected) in [
            ("120", 120),
            (" 120 ", 120),
            ("0", 5),
            ("1", 5),
            ("86400", day),
            ("86401", day),
            ("99999999999999999999999999", day),
            ("9223372036854775807", day),
            ("Wed, 07 Jan 2026 12:10:00 GMT", 600),
            ("Wed, 07 Jan 2026 11:00:00 GMT", 5),
            ("Thu, 07 Jan 2027 12:00:00 GMT", day),
            ("", 5),
            ("-3", 5),
            ("1.5", 5),
            ("soon", 5),
        ] {
            assert_eq!(waits(asked), expected, "{asked}");
        }
    }

    #[test]
    fn a_webhook_is_disabled_after_ten_dead_deliveries_in_a_row() {
        assert_eq!((disabled_by_dead(0), disabled_by_dead(9)), (None, None));
        assert_eq!(disabled_by_dead(10).as_deref(), Some("10 deliveries in a row were given up"));
    }

    #[test]
    fn an_excerpt_is_text_that_can_be_stored() {
        assert_eq!(excerpt(b"ok"), "ok");
        assert_eq!(excerpt(b"a\0b\xffc"), "a\u{fffd}b\u{fffd}c");
        assert_eq!(excerpt(&[b'a'; 5000]).len(), RESPONSE_MOST);
        let cut = excerpt(&[b"a".as_slice(), "é".repeat(4000).as_bytes()].concat());
        assert!(cut.starts_with("aé") && cut.len() <= RESPONSE_MOST, "{}", cut.len());
        assert!(excerpt(&[0; 5000]).len() <= RESPONSE_MOST, "also where each byte becomes three");
    }

    proptest! {
        #[test]
        fn a_wait_is_within_a_fifth_of_its_step_and_never_longer_than_a_day(attempts in 1..MOST_ATTEMPTS, random: u64) {
            let wait = waits_after(attempts, random);
            let middle = waits_after(attempts, 20);
            prop_assert!(wait * 5 >= middle * 4 && wait * 5 <= middle * 6);
            prop_assert!(wait <= TimeDelta::days(1));
        }

        #[test]
        fn no_answer_and_no_header_makes_it_wait_longer_than_a_day_or_not_at_all(
            status in 100..=999_u16, header in ".{0,40}", attempts: u32, random: u64,
        ) {
            match Outcome::of_answer(status, Some(&header), noon()).next(attempts, noon(), random) {
                Next::Again(at) => {
                    prop_assert!(attempts < MOST_ATTEMPTS);
                    prop_assert!(at - noon() >= TimeDelta::seconds(4) && at - noon() <= TimeDelta::days(1));
                }
                Next::Done => prop_assert!((200..300).contains(&status)),
                Next::Disable => prop_assert_eq!(status, 410),
                Next::GiveUp => prop_assert!(attempts >= MOST_ATTEMPTS),
            }
        }

        #[test]
        fn an_excerpt_is_never_too_long(body: Vec<u8>) {
            let text = excerpt(&body.repeat(20));
            prop_assert!(text.len() <= RESPONSE_MOST && !text.contains('\0'));
        }
    }
}

//! The outcome of a delivery attempt, and the retry schedule. The caller supplies the time and a random number.
//!
//! The delay doubles from 5 seconds up to a day (Standard Webhooks: exponential backoff with jitter over several days).
//! A delivery that fails [`MAX_ATTEMPTS`] times is given up after about three days.

use super::address::ForbiddenAddress;
use crate::back_off::back_off;
use chrono::{DateTime, TimeDelta};
use governance::Timestamp;
use std::net::IpAddr;

pub const MAX_ATTEMPTS: u32 = 17;

/// A webhook is disabled once this many deliveries were given up since its last successful one.
pub const MAX_DEAD_DELIVERIES: u64 = 10;

/// The limit on the stored part of a response body.
pub const MAX_RESPONSE_BYTES: usize = 4096;

const INITIAL_RETRY_DELAY: TimeDelta = TimeDelta::seconds(5);
pub(super) const MAX_RETRY_DELAY: TimeDelta = TimeDelta::days(1);

/// The reason why an attempt got no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// The host name didn't resolve.
    #[error("{}", t!(webhooks.unresolved, host = .0))]
    Unresolved(String),
    #[error(transparent)]
    Forbidden(#[from] ForbiddenAddress),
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

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeliveryOutcome {
    Delivered,
    /// The receiver wants no more events, so the webhook must be disabled.
    Gone {
        /// A sentence without a full stop.
        reason: String,
    },
    Failed {
        /// A sentence without a full stop.
        reason: String,
        /// The delay that the receiver requested with `Retry-After`.
        retry_after: Option<TimeDelta>,
    },
}

impl DeliveryOutcome {
    /// Classifies a response by its status and `Retry-After` header (seconds or a date, RFC 9110 §10.2.3). Any 2xx
    /// counts as delivered. A redirect is a failure, because no one configured the new URL and it could be a blocked
    /// address.
    pub fn from_response(status: u16, retry_after: Option<&str>, now: Timestamp) -> Self {
        let reason = match status {
            200..=299 => return Self::Delivered,
            410 => return Self::Gone { reason: t!(webhooks.answered_gone).to_owned() },
            300..=399 => t!(webhooks.answered_redirect, status),
            429 => t!(webhooks.answered_too_many).to_owned(),
            _ => t!(webhooks.answered, status),
        };
        Self::Failed { reason, retry_after: retry_after.and_then(|text| parse_retry_after(text, now)) }
    }

    pub fn from_transport_error(error: &TransportError) -> Self {
        Self::Failed { reason: error.to_string(), retry_after: None }
    }

    /// Returns the reason for the failure, or `None` if the delivery succeeded.
    pub fn error(&self) -> Option<&str> {
        match self {
            Self::Delivered => None,
            Self::Gone { reason } | Self::Failed { reason, .. } => Some(reason),
        }
    }

    /// Decides whether and when to retry. `attempts` includes this attempt. `random` must be uniformly distributed.
    pub fn next_step(&self, attempts: u32, now: Timestamp, random: u64) -> NextDeliveryStep {
        match self {
            Self::Delivered => NextDeliveryStep::Done,
            Self::Gone { .. } => NextDeliveryStep::Disable,
            Self::Failed { .. } if attempts >= MAX_ATTEMPTS => NextDeliveryStep::GiveUp,
            Self::Failed { .. } => NextDeliveryStep::RetryAt(self.retry_at(attempts, now, random)),
        }
    }

    /// Returns the time of the next attempt: after the backoff, and no earlier than the receiver requested.
    pub fn retry_at(&self, attempts: u32, now: Timestamp, random: u64) -> Timestamp {
        let requested = match self {
            Self::Failed { retry_after: wait, .. } => wait.unwrap_or_default().min(MAX_RETRY_DELAY),
            Self::Delivered | Self::Gone { .. } => TimeDelta::zero(),
        };
        // Jitter must not push the delay above a day.
        let wait = back_off(INITIAL_RETRY_DELAY, MAX_RETRY_DELAY, attempts, random).min(MAX_RETRY_DELAY);
        now + wait.max(requested)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextDeliveryStep {
    Done,
    /// Retry at this time or later.
    RetryAt(Timestamp),
    /// Stop retrying, which marks the delivery as dead. Each manual retry makes one more attempt.
    GiveUp,
    /// Mark the delivery as dead, disable the webhook and cancel its waiting deliveries.
    Disable,
}

/// Parses `Retry-After` as a delay. Returns `None` if it's invalid or not positive.
pub fn parse_retry_after(retry_after: &str, now: Timestamp) -> Option<TimeDelta> {
    let text = retry_after.trim();
    let wait = if text.bytes().all(|byte| byte.is_ascii_digit()) {
        // A number that overflows counts as the maximum delay.
        text.parse().ok().and_then(TimeDelta::try_seconds).unwrap_or(MAX_RETRY_DELAY)
    } else {
        DateTime::parse_from_rfc2822(text).ok()?.to_utc() - now
    };
    (wait > TimeDelta::zero() && !text.is_empty()).then_some(wait)
}

/// Returns the reason to disable a webhook, as a sentence without a full stop, once `dead` reaches
/// [`MAX_DEAD_DELIVERIES`]. `dead` counts the deliveries given up since the last successful one.
pub fn auto_disable_reason(dead: u64) -> Option<String> {
    (dead >= MAX_DEAD_DELIVERIES).then(|| t!(webhooks.too_many_failures, count = dead))
}

/// Returns the start of a response body for storage: at most [`MAX_RESPONSE_BYTES`], and without NUL, which PostgreSQL
/// can't store.
pub fn response_excerpt(body: &[u8]) -> String {
    let mut text = String::from_utf8_lossy(&body[..body.len().min(MAX_RESPONSE_BYTES)]).replace('\0', "\u{fffd}");
    text.truncate(text.floor_char_boundary(MAX_RESPONSE_BYTES));
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::samples::noon;
    use proptest::prelude::*;

    fn server_error() -> DeliveryOutcome {
        DeliveryOutcome::from_response(500, None, noon())
    }

    fn delay_after(attempts: u32, random: u64) -> TimeDelta {
        match server_error().next_step(attempts, noon(), random) {
            NextDeliveryStep::RetryAt(at) => at - noon(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn only_2xx_counts_as_delivered() {
        for status in 100..=599 {
            let outcome = DeliveryOutcome::from_response(status, Some("10"), noon());
            assert_eq!(outcome == DeliveryOutcome::Delivered, (200..300).contains(&status), "{status}");
            assert_eq!(matches!(outcome, DeliveryOutcome::Gone { .. }), status == 410, "{status}");
            assert_eq!(outcome.error().is_some(), outcome != DeliveryOutcome::Delivered, "{status}");
        }
    }

    #[test]
    fn failures_have_readable_messages() {
        let message = |status: u16| DeliveryOutcome::from_response(status, None, noon()).error().unwrap().to_owned();
        assert_eq!(message(500), "the receiver answered 500");
        assert_eq!(message(404), "the receiver answered 404");
        for status in [301, 302, 303, 307, 308] {
            assert_eq!(
                message(status),
                format!("the receiver answered {status}, a redirect, which Countersign doesn't follow")
            );
        }
        assert_eq!(message(410), "the receiver answered 410: it wants no more events");
        assert_eq!(message(429), "the receiver answered 429: too many requests");
        let faults = [
            (TransportError::Unresolved("hooks.example".into()), "can't resolve hooks.example"),
            (TransportError::Connection("connection refused".into()), "the connection failed: connection refused"),
            (TransportError::Tls("unknown issuer".into()), "TLS failed: unknown issuer"),
            (TransportError::Timeout(15), "no answer within 15 seconds"),
        ];
        for (fault, message) in faults {
            assert_eq!(
                DeliveryOutcome::from_transport_error(&fault),
                DeliveryOutcome::Failed { reason: message.to_owned(), retry_after: None }
            );
        }
    }

    #[test]
    fn retry_delay_doubles_from_five_seconds_to_a_day() {
        // A random value of 20 means no jitter.
        let waits: Vec<_> = (1..MAX_ATTEMPTS).map(|attempts| delay_after(attempts, 20).num_seconds()).collect();
        assert_eq!(waits, [5, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 5120, 10240, 20480, 40960, 81920, 86400]);
        let total = TimeDelta::seconds(waits.iter().sum());
        assert!(total > TimeDelta::hours(66) && total < TimeDelta::hours(78), "about three days: {total}");
        assert_eq!((delay_after(1, 0), delay_after(1, 40)), (TimeDelta::seconds(4), TimeDelta::seconds(6)));
        assert_eq!(delay_after(16, 40), TimeDelta::days(1), "never more than a day");
    }

    #[test]
    fn next_step_depends_on_the_outcome_and_the_attempt_count() {
        assert_eq!(DeliveryOutcome::Delivered.next_step(1, noon(), 7), NextDeliveryStep::Done);
        assert_eq!(
            DeliveryOutcome::Delivered.next_step(MAX_ATTEMPTS + 1, noon(), 7),
            NextDeliveryStep::Done,
            "also when retried by hand"
        );
        let gone = DeliveryOutcome::from_response(410, None, noon());
        assert_eq!(gone.next_step(1, noon(), 7), NextDeliveryStep::Disable);
        assert!(matches!(server_error().next_step(MAX_ATTEMPTS - 1, noon(), 7), NextDeliveryStep::RetryAt(_)));
        assert_eq!(server_error().next_step(MAX_ATTEMPTS, noon(), 7), NextDeliveryStep::GiveUp);
        assert_eq!(server_error().next_step(u32::MAX, noon(), 7), NextDeliveryStep::GiveUp);
    }

    #[test]
    fn retry_after_is_honoured_up_to_a_day() {
        let waits = |retry_after: &str| match DeliveryOutcome::from_response(503, Some(retry_after), noon()).next_step(
            1,
            noon(),
            20,
        ) {
            NextDeliveryStep::RetryAt(at) => (at - noon()).num_seconds(),
            other => panic!("{other:?}"),
        };
        let day = 24 * 60 * 60;
        for (header, expected) in [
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
            assert_eq!(waits(header), expected, "{header}");
        }
    }

    #[test]
    fn a_webhook_is_disabled_after_ten_dead_deliveries_in_a_row() {
        assert_eq!((auto_disable_reason(0), auto_disable_reason(9)), (None, None));
        assert_eq!(auto_disable_reason(10).as_deref(), Some("10 deliveries in a row were given up"));
    }

    #[test]
    fn excerpt_is_bounded_utf8_without_nul() {
        assert_eq!(response_excerpt(b"ok"), "ok");
        assert_eq!(response_excerpt(b"a\0b\xffc"), "a\u{fffd}b\u{fffd}c");
        assert_eq!(response_excerpt(&[b'a'; 5000]).len(), MAX_RESPONSE_BYTES);
        let cut = response_excerpt(&[b"a".as_slice(), "é".repeat(4000).as_bytes()].concat());
        assert!(cut.starts_with("aé") && cut.len() <= MAX_RESPONSE_BYTES, "{}", cut.len());
        assert!(response_excerpt(&[0; 5000]).len() <= MAX_RESPONSE_BYTES, "also where each byte becomes three");
    }

    proptest! {
        #[test]
        fn jitter_is_within_20_percent_and_delay_never_exceeds_a_day(attempts in 1..MAX_ATTEMPTS, random: u64) {
            let wait = delay_after(attempts, random);
            let middle = delay_after(attempts, 20);
            prop_assert!(wait * 5 >= middle * 4 && wait * 5 <= middle * 6);
            prop_assert!(wait <= TimeDelta::days(1));
        }

        #[test]
        fn retry_delay_stays_in_bounds_for_any_response(
            status in 100..=999_u16, header in ".{0,40}", attempts: u32, random: u64,
        ) {
            match DeliveryOutcome::from_response(status, Some(&header), noon()).next_step(attempts, noon(), random) {
                NextDeliveryStep::RetryAt(at) => {
                    prop_assert!(attempts < MAX_ATTEMPTS);
                    prop_assert!(at - noon() >= TimeDelta::seconds(4) && at - noon() <= TimeDelta::days(1));
                }
                NextDeliveryStep::Done => prop_assert!((200..300).contains(&status)),
                NextDeliveryStep::Disable => prop_assert_eq!(status, 410),
                NextDeliveryStep::GiveUp => prop_assert!(attempts >= MAX_ATTEMPTS),
            }
        }

        #[test]
        fn an_excerpt_is_never_too_long(body: Vec<u8>) {
            let text = response_excerpt(&body.repeat(20));
            prop_assert!(text.len() <= MAX_RESPONSE_BYTES && !text.contains('\0'));
        }
    }
}

//! The outcome of an attempt to send an email, and the retry schedule. The caller supplies the time and a random
//! number.

use crate::back_off::back_off;
use chrono::TimeDelta;
use governance::Timestamp;

/// With backoff, the attempts span about a day.
pub const MAX_ATTEMPTS: u32 = 29;

const INITIAL_RETRY_DELAY: TimeDelta = TimeDelta::seconds(30);
const MAX_RETRY_DELAY: TimeDelta = TimeDelta::hours(1);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SmtpOutcome {
    /// The mail server accepted the email.
    Sent,
    /// A permanent rejection, such as for an unknown address. Holds the reason, as a sentence without a full stop.
    Refused(String),
    /// A temporary failure, with the reason.
    Failed(String),
}

impl SmtpOutcome {
    pub fn error(&self) -> Option<&str> {
        match self {
            Self::Sent => None,
            Self::Refused(reason) | Self::Failed(reason) => Some(reason),
        }
    }

    /// Decides whether and when to retry. `attempts` includes this attempt. `random` must be uniformly distributed.
    pub fn next_step(&self, attempts: u32, now: Timestamp, random: u64) -> NextMailStep {
        match self {
            Self::Sent => NextMailStep::Done,
            Self::Refused(_) => NextMailStep::GiveUp,
            Self::Failed(_) if attempts >= MAX_ATTEMPTS => NextMailStep::GiveUp,
            Self::Failed(_) => {
                NextMailStep::RetryAt(now + back_off(INITIAL_RETRY_DELAY, MAX_RETRY_DELAY, attempts, random))
            }
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextMailStep {
    Done,
    /// Retry at this time or later.
    RetryAt(Timestamp),
    /// Stop retrying. The email can still be resent manually.
    GiveUp,
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::samples::noon;

    #[test]
    fn email_is_retried_for_about_a_day_and_then_given_up() {
        let failed = SmtpOutcome::Failed("the connection failed".to_owned());
        let waits = (1..MAX_ATTEMPTS).map(|attempts| match failed.next_step(attempts, noon(), 20) {
            NextMailStep::RetryAt(at) => at - noon(),
            other => panic!("{other:?}"),
        });
        let waits: Vec<_> = waits.collect();
        assert_eq!(waits[..3].iter().map(TimeDelta::num_seconds).collect::<Vec<_>>(), [30, 60, 120]);
        assert!(waits.iter().all(|wait| *wait <= TimeDelta::hours(1)));
        let total = waits.into_iter().sum::<TimeDelta>();
        assert!(total > TimeDelta::hours(21) && total < TimeDelta::hours(26), "{total}");
        assert_eq!(failed.next_step(MAX_ATTEMPTS, noon(), 20), NextMailStep::GiveUp);
    }

    #[test]
    fn permanent_rejection_is_not_retried() {
        let refused = SmtpOutcome::Refused("550 no such user".to_owned());
        assert_eq!(
            (refused.next_step(1, noon(), 7), refused.error()),
            (NextMailStep::GiveUp, Some("550 no such user"))
        );
        assert_eq!((SmtpOutcome::Sent.next_step(1, noon(), 7), SmtpOutcome::Sent.error()), (NextMailStep::Done, None));
    }
}

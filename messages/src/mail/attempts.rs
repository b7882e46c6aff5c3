//! The outcome of an attempt to send an email, and the retry schedule. The caller supplies the time and a random
//! number.

use crate::back_off::back_off;
use chrono::TimeDelta;
use governance::Timestamp;

/// With backoff, the attempts span about a day.
pub const MOST_ATTEMPTS: u32 = 29;

const FIRST_WAIT: TimeDelta = TimeDelta::seconds(30);
const LONGEST_WAIT: TimeDelta = TimeDelta::hours(1);

/// The outcome of one attempt to send an email.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The mail server accepted the email.
    Sent,
    /// A permanent rejection, such as for an unknown address. Holds the reason, as a sentence without a full stop.
    Refused(String),
    /// A temporary failure, with the reason.
    Failed(String),
}

impl Outcome {
    pub fn error(&self) -> Option<&str> {
        match self {
            Self::Sent => None,
            Self::Refused(says) | Self::Failed(says) => Some(says),
        }
    }

    /// Decides whether and when to retry. `attempts` includes this attempt. `random` must be uniformly distributed.
    pub fn next(&self, attempts: u32, now: Timestamp, random: u64) -> Next {
        match self {
            Self::Sent => Next::Done,
            Self::Refused(_) => Next::GiveUp,
            Self::Failed(_) if attempts >= MOST_ATTEMPTS => Next::GiveUp,
            Self::Failed(_) => Next::Again(now + back_off(FIRST_WAIT, LONGEST_WAIT, attempts, random)),
        }
    }
}

/// The step that follows an attempt to send an email.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    Done,
    /// Retry at this time or later.
    Again(Timestamp),
    /// Stop retrying. The email can still be resent manually.
    GiveUp,
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::samples::noon;

    #[test]
    fn a_mail_is_tried_for_about_a_day_and_given_up() {
        let failed = Outcome::Failed("the connection failed".to_owned());
        let waits = (1..MOST_ATTEMPTS).map(|attempts| match failed.next(attempts, noon(), 20) {
            Next::Again(at) => at - noon(),
            other => panic!("{other:?}"),
        });
        let waits: Vec<_> = waits.collect();
        assert_eq!(waits[..3].iter().map(TimeDelta::num_seconds).collect::<Vec<_>>(), [30, 60, 120]);
        assert!(waits.iter().all(|wait| *wait <= TimeDelta::hours(1)));
        let total = waits.into_iter().sum::<TimeDelta>();
        assert!(total > TimeDelta::hours(21) && total < TimeDelta::hours(26), "{total}");
        assert_eq!(failed.next(MOST_ATTEMPTS, noon(), 20), Next::GiveUp);
    }

    #[test]
    fn what_the_mail_server_will_never_take_is_given_up_at_once() {
        let refused = Outcome::Refused("550 no such user".to_owned());
        assert_eq!((refused.next(1, noon(), 7), refused.error()), (Next::GiveUp, Some("550 no such user")));
        assert_eq!((Outcome::Sent.next(1, noon(), 7), Outcome::Sent.error()), (Next::Done, None));
    }
}

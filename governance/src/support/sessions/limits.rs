//! The limits on starting break-glass sessions (docs/reference/rules.md, section 9).

use super::OwedReview;
use crate::Timestamp;
use crate::timing::time::start_of_day;
use crate::timing::zone::Tz;
use chrono::{Datelike, TimeDelta};

/// An organization's settings for break-glass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The minimum session length (default 30 minutes).
    pub shortest: TimeDelta,
    /// The maximum session length (default 4 hours).
    pub longest: TimeDelta,
    /// The minimum time between a member's sessions (default zero).
    pub pause: TimeDelta,
    /// The number of sessions that a member can start per calendar month before owners are notified (default 3).
    pub a_month: u32,
    /// The time allowed for reviewing a session after it ends (default 7 days). A session keeps the value in effect
    /// when it ended.
    pub review_due: TimeDelta,
    /// Whether an overdue review blocks the holder's next session (default `false`).
    pub review_blocks: bool,
    /// Whether a member must confirm the start of a session with a passkey or a code (default `false`).
    pub require_step_up: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            shortest: TimeDelta::minutes(30),
            longest: TimeDelta::hours(4),
            pause: TimeDelta::zero(),
            a_month: 3,
            review_due: TimeDelta::days(7),
            review_blocks: false,
            require_step_up: false,
        }
    }
}

/// The facts about a member's earlier sessions that decide whether they can start another.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionHistory {
    /// The end of the last session.
    pub last_end: Option<Timestamp>,
    /// The number of sessions started since [`Limits::start_of_month`].
    pub this_month: u32,
    /// The ended sessions that haven't been reviewed.
    pub owed: Vec<OwedReview>,
}

impl Limits {
    /// Returns the start of the calendar month that contains `at`, in the organization's time zone.
    pub fn start_of_month(at: Timestamp, zone: Tz) -> Timestamp {
        let today = at.with_timezone(&zone).date_naive();
        start_of_day(today.with_day(1).unwrap_or(today), zone)
    }

    /// Returns whether owners are notified if the member starts another session this month.
    pub fn is_frequent_use(&self, history: &SessionHistory) -> bool {
        history.this_month >= self.a_month
    }
}

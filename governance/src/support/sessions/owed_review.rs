//! The review that every ended break-glass session requires.
//!
//! The review is due soon when a quarter of its time is left, or a day if that is less. With the default of 7 days,
//! that's the last day.

use super::{Limits, Session};
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, MemberId};
use chrono::TimeDelta;

/// The outstanding review of an ended break-glass session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwedReview {
    pub session: BreakGlassSessionId,
    /// The session's holder, who can't review it.
    pub holder: MemberId,
    /// The session's end, which starts the review period.
    pub ended_at: Timestamp,
    pub due: Timestamp,
}

impl OwedReview {
    /// The maximum time before a review's deadline at which its reminder is sent.
    pub const EARLIEST_REMINDER: TimeDelta = TimeDelta::days(1);

    /// Returns the review that the session requires, if it has ended by `at`. The deadline comes from the recorded end,
    /// or from the current limits if the end isn't recorded yet.
    pub fn for_session(session: &Session, limits: &Limits, at: Timestamp) -> Option<Self> {
        let due = session.end.as_ref().map_or(session.ends_at + limits.review_due, |end| end.review_due);
        let ended_at = session.end_time();
        session.has_ended(at).then_some(Self { session: session.id, holder: session.holder, ended_at, due })
    }

    pub fn is_overdue(&self, at: Timestamp) -> bool {
        self.due <= at
    }

    pub fn urgency(&self, at: Timestamp) -> ReviewUrgency {
        let soon = self.due - ((self.due - self.ended_at) / 4).min(Self::EARLIEST_REMINDER);
        if self.is_overdue(at) {
            ReviewUrgency::Overdue
        } else if soon <= at {
            ReviewUrgency::DueSoon
        } else {
            ReviewUrgency::Owed
        }
    }
}

/// The urgency of an outstanding session review.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReviewUrgency {
    Owed,
    /// In the last quarter of the review period, but at most a day before the deadline. Reviewers get a reminder.
    DueSoon,
    Overdue,
}

//! How often and how long an approved change passes. One command can send the same change several times, and each
//! review has a new ID.

use crate::change::Reuse;
use chrono::TimeDelta;
use governance::Timestamp;

/// The time for the other changes of a command, after its first one has claimed the request.
pub const PERMIT_TTL: TimeDelta = TimeDelta::minutes(10);
/// The same for Helm, Argo CD and `countersign run`, which wait for rollouts and report their own end.
pub const TOOL_PERMIT_TTL: TimeDelta = TimeDelta::hours(1);

const REPEAT_WINDOW: TimeDelta = TimeDelta::seconds(60);
/// kubectl retries a denied `exec` with another protocol. Within this time, that opens no new request.
const ECHO_WINDOW: TimeDelta = TimeDelta::seconds(2);

/// The standing of an approved change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Usage {
    Unused,
    /// The change has passed, and passes again.
    Repeatable,
    /// The change has just passed, and is denied without a new request.
    JustUsed,
    /// The change needs a new approval.
    Spent,
}

impl Reuse {
    pub fn usage(self, used_at: Option<Timestamp>, now: Timestamp) -> Usage {
        match used_at {
            None => Usage::Unused,
            Some(at) if self.spent_at(at).is_some_and(|end| now >= end) => Usage::Spent,
            Some(_) if self == Self::Once => Usage::JustUsed,
            Some(_) => Usage::Repeatable,
        }
    }

    /// Returns when a change that passed at `used_at` is spent, or `None` if it lasts as long as its permit.
    pub fn spent_at(self, used_at: Timestamp) -> Option<Timestamp> {
        match self {
            Self::Once => Some(used_at + ECHO_WINDOW),
            Self::Briefly => Some(used_at + REPEAT_WINDOW),
            Self::WhilePermitted => None,
        }
    }
}

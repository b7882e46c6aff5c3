//! Statistics about finished requests: how long they waited, and who decided them. Daily counts are merged into the
//! figures for any period, so the cost doesn't depend on the number of requests.

mod age;
mod counts;
mod histogram;
mod history;
mod period;

pub use age::{Age, OpenedBetween};
pub use counts::{Counts, MemberCounts, MutualApprovers, QuickApprover, Waits, approvals, teams};
pub use histogram::Histogram;
pub use history::{FinishedWait, HISTORY_EVENT_KINDS, HistoryEvent, WaitOutcome};
pub use period::{Period, Span};

/// The time after a request's creation within which an approval counts as quick. The time of viewing isn't known.
pub const QUICK_SECONDS: u64 = 10;

#[allow(deprecated)]
pub use crate::deprecated::insights::*;

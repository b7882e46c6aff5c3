//! Statistics about finished requests: how long they waited, and who decided them. Daily counts are merged into the
//! figures for any period, so the cost doesn't depend on the number of requests.

mod age;
mod counts;
mod histogram;
mod history;
mod period;
mod teams;

pub use age::{Age, OpenedBetween};
pub use counts::{Counts, MemberCounts, MutualApprovers, QuickApprover, Waits, approvals};
pub use histogram::Histogram;
pub use history::{FinishedWait, HISTORY_EVENT_KINDS, HistoryEvent, WaitOutcome};
pub use period::{Period, Span};
pub use teams::TeamWait;

/// An approval is quick if it comes this soon after the request was opened. When the approver first saw it is unknown.
pub const QUICK_SECONDS: u64 = 10;

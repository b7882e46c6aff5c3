//! Statistics about finished requests: how long they waited, and who decided them. Daily counts are merged into the
//! figures for any period, so the cost doesn't depend on the number of requests.

mod age;
mod counts;
mod histogram;
mod period;
mod story;

pub use age::{Age, OpenedBetween};
pub use counts::{Counts, Pair, Person, Quick, Waits, approvals, teams};
pub use histogram::Histogram;
pub use period::{Period, Span};
pub use story::{End, Ended, STORY, Told};

/// The time after a request's creation within which an approval counts as quick. The time of viewing isn't known.
pub const QUICK_SECONDS: u64 = 10;

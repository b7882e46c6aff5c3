//! What is counted of decided requests: how long they waited, and who decided. From days of such counts, figures of any
//! period are made, however many requests there were.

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

/// An approval is quick within so many seconds after its request was created. When the approver viewed it isn't known.
pub const QUICK_SECONDS: u64 = 10;

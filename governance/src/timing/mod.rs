//! When, and in which order, approved requests can run: schedules, planned starts, queues and superseding.
//! Also times and time zones.

pub mod options;
pub mod queue;
pub mod schedule;
pub mod start;
pub mod superseding;
pub mod time;
pub mod written;
pub mod zone;

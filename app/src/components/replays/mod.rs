//! Shows replays, which estimate how a policy would have affected recent requests.

mod report;
mod summary;

pub use report::ReplayReport;
pub use summary::ReplaySummary;

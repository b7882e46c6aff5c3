//! The Insights pages: metrics at `/insights`, and the requests behind a metric at `/insights/requests`.

mod decided;
mod filters;
mod overview;
mod signals;

pub use decided::DecidedPage;
pub use overview::InsightsPage;

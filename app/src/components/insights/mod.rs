//! Charts and tables for the insights page.

mod bar;
mod chart;
mod duration;
mod waits;

pub use bar::{Legend, PercentileBar};
pub use chart::{Chart, ChartColumnData};
pub use duration::{format_age_range, format_short_duration};
pub use waits::{GroupTable, PeriodTable};

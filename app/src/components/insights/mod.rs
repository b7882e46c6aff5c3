//! Charts and tables for the insights page.

mod bar;
mod chart;
mod length;
mod waits;

pub use bar::{Bar, Legend};
pub use chart::{Chart, Step};
pub use length::{age_range, short};
pub use waits::{GroupTable, StepTable};

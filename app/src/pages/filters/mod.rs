//! Filters that several list pages share: members, resources and dates, and warnings for invalid values.

mod choices;
mod days;
mod strange;

pub use choices::{Choices, Resource, label_of, of_service_account};
pub use days::{DayFields, DayRange, FROM, Period, UNTIL, day_in_words, instant, period_tabs};
pub use strange::{parsed, read_value, strange};

//! Filters that several list pages share: members, resources and dates, and warnings for invalid values.

mod choices;
mod days;
mod invalid_values;

pub use choices::{FilterChoices, ResourceFilter, choice_label, environment_name_choices, service_account_choice};
pub use days::{DayRange, FROM, Period, UNTIL, format_timestamp, has_chip, period_menu};
pub use invalid_values::{ignored_filters_notice, parse_or_none, parse_query_param, unknown_name_notices};

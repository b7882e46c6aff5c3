//! Filters that several list pages share: members, resources and dates, and warnings for invalid values.

mod choices;
mod days;
mod invalid_values;

pub use choices::{
    FilterChoices, MAX_LISTED_ENVIRONMENTS, ResourceFilter, choice_label, environment_name_choices,
    service_account_choice,
};
pub use days::{DayRange, FROM, Period, UNTIL, format_timestamp, has_chip, period_menu};
pub use invalid_values::{ignored_filters_notice, parse_or_none, parse_query_param, unknown_name_notices};

/// The query parameter of the search field.
pub(crate) const TEXT: &str = "q";

/// Counts the active filters behind the button. The search and the period have their own controls beside it.
pub(crate) fn count_folded_filters(active_params: &[(&str, String)]) -> u64 {
    active_params.iter().filter(|(name, _)| *name != TEXT && has_chip(name)).count() as u64
}

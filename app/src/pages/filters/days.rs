//! The date range filter: two dates, or a named period such as "Last week".

use chrono::{Datelike, Days, Months, NaiveDate, SecondsFormat};
use governance::Timestamp;
use governance::timing::time::start_of_day;
use governance::timing::written::parse_day;
use governance::timing::zone::Tz;
use leptos::prelude::*;
use words::view;

use super::parse_query_param;
use crate::kit::{Button, Glyph, Icon, Menu, MenuItem, Tab, TextInput};
use crate::moment::Moment;

/// The query parameter for the first day.
pub const FROM: &str = "from";

/// The query parameter for the last day.
pub const UNTIL: &str = "until";

/// An inclusive range of days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DayRange {
    pub from: Option<NaiveDate>,
    pub until: Option<NaiveDate>,
}

impl DayRange {
    /// Parses the range from the current page's query string. Adds a warning for each invalid value.
    pub fn from_url(warnings: &mut Vec<String>) -> Self {
        let mut day = |name| parse_query_param(name, warnings, parse_day, t!(filters.not_a_day));
        let days = Self { from: day(FROM), until: day(UNTIL) };
        if days.is_reversed() {
            warnings.push(t!(filters.days_reversed).to_owned());
        }
        days
    }

    fn is_reversed(self) -> bool {
        self.from.zip(self.until).is_some_and(|(from, until)| from > until)
    }

    /// Returns the range to filter by. A reversed range is ignored.
    fn effective(self) -> Self {
        if self.is_reversed() { Self::default() } else { self }
    }

    /// Returns the effective range as query parameter names and values.
    pub fn query_params(self) -> [(&'static str, Option<String>); 2] {
        let Self { from, until } = self.effective();
        [(FROM, from), (UNTIL, until)].map(|(name, day)| (name, day.map(|day| day.to_string())))
    }

    /// Names a range that is no [`Period`]: "9 Mar 2026 to 29 Mar 2026".
    fn label(self) -> String {
        let Self { from, until } = self.effective();
        match [from, until].map(|day| day.map(|day| day.format("%-d %b %Y").to_string())) {
            [Some(from), Some(until)] => t!(filters.between_days, from, until),
            [Some(day), None] => t!(filters.from_day, day),
            [None, Some(day)] => t!(filters.until_day, day),
            [None, None] => t!(filters.all_time).to_owned(),
        }
    }

    /// Returns the start of the first day and the exclusive end of the last day.
    pub fn instants(self, zone: Tz) -> [Option<Timestamp>; 2] {
        let Self { from, until } = self.effective();
        let after = until.and_then(|day| day.checked_add_days(Days::new(1)));
        [from, after].map(|day| day.map(|day| start_of_day(day, zone)))
    }
}

/// Formats a timestamp as RFC 3339, for the REST API.
pub fn format_timestamp(at: Option<Timestamp>) -> Option<String> {
    at.map(|at| at.to_rfc3339_opts(SecondsFormat::Secs, true))
}

/// Whether a query parameter is a filter with its own chip. The period's control shows the period itself.
pub fn has_chip(name: &str) -> bool {
    ![FROM, UNTIL].contains(&name)
}

/// A range of whole days relative to today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Period {
    Today,
    /// Weeks run from Monday to Sunday.
    ThisWeek,
    LastWeek,
    ThisMonth,
    LastMonth,
    ThisQuarter,
    LastQuarter,
}

impl Period {
    const ALL: [Self; 7] = [
        Self::Today,
        Self::ThisWeek,
        Self::LastWeek,
        Self::ThisMonth,
        Self::LastMonth,
        Self::ThisQuarter,
        Self::LastQuarter,
    ];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Today => t!(filters.today),
            Self::ThisWeek => t!(filters.this_week),
            Self::LastWeek => t!(filters.last_week),
            Self::ThisMonth => t!(filters.this_month),
            Self::LastMonth => t!(filters.last_month),
            Self::ThisQuarter => t!(filters.this_quarter),
            Self::LastQuarter => t!(filters.last_quarter),
        }
    }

    /// Returns the period's days relative to `today`, or `None` if a date is out of range.
    pub fn days(self, today: NaiveDate) -> Option<DayRange> {
        let (from, until) = self.first_and_last_day(today)?;
        Some(DayRange { from: Some(from), until: Some(until) })
    }

    fn first_and_last_day(self, today: NaiveDate) -> Option<(NaiveDate, NaiveDate)> {
        match self {
            Self::Today => Some((today, today)),
            Self::ThisWeek => {
                let monday = start_of_week(today)?;
                Some((monday, monday.checked_add_days(Days::new(6))?))
            }
            Self::LastWeek => {
                let monday = start_of_week(today)?;
                Some((monday.checked_sub_days(Days::new(7))?, monday.pred_opt()?))
            }
            Self::ThisMonth => calendar_period(today, 1),
            Self::LastMonth => calendar_period(calendar_period(today, 1)?.0.pred_opt()?, 1),
            Self::ThisQuarter => calendar_period(today, 3),
            Self::LastQuarter => calendar_period(calendar_period(today, 3)?.0.pred_opt()?, 3),
        }
    }
}

/// Returns the first and last day of the month or quarter that is `months` long and contains `day`.
fn calendar_period(day: NaiveDate, months: u32) -> Option<(NaiveDate, NaiveDate)> {
    let first = day.with_day(1)?.checked_sub_months(Months::new(day.month0() % months))?;
    Some((first, first.checked_add_months(Months::new(months))?.pred_opt()?))
}

fn start_of_week(day: NaiveDate) -> Option<NaiveDate> {
    day.checked_sub_days(Days::new(day.weekday().num_days_from_monday().into()))
}

/// Renders the one control for a list's period, for the `period` of [`Filters`](crate::kit::Filters). Its menu has links
/// to the named periods, and two date fields. `href` builds the list's URL for a range.
pub fn period_menu(days: DayRange, moment: Moment, href: impl Fn(DayRange) -> String) -> AnyView {
    let periods = period_links(days, moment.today(), href);
    let named = periods.iter().find(|period| period.current);
    let name = named.map_or_else(|| days.label(), |period| period.label.clone());
    // The date fields are outside the parts that a filter replaces, so that they keep the focus.
    let button = view! {
        <Icon glyph=Glyph::CalendarClock />
        <span id="period-name" data-part="">{name}</span>
        <Icon glyph=Glyph::ChevronDown />
    };
    let item = |Tab { label, href, current, .. }| view! { <MenuItem href current>{label}</MenuItem> };
    // The fields keep their values even if the range is reversed and ignored.
    let [from, until] = [days.from, days.until].map(|day| day.map(|day| day.to_string()).unwrap_or_default());
    let zone = t!(filters.days_in_zone, zone = moment.zone.name());
    view! {
        <Menu id="periods" label=t!(filters.period_label) button=button.into_any() class="btn btn-secondary" end=true>
            <div id="period-links" data-part="">{periods.into_iter().map(item).collect_view()}</div>
            <div class="period-days">
                <label class="filters-named">{rich!(filters.from_field, input = <TextInput kind="date" name=FROM value=from />)}</label>
                <label class="filters-named">{rich!(filters.until_field, input = <TextInput kind="date" name=UNTIL value=until />)}</label>
                <p class="field-hint">{zone}</p>
                <Button class="filters-send">{t!(filters.show_days)}</Button>
            </div>
        </Menu>
    }
    .into_any()
}

/// Returns links to "All time" and to each period.
fn period_links(current: DayRange, today: NaiveDate, href: impl Fn(DayRange) -> String) -> Vec<Tab> {
    let current = current.effective();
    let tab = |title: &str, days: DayRange| Tab::new(title, href(days), days == current);
    let all = tab(t!(filters.all_time), DayRange::default());
    let named = Period::ALL.iter().filter_map(|period| Some(tab(period.title(), period.days(today)?)));
    std::iter::once(all).chain(named).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(text: &str) -> NaiveDate {
        text.parse().unwrap()
    }

    fn range(from: &str, until: &str) -> DayRange {
        DayRange { from: from.parse().ok(), until: until.parse().ok() }
    }

    #[test]
    fn range_uses_the_organization_zone_and_includes_the_last_day() {
        let [from, until] = range("2026-03-29", "2026-03-29").instants(Tz::Europe__Berlin);
        assert_eq!(from.unwrap().to_string(), "2026-03-28 23:00:00 UTC");
        assert_eq!(until.unwrap().to_string(), "2026-03-29 22:00:00 UTC");
    }

    #[test]
    fn reversed_range_is_ignored() {
        let reversed = range("2026-03-30", "2026-03-29");
        assert_eq!(reversed.instants(Tz::UTC), [None, None]);
        assert_eq!(reversed.query_params(), [(FROM, None), (UNTIL, None)]);
        assert_eq!(range("2026-03-29", "").query_params(), [(FROM, Some("2026-03-29".into())), (UNTIL, None)]);
    }

    #[test]
    fn label_has_readable_dates() {
        assert_eq!(range("2026-03-09", "").label(), "From 9 Mar 2026");
        assert_eq!(range("", "2026-03-29").label(), "Until 29 Mar 2026");
        assert_eq!(range("2026-03-09", "2026-03-29").label(), "9 Mar 2026 to 29 Mar 2026");
    }

    #[test]
    fn periods_follow_calendar_boundaries() {
        for (today, period, first, last) in [
            // 22 December 2026 is a Tuesday.
            ("2026-12-22", Period::Today, "2026-12-22", "2026-12-22"),
            ("2026-12-22", Period::ThisWeek, "2026-12-21", "2026-12-27"),
            ("2026-12-20", Period::ThisWeek, "2026-12-14", "2026-12-20"),
            ("2026-12-22", Period::LastWeek, "2026-12-14", "2026-12-20"),
            ("2026-12-21", Period::LastWeek, "2026-12-14", "2026-12-20"),
            ("2026-12-20", Period::LastWeek, "2026-12-07", "2026-12-13"),
            ("2026-12-22", Period::LastMonth, "2026-11-01", "2026-11-30"),
            ("2026-03-31", Period::LastMonth, "2026-02-01", "2026-02-28"),
            ("2026-01-01", Period::LastMonth, "2025-12-01", "2025-12-31"),
            ("2028-02-10", Period::ThisMonth, "2028-02-01", "2028-02-29"),
            ("2026-11-30", Period::ThisQuarter, "2026-10-01", "2026-12-31"),
            ("2026-12-31", Period::LastQuarter, "2026-07-01", "2026-09-30"),
            ("2026-02-28", Period::LastQuarter, "2025-10-01", "2025-12-31"),
        ] {
            assert_eq!(period.days(day(today)), Some(range(first, last)), "{period:?} on {today}");
        }
    }

    #[test]
    fn link_of_the_selected_period_is_current() {
        let today = day("2026-12-22");
        let current = |selected| {
            let tabs = period_links(selected, today, |days| format!("{days:?}"));
            tabs.into_iter().filter(|tab| tab.current).map(|tab| tab.label).collect::<Vec<_>>()
        };
        assert_eq!(current(DayRange::default()), ["All time"]);
        assert_eq!(current(range("2026-11-01", "2026-11-30")), ["Last month"]);
        assert!(current(range("2026-11-01", "")).is_empty());
    }
}

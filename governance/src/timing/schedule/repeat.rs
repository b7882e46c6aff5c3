//! Repeat rules: the part of RFC 5545's RRULE that selects whole days.

use crate::timing::zone::Tz;
use chrono::{Datelike, NaiveDate, NaiveDateTime, Weekday};
use std::collections::BTreeSet;
use std::fmt;
use std::ops::RangeInclusive;

const MAX_RULE_CHARS: usize = 500;
const MAX_INTERVAL: i32 = 1000;
const MAX_COUNT: i32 = 1000;

/// A rule with `COUNT` must end within this many days, which limits the search for its last day.
const MAX_COUNTED_DAYS: usize = 100 * 366;

/// The names of the weekdays in a rule, from Monday.
const DAY_CODES: [&str; 7] = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Frequency {
    Daily,
    Weekly,
    Monthly,
    Yearly,
}

const FREQUENCIES: [(&str, Frequency); 4] = [
    ("DAILY", Frequency::Daily),
    ("WEEKLY", Frequency::Weekly),
    ("MONTHLY", Frequency::Monthly),
    ("YEARLY", Frequency::Yearly),
];

/// An entry of `BYDAY`, such as `FR` or `-1FR`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct DayRule {
    /// Counts from 0 for Monday.
    pub weekday: usize,
    /// The weekday's position in the month or year. Negative numbers count from the end.
    pub position: Option<i32>,
}

/// The days on which a window starts again. Displays as an RRULE.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repeat {
    pub(super) frequency: Frequency,
    pub(super) interval: i32,
    pub(super) days: BTreeSet<DayRule>,
    pub(super) month_days: BTreeSet<i32>,
    pub(super) months: BTreeSet<i32>,
    pub(super) count: Option<i32>,
    /// The latest local time at which the window starts.
    pub(super) until: Option<NaiveDateTime>,
}

impl Repeat {
    /// Parses a rule such as `FREQ=WEEKLY;BYDAY=FR`. An `UNTIL` in UTC becomes a local time of `zone`.
    pub fn parse(text: &str, zone: Tz) -> Result<Self, String> {
        if text.len() > MAX_RULE_CHARS {
            return Err(t!(fields.too_long, max = MAX_RULE_CHARS));
        }
        let text = text.trim().to_ascii_uppercase();
        let (mut frequency, mut interval, mut count, mut until) = (None, 1, None, None);
        let (mut days, mut month_days, mut months) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut seen = BTreeSet::new();
        for part in text.strip_prefix("RRULE:").unwrap_or(&text).split(';').filter(|part| !part.trim().is_empty()) {
            let (key, value) = part.split_once('=').ok_or_else(|| t!(schedules.rule_part_unknown, part))?;
            let (key, value) = (key.trim(), value.trim());
            if !seen.insert(key) {
                return Err(t!(schedules.rule_part_twice, part = key));
            }
            let numbers = |range: RangeInclusive<i32>| {
                value.split(',').map(|text| parse_number(key, text, &range)).collect::<Result<BTreeSet<_>, _>>()
            };
            match key {
                "FREQ" => frequency = FREQUENCIES.into_iter().find(|(name, _)| *name == value).map(|(_, found)| found),
                "INTERVAL" => interval = parse_number(key, value, &(1..=MAX_INTERVAL))?,
                "COUNT" => count = Some(parse_number(key, value, &(1..=MAX_COUNT))?),
                "UNTIL" => until = Some(parse_until(value, zone).ok_or(t!(schedules.rule_until_invalid))?),
                "BYDAY" => days = value.split(',').map(parse_day).collect::<Result<_, _>>()?,
                "BYMONTHDAY" => month_days = numbers(-31..=31)?,
                "BYMONTH" => months = numbers(1..=12)?,
                _ => return Err(t!(schedules.rule_part_unknown, part = key)),
            }
        }
        let frequency = frequency.ok_or(t!(schedules.rule_frequency_invalid))?;
        let rule = Self { frequency, interval, days, month_days, months, count, until };
        rule.check_combination().map_err(str::to_owned).map(|()| rule)
    }

    fn check_combination(&self) -> Result<(), &'static str> {
        let mut positions = self.days.iter().filter_map(|day| day.position);
        match self.frequency {
            _ if self.count.is_some() && self.until.is_some() => Err(t!(schedules.rule_count_and_until)),
            Frequency::Weekly if !self.month_days.is_empty() => Err(t!(schedules.rule_weekly_month_day)),
            Frequency::Daily | Frequency::Weekly if positions.next().is_some() => Err(t!(schedules.rule_position)),
            _ if self.counts_in_month() && positions.any(|position| position.abs() > 5) => {
                Err(t!(schedules.rule_position_in_month))
            }
            _ => Ok(()),
        }
    }

    /// Whether the positions in `BYDAY` count within a month, and not within the year.
    pub(super) fn counts_in_month(&self) -> bool {
        self.frequency == Frequency::Monthly || !self.months.is_empty()
    }

    /// Whether the rule selects `day` for a window that first starts on `first`. Ignores `COUNT` and `UNTIL`.
    pub fn selects(&self, first: NaiveDate, day: NaiveDate) -> bool {
        let weekday = |date: NaiveDate| date.weekday().num_days_from_monday().cast_signed();
        let (days, years) = (day.num_days_from_ce() - first.num_days_from_ce(), day.year() - first.year());
        let steps = match self.frequency {
            Frequency::Daily => days,
            Frequency::Weekly => (days - weekday(day) + weekday(first)) / 7,
            Frequency::Monthly => years * 12 + day.month().cast_signed() - first.month().cast_signed(),
            Frequency::Yearly => years,
        };
        let in_months = self.months.is_empty() || self.months.contains(&day.month().cast_signed());
        if day < first || steps % self.interval != 0 || !in_months {
            return false;
        }
        if self.days.is_empty() && self.month_days.is_empty() {
            return match self.frequency {
                Frequency::Daily => true,
                Frequency::Weekly => day.weekday() == first.weekday(),
                Frequency::Monthly => day.day() == first.day(),
                Frequency::Yearly => {
                    day.day() == first.day() && (self.counts_in_month() || day.month() == first.month())
                }
            };
        }
        let in_month = (day.day().cast_signed(), i32::from(day.num_days_in_month()));
        let in_year = (day.ordinal().cast_signed(), if day.leap_year() { 366 } else { 365 });
        let (number, length) = if self.counts_in_month() { in_month } else { in_year };
        let positions = [(number + 6) / 7, -((length - number) / 7 + 1)];
        let is_day = |rule: &DayRule| {
            rule.weekday == weekday(day) as usize && rule.position.is_none_or(|position| positions.contains(&position))
        };
        let month_days = [in_month.0, in_month.0 - in_month.1 - 1];
        (self.days.is_empty() || self.days.iter().any(is_day))
            && (self.month_days.is_empty() || month_days.iter().any(|day| self.month_days.contains(day)))
    }

    /// Returns the first day from `from` on that the rule selects for a window that would start on `from`. Looks eight
    /// years ahead, which is the longest gap between leap days.
    pub fn first_day(&self, from: NaiveDate) -> Option<NaiveDate> {
        from.iter_days().take(8 * 366).find(|day| self.selects(from, *day))
    }

    /// Whether `UNTIL` is before a local time.
    pub fn ends_before(&self, start: NaiveDateTime) -> bool {
        self.until.is_some_and(|until| until < start)
    }

    /// Returns the last day on which a window can start, or `None` if the rule doesn't end.
    pub(super) fn last_day(&self, start: NaiveDateTime) -> Result<Option<NaiveDate>, &'static str> {
        if let Some(until) = self.until {
            let last = if until.time() < start.time() { until.date().pred_opt() } else { Some(until.date()) };
            return last.filter(|last| *last >= start.date()).map(Some).ok_or(t!(schedules.rule_ends_before_start));
        }
        let Some(count) = self.count else { return Ok(None) };
        let days = start.date().iter_days().take(MAX_COUNTED_DAYS);
        let last = days.filter(|day| self.selects(start.date(), *day)).nth(count.unsigned_abs() as usize - 1);
        last.map(Some).ok_or(t!(schedules.rule_count_too_far))
    }

    /// Returns the name of a weekday in a rule, such as `FR`.
    pub const fn day_code(day: Weekday) -> &'static str {
        DAY_CODES[day.num_days_from_monday() as usize]
    }
}

fn parse_number(key: &str, text: &str, range: &RangeInclusive<i32>) -> Result<i32, String> {
    let number = text.trim().parse().ok().filter(|number| range.contains(number) && *number != 0);
    number.ok_or_else(|| t!(schedules.rule_number_invalid, part = key, least = range.start(), most = range.end()))
}

fn parse_day(text: &str) -> Result<DayRule, String> {
    let found = DAY_CODES.iter().enumerate().find_map(|(index, code)| Some((index, text.trim().strip_suffix(code)?)));
    let (weekday, position) = found.ok_or_else(|| t!(schedules.rule_day_invalid, text))?;
    let position = (!position.is_empty()).then(|| parse_number("BYDAY", position, &(-53..=53))).transpose()?;
    Ok(DayRule { weekday, position })
}

fn parse_until(text: &str, zone: Tz) -> Option<NaiveDateTime> {
    let parse = |text: &str| NaiveDateTime::parse_from_str(text, "%Y%m%dT%H%M%S").ok();
    match (text.len(), text.strip_suffix('Z')) {
        (8, None) => parse(&format!("{text}T235959")),
        (15, None) => parse(text),
        (16, Some(utc)) => {
            let local = parse(utc)?.and_utc().with_timezone(&zone).naive_local();
            // Only a year of four digits can be read again.
            (1..=9999).contains(&local.year()).then_some(local)
        }
        _ => None,
    }
}

impl fmt::Display for Repeat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |numbers: &BTreeSet<i32>| numbers.iter().map(i32::to_string).collect::<Vec<_>>().join(",");
        let day = |day: &DayRule| {
            format!(
                "{}{}",
                day.position.map(|position| position.to_string()).unwrap_or_default(),
                DAY_CODES[day.weekday]
            )
        };
        let until = self.until.map(|until| until.format("%Y%m%dT%H%M%S").to_string()).unwrap_or_default();
        let parts = [
            ("INTERVAL", if self.interval == 1 { String::new() } else { self.interval.to_string() }),
            ("BYMONTH", list(&self.months)),
            ("BYMONTHDAY", list(&self.month_days)),
            ("BYDAY", self.days.iter().map(day).collect::<Vec<_>>().join(",")),
            ("COUNT", self.count.map(|count| count.to_string()).unwrap_or_default()),
            ("UNTIL", until.trim_end_matches("T235959").to_owned()),
        ];
        write!(f, "FREQ={}", FREQUENCIES[self.frequency as usize].0)?;
        parts.iter().filter(|(_, value)| !value.is_empty()).try_for_each(|(key, value)| write!(f, ";{key}={value}"))
    }
}

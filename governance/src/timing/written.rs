//! Reads days and times as people and programs write them. Every flag, parameter and form uses this.

use crate::Timestamp;
use crate::timing::time::start_of_day;
use crate::timing::zone::Tz;
use chrono::{DateTime, Datelike, Days, NaiveDate, NaiveDateTime, Offset, TimeDelta, TimeZone, Timelike};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use std::ops::RangeInclusive;

/// The years that a schedule can have.
pub(crate) const YEARS: RangeInclusive<i32> = 1900..=2999;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WrittenTime {
    /// Such as `2027-01-05`.
    Day(NaiveDate),
    /// Such as `2027-01-05T08:00`.
    Local(NaiveDateTime),
    /// Such as `2027-01-05T08:00:00Z` or `2027-01-05T08:00+01`.
    Instant(Timestamp),
}

impl WrittenTime {
    /// Refuses a year that doesn't have four digits, because `27-01-20` would be a day of the year 27.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let (year, _) = text.split_once('-')?;
        // A period through 9999-12-31 ends in the year 10000, which links and the command pass on.
        let has_four_digits = year.len() == 4 && year.bytes().all(|byte| byte.is_ascii_digit());
        if !has_four_digits && year != "+10000" {
            return None;
        }

        if let Ok(day) = text.parse() {
            return Some(Self::Day(day));
        }
        if let Some(local) = parse_local(text).or_else(|| text.parse().ok()) {
            return Some(Self::Local(local));
        }
        let without_seconds = || DateTime::parse_from_str(text, "%Y-%m-%dT%H:%M%#z").map(|at| at.to_utc());
        text.parse().or_else(|_| without_seconds()).ok().map(Self::Instant)
    }

    /// Returns the instant in `zone`. A day stands for the start of the day that is `days_later`. Of a time that occurs
    /// twice, it takes the first. A time that the clocks skip moves forward by the length of the gap.
    pub fn instant(self, zone: Tz, days_later: Days) -> Timestamp {
        match self {
            Self::Day(day) => start_of_day(day + days_later, zone),
            Self::Local(local) => match zone.from_local_datetime(&local).earliest() {
                Some(at) => at.to_utc(),
                None => (local - zone.offset_from_utc_datetime(&(local - TimeDelta::days(1))).fix()).and_utc(),
            },
            Self::Instant(at) => at,
        }
    }

    pub fn is_skipped_in(self, zone: Tz) -> bool {
        matches!(self, Self::Local(local) if zone.from_local_datetime(&local).earliest().is_none())
    }
}

pub fn parse_day(text: &str) -> Option<NaiveDate> {
    if let WrittenTime::Day(day) = WrittenTime::parse(text)? { Some(day) } else { None }
}

/// Parses a local time to the minute, such as `2027-01-01T16:00`. `24:00` is the end of the day.
pub fn parse_local(text: &str) -> Option<NaiveDateTime> {
    let text = text.trim().replacen(' ', "T", 1);
    let (text, extra_days) = text.strip_suffix("T24:00").map_or((text.clone(), 0), |day| (format!("{day}T00:00"), 1));
    let parse = |format| NaiveDateTime::parse_from_str(&text, format).ok();
    let time = parse("%Y-%m-%dT%H:%M").or_else(|| parse("%Y-%m-%dT%H:%M:%S").filter(|time| time.second() == 0))?;
    Some(time.checked_add_signed(TimeDelta::days(extra_days))?).filter(|time| YEARS.contains(&time.year()))
}

/// Parses a time that has its offset.
pub fn parse_timestamp(text: &str) -> Option<Timestamp> {
    if let WrittenTime::Instant(at) = WrittenTime::parse(text)? { Some(at) } else { None }
}

pub fn deserialize_day<'de, D: Deserializer<'de>>(deserializer: D) -> Result<NaiveDate, D::Error> {
    parse_day(&String::deserialize(deserializer)?).ok_or_else(|| D::Error::custom(t!(fields.not_a_day)))
}

pub fn deserialize_optional_day<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<NaiveDate>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?;
    text.map(|text| parse_day(&text).ok_or_else(|| D::Error::custom(t!(fields.not_a_day)))).transpose()
}

pub fn deserialize_optional_time<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Timestamp>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?;
    text.map(|text| parse_timestamp(&text).ok_or_else(|| D::Error::custom(t!(fields.not_a_time)))).transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn year_has_four_digits() {
        for text in ["27-01-20", "27-01-20T18:00", "27-01-20T18:00:00Z", "31-01-27", "+027-01-20", "12027-01-20", ""] {
            assert_eq!(WrittenTime::parse(text), None, "{text}");
        }
    }

    #[test]
    fn each_form_has_its_instant() {
        for (text, expected) in [
            ("9999-12-31", "9999-12-31T23:00:00+00:00"),
            ("+10000-01-01T00:00:00Z", "+10000-01-01T00:00:00+00:00"),
            (" 2027-01-05 08:00 ", "2027-01-05T07:00:00+00:00"),
            ("2027-01-05T08:00:30", "2027-01-05T07:00:30+00:00"),
            ("2027-01-05T08:00+02", "2027-01-05T06:00:00+00:00"),
            ("2027-01-05T08:00:00.250+0000", "2027-01-05T08:00:00.250+00:00"),
        ] {
            let instant = WrittenTime::parse(text).unwrap().instant(Tz::Europe__Berlin, Days::new(1));
            assert_eq!(instant.to_rfc3339(), expected);
        }
    }
}

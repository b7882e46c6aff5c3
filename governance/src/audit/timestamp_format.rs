//! The audit log's timestamp format: RFC 3339 in UTC, with six decimals and `Z`. No other form is accepted, so each
//! instant has exactly one representation.

use crate::Timestamp;
use chrono::{Datelike, NaiveDate, Timelike};
use serde::de::{Error, Visitor};
use serde::{Deserializer, Serializer};
use std::fmt;

const EXPECTED_FORMAT: &str = t!(audit.time_expected);

/// Formats a timestamp, truncated to microseconds.
pub fn format_timestamp(at: &Timestamp) -> String {
    let date = at.date_naive();
    let time = at.time();
    let year = date.year();
    let month = date.month();
    let day = date.day();
    let hour = time.hour();
    let minute = time.minute();
    let second = time.second();
    let micros = time.nanosecond() / 1000;
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{micros:06}Z")
}

/// Parses a timestamp in exactly this format.
fn parse(text: &str) -> Option<Timestamp> {
    let bytes: &[u8; 27] = text.as_bytes().try_into().ok()?;
    let separators = [(4, b'-'), (7, b'-'), (10, b'T'), (13, b':'), (16, b':'), (19, b'.'), (26, b'Z')];
    if separators.iter().any(|(at, separator)| bytes.get(*at) != Some(separator)) {
        return None;
    }
    let number = |from: usize, to: usize| {
        let digits = bytes.get(from..to)?.iter();
        digits.copied().try_fold(0, |sum, digit| digit.is_ascii_digit().then(|| sum * 10 + u32::from(digit - b'0')))
    };
    let date = NaiveDate::from_ymd_opt(number(0, 4)?.try_into().ok()?, number(5, 7)?, number(8, 10)?)?;
    let time = date.and_hms_micro_opt(number(11, 13)?, number(14, 16)?, number(17, 19)?, number(20, 26)?)?;
    Some(time.and_utc())
}

pub fn serialize<S: Serializer>(at: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&format_timestamp(at))
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Timestamp, D::Error> {
    struct TimestampVisitor;
    impl Visitor<'_> for TimestampVisitor {
        type Value = Timestamp;
        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str(EXPECTED_FORMAT)
        }
        fn visit_str<E: Error>(self, text: &str) -> Result<Timestamp, E> {
            parse(text).ok_or_else(|| E::custom(t!(audit.time_invalid, expected = EXPECTED_FORMAT)))
        }
    }
    deserializer.deserialize_str(TimestampVisitor)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamp_round_trips_and_other_formats_are_rejected() {
        let at: Timestamp = "2026-01-07T12:00:00.000001Z".parse().unwrap();
        assert_eq!(format_timestamp(&at), "2026-01-07T12:00:00.000001Z");
        assert_eq!(parse(&format_timestamp(&at)), Some(at));
        for other in ["2026-01-07T12:00:00Z", "2026-01-07T12:00:00.0000010Z", "2026-01-07t12:00:00.000001z"] {
            assert_eq!(parse(other), None, "{other}");
        }
        assert_eq!(parse("2026-02-30T12:00:00.000000Z"), None);
        assert_eq!(parse("2026-01-07T12:00:60.000000Z"), None);
        assert_eq!(parse("2026-01-07T12:00:00.00000é"), None);
    }
}

//! Helpers for local days and for formatting durations.

use crate::Timestamp;
use crate::timing::zone::{Tz, offset_in_words};
use chrono::{NaiveDate, NaiveTime, Offset, TimeDelta, TimeZone};

/// Returns the first instant of a local day. If midnight occurs twice, returns the first one. If the clocks skip
/// midnight or the whole day, returns the next minute that exists.
pub fn start_of_day(day: NaiveDate, zone: Tz) -> Timestamp {
    let midnight = day.and_time(NaiveTime::MIN);
    let minutes = (0..2 * 24 * 60).map(|minute| midnight + TimeDelta::minutes(minute));
    let mut existing = minutes.filter_map(|minute| zone.from_local_datetime(&minute).earliest());
    existing.next().map_or_else(|| midnight.and_utc(), |start| start.to_utc())
}

/// Formats a date, such as "12 December 2026".
pub fn day_in_words(day: NaiveDate) -> String {
    day.format("%-d %B %Y").to_string()
}

/// Formats an instant with the offset that the zone has on that day, such as "Mon 4 Jan 2027, 08:00 UTC+1".
pub fn instant_in_words(at: Timestamp, zone: Tz) -> String {
    let local = at.with_timezone(&zone);
    format!("{} {}", local.format("%a %-d %b %Y, %H:%M"), offset_in_words(local.offset().fix().local_minus_utc()))
}

/// Only durations shorter than this are shown with seconds.
const SHOW_SECONDS_BELOW: TimeDelta = TimeDelta::minutes(10);

/// Formats an elapsed time: to the second below ten minutes ("4 minutes 12 seconds"), and like [`length_in_words`] from
/// ten minutes on.
pub fn duration_in_words(length: TimeDelta) -> String {
    if length >= SHOW_SECONDS_BELOW {
        return length_in_words(length);
    }
    let seconds = length.num_seconds().max(0);
    let units = [(seconds / 60, Unit::Minute), (seconds % 60, Unit::Second)];
    let words = format_units(&units);
    if words.is_empty() { t!(time.less_than_a_second).to_owned() } else { words }
}

/// Formats a duration, rounded up to the minute below a day and to the hour otherwise: "3 hours 20 minutes", "2 days".
pub fn length_in_words(length: TimeDelta) -> String {
    let minutes = (length.num_seconds().max(1) + 59) / 60;
    let units = if minutes < 24 * 60 {
        [(minutes / 60, Unit::Hour), (minutes % 60, Unit::Minute)]
    } else {
        let hours = (minutes + 59) / 60;
        [(hours / 24, Unit::Day), (hours % 24, Unit::Hour)]
    };
    format_units(&units)
}

/// Formats seconds in their two largest units, and omits the second if it's 0: "45 s", "1 min 5 s", "6 d 23 h".
pub fn short_duration(seconds: u64) -> String {
    let units = [
        (seconds / 86_400, t!(time.short_day)),
        (seconds / 3600 % 24, t!(time.short_hour)),
        (seconds / 60 % 60, t!(time.short_minute)),
        (seconds % 60, t!(time.short_second)),
    ];
    match units.array_windows().find(|[(count, _), _]| *count > 0) {
        Some([(count, unit), (0, _)]) => format!("{count} {unit}"),
        Some([(count, unit), (rest, smaller)]) => format!("{count} {unit} {rest} {smaller}"),
        None => format!("{seconds} {}", t!(time.short_second)),
    }
}

#[derive(Clone, Copy)]
enum Unit {
    Second,
    Minute,
    Hour,
    Day,
}

/// Joins the units whose count isn't zero, as in "3 hours 20 minutes".
fn format_units(units: &[(i64, Unit)]) -> String {
    let format_unit = |&(count, unit): &(i64, Unit)| match unit {
        Unit::Second => t!(time.seconds, count),
        Unit::Minute => t!(time.minutes, count),
        Unit::Hour => t!(time.hours, count),
        Unit::Day => t!(time.days, count),
    };
    units.iter().filter(|(number, _)| *number > 0).map(format_unit).collect::<Vec<_>>().join(" ")
}

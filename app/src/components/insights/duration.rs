//! Compact formatting of durations.

use governance::reporting::insights::Age;
use governance::timing::time::short_duration;

const MINUTE: u64 = 60;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;

/// Formats a duration with its two largest units: "2 d 4 h", "35 min". Shows seconds only below a minute.
pub fn format_short_duration(seconds: u64) -> String {
    // Round to the nearest minute, or to the nearest hour for a day or more.
    let seconds = match seconds {
        0..60 => seconds,
        60..86_400 => (seconds + 30) / 60 * 60,
        _ => (seconds + 1800) / 3600 * 3600,
    };
    short_duration(seconds)
}

/// Formats a duration in one rounded unit, short enough for a chart: "45 min", "30 h", "3 d".
pub(super) fn format_one_unit(seconds: u64) -> String {
    let unit = [DAY, HOUR].into_iter().find(|unit| seconds >= unit * 5 / 3).unwrap_or(if seconds < MINUTE {
        1
    } else {
        MINUTE
    });
    format_with_unit((seconds + unit / 2) / unit, unit)
}

fn format_with_unit(count: u64, unit: u64) -> String {
    match unit {
        DAY => t!(insights.days, count),
        HOUR => t!(insights.hours, count),
        MINUTE => t!(insights.minutes, count),
        _ => t!(insights.seconds, count),
    }
}

/// Formats an age bucket, such as "1 h to 4 h".
pub fn format_age_range(age: Age) -> String {
    match (age.min_seconds(), age.max_seconds()) {
        (0, Some(until)) => t!(insights.age_under, length = format_short_duration(until)),
        (from, Some(until)) => {
            t!(insights.age_between, from = format_short_duration(from), until = format_short_duration(until))
        }
        (from, None) => t!(insights.age_over, length = format_short_duration(from)),
    }
}

#[cfg(test)]
mod tests {
    use super::format_short_duration;

    #[test]
    fn duration_is_formatted_with_its_two_largest_units() {
        for (seconds, words) in [
            (0, "0 s"),
            (42, "42 s"),
            (60, "1 min"),
            (95, "2 min"),
            (3_599, "1 h"),
            (7_500, "2 h 5 min"),
            (86_399, "1 d"),
            (187_000, "2 d 4 h"),
            (90_000_000, "1041 d 16 h"),
        ] {
            assert_eq!(format_short_duration(seconds), words, "{seconds}");
        }
    }
}

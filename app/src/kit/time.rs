//! Formats timestamps for display.

use std::fmt::Display;

use chrono::{DateTime, Offset, SecondsFormat, TimeDelta, TimeZone, Utc};
use governance::timing::zone::offset_in_words;
use leptos::prelude::*;

/// Formats a time relative to `now` in its largest unit, such as "just now", "3 hours ago" or "in 2 days".
pub fn format_relative(at: DateTime<Utc>, now: DateTime<Utc>) -> String {
    let distance = now - at;
    let ahead = distance < TimeDelta::zero();
    // Round future times up to the minute, so that a 24-hour deadline that was just set reads "in 1 day".
    match format_largest_unit(if ahead { distance.abs() + TimeDelta::seconds(59) } else { distance }) {
        None => t!(time.just_now).to_owned(),
        Some(length) if ahead => t!(time.ahead, length),
        Some(length) => t!(time.ago, length),
    }
}

/// Formats the full date and time in the zone of `at`, such as "22 Nov 2026, 14:32 UTC".
pub fn format_absolute<Tz: TimeZone>(at: &DateTime<Tz>) -> String
where
    Tz::Offset: Display,
{
    format!("{} {}", at.format("%-d %b %Y, %H:%M"), format_offset(at))
}

/// Formats the offset of `at`, such as "UTC+1". Not all zones have an abbreviation, and some share one.
pub fn format_offset<Tz: TimeZone>(at: &DateTime<Tz>) -> String {
    offset_in_words(at.offset().fix().local_minus_utc())
}

/// Formats a duration in its largest unit. Returns `None` for less than a minute.
fn format_largest_unit(length: TimeDelta) -> Option<String> {
    match (length.num_minutes(), length.num_hours(), length.num_days()) {
        (0, _, _) => None,
        (count, 0, _) => Some(t!(time.minutes, count)),
        (_, count, 0) => Some(t!(time.hours, count)),
        (_, _, count @ ..60) => Some(t!(time.days, count)),
        (_, _, days @ ..730) => Some(t!(time.months, count = days / 30)),
        (_, _, days) => Some(t!(time.years, count = days / 365)),
    }
}

/// Shows a relative time, with the full date on hover and for screen readers.
#[component]
pub fn Time<Tz>(
    /// The timestamp. Its zone is used for display, so pass the viewer's: `at.with_timezone(&zone)`.
    at: DateTime<Tz>,
    /// The time at which the page is rendered.
    now: DateTime<Utc>,
    /// Shows only the time of day, for use under a date heading.
    #[prop(optional)]
    clock: bool,
    /// Includes seconds, for lists in which the order of events matters.
    #[prop(optional)]
    seconds: bool,
    /// Shows the full date instead of the relative time.
    #[prop(optional)]
    full: bool,
) -> impl IntoView
where
    Tz: TimeZone + 'static,
    Tz::Offset: Display,
{
    let instant = at.to_utc();
    let full_date = if seconds {
        format!("{} {}", at.format("%-d %b %Y, %H:%M:%S"), format_offset(&at))
    } else {
        format_absolute(&at)
    };
    let text = match (clock, full) {
        (true, _) => at.format(if seconds { "%H:%M:%S" } else { "%H:%M" }).to_string(),
        (_, true) => full_date.clone(),
        _ => format_relative(instant, now),
    };
    let hidden = (!full).then(|| view! { <span class="sr-only">{format!(" ({full_date})")}</span> });
    view! {
        <time datetime=instant.to_rfc3339_opts(SecondsFormat::Secs, true) title=full_date.clone()>{text}{hidden}</time>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> DateTime<Utc> {
        text.parse().unwrap()
    }

    #[test]
    fn relative_time_uses_its_largest_unit() {
        let now = at("2026-11-22T12:00:00Z");
        let cases = [
            ("2026-11-22T11:59:30Z", "just now"),
            ("2026-11-22T11:59:00Z", "1 minute ago"),
            ("2026-11-22T09:00:00Z", "3 hours ago"),
            ("2026-11-20T09:00:00Z", "2 days ago"),
            ("2026-08-20T09:00:00Z", "3 months ago"),
            ("2023-08-20T09:00:00Z", "3 years ago"),
            ("2026-11-22T12:45:00Z", "in 45 minutes"),
            ("2026-11-23T11:59:58Z", "in 1 day"),
            ("2026-11-29T12:00:00Z", "in 7 days"),
        ];
        for (time, expected) in cases {
            assert_eq!(format_relative(at(time), now), expected, "{time}");
        }
    }

    #[test]
    fn seconds_appear_in_both_text_and_tooltip() {
        let html = Owner::new().with(|| {
            let now = at("2026-11-02T12:00:00Z");
            view! { <Time at=at("2026-11-02T04:05:06Z") now clock=true seconds=true /> }.to_html()
        });
        for words in ["title=\"2 Nov 2026, 04:05:06 UTC\"", ">04:05:06<"] {
            assert!(html.contains(words), "{words}: {html}");
        }
    }

    #[test]
    fn absolute_time_includes_its_zone() {
        assert_eq!(format_absolute(&at("2026-11-02T04:05:06Z")), "2 Nov 2026, 04:05 UTC");
    }
}

//! Quiet hours, during which a member gets no email or Slack message.

use crate::Timestamp;
use crate::support::fields::FieldErrors;
use crate::timing::zone::Tz;
use chrono::{DurationRound, TimeDelta, Timelike};
use serde::{Deserialize, Serialize};

/// A daily range of full hours in a time zone. The range spans midnight if `from` is later than `to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuietHours {
    from: u8,
    to: u8,
    zone: Tz,
}

impl QuietHours {
    /// Creates quiet hours from `from` until `to` in `zone`.
    ///
    /// Fails if an hour is above 23, or if `from` equals `to`, because mail must go out at some time. Errors are
    /// reported for `<field>.from` and `<field>.to`.
    pub fn new(field: &str, from: u8, to: u8, zone: Tz) -> Result<Self, FieldErrors> {
        let mut errors = FieldErrors::default();
        for (part, hour) in [("from", from), ("to", to)] {
            if hour > 23 {
                errors.add(format!("{field}.{part}"), t!(notifications.quiet_hour_invalid));
            }
        }
        if errors.is_empty() && from == to {
            errors.add(format!("{field}.to"), t!(notifications.quiet_hours_equal, field));
        }
        errors.or(Self { from, to, zone })
    }

    /// Returns the hour at which the quiet hours start.
    pub const fn from(&self) -> u8 {
        self.from
    }

    /// Returns the hour at which the quiet hours end.
    pub const fn to(&self) -> u8 {
        self.to
    }

    pub const fn zone(&self) -> Tz {
        self.zone
    }

    /// Whether `at` falls within the quiet hours.
    pub fn contain(&self, at: Timestamp) -> bool {
        let hour = at.with_timezone(&self.zone).hour();
        let (from, to) = (u32::from(self.from), u32::from(self.to));
        if from < to { (from..to).contains(&hour) } else { hour >= from || hour < to }
    }

    /// Returns the end of the quiet period that contains `at`, or `None` if `at` isn't in one.
    ///
    /// If a clock change skips the end hour, the period ends at the first non-quiet minute after it. If the end hour
    /// occurs twice, the period ends at the first occurrence.
    pub fn until(&self, at: Timestamp) -> Option<Timestamp> {
        if !self.contain(at) {
            return None;
        }
        // Step minute by minute, because a local day has no fixed length.
        let minute = at.duration_trunc(TimeDelta::minutes(1)).unwrap_or(at);
        let mut minutes = (1..MAX_QUIET_MINUTES).map(|minutes| minute + TimeDelta::minutes(minutes));
        minutes.find(|minute| !self.contain(*minute))
    }
}

/// The search limit for a quiet period's end. Exceeds a day, because a clock change can skip the only non-quiet hour.
const MAX_QUIET_MINUTES: i64 = 3 * 24 * 60;

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn quiet_hours(from: u8, to: u8, zone: Tz) -> QuietHours {
        QuietHours::new("quietHours", from, to, zone).unwrap()
    }

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    #[test]
    fn until_returns_end_of_current_quiet_period() {
        let night = quiet_hours(20, 8, Tz::Europe__Berlin);
        for (now, until) in [
            ("2026-01-07T12:00:00Z", None),
            ("2026-01-07T18:59:59Z", None),
            ("2026-01-07T19:00:00Z", Some("2026-01-08T07:00:00Z")),
            ("2026-01-07T23:30:15Z", Some("2026-01-08T07:00:00Z")),
            ("2026-01-08T06:59:59Z", Some("2026-01-08T07:00:00Z")),
            ("2026-01-08T07:00:00Z", None),
        ] {
            assert_eq!(night.until(at(now)), until.map(at), "{now}");
        }
        let siesta = quiet_hours(13, 15, Tz::Asia__Kathmandu);
        assert_eq!(siesta.until(at("2026-01-07T07:15:00Z")), Some(at("2026-01-07T09:15:00Z")), "13:00, to 15:00");
        assert_eq!(siesta.until(at("2026-01-07T07:14:59Z")), None);
    }

    #[test]
    fn skipped_end_hour_ends_at_next_non_quiet_minute() {
        // On 29 March 2026, Berlin skips the hour from 2 to 3.
        let night = quiet_hours(22, 2, Tz::Europe__Berlin);
        assert_eq!(night.until(at("2026-03-29T00:30:00Z")), Some(at("2026-03-29T01:00:00Z")));
        // The only non-quiet hour is skipped, so the period ends on the next day.
        let all_but_one = quiet_hours(3, 2, Tz::Europe__Berlin);
        assert_eq!(all_but_one.until(at("2026-03-29T00:30:00Z")), Some(at("2026-03-30T00:00:00Z")));
    }

    #[test]
    fn repeated_end_hour_ends_at_first_occurrence() {
        // On 25 October 2026, the hour from 2 to 3 occurs twice in Berlin.
        let night = quiet_hours(22, 2, Tz::Europe__Berlin);
        assert_eq!(night.until(at("2026-10-24T23:30:00Z")), Some(at("2026-10-25T00:00:00Z")));
        assert_eq!(night.until(at("2026-10-25T01:10:00Z")), None, "the second time, too");
        let longer = quiet_hours(22, 3, Tz::Europe__Berlin);
        assert_eq!(
            longer.until(at("2026-10-25T00:30:00Z")),
            Some(at("2026-10-25T02:00:00Z")),
            "both of them are quiet"
        );
    }

    #[test]
    fn invalid_hours_are_rejected() {
        let errors_for = |from: u8, to: u8| QuietHours::new("quietHours", from, to, Tz::UTC).unwrap_err();
        assert_eq!(errors_for(24, 8).message_for("quietHours.from"), Some("must be a full hour from 0 to 23"));
        assert_eq!(errors_for(20, 99).message_for("quietHours.to"), Some("must be a full hour from 0 to 23"));
        assert_eq!(errors_for(8, 8).message_for("quietHours.to"), Some("must differ from quietHours.from"));
    }

    proptest! {
        #[test]
        fn quiet_period_ends_in_the_future_at_a_boundary(
            from in 0..24_u8, length in 1..24_u8, zone in prop::sample::select(Tz::all().collect::<Vec<_>>()), now in 1_577_836_800..1_893_456_000_i64,
        ) {
            let quiet = quiet_hours(from, (from + length) % 24, zone);
            let now = Timestamp::from_timestamp(now, 0).unwrap();
            match quiet.until(now) {
                None => prop_assert!(!quiet.contain(now)),
                Some(end) => {
                    prop_assert!(quiet.contain(now) && end > now && end - now <= TimeDelta::days(2));
                    prop_assert!(!quiet.contain(end) && quiet.contain(end - TimeDelta::seconds(1)));
                }
            }
        }
    }
}

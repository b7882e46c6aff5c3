//! Computes past timestamps for the demo, relative to the current time.

use chrono::{Datelike, Days, NaiveDate, NaiveTime, TimeDelta, TimeZone, Timelike, Weekday};
use governance::Timestamp;
use governance::timing::zone::Tz;

/// A calendar of working days in Istanbul, counted back from `now`.
#[derive(Clone, Copy, Debug)]
pub struct DemoCalendar {
    now: Timestamp,
}

impl DemoCalendar {
    pub fn new(now: Timestamp) -> Self {
        Self { now }
    }

    pub fn minutes_ago(self, minutes: i64) -> Timestamp {
        self.now - TimeDelta::minutes(minutes)
    }

    /// Returns a local time `days_ago` working days before today. Working hours are Monday to Friday, 9:00 to 18:00.
    pub fn workday(self, days_ago: u32, hour: u32, minute: u32) -> Timestamp {
        let mut day = self.now.with_timezone(&Tz::Europe__Istanbul).date_naive();
        let mut remaining = days_ago;
        while remaining > 0 {
            day = day - Days::new(1);
            remaining -= u32::from(is_workday(day));
        }
        let time = NaiveTime::from_hms_opt(hour, minute, 0).unwrap_or_default();
        // Istanbul has had no daylight saving time since 2016, so every local time is unambiguous.
        Tz::Europe__Istanbul
            .from_local_datetime(&day.and_time(time))
            .earliest()
            .map_or(self.now, |local| local.to_utc())
    }

    /// Returns a local time on the last working day of the previous month.
    pub fn last_month(self, hour: u32, minute: u32) -> Timestamp {
        let month = |at: Timestamp| at.with_timezone(&Tz::Europe__Istanbul).month();
        let mut days = (1..).map(|days_ago| self.workday(days_ago, hour, minute));
        days.find(|at| month(*at) != month(self.now)).unwrap_or(self.now)
    }

    /// Returns the end of a recent window of `minutes` that doesn't cross the start or end of working hours: either
    /// now, or `minutes` ago. The same policies apply to a request that is opened and claimed within that window.
    pub fn stable_window_end(self, minutes: i64) -> Timestamp {
        let before = self.minutes_ago(minutes);
        if is_in_working_hours(before) == is_in_working_hours(self.now) { self.now } else { before }
    }
}

fn is_workday(day: NaiveDate) -> bool {
    !matches!(day.weekday(), Weekday::Sat | Weekday::Sun)
}

fn is_in_working_hours(at: Timestamp) -> bool {
    let local = at.with_timezone(&Tz::Europe__Istanbul);
    is_workday(local.date_naive()) && (9..18).contains(&local.hour())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calendar_at(at: &str) -> DemoCalendar {
        DemoCalendar::new(at.parse().unwrap())
    }

    #[test]
    fn the_working_day_before_a_monday_is_friday() {
        // 2026-11-23 is a Monday.
        let friday: Timestamp = "2026-11-20T06:30:00Z".parse().unwrap();
        assert_eq!(calendar_at("2026-11-23T10:00:00Z").workday(1, 9, 30), friday);
        assert_eq!(calendar_at("2026-11-22T10:00:00Z").workday(1, 9, 30), friday);
    }

    #[test]
    fn last_month_returns_its_last_working_day() {
        // The last day of November 2026 is a Monday, and the last day of October is a Saturday.
        for (now, at) in [
            ("2026-12-01T05:00:00Z", "2026-11-30T11:20:00Z"),
            ("2026-12-31T20:00:00Z", "2026-11-30T11:20:00Z"),
            ("2026-11-01T10:00:00Z", "2026-10-30T11:20:00Z"),
        ] {
            assert_eq!(calendar_at(now).last_month(14, 20), at.parse::<Timestamp>().unwrap(), "{now}");
        }
    }

    #[test]
    fn stable_window_avoids_the_end_of_working_hours() {
        let evening: Timestamp = "2026-11-20T15:10:00Z".parse().unwrap();
        assert_eq!(DemoCalendar::new(evening).stable_window_end(20), evening - TimeDelta::minutes(20));
        let noon: Timestamp = "2026-11-20T09:10:00Z".parse().unwrap();
        assert_eq!(DemoCalendar::new(noon).stable_window_end(20), noon);
    }
}

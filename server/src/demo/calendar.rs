//! Computes past timestamps for the demo, relative to the current time.

use chrono::{Datelike, Days, NaiveDate, NaiveTime, TimeDelta, TimeZone, Timelike, Weekday};
use governance::Timestamp;
use governance::zone::Tz;

/// A calendar of working days in Istanbul, counted back from `now`.
#[derive(Clone, Copy, Debug)]
pub struct Calendar {
    now: Timestamp,
}

impl Calendar {
    pub fn of(now: Timestamp) -> Self {
        Self { now }
    }

    pub fn ago(self, minutes: i64) -> Timestamp {
        self.now - TimeDelta::minutes(minutes)
    }

    /// Returns a local time `days_ago` working days before today. Working hours are Monday to Friday, 9:00 to 18:00.
    pub fn workday(self, before: u32, hour: u32, minute: u32) -> Timestamp {
        let mut day = self.now.with_timezone(&Tz::Europe__Istanbul).date_naive();
        let mut left = before;
        while left > 0 {
            day = day - Days::new(1);
            left -= u32::from(works(day));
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
        let mut days = (1..).map(|before| self.workday(before, hour, minute));
        days.find(|at| month(*at) != month(self.now)).unwrap_or(self.now)
    }

    /// Returns the end of a recent window of `minutes` that doesn't cross the start or end of working hours: either
    /// now, or `minutes` ago. The same policies apply to a request that is opened and claimed within that window.
    pub fn settled(self, minutes: i64) -> Timestamp {
        let before = self.ago(minutes);
        if working(before) == working(self.now) { self.now } else { before }
    }
}

fn works(day: NaiveDate) -> bool {
    !matches!(day.weekday(), Weekday::Sat | Weekday::Sun)
}

fn working(at: Timestamp) -> bool {
    let local = at.with_timezone(&Tz::Europe__Istanbul);
    works(local.date_naive()) && (9..18).contains(&local.hour())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seen(at: &str) -> Calendar {
        Calendar::of(at.parse().unwrap())
    }

    #[test]
    fn the_working_day_before_a_monday_is_friday() {
        // 2026-11-23 is a Monday.
        let friday: Timestamp = "2026-11-20T06:30:00Z".parse().unwrap();
        assert_eq!(seen("2026-11-23T10:00:00Z").workday(1, 9, 30), friday);
        assert_eq!(seen("2026-11-22T10:00:00Z").workday(1, 9, 30), friday);
    }

    #[test]
    fn last_month_ends_on_a_working_day() {
        // The last day of November 2026 is a Monday, and the last day of October is a Saturday.
        for (now, at) in [
            ("2026-12-01T05:00:00Z", "2026-11-30T11:20:00Z"),
            ("2026-12-31T20:00:00Z", "2026-11-30T11:20:00Z"),
            ("2026-11-01T10:00:00Z", "2026-10-30T11:20:00Z"),
        ] {
            assert_eq!(seen(now).last_month(14, 20), at.parse::<Timestamp>().unwrap(), "{now}");
        }
    }

    #[test]
    fn a_settled_moment_has_no_end_of_work_shortly_before_it() {
        let evening: Timestamp = "2026-11-20T15:10:00Z".parse().unwrap();
        assert_eq!(Calendar::of(evening).settled(20), evening - TimeDelta::minutes(20));
        let noon: Timestamp = "2026-11-20T09:10:00Z".parse().unwrap();
        assert_eq!(Calendar::of(noon).settled(20), noon);
    }
}

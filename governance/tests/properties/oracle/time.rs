//! Reference implementation of time and environment conditions (docs/reference/rules.md, section 4).

use chrono::{LocalResult, NaiveDate, NaiveDateTime, TimeDelta, TimeZone, Timelike};
use governance::Timestamp;
use governance::policy::{Conditions, Hours, TimeMatch, Weekday};
use governance::timing::zone::Tz;

/// Returns whether the conditions hold, ignoring labels.
pub fn conditions_hold(conditions: &Conditions, at: Timestamp, environment: Option<&str>, zone: Tz) -> bool {
    let environment_holds = conditions.environments.is_empty()
        || environment
            .is_some_and(|name| conditions.environments.iter().any(|wanted| wanted.eq_ignore_ascii_case(name)));
    let local = local_time(at, zone);
    let day = conditions.weekdays.iter().any(|wanted| *wanted == weekday(local));
    let hour = conditions.hours.is_some_and(|hours| contains_hour(hours, local.hour()));
    let time_holds = match (conditions.weekdays.is_empty(), conditions.hours, conditions.time_match) {
        (true, None, _) => true,
        (false, None, _) => day,
        (true, Some(_), _) => hour,
        (false, Some(_), TimeMatch::All) => day && hour,
        (false, Some(_), TimeMatch::Any) => day || hour,
    };
    environment_holds && time_holds
}

/// Finds the local time by testing which nearby local time maps back to `at`. Uses `chrono_tz` as an independent
/// source, whose data agrees with ours for the zones in these tests.
fn local_time(at: Timestamp, zone: Tz) -> NaiveDateTime {
    let zone: chrono_tz::Tz = zone.name().parse().unwrap();
    let candidates = (-15 * 4..=15 * 4).map(|quarters| at.naive_utc() + TimeDelta::minutes(15 * quarters));
    let found: Vec<NaiveDateTime> = candidates
        .filter(|local| match zone.from_local_datetime(local) {
            LocalResult::None => false,
            LocalResult::Single(instant) => instant == at,
            LocalResult::Ambiguous(first, second) => first == at || second == at,
        })
        .collect();
    assert_eq!(found.len(), 1, "an instant has one local time");
    found[0]
}

/// Computes the weekday by counting days from a known Monday.
fn weekday(local: NaiveDateTime) -> Weekday {
    let monday = NaiveDate::from_ymd_opt(2024, 1, 1).unwrap();
    let day = (local.date() - monday).num_days().rem_euclid(7);
    Weekday::ALL[usize::try_from(day).unwrap()]
}

/// Returns whether `hour` is in the range, by stepping around the clock from its start to its end.
fn contains_hour(hours: Hours, hour: u32) -> bool {
    let mut clock = u32::from(hours.start());
    loop {
        if clock == hour {
            return true;
        }
        clock = (clock + 1) % 24;
        if clock == u32::from(hours.end()) % 24 {
            return false;
        }
    }
}

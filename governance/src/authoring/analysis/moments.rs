//! The times that policies can distinguish: each combination of local weekday and hour, across all relevant time zones,
//! that occurs within a year.

use crate::Timestamp;
use crate::timing::zone::Tz;
use chrono::{Datelike, Offset, TimeDelta, TimeZone, Timelike};
use std::collections::BTreeSet;

/// The length of the analyzed period. A year includes every known clock change.
const HORIZON_DAYS: i64 = 366;
/// UTC offsets are multiples of this step.
const STEP_MINUTES: i64 = 15;

/// Returns the first instant of each combination of local weekdays and hours in `zones`. Searches 366 days from the
/// next full hour after `now`, in steps of 15 minutes. Returns only `now` if `zones` is empty.
///
/// A day is scanned only if its weekday and UTC offsets form a new combination, or if a clock changes. That takes about
/// 800 offset lookups per zone. Assumes that a zone changes its clocks at most once in 24 hours.
pub(super) fn distinct_moments(zones: &[Tz], now: Timestamp) -> Vec<Timestamp> {
    if zones.is_empty() {
        return vec![now];
    }
    let start = next_hour(now);
    let (mut days, mut vectors, mut found) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
    for day in 0..HORIZON_DAYS {
        let from = start + TimeDelta::days(day);
        let offsets = utc_offsets(zones, from);
        let steady = offsets == self::utc_offsets(zones, from + TimeDelta::days(1));
        if steady && !days.insert((day % 7, offsets)) {
            continue;
        }
        for step in 0..24 * 60 / STEP_MINUTES {
            let at = from + TimeDelta::minutes(step * STEP_MINUTES);
            if vectors.insert(local_weekdays_and_hours(zones, at)) {
                found.push(at);
            }
        }
    }
    found
}

fn next_hour(now: Timestamp) -> Timestamp {
    let past = TimeDelta::minutes(now.minute().into())
        + TimeDelta::seconds(now.second().into())
        + TimeDelta::nanoseconds(now.nanosecond().into());
    now - past + TimeDelta::hours(1)
}

fn utc_offsets(zones: &[Tz], at: Timestamp) -> Vec<i32> {
    zones.iter().map(|zone| zone.offset_from_utc_datetime(&at.naive_utc()).fix().local_minus_utc()).collect()
}

fn local_weekdays_and_hours(zones: &[Tz], at: Timestamp) -> Vec<(u32, u32)> {
    let local = zones.iter().map(|zone| at.with_timezone(zone));
    local.map(|local| (local.weekday().num_days_from_monday(), local.hour())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_moments(zones: &[Tz]) -> usize {
        distinct_moments(zones, "2026-01-07T12:34:56Z".parse().unwrap()).len()
    }

    #[test]
    fn one_zone_has_168_moments_even_with_clock_changes() {
        assert_eq!(count_moments(&[Tz::Europe__Istanbul]), 168);
        assert_eq!(count_moments(&[Tz::Australia__Lord_Howe]), 168);
    }

    #[test]
    fn zones_with_changing_or_half_hour_offsets_have_more_moments() {
        // Istanbul stays at UTC+3. New York is 8 hours behind it in winter and 7 in summer.
        assert_eq!(count_moments(&[Tz::Europe__Istanbul, Tz::America__New_York]), 2 * 168);
        // With a half-hour offset, each hour of one zone overlaps two hours of the other.
        assert_eq!(count_moments(&[Tz::UTC, Tz::Asia__Kolkata]), 2 * 168);
    }

    #[test]
    fn no_zones_yield_a_single_moment() {
        assert_eq!(count_moments(&[]), 1);
    }
}

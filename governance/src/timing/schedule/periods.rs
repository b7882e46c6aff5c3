//! The periods in which schedules are closed, as instants.

use super::{Schedule, WindowKind};
use crate::Timestamp;
use crate::timing::zone::Tz;
use chrono::{DateTime, NaiveDateTime, Offset, TimeDelta, TimeZone};
use std::ops::Range;

/// A span of time that includes its start and excludes its end.
pub type Period = Range<Timestamp>;

/// The search for an opening ends here, which bounds its time. A schedule that stays closed for so long "never opens".
pub const HORIZON: TimeDelta = TimeDelta::days(2 * 366);

/// Most schedules are open now or soon, so the search looks at short ranges first.
const SEARCH_RANGES: [TimeDelta; 4] = [TimeDelta::seconds(1), TimeDelta::days(8), TimeDelta::days(64), HORIZON];

impl Schedule {
    pub fn is_closed(&self, at: Timestamp) -> bool {
        self.closed_periods(at..at + TimeDelta::seconds(1)).first().is_some_and(|period| period.start == at)
    }

    /// Returns the periods within `range` in which the schedule is closed, in order and joined where they touch.
    pub fn closed_periods(&self, range: Period) -> Vec<Period> {
        let mut periods = Vec::new();
        for (part, offset) in split_at_clock_changes(self.timezone, range) {
            let closed = self.closed_local(part.start.naive_utc() + offset..part.end.naive_utc() + offset);
            let to_instant = |local: NaiveDateTime| (local - offset).and_utc();
            periods.extend(closed.into_iter().map(|local| to_instant(local.start)..to_instant(local.end)));
        }
        join(periods)
    }

    fn closed_local(&self, range: Range<NaiveDateTime>) -> Vec<Range<NaiveDateTime>> {
        let active = |kind: WindowKind| {
            let windows = self.windows.iter().filter(|window| window.kind == kind);
            let all = windows.flat_map(|window| window.occurrences(range.clone()));
            join(all.map(|found| found.start.max(range.start)..found.end.min(range.end)).collect())
        };
        let mut closed = active(WindowKind::Deny);
        if self.windows.iter().any(|window| window.kind == WindowKind::Allow) {
            closed.extend(gaps(&active(WindowKind::Allow), range.clone()));
        }
        closed
    }

    /// Whether this schedule is closed at some time in the [`HORIZON`] after `now` at which `other` is open.
    pub fn closes_more_than(&self, other: &Self, now: Timestamp) -> bool {
        self.closes_more_than_all(&[other], now)
    }

    pub(crate) fn closes_more_than_all(&self, others: &[&Self], now: Timestamp) -> bool {
        SEARCH_RANGES.into_iter().any(|length| !self.periods_closed_only_here(others, now..now + length).is_empty())
    }

    /// Returns the periods within `range` in which this schedule is closed, and all `others` are open.
    pub(crate) fn periods_closed_only_here(&self, others: &[&Self], range: Period) -> Vec<Period> {
        let mut left_out = gaps(&self.closed_periods(range.clone()), range.clone());
        left_out.extend(others.iter().flat_map(|other| other.closed_periods(range.clone())));
        gaps(&join(left_out), range)
    }

    /// Returns the time from which the schedule stays open, if there is one. With an allow window, there is none.
    pub(crate) fn last_end(&self) -> Option<Timestamp> {
        self.windows.iter().try_fold(Timestamp::MIN_UTC, |latest, window| {
            let end = window.last_end().filter(|_| window.kind == WindowKind::Deny)?;
            // A clock change can skip the local time.
            let to_instant = |local| self.timezone.from_local_datetime(&local).latest();
            Some(latest.max(to_instant(end).or_else(|| to_instant(end + TimeDelta::hours(1)))?.to_utc()))
        })
    }

    pub(crate) fn can_block(&self, now: Timestamp) -> bool {
        self.last_end().is_none_or(|end| now < end)
    }
}

/// Returns the first instant from `from` on at which all schedules are open, or `None` if there is none within the
/// [`HORIZON`].
pub fn next_opening(schedules: &[&Schedule], from: Timestamp) -> Option<Timestamp> {
    SEARCH_RANGES.into_iter().find_map(|length| {
        let range = from..from + length;
        let closed = join(schedules.iter().flat_map(|schedule| schedule.closed_periods(range.clone())).collect());
        gaps(&closed, range).first().map(|open| open.start)
    })
}

/// Sorts ranges, and joins those that touch or overlap.
fn join<T: Copy + Ord>(mut ranges: Vec<Range<T>>) -> Vec<Range<T>> {
    ranges.sort_unstable_by_key(|range| range.start);
    ranges.dedup_by(|next, last| {
        let touches = next.start <= last.end;
        if touches {
            last.end = last.end.max(next.end);
        }
        touches
    });
    ranges
}

/// Returns the parts of `whole` outside the `joined` ranges.
fn gaps<T: Copy + Ord>(joined: &[Range<T>], whole: Range<T>) -> Vec<Range<T>> {
    let starts = [whole.start].into_iter().chain(joined.iter().map(|range| range.end));
    let ends = joined.iter().map(|range| range.start).chain([whole.end]);
    starts.zip(ends).filter(|(start, end)| start < end).map(|(start, end)| start..end).collect()
}

/// Splits a period into parts with one UTC offset each. No zone changes its offset twice a day.
pub(crate) fn split_at_clock_changes(zone: Tz, range: Period) -> Vec<(Period, TimeDelta)> {
    let offset = |at: Timestamp| {
        TimeDelta::seconds(zone.offset_from_utc_datetime(&at.naive_utc()).fix().local_minus_utc().into())
    };
    let (mut parts, mut start, mut day) = (Vec::new(), range.start, range.start);
    while day < range.end {
        let next = range.end.min(day + TimeDelta::days(1));
        if offset(next) != offset(day) {
            let change = first_second(day..next, |at| offset(at) != offset(day));
            parts.push((start..change, offset(start)));
            start = change;
        }
        day = next;
    }
    parts.extend((start < range.end).then(|| (start..range.end, offset(start))));
    parts
}

/// Finds the first second for which `has_changed` holds, by binary search. It must hold at the period's end.
pub(crate) fn first_second(period: Period, has_changed: impl Fn(Timestamp) -> bool) -> Timestamp {
    let instant = |second: i64| DateTime::from_timestamp(second, 0).unwrap_or(period.end);
    let (mut low, mut high) = (period.start.timestamp(), period.end.timestamp());
    while high - low > 1 {
        let middle = low.midpoint(high);
        if has_changed(instant(middle)) { high = middle } else { low = middle }
    }
    instant(high)
}

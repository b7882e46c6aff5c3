//! Computes the periods in the coming days in which a policy applies, including across clock changes.
//!
//! The periods come from evaluating [`Conditions::covers`] itself. Its result can change only at a full local hour, or
//! when the zone's offset changes (by any amount, at any minute). It's evaluated at just those instants, about 24 per
//! day.

use super::clocks::{Clocks, find_transition};
use super::{Conditions, Weekday};
use crate::Timestamp;
use crate::timing::time::short_duration;
use crate::timing::zone::{Tz, offset_in_words};
use chrono::{Datelike, Days, TimeDelta, Timelike};
use serde::{Deserialize, Serialize};

/// Month names. Using chrono's formatting instead would make the wasm larger.
const MONTHS: [&str; 12] = [
    t!(policy.january),
    t!(policy.february),
    t!(policy.march),
    t!(policy.april),
    t!(policy.may),
    t!(policy.june),
    t!(policy.july),
    t!(policy.august),
    t!(policy.september),
    t!(policy.october),
    t!(policy.november),
    t!(policy.december),
];

/// An instant with its local time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalTime {
    pub at: Timestamp,
    /// The offset from UTC, in seconds.
    pub offset: i32,
}

/// A period from `from` (inclusive) to `to` (exclusive).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    pub from: LocalTime,
    pub to: LocalTime,
    /// Whether the period was already under way at the start of the queried range.
    pub began_before: bool,
    /// Whether the period continues past the end of the queried range.
    pub goes_on: bool,
}

/// A change of a zone's UTC offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockChange {
    pub at: Timestamp,
    /// The offset before the change. Both offsets are in seconds.
    pub before: i32,
    pub after: i32,
}

/// Returns the ordered, disjoint spans in which the time conditions match. The range starts at `from` and covers `days`
/// local days, so 7 means today and the next six. A policy that always applies yields one span.
pub fn next_days(
    conditions: &Conditions,
    from: Timestamp,
    days: u32,
    organization_zone: Tz,
    clocks: &impl Clocks,
) -> Vec<Span> {
    let zone = conditions.zone(organization_zone);
    let hold = |time: LocalTime| {
        let (day, hour) = time.day_and_hour();
        conditions.covers(day, hour)
    };
    let mut spans: Vec<Span> = Vec::new();
    let mut inside = false;
    let mut at = from;
    let until = range_end(from, days, zone, clocks);
    while at < until {
        let now = LocalTime::new(at, zone, clocks);
        let holds = hold(now);
        match spans.last_mut() {
            Some(span) if inside && !holds => span.to = now,
            _ if holds && !inside => spans.push(Span { from: now, to: now, began_before: at == from, goes_on: false }),
            _ => {}
        }
        inside = holds;
        at = next_boundary(at, zone, clocks);
    }
    if let Some(span) = spans.last_mut().filter(|_| inside) {
        span.to = LocalTime::new(until, zone, clocks);
        span.goes_on = hold(span.to);
    }
    spans
}

/// Returns the clock changes in the same range that [`next_days`] covers.
pub fn clock_changes(zone: Tz, from: Timestamp, days: u32, clocks: &impl Clocks) -> Vec<ClockChange> {
    let until = range_end(from, days, zone, clocks);
    let mut changes = Vec::new();
    let mut at = from;
    while at < until {
        let next = next_boundary(at, zone, clocks);
        let (before, after) = (clocks.offset(zone, at), clocks.offset(zone, next));
        if before != after {
            changes.push(ClockChange { at: next, before, after });
        }
        at = next;
    }
    changes
}

/// Returns the first instant of the local day that is `days` after `from`. If a clock change skips midnight, the day
/// starts later.
fn range_end(from: Timestamp, days: u32, zone: Tz, clocks: &impl Clocks) -> Timestamp {
    let date = |at| LocalTime::new(at, zone, clocks).local().date();
    let today = date(from);
    let Some(after) = today.checked_add_days(Days::new(days.into())) else { return from };
    let mut at = from;
    while date(at) < after {
        at = next_boundary(at, zone, clocks);
    }
    at
}

/// Returns the next instant at which a new local hour starts or the offset changes.
fn next_boundary(at: Timestamp, zone: Tz, clocks: &impl Clocks) -> Timestamp {
    let local = LocalTime::new(at, zone, clocks).local();
    let into = TimeDelta::seconds(i64::from(local.minute() * 60 + local.second()))
        + TimeDelta::nanoseconds(local.nanosecond().into());
    let full_hour = at - into + TimeDelta::hours(1);
    if clocks.offset(zone, full_hour) == clocks.offset(zone, at) {
        full_hour
    } else {
        find_transition(clocks, zone, at, full_hour)
    }
}

impl LocalTime {
    pub fn new(at: Timestamp, zone: Tz, clocks: &impl Clocks) -> Self {
        Self { at, offset: clocks.offset(zone, at) }
    }

    pub fn day_and_hour(self) -> (Weekday, u8) {
        let local = self.local();
        // An hour of the day always fits in a `u8`.
        (Weekday::from(local.weekday()), u8::try_from(local.hour()).unwrap_or_default())
    }

    /// Formats the time of day: "18:00".
    pub fn clock(self) -> String {
        let local = self.local();
        format!("{:02}:{:02}", local.hour(), local.minute())
    }

    /// Formats the date: "Sun 8 Mar".
    pub fn day(self) -> String {
        let local = self.local();
        let weekday = Weekday::from(local.weekday()).short_title();
        format!("{weekday} {} {}", local.day(), MONTHS[local.month0() as usize])
    }

    /// Formats the UTC offset: "UTC+10:30".
    pub fn utc(self) -> String {
        offset_in_words(self.offset)
    }

    fn local(self) -> chrono::NaiveDateTime {
        self.at.naive_utc() + TimeDelta::seconds(self.offset.into())
    }

    /// Formats the date and time as the end of a span. Midnight becomes 24:00 of the previous day.
    fn format_as_end(self) -> (String, String) {
        if self.local().time() == chrono::NaiveTime::MIN {
            let last = Self { at: self.at - TimeDelta::seconds(1), ..self };
            (last.day(), "24:00".to_owned())
        } else {
            (self.day(), self.clock())
        }
    }
}

impl Span {
    /// Formats the span in local time: "Fri 6 Mar 18:00 to Mon 9 Mar 09:00". If the clock changes within the span, each
    /// end shows its offset: "Sun 8 Mar 00:00 (UTC-5) to 09:00 (UTC-4)".
    pub fn describe(&self) -> String {
        let with = |time: LocalTime| {
            if self.from.offset == self.to.offset { String::new() } else { format!(" ({})", time.utc()) }
        };
        let (last_day, end) = self.to.format_as_end();
        let day = if last_day == self.from.day() { String::new() } else { format!("{last_day} ") };
        let from = if self.began_before {
            t!(policy.span_now, offset = with(self.from))
        } else {
            format!("{} {}{}", self.from.day(), self.from.clock(), with(self.from))
        };
        // A span that has already begun starts with "Now" instead of a date, so its end must show the date.
        let day = if self.began_before && day.is_empty() { format!("{last_day} ") } else { day };
        let on = if self.goes_on { t!(policy.span_beyond) } else { "" };
        t!(policy.span, from, day, end, offset = with(self.to), beyond = on)
    }

    /// Formats the span's length: "9 h", "1 h 30 min".
    pub fn format_duration(&self) -> String {
        short_duration((self.to.at - self.from.at).num_minutes().unsigned_abs() * 60)
    }
}

impl ClockChange {
    /// Describes the change: "On Sun 8 Mar at 02:00 clocks go forward to 03:00 (UTC-5 to UTC-4)."
    pub fn describe(&self) -> String {
        let (before, after) =
            (LocalTime { at: self.at, offset: self.before }, LocalTime { at: self.at, offset: self.after });
        let (from, to) = (offset_in_words(self.before), offset_in_words(self.after));
        let (day, time, new_time) = (before.day(), before.clock(), after.clock());
        if self.before < self.after {
            t!(policy.clocks_go_forward, day, time, new_time, from, to)
        } else {
            t!(policy.clocks_go_back, day, time, new_time, from, to)
        }
    }
}

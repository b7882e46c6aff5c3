//! One window of a schedule, in local time.

use super::Repeat;
use crate::support::fields::{FieldErrors, required_line};
use crate::timing::time::day_in_words;
use crate::timing::written::{YEARS, parse_day, parse_local};
use crate::timing::zone::Tz;
use chrono::{Datelike, NaiveDate, NaiveDateTime, TimeDelta};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

const MAX_EXCEPTIONS: usize = 200;

/// The longest window that repeats. It limits how far back the search for an active window goes.
const MAX_REPEATED_LENGTH: TimeDelta = TimeDelta::days(366);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum WindowKind {
    /// The schedule is closed during the window.
    Deny,
    /// The schedule is closed outside all its windows of this kind.
    Allow,
}

/// A window of a schedule. Times are local to the schedule's time zone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct WindowBody {
    /// An optional label, such as `Black Friday`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    pub kind: WindowKind,
    /// The start of the first window, such as `2027-01-01T16:00`. It's inside the window.
    pub start: String,
    /// The end of the first window. It's outside the window.
    pub end: String,
    /// An RRULE with `FREQ` from `DAILY` to `YEARLY`, `INTERVAL`, `BYDAY`, `BYMONTHDAY`, `BYMONTH`, `COUNT` or `UNTIL`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<String>,
    /// The days on which a repeated window doesn't start, such as `2027-12-24`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<String>,
}

/// A validated window.
///
/// INVARIANT: `start` is before `end`, and `repeat` selects the day of `start`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "WindowBody", into = "WindowBody")]
pub struct Window {
    pub(super) name: String,
    pub(super) kind: WindowKind,
    pub(super) start: NaiveDateTime,
    pub(super) end: NaiveDateTime,
    pub(super) repeat: Option<Repeat>,
    pub(super) except: BTreeSet<NaiveDate>,
    /// The last day on which the window can start. `None` if it repeats without an end.
    pub(super) last_day: Option<NaiveDate>,
}

pub fn format_local(time: NaiveDateTime) -> String {
    time.format("%Y-%m-%dT%H:%M").to_string()
}

impl WindowBody {
    /// Validates the window for a schedule in `zone`.
    pub fn check(&self, zone: Tz) -> Result<Window, FieldErrors> {
        let mut errors = FieldErrors::default();
        let has_name = !self.name.trim().is_empty();
        let name = if has_name { required_line(&mut errors, "name", &self.name, 120) } else { String::new() };
        let [start, end] = [("start", &self.start), ("end", &self.end)]
            .map(|(field, text)| parse_local(text).ok_or_else(|| errors.add(field, t!(schedules.time_invalid))).ok());
        let rule = self.repeat.as_deref().filter(|rule| !rule.trim().is_empty());
        let repeat = rule.and_then(|rule| Repeat::parse(rule, zone).map_err(|why| errors.add("repeat", why)).ok());
        let except = self.check_exceptions(rule.is_some(), &mut errors);
        let (Some(start), Some(end)) = (start, end) else { return Err(errors) };
        if end <= start {
            errors.add("end", t!(schedules.end_before_start));
        } else if repeat.is_some() && end - start > MAX_REPEATED_LENGTH {
            errors.add("end", t!(schedules.repeated_too_long));
        }
        let last_day = match &repeat {
            None => Some(start.date()),
            // Calendars disagree about whether such a start counts, so it's refused.
            Some(repeat) if !repeat.selects(start.date(), start.date()) => {
                match repeat.first_day(start.date()) {
                    Some(day) => errors.add("start", t!(schedules.start_not_in_rule, day = day_in_words(day))),
                    None => errors.add("repeat", t!(schedules.rule_selects_nothing)),
                }
                None
            }
            Some(repeat) => repeat.last_day(start).map_err(|why| errors.add("repeat", why)).ok().flatten(),
        };
        let is_skipped = |day: &&NaiveDate| repeat.as_ref().is_some_and(|repeat| !repeat.selects(start.date(), **day));
        if let Some(day) = except.iter().find(is_skipped) {
            errors.add("except", t!(schedules.exception_not_a_start, day = day_in_words(*day)));
        }
        errors.or(Window { name, kind: self.kind, start, end, repeat, except, last_day })
    }

    fn check_exceptions(&self, repeats: bool, errors: &mut FieldErrors) -> BTreeSet<NaiveDate> {
        let parse = |text: &String| parse_day(text).filter(|day| YEARS.contains(&day.year()));
        let days: Option<BTreeSet<NaiveDate>> = self.except.iter().map(parse).collect();
        if self.except.len() > MAX_EXCEPTIONS {
            errors.add("except", t!(schedules.too_many_exceptions, most = MAX_EXCEPTIONS));
        } else if !self.except.is_empty() && !repeats {
            errors.add("except", t!(schedules.exceptions_without_repeat));
        } else if days.is_none() {
            errors.add("except", t!(fields.not_a_day));
        }
        days.unwrap_or_default()
    }
}

impl TryFrom<WindowBody> for Window {
    type Error = String;

    fn try_from(body: WindowBody) -> Result<Self, String> {
        // A stored rule has no time in UTC, so the zone makes no difference.
        body.check(Tz::UTC).map_err(|errors| format!("invalid window: {errors:?}"))
    }
}

impl From<Window> for WindowBody {
    fn from(window: Window) -> Self {
        Self {
            name: window.name,
            kind: window.kind,
            start: format_local(window.start),
            end: format_local(window.end),
            repeat: window.repeat.as_ref().map(Repeat::to_string),
            except: window.except.iter().map(NaiveDate::to_string).collect(),
        }
    }
}

impl Window {
    /// Returns the window's occurrences that overlap a range of local time, in order. Takes one step for each day of
    /// the range and of the window's length.
    pub fn occurrences(&self, range: Range<NaiveDateTime>) -> impl Iterator<Item = Range<NaiveDateTime>> {
        let (first, length) = (self.start.date(), self.end - self.start);
        let earliest = range.start.checked_sub_signed(length).map_or(first, |time| time.date().max(first));
        let latest = self.last_day.map_or(range.end.date(), |last| last.min(range.end.date()));
        let starts_on = move |day: &NaiveDate| {
            self.repeat.as_ref().is_none_or(|repeat| repeat.selects(first, *day)) && !self.except.contains(day)
        };
        (earliest.iter_days().take_while(move |day| *day <= latest).filter(starts_on))
            .map(move |day| day.and_time(self.start.time())..day.and_time(self.start.time()) + length)
            .filter(move |found| found.start < range.end && range.start < found.end)
    }

    pub(crate) fn without_name(&self) -> Self {
        Self { name: String::new(), ..self.clone() }
    }

    /// Whether the last occurrence has ended by the local time `now`.
    pub fn is_over(&self, now: NaiveDateTime) -> bool {
        self.last_end().is_some_and(|end| end <= now)
    }

    /// Returns the local end of the last occurrence, or `None` if the window repeats without end.
    pub(crate) fn last_end(&self) -> Option<NaiveDateTime> {
        Some(self.last_day?.and_time(self.start.time()) + (self.end - self.start))
    }
}

//! Describes schedules and their windows in words.

use super::repeat::{DayRule, Frequency};
use super::{HORIZON, Repeat, Schedule, Window, WindowKind, next_opening};
use crate::Timestamp;
use crate::organization::action::{Action, Actions};
use crate::support::list::join_with_conjunction;
use crate::timing::time::{day_in_words, length_in_words};
use chrono::{Datelike, Month, NaiveDate, NaiveTime, TimeDelta};
use std::collections::BTreeSet;

const WEEKDAYS: [&str; 7] = [
    t!(policy.monday),
    t!(policy.tuesday),
    t!(policy.wednesday),
    t!(policy.thursday),
    t!(policy.friday),
    t!(policy.saturday),
    t!(policy.sunday),
];

impl Schedule {
    /// Names the actions that wait: "What a freeze blocks, except Scale".
    pub fn describe_actions(&self, known: &Actions) -> String {
        let names = |actions: &BTreeSet<Action>| join(actions.iter().map(|action| known.name(*action).into_owned()));
        match (self.actions.is_empty(), self.except_actions.is_empty()) {
            (false, _) => names(&self.actions),
            (true, true) => t!(schedules.default_actions).to_owned(),
            (true, false) => t!(schedules.default_actions_except, actions = names(&self.except_actions)),
        }
    }

    /// Returns a code and a sentence if the schedule stays closed or stays open from `now` on.
    pub fn finding(&self, now: Timestamp) -> Option<(&'static str, &'static str)> {
        if next_opening(&[self], now).is_none() {
            return Some(("never-opens", t!(schedules.never_opens)));
        }
        self.closed_periods(now..now + HORIZON).is_empty().then_some(("never-closes", t!(schedules.never_closes)))
    }
}

impl Window {
    /// Returns a sentence without a period: "Frozen every Friday 16:00 to Monday 08:00, from 1 January 2027".
    pub fn describe(&self) -> String {
        let when = match &self.repeat {
            None => self.describe_once(),
            Some(repeat) => self.describe_repeated(repeat),
        };
        let text = match self.kind {
            WindowKind::Deny => t!(schedules.window_denies, when),
            WindowKind::Allow => t!(schedules.window_allows, when),
        };
        if self.name.is_empty() { text } else { format!("{}: {text}", self.name) }
    }

    fn is_whole_days(&self) -> bool {
        self.start.time() == NaiveTime::MIN && self.end.time() == NaiveTime::MIN
    }

    fn describe_once(&self) -> String {
        let (first, last) = (self.start.date(), (self.end - TimeDelta::minutes(1)).date());
        let (start, end) = (self.start.format("%H:%M"), self.end.format("%H:%M"));
        match (self.is_whole_days(), first == last) {
            (true, true) => t!(schedules.on_day, day = day_in_words(first)),
            (true, false) => t!(schedules.on_days, first = day_in_words(first), last = day_in_words(last)),
            _ if first == self.end.date() => t!(schedules.within_day, day = day_in_words(first), start, end),
            _ => {
                t!(schedules.across_days, first = day_in_words(first), start, last = day_in_words(self.end.date()), end)
            }
        }
    }

    fn describe_repeated(&self, repeat: &Repeat) -> String {
        let (first, length) = (self.start.date(), self.end - self.start);
        let (start, end) = (self.start.format("%H:%M"), self.end.format("%H:%M"));
        let is_one_weekday = repeat.frequency == Frequency::Weekly && repeat.days.len() <= 1;
        let hours = match (self.end.date() - first).num_days() {
            1 if self.is_whole_days() => t!(schedules.all_day).to_owned(),
            0 => t!(schedules.hours, start, end),
            1..=6 if is_one_weekday => t!(schedules.hours_to_weekday, start, day = weekday(self.end.date()), end),
            1 => t!(schedules.hours_overnight, start, end),
            _ => t!(schedules.hours_for, start, length = length_in_words(length)),
        };
        let mut text = t!(schedules.repeated, days = repeat.describe(first), hours, first = day_in_words(first));
        if let Some(last) = self.last_day {
            text += &t!(schedules.repeated_until, last = day_in_words(last));
        }
        if !self.except.is_empty() {
            text += &t!(schedules.repeated_except, days = join(self.except.iter().copied().map(day_in_words)));
        }
        text
    }
}

impl Repeat {
    /// Names the days: "every Friday", "on the last day of each month".
    fn describe(&self, first: NaiveDate) -> String {
        let count = self.interval;
        let names_days = !self.days.is_empty() || !self.month_days.is_empty();
        let months = join(
            self.months
                .iter()
                .filter_map(|month| Month::try_from(u8::try_from(*month).ok()?).ok())
                .map(|month| month.name().to_owned()),
        );
        let in_months = if months.is_empty() { String::new() } else { t!(schedules.in_months, months) };
        let days = if names_days {
            self.describe_days()
        } else {
            t!(schedules.nth_day, position = ordinal(first.day().cast_signed()))
        };
        match self.frequency {
            Frequency::Daily if names_days => t!(schedules.every_n_days_on, count, days) + &in_months,
            Frequency::Daily => t!(schedules.every_n_days, count) + &in_months,
            Frequency::Weekly => {
                let days = if names_days { days } else { weekday(first).to_owned() };
                t!(schedules.every_n_weeks, count, days) + &in_months
            }
            Frequency::Monthly => t!(schedules.every_n_months, count, days) + &in_months,
            Frequency::Yearly if names_days || !self.months.is_empty() => {
                t!(schedules.every_n_years, count, days = days + &in_months)
            }
            Frequency::Yearly => t!(schedules.every_n_years, count, days = first.format("%-d %B")),
        }
    }

    fn describe_days(&self) -> String {
        let day = |day: &DayRule| match day.position {
            Some(position) => t!(schedules.nth_weekday, position = ordinal(position), day = WEEKDAYS[day.weekday]),
            None => WEEKDAYS[day.weekday].to_owned(),
        };
        let is_workweek = self.days.iter().map(|day| (day.weekday, day.position)).eq((0..5).map(|day| (day, None)));
        let weekdays = if is_workweek { t!(schedules.workweek).to_owned() } else { join(self.days.iter().map(day)) };
        let month_days = join(self.month_days.iter().map(|day| t!(schedules.nth_day, position = ordinal(*day))));
        match (self.days.is_empty(), self.month_days.is_empty()) {
            (true, _) => month_days,
            (_, true) => weekdays,
            _ => t!(schedules.day_if_weekday, month_days, weekdays),
        }
    }
}

fn weekday(day: NaiveDate) -> &'static str {
    WEEKDAYS[day.weekday().num_days_from_monday() as usize]
}

/// Formats a position: "3rd", "last", "2nd last".
fn ordinal(position: i32) -> String {
    let number = position.abs();
    let text = match (number % 10, number % 100) {
        (_, 11..=13) | (0 | 4.., _) => t!(schedules.nth, number),
        (1, _) => t!(schedules.first, number),
        (2, _) => t!(schedules.second, number),
        _ => t!(schedules.third, number),
    };
    match position {
        -1 => t!(schedules.last).to_owned(),
        ..0 => t!(schedules.nth_last, position = text),
        _ => text,
    }
}

fn join(items: impl Iterator<Item = String>) -> String {
    join_with_conjunction(&items.collect::<Vec<_>>(), t!(policy.and))
}

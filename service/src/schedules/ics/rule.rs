//! The repeat rules of calendar events, rewritten with the parts that schedules have.

use super::times::{EventTime, to_naive};
use calcard::common::PartialDateTime;
use calcard::icalendar::{
    ICalendarComponent, ICalendarFrequency, ICalendarProperty as P, ICalendarRecurrenceRule, ICalendarValue,
    ICalendarWeekday,
};
use chrono::{Datelike, NaiveDateTime, NaiveTime, TimeDelta, Timelike};
use governance::timing::schedule::Repeat;
use governance::timing::zone::Tz;

fn written_rule(event: &ICalendarComponent) -> Option<&ICalendarRecurrenceRule> {
    match event.property(&P::Rrule)?.values.first()? {
        ICalendarValue::RecurrenceRule(rule) => Some(rule),
        _ => None,
    }
}

/// Returns the `UNTIL` of an event's rule as it's written.
pub(super) fn until(event: &ICalendarComponent) -> Option<NaiveDateTime> {
    to_naive(written_rule(event)?.until.as_ref()?)
}

/// Returns an event's rule with the first start that it selects, or `None` if the event doesn't repeat. In a calendar,
/// the event's own start counts even if the rule doesn't select it.
pub(super) fn read(
    event: &ICalendarComponent,
    start: &EventTime,
    zone: Tz,
) -> Result<Option<(Repeat, NaiveDateTime)>, String> {
    match event.entries.iter().filter(|entry| entry.name == P::Rrule).count() {
        _ if event.has_property(&P::Exrule) => return Err(t!(schedules.part_unsupported, part = "EXRULE")),
        0 => return Ok(None),
        1 => {}
        _ => return Err(t!(schedules.several_rules).to_owned()),
    }
    let mut rule = written_rule(event).ok_or(t!(schedules.rule_unreadable))?.clone();
    if start.is_day {
        end_on_whole_day(&mut rule, zone);
    }
    let start = start.local;
    drop_week_start(&mut rule);
    rewrite_position(&mut rule);
    let parse = |rule: &ICalendarRecurrenceRule| Repeat::parse(&rule.to_string(), zone);
    let Some(first) = parse(&rule)?.first_day(start.date()).map(|day| day.and_time(start.time())) else {
        return Ok(None);
    };
    if first != start {
        rule.count = rule.count.map(|count| count.saturating_sub(1));
    }
    if rule.count == Some(0) {
        return Ok(None);
    }
    Ok(Some((parse(&rule)?, first)).filter(|(repeat, _)| !repeat.ends_before(first)))
}

/// Turns an all-day event's `UNTIL` in UTC into a day. Calendars write the first or the last second of that day in
/// their own zone, which the file doesn't name. If `zone` doesn't fit, it's taken to be at most 13 hours ahead of UTC.
fn end_on_whole_day(rule: &mut ICalendarRecurrenceRule, zone: Tz) {
    let Some(time) = rule.until.as_ref().filter(|until| until.tz_hour.is_some()).and_then(to_naive) else { return };
    let is_last_second = i64::from(time.second() == 59);
    let midnight = time + TimeDelta::seconds(is_last_second);
    let local = midnight.and_utc().with_timezone(&zone).naive_local();
    let starting = if local.time() == NaiveTime::MIN { local } else { midnight + TimeDelta::hours(13) };

    let day = starting - TimeDelta::days(is_last_second);
    let (year, month, day) = (day.year().try_into().ok(), day.month().try_into().ok(), day.day().try_into().ok());
    rule.until = Some(PartialDateTime { year, month, day, ..PartialDateTime::default() });
}

/// Removes `WKST` where it makes no difference. It matters only for several days in every second or later week.
fn drop_week_start(rule: &mut ICalendarRecurrenceRule) {
    let skips_weeks = rule.freq == ICalendarFrequency::Weekly && rule.interval.is_some_and(|weeks| weeks > 1);
    let has_sunday = rule.byday.iter().any(|day| day.weekday == ICalendarWeekday::Sunday);
    let is_like_monday = match rule.wkst {
        Some(ICalendarWeekday::Sunday) => !has_sunday,
        other => other == Some(ICalendarWeekday::Monday),
    };
    if !skips_weeks || rule.byday.len() < 2 || is_like_monday {
        rule.wkst = None;
    }
}

/// Rewrites the `BYSETPOS` with which Outlook says "the last Friday" and "the last day" of a month.
fn rewrite_position(rule: &mut ICalendarRecurrenceRule) {
    let is_in_month = match rule.freq {
        ICalendarFrequency::Monthly => true,
        ICalendarFrequency::Yearly => rule.bymonth.len() == 1,
        _ => false,
    };
    let is_plain = rule.bymonthday.is_empty() && rule.byday.iter().all(|day| day.ordwk.is_none());
    let (&[position], true) = (rule.bysetpos.as_slice(), is_in_month && is_plain) else { return };
    let Ok(position) = i8::try_from(position) else { return };
    match rule.byday.as_mut_slice() {
        [day] => day.ordwk = Some(position.into()),
        [_, _, _, _, _, _, _] => (rule.byday, rule.bymonthday) = (Vec::new(), vec![position]),
        _ => return,
    }
    rule.bysetpos.clear();
}

//! The times of calendar events, as local times of a schedule.

use calcard::common::PartialDateTime;
use calcard::common::timezone::Tz as FileZone;
use calcard::icalendar::timezone::TzResolver;
use calcard::icalendar::{ICalendar, ICalendarComponent, ICalendarEntry, ICalendarProperty as P, ICalendarValue};
use chrono::{DurationRound, FixedOffset, NaiveDate, NaiveDateTime, Offset, TimeDelta, TimeZone};
use governance::Timestamp;
use governance::support::visible::one_line;
use governance::timing::schedule::HORIZON;
use governance::timing::zone::{Tz, offset_in_words};

/// No window is this long, and adding it to a time can't overflow.
const MAX_LENGTH: TimeDelta = TimeDelta::days(1000 * 366);

/// The time zone in which a file writes a time.
#[derive(Clone, Copy, Debug)]
enum WrittenZone {
    Named(Tz),
    Fixed(FixedOffset),
}

impl WrittenZone {
    fn offset_at(self, at: Timestamp) -> i32 {
        match self {
            Self::Named(zone) => at.with_timezone(&zone).offset().fix().local_minus_utc(),
            Self::Fixed(offset) => offset.local_minus_utc(),
        }
    }

    /// Returns the instant of a local time. As in RFC 5545, a skipped time has the offset from before the gap.
    fn instant(self, local: NaiveDateTime) -> Timestamp {
        let exact = if let Self::Named(zone) = self { zone.from_local_datetime(&local).earliest() } else { None };
        let before =
            || local.and_utc() - TimeDelta::seconds(self.offset_at(local.and_utc() - TimeDelta::days(1)).into());
        exact.map_or_else(before, |at| at.to_utc())
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct EventTime {
    /// The time in the schedule's zone, rounded down to the minute.
    pub local: NaiveDateTime,
    /// The time as the file has it.
    written: NaiveDateTime,
    /// `None` for a day or a time without a zone, which are local to the schedule.
    zone: Option<WrittenZone>,
    pub is_day: bool,
}

impl EventTime {
    /// Returns the start of the occurrence that this time excludes or moves. For an all-day event, calendars write
    /// midnight of their own zone.
    pub fn in_series(&self, start: &Self) -> NaiveDateTime {
        if start.is_day { self.written.date().and_time(start.local.time()) } else { self.on_day_of(start) }
    }

    /// Returns this time, or for a day the time of `start` on that day.
    pub fn on_day_of(&self, start: &Self) -> NaiveDateTime {
        if self.is_day { self.local.date().and_time(start.local.time()) } else { self.local }
    }
}

/// The time zones of a calendar file, and that of the schedule.
pub(super) struct Zones<'a> {
    in_file: TzResolver<&'a str>,
    /// The names of the file's zones that have daylight saving time.
    with_daylight: Vec<&'a str>,
    pub schedule: Tz,
}

impl<'a> Zones<'a> {
    pub fn new(calendar: &'a ICalendar, schedule: Tz) -> Self {
        let changes_offset = |id: &u32| {
            calendar.components.get(*id as usize).is_some_and(|part| {
                let [from, to] =
                    [P::Tzoffsetfrom, P::Tzoffsetto].map(|name| part.property(&name).map(|entry| &entry.values));
                from != to && part.has_property(&P::Rrule)
            })
        };
        let zones = calendar.components.iter().filter(|zone| zone.component_ids.iter().any(changes_offset));
        let with_daylight = zones.filter_map(|zone| zone.property(&P::Tzid)?.values.first()?.as_text()).collect();
        Self { in_file: calendar.build_tz_resolver(), with_daylight, schedule }
    }

    /// Returns all times of a property.
    pub fn times(&self, event: &ICalendarComponent, property: &P) -> Result<Vec<EventTime>, String> {
        let entries = event.entries.iter().filter(|entry| entry.name == *property);
        entries.flat_map(|entry| entry.values.iter().map(move |value| self.time(entry, value))).collect()
    }

    fn time(&self, entry: &ICalendarEntry, value: &ICalendarValue) -> Result<EventTime, String> {
        let unreadable = || t!(schedules.time_unreadable, property = entry.name.as_str());
        let value = value.as_partial_date_time().ok_or_else(unreadable)?;
        let (written, is_day) = (to_naive(value).ok_or_else(unreadable)?, value.hour.is_none());
        let zone = match (value.tz_hour, entry.tz_id()) {
            _ if is_day => None,
            (Some(hours), _) => {
                let seconds = (i32::from(hours) * 60 + i32::from(value.tz_minute.unwrap_or_default())) * 60;
                let offset = FixedOffset::east_opt(if value.tz_minus { -seconds } else { seconds });
                Some(WrittenZone::Fixed(offset.ok_or_else(unreadable)?))
            }
            (None, name) => name.map(|name| self.find(name)).transpose()?,
        };
        let local = match zone {
            Some(WrittenZone::Named(zone)) if zone == self.schedule => written,
            Some(zone) => zone.instant(written).with_timezone(&self.schedule).naive_local(),
            None => written,
        };
        Ok(EventTime { local: local.duration_trunc(TimeDelta::minutes(1)).unwrap_or(local), written, zone, is_day })
    }

    /// Looks up a zone by its IANA name or its name in Windows. Offsets come from our own database, which is newer.
    fn find(&self, name: &str) -> Result<WrittenZone, String> {
        // For a name that it doesn't know, the resolver takes the offset in it, such as `(UTC+02:00)`.
        let needs_rules = self.with_daylight.contains(&name);
        let resolved = || match self.in_file.resolve(name)? {
            FileZone::Tz(zone) if needs_rules && zone.name().starts_with("Etc/") => None,
            FileZone::Fixed(_) if needs_rules => None,
            FileZone::Tz(zone) => zone.name().parse().ok().map(WrittenZone::Named),
            FileZone::Fixed(offset) => Some(WrittenZone::Fixed(offset)),
            FileZone::Floating => None,
        };
        let found = name.parse().ok().map(WrittenZone::Named).or_else(resolved);
        found.ok_or_else(|| t!(schedules.zone_unknown, zone = one_line(name, 80)))
    }

    /// Returns an event's length on the schedule's clock, rounded up to the minute. An all-day event ends before its
    /// `DTEND`, and lasts at least a day.
    pub fn length(&self, event: &ICalendarComponent, start: &EventTime) -> Result<TimeDelta, String> {
        let duration = event.property(&P::Duration).map(|entry| match entry.values.first() {
            Some(ICalendarValue::Duration(duration)) => {
                duration.to_time_delta().filter(|length| length.abs() < MAX_LENGTH)
            }
            _ => None,
        });
        let length = match (self.times(event, &P::Dtend)?.pop(), duration) {
            (Some(end), _) => {
                end.local - start.local + TimeDelta::seconds(end.written.and_utc().timestamp().rem_euclid(60))
            }
            (None, Some(duration)) => duration.ok_or_else(|| t!(schedules.time_unreadable, property = "DURATION"))?,
            (None, None) => TimeDelta::zero(),
        };
        match TimeDelta::minutes((length.num_seconds() + 59).div_euclid(60)) {
            length if length < TimeDelta::zero() => Err(t!(schedules.event_ends_first).to_owned()),
            length if length.is_zero() && start.is_day => Ok(TimeDelta::days(1)),
            length => Ok(length),
        }
    }

    /// Returns the end of an occurrence that starts at `local`. The days of a `DURATION` follow the clock, but its hours
    /// are exact, also if the clocks change meanwhile.
    pub fn end(
        &self,
        event: &ICalendarComponent,
        start: &EventTime,
        local: NaiveDateTime,
        length: TimeDelta,
    ) -> NaiveDateTime {
        let duration = event.property(&P::Duration).and_then(|entry| entry.values.first());
        let (Some(ICalendarValue::Duration(duration)), false) =
            (duration, start.is_day || event.has_property(&P::Dtend))
        else {
            return local + length;
        };
        let schedule = WrittenZone::Named(self.schedule);
        let zone = start.zone.unwrap_or(schedule);
        let days = TimeDelta::weeks(duration.weeks.into()) + TimeDelta::days(duration.days.into());

        let begun = schedule.instant(local);
        let written = begun.naive_utc() + TimeDelta::seconds(zone.offset_at(begun).into());
        let end = (zone.instant(written + days) + (length - days)).with_timezone(&self.schedule).naive_local();
        // Within the hour that occurs twice, the clock can't tell the end from the start.
        if end > local { end } else { local + length }
    }

    /// Checks that an event which repeats in its own zone falls on the same days and at one time in the schedule's.
    pub fn check_repeats_alike(&self, start: &EventTime, now: Timestamp) -> Result<(), String> {
        let Some(zone) = start.zone else { return Ok(()) };
        let difference = |at: Timestamp| WrittenZone::Named(self.schedule).offset_at(at) - zone.offset_at(at);
        let mut days = (0..HORIZON.num_days()).map(|days| now + TimeDelta::days(days));
        let first = difference(zone.instant(start.written));
        if start.local.date() == start.written.date() && days.all(|at| difference(at) == first) {
            return Ok(());
        }
        let zone = match zone {
            WrittenZone::Named(zone) => zone.name().to_owned(),
            WrittenZone::Fixed(offset) => offset_in_words(offset.local_minus_utc()),
        };
        Err(t!(schedules.repeats_in_other_zone, zone, own = self.schedule))
    }
}

/// Returns the first time of a property as it's written, without its zone.
pub(super) fn written(event: &ICalendarComponent, property: &P) -> Option<NaiveDateTime> {
    to_naive(event.property(property)?.values.first()?.as_partial_date_time()?)
}

pub(super) fn to_naive(time: &PartialDateTime) -> Option<NaiveDateTime> {
    let day = NaiveDate::from_ymd_opt(time.year?.into(), time.month?.into(), time.day?.into())?;
    let [hour, minute, second] = [time.hour, time.minute, time.second].map(|part| u32::from(part.unwrap_or_default()));
    day.and_hms_opt(hour, minute, second.min(59))
}

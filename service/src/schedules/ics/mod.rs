//! Turns the events of an iCalendar file (RFC 5545) into windows. Repeats stay rules, so that no freeze ends silently.
//! What can't be kept exactly is refused, unless it's over.

mod rule;
mod times;

use calcard::icalendar::{
    ICalendar, ICalendarComponent, ICalendarParameterName, ICalendarProperty as P, ICalendarStatus,
};
use calcard::{Entry, Parser};
use chrono::{NaiveDateTime, TimeDelta};
use governance::Timestamp;
use governance::support::visible::one_line;
use governance::timing::schedule::{MAX_WINDOWS, Repeat, WindowBody, WindowKind, format_local};
use governance::timing::zone::Tz;
use governance::wire::schedules::ImportedWindows;
use std::collections::{BTreeMap, BTreeSet};
use times::{EventTime, Zones};

const MAX_FILE_BYTES: usize = 1 << 20;

/// Repeating events cost more to check than single ones, also if they're over.
const MAX_REPEATING_EVENTS: usize = 1000;

/// Reads the events that aren't over at `now`, as local times of `zone`. An error is its cause.
pub(super) fn read(text: &str, zone: Tz, now: Timestamp) -> Result<ImportedWindows, String> {
    let calendars = parse(text)?;
    let (mut windows, mut skipped, mut repeating) = (Vec::new(), 0, 0);
    let mut periods = BTreeSet::new();
    let mut joined = 0;
    for calendar in &calendars {
        let events = || calendar.components.iter().filter(|component| component.component_type.is_event());
        let mut reader = EventReader { zones: Zones::new(calendar, zone), now, replacements: BTreeMap::new() };
        for event in events().filter(|event| event.is_recurrence_override()) {
            reader.replacements.entry(event.uid().unwrap_or_default()).or_default().push(event);
        }
        for event in events() {
            repeating += usize::from(event.has_property(&P::Rrule));
            let found =
                reader.windows(event).map_err(|cause| t!(schedules.event_refused, event = title(event), cause))?;
            skipped += usize::from(found.is_empty());
            // A country's calendar lists a holiday once for each region.
            for window in found {
                if periods.insert((
                    window.start.clone(),
                    window.end.clone(),
                    window.repeat.clone(),
                    window.except.clone(),
                )) {
                    windows.push(window);
                } else {
                    joined += 1;
                }
            }
            if windows.len() > MAX_WINDOWS || repeating > MAX_REPEATING_EVENTS {
                return Err(t!(schedules.too_many_events, most = MAX_WINDOWS));
            }
        }
    }
    if windows.is_empty() {
        return Err(t!(schedules.no_coming_events, count = skipped));
    }
    windows.sort_by(|one, other| one.start.cmp(&other.start));
    Ok(ImportedWindows { timezone: zone.name().to_owned(), windows, skipped, joined })
}

fn parse(text: &str) -> Result<Vec<ICalendar>, String> {
    if text.len() > MAX_FILE_BYTES {
        return Err(t!(schedules.file_too_large).to_owned());
    }
    let text = text.trim_start_matches('\u{feff}').trim();
    if !text.get(..15).is_some_and(|start| start.eq_ignore_ascii_case("BEGIN:VCALENDAR")) {
        return Err(t!(schedules.not_a_calendar).to_owned());
    }
    let line_end = if text.contains('\n') { "" } else { "\n" };
    let unfolded = text.replace('\r', line_end).replace("\n ", "").replace("\n\t", "");
    let text: String =
        unfolded.lines().map(str::trim_end).filter(|line| !line.is_empty()).flat_map(|line| [line, "\r\n"]).collect();
    check_structure(&text)?;
    let (mut parser, mut calendars) = (Parser::new(&text), Vec::new());
    loop {
        match parser.entry() {
            Entry::ICalendar(calendar) => calendars.push(calendar),
            Entry::Eof => return Ok(calendars),
            Entry::InvalidLine(line) => return Err(t!(schedules.line_invalid, line = one_line(&line, 80))),
            _ => return Err(t!(schedules.file_incomplete).to_owned()),
        }
    }
}

/// Refuses a file that is cut off or has broken lines. The parser would skip those, and its strict mode refuses every
/// event.
fn check_structure(text: &str) -> Result<(), String> {
    let mut open = Vec::new();
    for line in text.lines() {
        let (name, value) =
            line.split_once(':').ok_or_else(|| t!(schedules.line_invalid, line = one_line(line, 80)))?;
        // A browser puts this character in place of each byte that isn't UTF-8.
        if name.to_ascii_uppercase().starts_with("SUMMARY") && value.contains(char::REPLACEMENT_CHARACTER) {
            return Err(t!(schedules.not_unicode).to_owned());
        }
        if name.eq_ignore_ascii_case("BEGIN") {
            open.push(value);
        } else if name.eq_ignore_ascii_case("END") && !open.pop().is_some_and(|begun| begun.eq_ignore_ascii_case(value))
        {
            return Err(t!(schedules.file_incomplete).to_owned());
        }
    }
    if open.is_empty() { Ok(()) } else { Err(t!(schedules.file_incomplete).to_owned()) }
}

fn title(event: &ICalendarComponent) -> String {
    let summary = event.property(&P::Summary).and_then(|entry| entry.values.first()?.as_text());
    one_line(summary.unwrap_or_default(), 100)
}

struct EventReader<'a> {
    zones: Zones<'a>,
    now: Timestamp,
    /// The events that move or cancel one occurrence of a repeating event, by its UID.
    replacements: BTreeMap<&'a str, Vec<&'a ICalendarComponent>>,
}

impl EventReader<'_> {
    fn local_now(&self) -> NaiveDateTime {
        self.now.with_timezone(&self.zones.schedule).naive_local()
    }

    /// Returns an event's windows that aren't over.
    fn windows(&self, event: &ICalendarComponent) -> Result<Vec<WindowBody>, String> {
        let recurrence_id = event.property(&P::RecurrenceId);
        if recurrence_id.is_some_and(|entry| entry.has_parameter(&ICalendarParameterName::Range)) {
            return Err(t!(schedules.part_unsupported, part = "RANGE=THISANDFUTURE"));
        }
        if event.status() == Some(&ICalendarStatus::Cancelled) || self.is_long_over(event) {
            return Ok(Vec::new());
        }
        let start = self.zones.times(event, &P::Dtstart)?.pop().ok_or(t!(schedules.event_without_start))?;
        let length = self.zones.length(event, &start)?;
        if length.is_zero() {
            return Ok(Vec::new());
        }
        let window = |start: NaiveDateTime, end: NaiveDateTime| WindowBody {
            name: title(event),
            kind: WindowKind::Deny,
            start: format_local(start),
            end: format_local(end),
            repeat: None,
            except: Vec::new(),
        };
        let left_out = self.left_out_starts(event, &start)?;
        let mut single_starts: Vec<NaiveDateTime> =
            self.zones.times(event, &P::Rdate)?.iter().map(|time| time.on_day_of(&start)).collect();
        let mut windows = Vec::new();
        let rule = if recurrence_id.is_none() { rule::read(event, &start, self.zones.schedule)? } else { None };
        if rule.as_ref().is_none_or(|(_, first)| *first != start.local) {
            single_starts.push(start.local);
        }
        if let Some((repeat, first)) = rule {
            let matters = |start: &&NaiveDateTime| {
                let is_occurrence = start.time() == first.time() && repeat.selects(first.date(), start.date());
                is_occurrence && **start + length > self.local_now()
            };
            let except = left_out.iter().filter(matters).map(|start| start.date().to_string()).collect();
            windows.push(WindowBody {
                repeat: Some(Repeat::to_string(&repeat)),
                except,
                ..window(first, first + length)
            });
        }
        single_starts.sort_unstable();
        single_starts.dedup();
        let in_series =
            |local: NaiveDateTime| if start.is_day { local.date().and_time(start.local.time()) } else { local };
        single_starts.retain(|local| left_out.binary_search(&in_series(*local)).is_err());
        windows
            .extend(single_starts.into_iter().map(|local| window(local, self.zones.end(event, &start, local, length))));
        self.keep_coming(windows, &start)
    }

    /// Whether an event certainly ended more than a year ago. Nothing else about it has to be readable then.
    fn is_long_over(&self, event: &ICalendarComponent) -> bool {
        let end = match (event.has_property(&P::Rrule), event.has_property(&P::Rdate)) {
            (_, true) => None,
            (true, false) => rule::until(event),
            (false, false) => times::written(event, &P::Dtend),
        };
        end.is_some_and(|end| end + TimeDelta::days(367) < self.local_now())
    }

    /// Returns the starts at which a repeating event doesn't take place, or that have moved, in order.
    fn left_out_starts(&self, event: &ICalendarComponent, start: &EventTime) -> Result<Vec<NaiveDateTime>, String> {
        let mut times = self.zones.times(event, &P::Exdate)?;
        let replacements = self
            .replacements
            .get(event.uid().unwrap_or_default())
            .filter(|_| event.is_recurrent() && !event.is_recurrence_override());
        for replacement in replacements.into_iter().flatten() {
            times.extend(self.zones.times(replacement, &P::RecurrenceId)?);
        }
        let starts = BTreeSet::from_iter(times.iter().map(|time| time.in_series(start)));
        Ok(starts.into_iter().collect())
    }

    fn keep_coming(&self, windows: Vec<WindowBody>, start: &EventTime) -> Result<Vec<WindowBody>, String> {
        let mut coming = Vec::new();
        for body in windows {
            let window = body.check(self.zones.schedule).map_err(|errors| {
                errors
                    .0
                    .iter()
                    .map(|error| format!("{}: {}", error.field, error.message))
                    .collect::<Vec<_>>()
                    .join("; ")
            })?;
            if window.is_over(self.local_now()) {
                continue;
            }
            if body.repeat.is_some() {
                self.zones.check_repeats_alike(start, self.now)?;
            }
            coming.push(body);
        }
        Ok(coming)
    }
}

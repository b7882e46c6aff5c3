//! The times of the coming year at which hours hold and schedules are closed, as ranges of Unix seconds.

use crate::Timestamp;
use crate::policy::{Week, Weekday};
use crate::timing::schedule::{Period, Schedule, split_at_clock_changes};
use crate::timing::zone::Tz;
use std::collections::BTreeMap;
use std::ops::Range;

pub(super) type Span = Range<i64>;

const HOUR: i64 = 3600;
const HOURS_PER_WEEK: i64 = 7 * 24;

/// The UTC offsets of a time zone during a period.
pub(super) struct Offsets(Vec<(Span, i64)>);

impl Offsets {
    pub(super) fn new(zone: Tz, period: &Period) -> Self {
        let parts = split_at_clock_changes(zone, period.clone()).into_iter();
        Self(parts.map(|(part, offset)| (to_span(&part), offset.num_seconds())).collect())
    }

    /// Cuts a span into local hours, each with its index in a week that starts on Monday.
    fn hours(&self, span: Span) -> impl Iterator<Item = (Span, usize)> {
        self.0.iter().flat_map(move |(part, offset)| {
            let (start, end) = (span.start.max(part.start), span.end.min(part.end));
            let cut = move |hour: i64| (hour * HOUR - offset).max(start)..((hour + 1) * HOUR - offset).min(end);
            // Unix time began on a Thursday.
            let hours = ((start + offset).div_euclid(HOUR)..)
                .map(move |hour| (cut(hour), (hour + 3 * 24).rem_euclid(HOURS_PER_WEEK) as usize));
            hours.take_while(|(cut, _)| !cut.is_empty())
        })
    }

    /// Returns the spans in which the local time is in `week`.
    pub(super) fn spans_of(&self, week: Week) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for (hour, index) in self.hours(i64::MIN..i64::MAX) {
            match spans.last_mut() {
                _ if !week.covers(Weekday::ALL[index / 24], (index % 24) as u8) => {}
                Some(last) if last.end == hour.start => last.end = hour.end,
                _ => spans.push(hour),
            }
        }
        spans
    }

    /// Returns the local hours that any of the spans touches.
    pub(super) fn week_of<'a>(&self, spans: impl Iterator<Item = &'a Span>) -> Week {
        let mut is_touched = [false; HOURS_PER_WEEK as usize];
        for (_, index) in spans.flat_map(|span| self.hours(span.clone())) {
            is_touched[index] = true;
        }
        Week::from_fn(|day, hour| is_touched[day as usize * 24 + usize::from(hour)])
    }
}

pub(super) fn to_span(period: &Period) -> Span {
    period.start.timestamp()..period.end.timestamp()
}

pub(super) fn to_instant(second: i64) -> Timestamp {
    Timestamp::from_timestamp(second, 0).unwrap_or_default()
}

pub(super) fn closed_spans(schedule: &Schedule, period: &Period) -> Vec<Span> {
    schedule.closed_periods(period.clone()).iter().map(to_span).collect()
}

/// Whether one of a track's sorted spans contains `span`.
pub(super) fn contains(track: &[Span], span: &Span) -> bool {
    track.get(track.partition_point(|own| own.end < span.end)).is_some_and(|own| own.start <= span.start)
}

/// Cuts `whole` wherever one of the tracks begins or ends, and groups the pieces by which tracks hold. The spans of a track
/// must not touch each other.
pub(super) fn combinations(tracks: &[&[Span]], whole: &Span) -> BTreeMap<Vec<bool>, Vec<Span>> {
    let mut edges: Vec<(i64, usize)> = Vec::new();
    for (track, spans) in tracks.iter().enumerate() {
        edges.extend(spans.iter().flat_map(|span| [(span.start, track), (span.end, track)]));
    }
    edges.sort_unstable();
    let (mut found, mut holds, mut from) = (BTreeMap::<_, Vec<Span>>::new(), vec![false; tracks.len()], whole.start);
    for (at, track) in edges.into_iter().map(|(at, track)| (at, Some(track))).chain([(whole.end, None)]) {
        if at > from {
            found.entry(holds.clone()).or_default().push(from..at);
            from = at;
        }
        if let Some(track) = track {
            holds[track] = !holds[track];
        }
    }
    found
}

//! Sources of time zone offsets.
//!
//! The server uses the full time zone database. A browser would have to download all of it just to preview seven days,
//! so the server sends it a table of offsets for a few weeks instead. The same rules run on both.

use crate::Timestamp;
use crate::timing::schedule::first_second;
use crate::timing::zone::Tz;
use chrono::{Offset, TimeDelta, TimeZone};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A source of UTC offsets for time zones.
pub trait Clocks {
    /// Returns the zone's offset from UTC at `at`, in seconds.
    fn offset(&self, zone: Tz, at: Timestamp) -> i32;
}

/// The full time zone database.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ZoneDatabase;

impl Clocks for ZoneDatabase {
    fn offset(&self, zone: Tz, at: Timestamp) -> i32 {
        zone.offset_from_utc_datetime(&at.naive_utc()).fix().local_minus_utc()
    }
}

/// The offsets of all zones during a limited period. Outside that period, the first or last offset applies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<ZoneGroup>", into = "Vec<ZoneGroup>")]
pub struct ZoneTable(BTreeMap<String, ZoneOffsets>);

/// A zone's initial offset, and each later offset with the Unix time at which it takes effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct ZoneOffsets {
    first: i32,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    then: Vec<(i64, i32)>,
}

/// A group of zones with identical offsets, which keeps the serialized table small.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct ZoneGroup {
    zones: Vec<String>,
    offsets: ZoneOffsets,
}

impl ZoneTable {
    /// Builds the table for `days` days starting at `from`. No zone changes its offset twice a day, so sampling once a
    /// day finds every change.
    pub fn new(from: Timestamp, days: u32) -> Self {
        let offsets = |zone: Tz| {
            let mut offsets = ZoneOffsets { first: ZoneDatabase.offset(zone, from), then: Vec::new() };
            for day in 0..days {
                let at = from + TimeDelta::days(day.into());
                let next = at + TimeDelta::days(1);
                let (before, after) = (ZoneDatabase.offset(zone, at), ZoneDatabase.offset(zone, next));
                if before != after {
                    offsets.then.push((find_transition(&ZoneDatabase, zone, at, next).timestamp(), after));
                }
            }
            offsets
        };
        Self(Tz::all().map(|zone| (zone.name().to_owned(), offsets(zone))).collect())
    }
}

impl Clocks for ZoneTable {
    fn offset(&self, zone: Tz, at: Timestamp) -> i32 {
        let Some(offsets) = self.0.get(zone.name()) else { return 0 };
        let begun = offsets.then.iter().rev().find(|(from, _)| *from <= at.timestamp());
        begun.map_or(offsets.first, |(_, offset)| *offset)
    }
}

/// Finds the second at which the zone's offset changes, by binary search. The offsets at `from` and `to` must differ.
pub(super) fn find_transition(clocks: &impl Clocks, zone: Tz, from: Timestamp, to: Timestamp) -> Timestamp {
    let before = clocks.offset(zone, from);
    first_second(from..to, |at| clocks.offset(zone, at) != before)
}

impl From<Vec<ZoneGroup>> for ZoneTable {
    fn from(groups: Vec<ZoneGroup>) -> Self {
        let named = |group: ZoneGroup| group.zones.into_iter().map(move |zone| (zone, group.offsets.clone()));
        Self(groups.into_iter().flat_map(named).collect())
    }
}

impl From<ZoneTable> for Vec<ZoneGroup> {
    fn from(table: ZoneTable) -> Self {
        let mut groups: BTreeMap<ZoneOffsets, Vec<String>> = BTreeMap::new();
        for (zone, offsets) in table.0 {
            groups.entry(offsets).or_default().push(zone);
        }
        groups.into_iter().map(|(offsets, zones)| ZoneGroup { zones, offsets }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_matches_the_database_for_every_zone() {
        // These periods include clock changes in Europe, in America and on Lord Howe Island.
        for from in ["2026-03-01T00:30:00Z", "2026-09-20T11:59:00Z", "2026-10-20T23:00:00Z"] {
            let from: Timestamp = from.parse().unwrap();
            let sent = serde_json::to_string(&ZoneTable::new(from, 40)).unwrap();
            let table: ZoneTable = serde_json::from_str(&sent).unwrap();
            for zone in Tz::all() {
                for half_hour in 0..40 * 48 {
                    let at = from + TimeDelta::minutes(half_hour * 30);
                    assert_eq!(table.offset(zone, at), ZoneDatabase.offset(zone, at), "{zone} at {at}");
                }
            }
        }
    }

    #[test]
    fn the_table_is_small_enough_to_be_sent() {
        let sent = serde_json::to_string(&ZoneTable::new("2026-03-01T00:30:00Z".parse().unwrap(), 40)).unwrap();
        assert!(sent.len() < 24_000, "{} bytes", sent.len());
    }
}

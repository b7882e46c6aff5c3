//! Age groups of pending requests.

use crate::Timestamp;
use chrono::TimeDelta;
use std::str::FromStr;

/// A range of ages. Each pending request is in exactly one of [`Age::ALL`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Age {
    /// The range's name in URLs.
    pub word: &'static str,
    from_hours: u32,
    until_hours: Option<u32>,
}

impl Age {
    /// All ranges, youngest first.
    pub const ALL: [Self; 5] = [
        Self { word: "0-1h", from_hours: 0, until_hours: Some(1) },
        Self { word: "1-4h", from_hours: 1, until_hours: Some(4) },
        Self { word: "4-24h", from_hours: 4, until_hours: Some(24) },
        Self { word: "1-7d", from_hours: 24, until_hours: Some(7 * 24) },
        Self { word: "over-7d", from_hours: 7 * 24, until_hours: None },
    ];

    pub fn min_seconds(self) -> u64 {
        u64::from(self.from_hours) * 3600
    }

    /// The age at which the next range starts.
    pub fn max_seconds(self) -> Option<u64> {
        self.until_hours.map(|hours| u64::from(hours) * 3600)
    }

    /// Returns the period in which requests of this age were opened.
    pub fn opened(self, now: Timestamp) -> OpenedBetween {
        let ago = |hours: u32| now - TimeDelta::hours(i64::from(hours));
        // Another server's clock can be ahead, so the youngest range has no end.
        OpenedBetween { after: self.until_hours.map(ago), through: (self.from_hours > 0).then(|| ago(self.from_hours)) }
    }
}

impl FromStr for Age {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|age| age.word == text).ok_or(())
    }
}

/// Bounds for the time at which a request was opened. An absent bound doesn't restrict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpenedBetween {
    /// The exclusive lower bound.
    pub after: Option<Timestamp>,
    /// The inclusive upper bound.
    pub through: Option<Timestamp>,
}

impl OpenedBetween {
    pub fn contains(self, at: Timestamp) -> bool {
        self.after.is_none_or(|after| at > after) && self.through.is_none_or(|through| at <= through)
    }
}

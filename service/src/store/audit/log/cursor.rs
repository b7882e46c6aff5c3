//! The pagination cursor of the audit log.

use super::EventCriteria;
use governance::Timestamp;
use std::fmt;
use std::str::FromStr;

/// An event's position in the sort order of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cursor {
    /// The position when sorting by sequence number.
    Sequence(i64),
    /// The position when sorting by time, with the sequence number to break ties.
    Time(Timestamp, i64),
}

impl Cursor {
    /// Returns an event's position in the sort order that `criteria` uses.
    pub fn for_event(criteria: &EventCriteria, at: Timestamp, sequence: i64) -> Self {
        if criteria.is_sorted_by_time() { Self::Time(at, sequence) } else { Self::Sequence(sequence) }
    }

    /// Returns whether the cursor belongs to the sort order that `criteria` uses.
    pub fn is_valid_for(&self, criteria: &EventCriteria) -> bool {
        matches!(self, Self::Time(..)) == criteria.is_sorted_by_time()
    }

    pub fn sequence(&self) -> i64 {
        match *self {
            Self::Sequence(sequence) | Self::Time(_, sequence) => sequence,
        }
    }
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Sequence(sequence) => write!(f, "{sequence}"),
            Self::Time(at, sequence) => write!(f, "{}-{sequence}", at.timestamp_micros()),
        }
    }
}

impl FromStr for Cursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let number = |text: &str| text.parse::<u64>().ok().and_then(|number| i64::try_from(number).ok()).ok_or(());
        match text.split_once('-') {
            None => number(text).map(Self::Sequence),
            Some((at, sequence)) => {
                let at = Timestamp::from_timestamp_micros(number(at)?).ok_or(())?;
                number(sequence).map(|sequence| Self::Time(at, sequence))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cursor_round_trips_through_text_in_both_orders() {
        let noon = governance::samples::noon();
        for cursor in [Cursor::Sequence(7), Cursor::Time(noon, 7)] {
            assert_eq!(cursor.to_string().parse(), Ok(cursor));
        }
        for text in ["", "x", "7-", "-7", "7-x", "99999999999999999999", "9223372036854775807-7"] {
            assert!(text.parse::<Cursor>().is_err(), "{text}");
        }
    }
}

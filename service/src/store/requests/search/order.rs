//! The sort orders and pagination cursors of request lists.

use governance::organization::action::Risk;
use std::fmt;
use std::str::FromStr;

/// The sort order of a request list. The sort keys of a request never change, so paging never skips or repeats a
/// request, even if the list changes meanwhile.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum Order {
    #[default]
    Newest,
    Oldest,
    /// The highest risk first, then the oldest first.
    Risk,
}

impl Order {
    pub const ALL: [Self; 3] = [Self::Newest, Self::Oldest, Self::Risk];

    /// Returns the position of a request in this order.
    pub fn cursor(self, number: u64, risk: Risk) -> RequestCursor {
        let number = i64::try_from(number).unwrap_or(i64::MAX);
        match self {
            Self::Newest => RequestCursor::Newest(number),
            Self::Oldest => RequestCursor::Oldest(number),
            Self::Risk => RequestCursor::Risk(risk_rank(risk), number),
        }
    }
}

/// Returns a risk's sort rank, which is 1 for the highest risk.
pub fn risk_rank(risk: Risk) -> i32 {
    match risk {
        Risk::Critical => 1,
        Risk::High => 2,
        Risk::Medium => 3,
    }
}

/// A request's position in a sort order: its number, preceded by its risk rank when sorting by risk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestCursor {
    Newest(i64),
    Oldest(i64),
    Risk(i32, i64),
}

impl RequestCursor {
    /// Returns a key that is smaller for requests that come earlier in the order.
    pub(in crate::store) const fn sort_key(self) -> (i64, i64) {
        match self {
            Self::Newest(number) => (-number, 0),
            Self::Oldest(number) => (number, 0),
            Self::Risk(rank, number) => (rank as i64, number),
        }
    }

    pub const fn order(self) -> Order {
        match self {
            Self::Newest(_) => Order::Newest,
            Self::Oldest(_) => Order::Oldest,
            Self::Risk(..) => Order::Risk,
        }
    }
}

impl fmt::Display for RequestCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let order = self.order().into_str();
        match self {
            Self::Newest(number) | Self::Oldest(number) => write!(f, "{order}-{number}"),
            Self::Risk(rank, number) => write!(f, "{order}-{rank}-{number}"),
        }
    }
}

impl FromStr for RequestCursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (order, position) = text.split_once('-').ok_or(())?;
        let number = |text: &str| text.parse::<i64>().map_err(|_| ());
        Ok(match order.parse().map_err(|_| ())? {
            Order::Newest => Self::Newest(number(position)?),
            Order::Oldest => Self::Oldest(number(position)?),
            Order::Risk => {
                let (rank, position) = position.split_once('-').ok_or(())?;
                Self::Risk(rank.parse().map_err(|_| ())?, number(position)?)
            }
        })
    }
}

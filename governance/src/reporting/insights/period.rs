//! Reporting periods of whole days, each divided into steps of equal length.

use chrono::{Days, NaiveDate};
use serde::{Deserialize, Serialize};

/// The length of the period.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::EnumString, strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum Period {
    /// 7 days, by day.
    Week,
    /// 4 weeks, by week.
    #[default]
    Month,
    /// 13 weeks, by week.
    Quarter,
}

impl Period {
    /// All periods, shortest first.
    pub const ALL: [Self; 3] = [Self::Week, Self::Month, Self::Quarter];

    /// Returns the number of steps, and the number of days per step.
    const fn steps(self) -> (u64, u64) {
        match self {
            Self::Week => (7, 1),
            Self::Month => (4, 7),
            Self::Quarter => (13, 7),
        }
    }

    /// Returns the date range of the period that ends on `last`.
    pub fn until(self, last: NaiveDate) -> Span {
        let (steps, days) = self.steps();
        Span::ending_on(last, steps * days)
    }

    /// Returns the steps of the period that ends on `last`, oldest first. All have the same length.
    pub fn steps_until(self, last: NaiveDate) -> Vec<Span> {
        let (steps, days) = self.steps();
        let ends = (0..steps).rev().map(|back| last.checked_sub_days(Days::new(back * days)).unwrap_or(last));
        ends.map(|end| Span::ending_on(end, days)).collect()
    }
}

/// An inclusive range of dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    pub from: NaiveDate,
    pub until: NaiveDate,
}

impl Span {
    fn ending_on(last: NaiveDate, days: u64) -> Self {
        Self { from: last.checked_sub_days(Days::new(days - 1)).unwrap_or(last), until: last }
    }

    pub fn contains(&self, day: NaiveDate) -> bool {
        self.from <= day && day <= self.until
    }
}

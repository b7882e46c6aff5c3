//! Statistics on how long past decisions took.

use chrono::TimeDelta;

/// The median and 90th percentile of the time from opening to decision, for requests that required approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The number of decisions measured.
    pub decisions: usize,
    pub median: TimeDelta,
    pub p90: TimeDelta,
}

impl Pace {
    /// Returns `None` if `durations` is empty.
    pub fn of(mut took: Vec<TimeDelta>) -> Option<Self> {
        took.sort_unstable();
        // Percentiles use the nearest-rank method.
        let rank = |percent: usize| took.get((took.len() * percent).div_ceil(100).checked_sub(1)?).copied();
        let median = (rank(50)? + *took.get(took.len() / 2)?) / 2;
        Some(Self { decisions: took.len(), median, p90: rank(90)? })
    }

    /// Estimates the total waiting time of this many additional requests, at the median and at the 90th percentile.
    pub fn of_all(&self, requests: u64) -> (TimeDelta, TimeDelta) {
        let times = |one: TimeDelta| {
            let seconds = one.num_seconds().saturating_mul(i64::try_from(requests).unwrap_or(i64::MAX));
            TimeDelta::try_seconds(seconds).unwrap_or(TimeDelta::MAX)
        };
        (times(self.median), times(self.p90))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_of_the_decisions_take_no_longer_than_the_median_and_nine_of_ten_than_the_p90() {
        let pace = Pace::of((1..=10).rev().map(TimeDelta::minutes).collect()).unwrap();
        assert_eq!((pace.decisions, pace.median, pace.p90), (10, TimeDelta::seconds(330), TimeDelta::minutes(9)));
        assert_eq!(pace.of_all(3), (TimeDelta::seconds(990), TimeDelta::minutes(27)));
        let one = Pace::of(vec![TimeDelta::hours(2)]).unwrap();
        assert_eq!((one.median, one.p90), (TimeDelta::hours(2), TimeDelta::hours(2)));
    }

    #[test]
    fn without_a_decision_there_is_no_pace() {
        assert_eq!(Pace::of(Vec::new()), None);
    }
}

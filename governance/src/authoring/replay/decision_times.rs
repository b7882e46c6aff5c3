//! Statistics on how long past decisions took.

use chrono::TimeDelta;

/// The median and 90th percentile of the time from opening to decision, for requests that required approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecisionTimes {
    /// The number of decisions measured.
    pub decisions: usize,
    pub median: TimeDelta,
    pub p90: TimeDelta,
}

impl DecisionTimes {
    /// Returns `None` if `durations` is empty.
    pub fn from_durations(mut durations: Vec<TimeDelta>) -> Option<Self> {
        durations.sort_unstable();
        // Percentiles use the nearest-rank method.
        let rank = |percent: usize| durations.get((durations.len() * percent).div_ceil(100).checked_sub(1)?).copied();
        let median = (rank(50)? + *durations.get(durations.len() / 2)?) / 2;
        Some(Self { decisions: durations.len(), median, p90: rank(90)? })
    }

    /// Estimates the total waiting time of this many additional requests, at the median and at the 90th percentile.
    pub fn estimate_total_wait(&self, requests: u64) -> (TimeDelta, TimeDelta) {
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
    fn computes_median_p90_and_total_wait() {
        let pace = DecisionTimes::from_durations((1..=10).rev().map(TimeDelta::minutes).collect()).unwrap();
        assert_eq!((pace.decisions, pace.median, pace.p90), (10, TimeDelta::seconds(330), TimeDelta::minutes(9)));
        assert_eq!(pace.estimate_total_wait(3), (TimeDelta::seconds(990), TimeDelta::minutes(27)));
        let one = DecisionTimes::from_durations(vec![TimeDelta::hours(2)]).unwrap();
        assert_eq!((one.median, one.p90), (TimeDelta::hours(2), TimeDelta::hours(2)));
    }

    #[test]
    fn no_decisions_give_no_statistics() {
        assert_eq!(DecisionTimes::from_durations(Vec::new()), None);
    }
}

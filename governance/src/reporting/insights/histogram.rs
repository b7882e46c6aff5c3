//! A log-scale histogram of durations.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The histogram's resolution. Durations are accurate to about 3%, and exact below 32 seconds.
const BUCKETS_PER_DOUBLING: u64 = 16;

/// The number of durations in each bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Histogram(BTreeMap<u16, u64>);

impl Histogram {
    pub fn add(&mut self, seconds: u64) {
        *self.0.entry(bucket_index(seconds)).or_default() += 1;
    }

    pub fn merge(&mut self, other: &Self) {
        for (bucket, count) in &other.0 {
            *self.0.entry(*bucket).or_default() += count;
        }
    }

    /// Returns the number of recorded durations.
    pub fn count(&self) -> u64 {
        self.0.values().sum()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a percentile in seconds, or `None` if the histogram is empty. The median of an even number of durations
    /// is the mean of the middle two.
    pub fn percentile(&self, percent: u64) -> Option<u64> {
        let lower = self.nth((self.count() * percent).div_ceil(100).max(1))?;
        Some(if percent == 50 { lower.midpoint(self.nth(self.count() / 2 + 1)?) } else { lower })
    }

    /// Returns the duration at a 1-based rank, shortest first.
    fn nth(&self, rank: u64) -> Option<u64> {
        let mut cumulative = 0;
        let reached = self.0.iter().find(|(_, count)| {
            cumulative += **count;
            cumulative >= rank
        });
        reached.map(|(bucket, _)| bucket_midpoint(*bucket))
    }
}

fn bucket_index(seconds: u64) -> u16 {
    let shift = seconds.max(BUCKETS_PER_DOUBLING).ilog2() - BUCKETS_PER_DOUBLING.ilog2();
    u16::try_from(u64::from(shift) * BUCKETS_PER_DOUBLING + (seconds >> shift)).unwrap_or(u16::MAX)
}

/// Returns the duration in the middle of a bucket, in seconds.
fn bucket_midpoint(bucket: u16) -> u64 {
    let bucket = u64::from(bucket);
    let shift = (bucket / BUCKETS_PER_DOUBLING).saturating_sub(1).min(59);
    ((bucket - shift * BUCKETS_PER_DOUBLING) << shift) + (1 << shift) / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn median_of_even_count_is_mean_of_middle_two() {
        let median = |lengths: &[u64]| {
            let mut histogram = Histogram::default();
            lengths.iter().for_each(|seconds| histogram.add(*seconds));
            histogram.percentile(50)
        };
        assert!(median(&[60, 4 * 3600]).unwrap().abs_diff(7230) * 32 <= 7230);
        assert_eq!(
            [median(&[2, 10, 20, 30]), median(&[2, 10, 30]), median(&[7]), median(&[])],
            [Some(15), Some(10), Some(7), None]
        );
    }

    #[test]
    fn bucketing_preserves_durations_within_tolerance() {
        for seconds in (0..100_000).chain([7 * 24 * 3600, 400 * 24 * 3600]) {
            let back = bucket_midpoint(bucket_index(seconds));
            assert!(back.abs_diff(seconds) * 32 <= seconds, "{seconds} came back as {back}");
            assert!(bucket_index(seconds) <= bucket_index(seconds + 1), "{seconds}");
        }
        assert!(bucket_midpoint(bucket_index(u64::MAX)) > u64::MAX / 2);
        assert!(bucket_midpoint(u16::MAX) > 0, "what no program wrote is no panic");
    }
}

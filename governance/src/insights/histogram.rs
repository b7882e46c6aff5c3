//! Lengths of time, counted in fine buckets.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Each doubling of a length has so many buckets. So a length is off by 3 % at most; below 32 seconds it is exact.
const FINE: u64 = 16;

/// How many lengths there are of about each size.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Histogram(BTreeMap<u16, u64>);

impl Histogram {
    /// Counts a length.
    pub fn add(&mut self, seconds: u64) {
        *self.0.entry(bucket(seconds)).or_default() += 1;
    }

    /// Counts what another one has counted.
    pub fn merge(&mut self, other: &Self) {
        for (bucket, count) in &other.0 {
            *self.0.entry(*bucket).or_default() += count;
        }
    }

    /// How many lengths were counted.
    pub fn count(&self) -> u64 {
        self.0.values().sum()
    }

    /// Whether none was.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The length that so many of a hundred don't exceed. For 50 it's the median: of an even number, the mean of the two in the
    /// middle. `None` where nothing was counted.
    pub fn percentile(&self, of_hundred: u64) -> Option<u64> {
        let lower = self.nth((self.count() * of_hundred).div_ceil(100).max(1))?;
        Some(if of_hundred == 50 { lower.midpoint(self.nth(self.count() / 2 + 1)?) } else { lower })
    }

    /// Counts from 1, the shortest first.
    fn nth(&self, wanted: u64) -> Option<u64> {
        let mut seen = 0;
        let reached = self.0.iter().find(|(_, count)| {
            seen += **count;
            seen >= wanted
        });
        reached.map(|(bucket, _)| middle(*bucket))
    }
}

fn bucket(seconds: u64) -> u16 {
    let shift = seconds.max(FINE).ilog2() - FINE.ilog2();
    u16::try_from(u64::from(shift) * FINE + (seconds >> shift)).unwrap_or(u16::MAX)
}

/// The length in the middle of a bucket.
fn middle(bucket: u16) -> u64 {
    let bucket = u64::from(bucket);
    let shift = (bucket / FINE).saturating_sub(1).min(59);
    ((bucket - shift * FINE) << shift) + (1 << shift) / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_median_of_an_even_number_is_between_the_two_in_the_middle() {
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
    fn a_length_comes_back_nearly_as_it_was() {
        for seconds in (0..100_000).chain([7 * 24 * 3600, 400 * 24 * 3600]) {
            let back = middle(bucket(seconds));
            assert!(back.abs_diff(seconds) * 32 <= seconds, "{seconds} came back as {back}");
            assert!(bucket(seconds) <= bucket(seconds + 1), "{seconds}");
        }
        assert!(middle(bucket(u64::MAX)) > u64::MAX / 2);
        assert!(middle(u16::MAX) > 0, "what no program wrote is no panic");
    }
}

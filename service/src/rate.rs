//! Rate limiting per key. Counts are kept in memory, so each process of an installation has its own.

use crate::clock::Clock;
use governor::clock::Clock as Ticking;
use governor::middleware::NoOpMiddleware;
use governor::state::keyed::HashMapStateStore;
use governor::{Quota, RateLimiter};
use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;

/// Idle keys are evicted once the limiter holds more than this many.
const EVICTION_THRESHOLD: usize = 10_000;

/// A rate limiter with a separate quota for each key.
#[derive(Debug)]
pub(crate) struct KeyedRateLimiter<K: Hash + Eq + Clone>(
    RateLimiter<K, HashMapStateStore<K>, LimiterClock, NoOpMiddleware<Duration>>,
);

impl<K: Hash + Eq + Clone> KeyedRateLimiter<K> {
    pub fn new(quota: Quota, clock: Arc<dyn Clock>) -> Self {
        Self(RateLimiter::hashmap_with_clock(quota, LimiterClock(clock)))
    }

    /// Counts one use of a key. If the quota is used up, fails with the seconds to wait, at least 1.
    pub fn try_acquire(&self, key: &K) -> Result<(), u64> {
        if self.0.len() > EVICTION_THRESHOLD {
            self.0.retain_recent();
        }
        self.0.check_key(key).map_err(|until| {
            let wait = until.wait_time_from(self.0.clock().now());
            wait.as_millis().div_ceil(1000).try_into().unwrap_or(u64::MAX).max(1)
        })
    }
}

/// Adapts the service's clock to the rate limiter's clock trait.
#[derive(Clone, Debug)]
struct LimiterClock(Arc<dyn Clock>);

impl Ticking for LimiterClock {
    type Instant = Duration;

    fn now(&self) -> Duration {
        Duration::from_micros(self.0.now().timestamp_micros().try_into().unwrap_or(0))
    }
}

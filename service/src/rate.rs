//! Rate limiting per key. Counts are kept in memory, so each process of an installation has its own.

use crate::clock::Clock;
use governor::clock::Clock as Ticking;
use governor::middleware::NoOpMiddleware;
use governor::state::keyed::HashMapStateStore;
use governor::{Quota, RateLimiter};
use std::collections::HashSet;
use std::hash::Hash;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// Idle keys are evicted once the limiter holds more than this many.
const EVICTION_THRESHOLD: usize = 10_000;

/// A rate limiter with a separate quota for each key.
#[derive(Debug)]
pub(crate) struct KeyedRateLimiter<K: Hash + Eq + Clone> {
    limiter: RateLimiter<K, HashMapStateStore<K>, LimiterClock, NoOpMiddleware<Duration>>,
    /// The keys whose next use is free. The limiter itself can't take a use back.
    refunded: Mutex<HashSet<K>>,
}

impl<K: Hash + Eq + Clone> KeyedRateLimiter<K> {
    pub fn new(quota: Quota, clock: Arc<dyn Clock>) -> Self {
        Self { limiter: RateLimiter::hashmap_with_clock(quota, LimiterClock(clock)), refunded: Mutex::default() }
    }

    /// Counts one use of a key. If the quota is used up, fails with the seconds to wait, at least 1.
    pub fn try_acquire(&self, key: &K) -> Result<(), u64> {
        if self.refunded.lock().unwrap_or_else(PoisonError::into_inner).remove(key) {
            return Ok(());
        }
        if self.limiter.len() > EVICTION_THRESHOLD {
            self.limiter.retain_recent();
        }
        self.limiter.check_key(key).map_err(|until| {
            let wait = until.wait_time_from(self.limiter.clock().now());
            wait.as_millis().div_ceil(1000).try_into().unwrap_or(u64::MAX).max(1)
        })
    }

    /// Gives back the key's last use.
    pub fn refund(&self, key: K) {
        self.refunded.lock().unwrap_or_else(PoisonError::into_inner).insert(key);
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

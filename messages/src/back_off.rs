//! Exponential backoff for webhooks, executors and email.

use chrono::TimeDelta;

/// Returns the delay after `attempts` attempts. The delay starts at `initial` and doubles up to `max`. ±20% jitter
/// spreads out the retries of sends that failed together. `random` must be uniformly distributed.
pub(crate) fn back_off(initial: TimeDelta, max: TimeDelta, attempts: u32, random: u64) -> TimeDelta {
    let doublings = attempts.saturating_sub(1).min(15);
    let base = (initial * (1 << doublings)).min(max);
    let percent = 80 + i32::try_from(random % 41).unwrap_or_default();
    base * percent / 100
}

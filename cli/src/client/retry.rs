//! Retries with exponential backoff when the server is rate-limiting or temporarily unavailable.

use super::CliFailure;
use crate::output::format_duration;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The delay after the first failure. Doubles with each retry.
const INITIAL_RETRY_DELAY: Duration = Duration::from_millis(500);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(15);
/// The retry time limit for commands without `--patience`. One minute outlasts a rate limit, which resets that often.
const DEFAULT_RETRY_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval at which a sleeping retry checks whether it was cancelled.
const CANCEL_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Retries calls until a timeout. Clones share state, so cancelling one cancels all.
#[derive(Clone)]
pub struct Retrier {
    timeout: Duration,
    /// Whether to retry when the server is down, not only when it's busy.
    retry_outages: bool,
    cancelled: Arc<AtomicBool>,
    status_message: Arc<Mutex<Option<String>>>,
    /// The clock, which tests replace.
    now: fn() -> Instant,
    pause: fn(Duration),
}

impl Retrier {
    /// Creates a retrier that retries all temporary failures until `timeout`.
    pub fn new(timeout: Duration) -> Self {
        Self {
            timeout,
            retry_outages: true,
            cancelled: Arc::default(),
            status_message: Arc::default(),
            now: Instant::now,
            pause: thread::sleep,
        }
    }

    /// Creates a retrier that waits up to a minute for a busy server. An unreachable server fails at once, because the
    /// cause is often a mistyped URL.
    pub fn fail_fast() -> Self {
        Self { retry_outages: false, ..Self::new(DEFAULT_RETRY_TIMEOUT) }
    }

    /// Calls `operation` and retries temporary failures. Returns the last failure if it stops retrying.
    ///
    /// The operation must be idempotent, because a response can get lost after the server has acted.
    pub fn run_idempotent<T>(&self, operation: impl FnMut() -> Result<T, CliFailure>) -> Result<T, CliFailure> {
        self.retry_if(|failure| self.retry_outages || failure.is_server_busy(), operation)
    }

    /// Calls `operation` and retries only after a rate limit, when the server is known to have done nothing.
    pub fn run_non_idempotent<T>(&self, operation: impl FnMut() -> Result<T, CliFailure>) -> Result<T, CliFailure> {
        self.retry_if(CliFailure::is_rate_limited, operation)
    }

    fn retry_if<T>(
        &self,
        should_retry: impl Fn(&CliFailure) -> bool,
        mut operation: impl FnMut() -> Result<T, CliFailure>,
    ) -> Result<T, CliFailure> {
        let (started_at, mut backoff) = ((self.now)(), INITIAL_RETRY_DELAY);
        loop {
            let failure = match operation() {
                Ok(value) => {
                    self.set_status_message(None);
                    return Ok(value);
                }
                Err(failure) => failure,
            };
            let Some(min_delay) = failure.min_retry_delay().filter(|_| should_retry(&failure)) else {
                return Err(failure);
            };
            // Add jitter, so the pipelines that wait for one server don't all retry at the same moment.
            let wait = backoff.mul_f64(rand::random_range(0.5..1.0)).max(min_delay);
            let remaining = self.timeout.saturating_sub((self.now)() - started_at);
            if wait > remaining || self.is_cancelled() {
                self.set_status_message(None);
                return Err(failure);
            }
            self.set_status_message(Some(t!(
                connection.trying_again,
                problem = describe_cause(&failure),
                duration = format_duration(remaining)
            )));
            self.sleep(wait);
            backoff = (backoff * 2).min(MAX_RETRY_DELAY);
        }
    }

    /// Stops retrying after the current attempt.
    pub fn cancel(&self) {
        self.cancelled.store(true, Ordering::Relaxed);
    }

    /// Returns the text for the status line while a retry is pending.
    pub fn status_message(&self) -> Option<String> {
        self.status_message.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn is_cancelled(&self) -> bool {
        self.cancelled.load(Ordering::Relaxed)
    }

    fn set_status_message(&self, message: Option<String>) {
        *self.status_message.lock().unwrap_or_else(PoisonError::into_inner) = message;
    }

    fn sleep(&self, time: Duration) {
        let until = (self.now)() + time;
        while !self.is_cancelled() {
            let left = until.saturating_duration_since((self.now)());
            if left.is_zero() {
                return;
            }
            (self.pause)(left.min(CANCEL_POLL_INTERVAL));
        }
    }
}

fn describe_cause(failure: &CliFailure) -> &'static str {
    if failure.is_rate_limited() { t!(connection.too_many_requests) } else { t!(connection.server_away) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;
    use std::sync::LazyLock;

    thread_local!(static SLEPT: Cell<Duration> = const { Cell::new(Duration::ZERO) });

    fn advance_clock(time: Duration) {
        SLEPT.set(SLEPT.get() + time);
    }

    fn with_manual_clock(retrier: Retrier) -> Retrier {
        static START: LazyLock<Instant> = LazyLock::new(Instant::now);
        Retrier { now: || *START + SLEPT.get(), pause: advance_clock, ..retrier }
    }

    fn retrier(timeout_seconds: u64) -> Retrier {
        with_manual_clock(Retrier::new(Duration::from_secs(timeout_seconds)))
    }

    fn connection_refused() -> CliFailure {
        CliFailure::Unavailable { message: "connection refused".to_owned(), status: None, retry_after: None }
    }

    fn failure_with_retry_after(status: Option<u16>, seconds: u64) -> CliFailure {
        CliFailure::Unavailable { message: String::new(), status, retry_after: Some(Duration::from_secs(seconds)) }
    }

    /// Counts the attempts for an operation that fails once and then succeeds.
    fn count_attempts(
        failure: impl Fn() -> CliFailure,
        run_with_retries: impl Fn(&mut dyn FnMut() -> Result<(), CliFailure>) -> Result<(), CliFailure>,
    ) -> usize {
        let mut attempts = 0;
        let result = run_with_retries(&mut || {
            attempts += 1;
            if attempts < 2 { Err(failure()) } else { Ok(()) }
        });
        assert_eq!(result.is_ok(), attempts == 2);
        attempts
    }

    #[test]
    fn non_idempotent_calls_are_retried_only_after_a_rate_limit() {
        let (long, brief) = (retrier(5), with_manual_clock(Retrier::fail_fast()));
        let table = [(None, [2, 1, 1]), (Some(502), [2, 1, 1]), (Some(503), [2, 2, 1]), (Some(429), [2, 2, 2])];
        for (status, times) in table {
            let fails = || failure_with_retry_after(status, 0);
            let got = [
                count_attempts(fails, |ask| long.run_idempotent(ask)),
                count_attempts(fails, |ask| brief.run_idempotent(ask)),
                count_attempts(fails, |ask| brief.run_non_idempotent(ask)),
            ];
            assert_eq!(got, times, "{status:?}");
            assert_eq!(count_attempts(fails, |ask| long.run_non_idempotent(ask)), times[2], "{status:?}");
        }
    }

    #[test]
    fn retry_succeeds_if_the_server_recovers_in_time() {
        let mut attempts = 0;
        let result = retrier(5).run_idempotent(|| {
            attempts += 1;
            if attempts < 2 { Err(connection_refused()) } else { Ok(attempts) }
        });
        assert_eq!(result.unwrap(), 2);
    }

    #[test]
    fn retries_stop_at_the_timeout() {
        let mut attempts = 0;
        let result: Result<(), _> = retrier(10).run_idempotent(|| {
            attempts += 1;
            Err(failure_with_retry_after(None, 3))
        });
        assert_eq!(result.unwrap_err().exit_status(), crate::exit::UNREACHABLE);
        assert_eq!(attempts, 4, "at 0, 3, 6 and 9 seconds");
    }

    #[test]
    fn permanent_failure_is_not_retried() {
        let mut attempts = 0;
        let result: Result<(), _> = retrier(5).run_idempotent(|| {
            attempts += 1;
            Err(CliFailure::Unreachable(String::new()))
        });
        assert_eq!((result.is_err(), attempts), (true, 1));
    }

    #[test]
    fn retry_after_is_honoured_unless_it_exceeds_the_timeout() {
        let attempts =
            |seconds| count_attempts(|| failure_with_retry_after(None, seconds), |ask| retrier(5).run_idempotent(ask));
        assert_eq!((attempts(6), SLEPT.get()), (1, Duration::ZERO));
        assert_eq!((attempts(5), SLEPT.get()), (2, Duration::from_secs(5)));
    }

    #[test]
    fn cancel_stops_a_waiting_retry() {
        static RETRIER: LazyLock<Retrier> = LazyLock::new(|| Retrier {
            pause: |time| {
                advance_clock(time);
                RETRIER.cancel();
            },
            ..retrier(60)
        });
        let mut attempts = 0;
        let result: Result<(), _> = RETRIER.run_idempotent(|| {
            attempts += 1;
            Err(connection_refused())
        });
        assert_eq!((result.is_err(), attempts, SLEPT.get()), (true, 2, CANCEL_POLL_INTERVAL));
    }
}

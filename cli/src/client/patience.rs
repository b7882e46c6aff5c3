//! Retries with exponential backoff when the server is rate-limiting or temporarily unavailable.

use super::Failure;
use crate::output::span;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The delay after the first failure. Doubles with each retry.
const FIRST: Duration = Duration::from_millis(500);
const LONGEST: Duration = Duration::from_secs(15);
/// The retry time limit for commands without `--patience`. Rate limits are counted per minute.
const BRIEF: Duration = Duration::from_secs(60);
/// The interval at which a sleeping retry checks whether it was cancelled.
const NOTICE: Duration = Duration::from_millis(50);

/// Retries calls until a timeout. Clones share state, so cancelling one cancels all.
#[derive(Clone)]
pub struct Patience {
    longest: Duration,
    /// Whether to retry when the server is down, not only when it's busy.
    away: bool,
    given_up: Arc<AtomicBool>,
    trouble: Arc<Mutex<Option<String>>>,
}

impl Patience {
    /// Creates a retrier that retries all temporary failures until `timeout`.
    pub fn new(longest: Duration) -> Self {
        Self { longest, away: true, given_up: Arc::default(), trouble: Arc::default() }
    }

    /// Creates a retrier that waits up to a minute for a busy server. An unreachable server fails at once, because the
    /// cause is often a mistyped URL.
    pub fn brief() -> Self {
        Self { away: false, ..Self::new(BRIEF) }
    }

    /// Calls `operation` and retries temporary failures. Returns the last failure if it stops retrying.
    ///
    /// The operation must be idempotent, because a response can get lost after the server has acted.
    pub fn ask<T>(&self, ask: impl FnMut() -> Result<T, Failure>) -> Result<T, Failure> {
        self.again(|failure| self.away || failure.asks_for_a_pause(), ask)
    }

    /// Calls `operation` and retries only after a rate limit, when the server is known to have done nothing.
    pub fn ask_once<T>(&self, ask: impl FnMut() -> Result<T, Failure>) -> Result<T, Failure> {
        self.again(Failure::asked_too_often, ask)
    }

    fn again<T>(
        &self,
        worth: impl Fn(&Failure) -> bool,
        mut ask: impl FnMut() -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let (began, mut pause) = (Instant::now(), FIRST);
        loop {
            let failure = match ask() {
                Ok(value) => {
                    self.set_trouble(None);
                    return Ok(value);
                }
                Err(failure) => failure,
            };
            let Some(least) = failure.again_after().filter(|_| worth(&failure)) else { return Err(failure) };
            // Add jitter, so the pipelines that wait for one server don't all retry at the same moment.
            let wait = pause.mul_f64(rand::random_range(0.5..1.0)).max(least);
            let left = self.longest.saturating_sub(began.elapsed());
            if wait > left || self.given_up() {
                self.set_trouble(None);
                return Err(failure);
            }
            self.set_trouble(Some(t!(connection.trying_again, problem = says(&failure), duration = span(left))));
            self.sleep(wait);
            pause = (pause * 2).min(LONGEST);
        }
    }

    /// Stops retrying after the current attempt.
    pub fn give_up(&self) {
        self.given_up.store(true, Ordering::Relaxed);
    }

    /// Returns the text for the status line while a retry is pending.
    pub fn trouble(&self) -> Option<String> {
        self.trouble.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn given_up(&self) -> bool {
        self.given_up.load(Ordering::Relaxed)
    }

    fn set_trouble(&self, trouble: Option<String>) {
        *self.trouble.lock().unwrap_or_else(PoisonError::into_inner) = trouble;
    }

    fn sleep(&self, time: Duration) {
        let until = Instant::now() + time;
        while !self.given_up() {
            let left = until.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return;
            }
            thread::sleep(left.min(NOTICE));
        }
    }
}

fn says(failure: &Failure) -> &'static str {
    if failure.asked_too_often() { t!(connection.too_many_requests) } else { t!(connection.server_away) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn away() -> Failure {
        Failure::Away { says: "connection refused".to_owned(), status: None, after: None }
    }

    fn answered(status: Option<u16>, after: u64) -> Failure {
        Failure::Away { says: String::new(), status, after: Some(Duration::from_secs(after)) }
    }

    /// Counts the attempts for an operation that fails once and then succeeds.
    fn asked(
        failure: impl Fn() -> Failure,
        by: impl Fn(&mut dyn FnMut() -> Result<(), Failure>) -> Result<(), Failure>,
    ) -> usize {
        let mut asked = 0;
        let got = by(&mut || {
            asked += 1;
            if asked < 2 { Err(failure()) } else { Ok(()) }
        });
        assert_eq!(got.is_ok(), asked == 2);
        asked
    }

    #[test]
    fn what_must_not_be_done_twice_is_asked_for_again_only_where_nothing_was_done() {
        let (long, brief) = (Patience::new(Duration::from_secs(5)), Patience::brief());
        let table = [(None, [2, 1, 1]), (Some(502), [2, 1, 1]), (Some(503), [2, 2, 1]), (Some(429), [2, 2, 2])];
        for (status, times) in table {
            let fails = || answered(status, 0);
            let got = [
                asked(fails, |ask| long.ask(ask)),
                asked(fails, |ask| brief.ask(ask)),
                asked(fails, |ask| brief.ask_once(ask)),
            ];
            assert_eq!(got, times, "{status:?}");
            assert_eq!(asked(fails, |ask| long.ask_once(ask)), times[2], "{status:?}");
        }
    }

    #[test]
    fn who_comes_back_in_time_is_waited_for() {
        let mut asked = 0;
        let got = Patience::new(Duration::from_secs(5)).ask(|| {
            asked += 1;
            if asked < 2 { Err(away()) } else { Ok(asked) }
        });
        assert_eq!(got.unwrap(), 2);
    }

    #[test]
    fn patience_ends() {
        let (began, mut asked) = (Instant::now(), 0);
        let got: Result<(), _> = Patience::new(Duration::from_millis(600)).ask(|| {
            asked += 1;
            Err(away())
        });
        assert_eq!(got.unwrap_err().status(), crate::exit::UNREACHABLE);
        assert!(asked >= 2 && began.elapsed() < Duration::from_secs(2), "{asked}");
    }

    #[test]
    fn what_is_refused_is_not_asked_for_again() {
        let mut asked = 0;
        let got: Result<(), _> = Patience::new(Duration::from_secs(5)).ask(|| {
            asked += 1;
            Err(Failure::Unreachable(String::new()))
        });
        assert_eq!((got.is_err(), asked), (true, 1));
    }

    #[test]
    fn a_pause_that_is_asked_for_is_kept_or_not_begun() {
        let (began, mut asked) = (Instant::now(), 0);
        let got = Patience::new(Duration::from_secs(5)).ask(|| {
            asked += 1;
            if asked < 2 { Err(answered(None, 1)) } else { Ok(()) }
        });
        assert!(got.is_ok() && began.elapsed() >= Duration::from_secs(1));
        let began = Instant::now();
        let got: Result<(), _> = Patience::new(Duration::from_millis(100)).ask(|| Err(answered(None, 60)));
        assert!(got.is_err() && began.elapsed() < Duration::from_secs(1));
    }

    #[test]
    fn who_gives_up_waits_no_longer() {
        let patience = Patience::new(Duration::from_secs(60));
        let other = patience.clone();
        let asking = thread::spawn(move || other.ask(|| Err::<(), _>(away())));
        thread::sleep(Duration::from_millis(100));
        patience.give_up();
        let began = Instant::now();
        assert!(asking.join().unwrap().is_err() && began.elapsed() < Duration::from_secs(2));
    }
}

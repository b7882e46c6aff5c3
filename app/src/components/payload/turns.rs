//! Limits how many large payloads are rendered at once, and shares results between identical requests. Diffing five
//! megabytes briefly takes ten times that much memory.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use tokio::sync::{Semaphore, SemaphorePermit, oneshot};

use super::{Reading, Shown};
use crate::{Refused, page};

const AT_ONCE: usize = 2;
const PATIENCE: Duration = Duration::from_secs(30);
/// The number of results that are cached for waiting requests.
const REMEMBERED: usize = 8;

static TURNS: Semaphore = Semaphore::const_new(AT_ONCE);
static RECENT: Mutex<Vec<(Reading, Arc<OnceLock<Shown>>)>> = Mutex::new(Vec::new());

/// Permission to render a payload. Acquire it before loading the payload. Dropping it frees the slot.
#[derive(Debug)]
pub struct Turn(Option<SemaphorePermit<'static>>);

impl Turn {
    /// Waits for a free slot if the payload is large. Fails with 503 after `PERMIT_TIMEOUT`.
    pub async fn wait(large: bool) -> Result<Self, Refused> {
        if !large {
            return Ok(Self(None));
        }
        match tokio::time::timeout(PATIENCE, TURNS.acquire()).await {
            Ok(Ok(turn)) => Ok(Self(Some(turn))),
            _ => Err(Refused::new(503, t!(payload.busy))),
        }
    }

    /// Runs `work` on another thread, so that it doesn't block other requests. A panic becomes a 500 error.
    pub async fn work<T: Send + 'static>(self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Refused> {
        let Some(turn) = self.0 else { return page::blocking(work).await };
        let (done, result) = oneshot::channel();
        // Use a new thread, so that the next one reuses the memory that the allocator retains. In a pool, every thread
        // would retain that much. The permit is held until the work ends, even if the caller stops waiting.
        let work = move || {
            let result = work();
            drop(turn);
            done.send(result).ok();
        };
        let internal = |error| Refused::from(service::Error::internal(error));
        thread::Builder::new().name("payload".to_owned()).spawn(work).map_err(internal)?;
        result.await.map_err(|error| service::Error::internal(error).into())
    }
}

/// Renders a payload, and caches the result if it's `large`, so that concurrent identical requests render it once. The
/// options are a valid cache key, because they include the request's path and payloads never change.
pub fn shared(large: bool, reading: Reading, work: impl FnOnce(Reading) -> Shown) -> Shown {
    if !large {
        return work(reading);
    }
    let result = {
        let mut recent = RECENT.lock().unwrap_or_else(PoisonError::into_inner);
        let known = recent.iter().position(|(known, _)| *known == reading).map(|at| recent.remove(at).1);
        let result = known.unwrap_or_default();
        if recent.len() >= REMEMBERED {
            recent.remove(0);
        }
        recent.push((reading.clone(), Arc::clone(&result)));
        result
    };
    result.get_or_init(|| work(reading)).clone()
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::Payload;
    use std::sync::atomic::{AtomicUsize, Ordering};

    fn reading(page: &str) -> Reading {
        Reading::of(page, "", |_| None)
    }

    #[test]
    fn who_asks_for_the_same_at_once_gets_one_result() {
        let made = AtomicUsize::new(0);
        let make = |reading| {
            made.fetch_add(1, Ordering::Relaxed);
            thread::sleep(Duration::from_millis(20));
            let payload = Payload::Text { media_type: "text/plain".into(), text: "a".into(), before: None };
            Shown::of(&payload, reading)
        };
        thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| assert_eq!(shared(true, reading("/shared/1"), make).lines.2, 1));
            }
        });
        assert_eq!(made.load(Ordering::Relaxed), 1);
        shared(true, reading("/shared/2"), make);
        shared(false, reading("/shared/1"), make);
        assert_eq!(made.load(Ordering::Relaxed), 3, "another request, and a small payload");
    }

    #[tokio::test]
    async fn a_few_read_large_payloads_at_once_and_others_wait() {
        let first = Turn::wait(true).await.unwrap();
        let second = Turn::wait(true).await.unwrap();
        let third = tokio::time::timeout(Duration::from_millis(20), Turn::wait(true)).await;
        assert!(third.is_err(), "it waits");
        assert!(Turn::wait(false).await.is_ok(), "small ones do not");
        assert_eq!(first.work(|| 1).await.unwrap(), 1);
        assert!(Turn::wait(true).await.is_ok());
        drop(second);
    }
}

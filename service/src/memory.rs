//! One budget for the memory of large inputs: bodies, payloads, admission reviews and Helm releases (docs/operation/scaling.md).
//!
//! Bodies and the work on them have separate shares. A call holds its body while it waits to work on it, so with a
//! single share, bodies could fill it and wait for each other. Other calls can't take all that reviews need, because a
//! cluster waits for them.
//!
//! The table shows how the default of `COUNTERSIGN_MEMORY_MIB` is divided. A body is that of an HTTP request, and a
//! review is an admission review at a cluster gate.
//!
//! | use | of 512 MiB | what counts |
//! |---|---|---|
//! | work on large inputs | 256 MiB, with 96 reserved for reviews | the unpacked size, if it's over 4 MiB |
//! | bodies over 1 MiB | 64 MiB, and 32 for reviews | twice their size, or once for a review |
//! | the program and its caches | see `docs/operation/performance.md` | 400 MB more if the largest caches are full |
//! | hashing passwords | up to 76 MiB | 4 at once |
//!
//! The large inputs are payloads, their pages, SCIM calls, reviews and Helm releases. A payload counts 16 times its
//! size. Caches, responses and executors' messages are outside the budget. `script/try-memory` checks the total.

use crate::blocking::blocking;
use crate::{Error, OrInternal};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use tokio::time::{Instant, timeout_at};

/// The memory that a process is expected to have, unless it's told otherwise.
pub const DEFAULT_MEBIBYTES: u32 = 512;

/// Work that needs no more than this never waits, so that small calls go on.
pub(crate) const MAX_UNCOUNTED_BYTES: usize = 4 << 20;

/// Reading, storing or showing a payload takes up to this many times its size.
const PAYLOAD_FACTOR: usize = 16;

/// Below the usual time limits of proxies and clients.
pub(crate) const MAX_WAIT: Duration = Duration::from_secs(25);

/// For the body and for the work. Twice this is less than the time after which an API server gives up.
pub(crate) const MAX_REVIEW_WAIT: Duration = Duration::from_secs(4);

/// The budget of one process. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Budget {
    bodies: Share,
    review_bodies: Share,
    work: Share,
    /// The part of `work` that anything other than a review can take.
    payloads: Share,
}

/// Counts in KiB, because a semaphore hands out at most `u32::MAX` permits at once.
#[derive(Clone, Debug)]
struct Share {
    free: Arc<Semaphore>,
    kibibytes: u32,
}

/// A part of the budget, which is freed when the last clone is dropped.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Reservation(Option<Arc<Vec<OwnedSemaphorePermit>>>);

impl Budget {
    /// Divides a process's memory. The rest is for the program, its caches and password hashing.
    pub(crate) fn new(mebibytes: u32) -> Self {
        let sixteenths = |count: u32| {
            let kibibytes = mebibytes.saturating_mul(count * 1024 / 16);
            Share { free: Arc::new(Semaphore::new(kibibytes as usize)), kibibytes }
        };
        Self { bodies: sixteenths(2), review_bodies: sixteenths(1), work: sixteenths(8), payloads: sixteenths(5) }
    }

    /// Reserves room for a body of this size, and for its parsed copy.
    pub async fn reserve_body(&self, size: usize) -> Result<Reservation, Error> {
        take(&[&self.bodies], size.saturating_mul(2), MAX_WAIT).await
    }

    pub async fn reserve_review_body(&self, size: usize) -> Result<Reservation, Error> {
        take(&[&self.review_bodies], size, MAX_REVIEW_WAIT).await
    }

    /// Reserves room to work on a payload of this size, including its previous version.
    pub async fn reserve_payload(&self, size: usize) -> Result<Reservation, Error> {
        self.reserve_payload_within(size, MAX_WAIT).await
    }

    pub(crate) async fn reserve_payload_within(&self, size: usize, max_wait: Duration) -> Result<Reservation, Error> {
        take_if_large(&[&self.payloads, &self.work], size.saturating_mul(PAYLOAD_FACTOR), max_wait).await
    }

    /// Reserves room to parse this JSON as a `Value`, and for one copy. Returns `None` if it can never fit.
    pub async fn reserve_parsed(&self, json: &[u8]) -> Result<Option<Reservation>, Error> {
        match 2 * admission::parsed_bytes(json) {
            bytes if bytes > self.payloads.bytes() => Ok(None),
            bytes => take_if_large(&[&self.payloads, &self.work], bytes, MAX_WAIT).await.map(Some),
        }
    }

    /// Returns the most memory that one review can get.
    pub(crate) const fn capacity(&self) -> usize {
        self.work.bytes()
    }

    /// Returns what to reserve for a review after `bytes` fell short. It's above the capacity only if that was tried.
    pub(crate) fn next_try(&self, bytes: usize) -> usize {
        let limits = [self.capacity() - self.payloads.bytes(), self.capacity()];
        limits.into_iter().filter(|limit| *limit > bytes).fold(bytes.saturating_mul(4), usize::min)
    }

    /// Reserves memory for a review. Fails with [`Error::Busy`] after `max_wait`.
    pub(crate) async fn reserve(&self, bytes: usize, max_wait: Duration) -> Result<Reservation, Error> {
        take_if_large(&[&self.work], bytes, max_wait).await
    }

    /// Reserves memory for a review that has `held` already, half of which is spare at any one time. It waits only if it
    /// holds nothing, because those ahead of it could be waiting for `held`.
    pub(crate) async fn reserve_more(
        &self,
        held: &Reservation,
        bytes: usize,
        max_wait: Duration,
    ) -> Result<Reservation, Error> {
        let max_wait = if held.is_large() { Duration::ZERO } else { max_wait };
        let held = held.0.as_ref().and_then(|permits| permits.last()).map_or(0, |permit| permit.num_permits() * 1024);
        self.reserve(bytes.saturating_sub(held / 2).min(self.capacity() - held), max_wait).await
    }
}

impl Share {
    const fn bytes(&self) -> usize {
        self.kibibytes as usize * 1024
    }
}

async fn take_if_large(shares: &[&Share], bytes: usize, max_wait: Duration) -> Result<Reservation, Error> {
    if bytes <= MAX_UNCOUNTED_BYTES { Ok(Reservation::default()) } else { take(shares, bytes, max_wait).await }
}

/// Takes the same amount from each share in turn: `bytes`, or the whole smallest share if that is less.
async fn take(shares: &[&Share], bytes: usize, max_wait: Duration) -> Result<Reservation, Error> {
    let wanted = u32::try_from(bytes.div_ceil(1024)).unwrap_or(u32::MAX);
    let kibibytes = shares.iter().map(|share| share.kibibytes).fold(wanted, u32::min);
    let (deadline, mut permits) = (Instant::now() + max_wait, Vec::new());
    for share in shares {
        let permit = timeout_at(deadline, share.free.clone().acquire_many_owned(kibibytes)).await;
        permits.push(permit.map_err(|_| Error::Busy)?.or_internal()?);
    }
    Ok(Reservation(Some(Arc::new(permits))))
}

impl Reservation {
    /// Whether the work is large enough to count against the budget.
    pub const fn is_large(&self) -> bool {
        self.0.is_some()
    }

    /// Runs `work` on another thread, which keeps the reservation even if the caller hangs up.
    pub async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
        let Some(permit) = self.0.clone() else { return blocking(work).await };
        let ((done, result), span) = (oneshot::channel(), tracing::Span::current());
        // The allocator retains freed memory for each thread, so each thread of a pool would retain its peak. A new
        // thread reuses the memory of one that exited.
        let work = move || {
            done.send(span.in_scope(work)).ok();
            drop(permit);
        };
        std::thread::Builder::new().name("large input".to_owned()).spawn(work).or_internal()?;
        result.await.or_internal()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn large_work_waits_while_small_work_and_bodies_go_on() {
        let budget = Budget::new(DEFAULT_MEBIBYTES);
        let reserve = |bytes| budget.reserve(bytes, Duration::from_millis(10));
        let all = reserve(usize::MAX).await.unwrap();
        assert!(matches!(reserve(MAX_UNCOUNTED_BYTES + 1).await, Err(Error::Busy)));
        assert!(!reserve(MAX_UNCOUNTED_BYTES).await.unwrap().is_large());
        assert!(budget.reserve_body(31 << 20).await.is_ok());
        drop(all);
        let halves = [reserve(128 << 20).await.unwrap(), reserve(128 << 20).await.unwrap()];
        assert!(halves.iter().all(Reservation::is_large) && reserve(5 << 20).await.is_err());
    }

    #[tokio::test]
    async fn payloads_and_their_bodies_leave_room_for_reviews() {
        let budget = Budget::new(DEFAULT_MEBIBYTES);
        let _taken =
            (budget.reserve_payload(usize::MAX).await.unwrap(), budget.reserve_body(usize::MAX).await.unwrap());
        assert!(budget.reserve_payload_within(1 << 20, Duration::ZERO).await.is_err());
        assert!(budget.reserve_review_body(16 << 20).await.is_ok());
        assert!(budget.reserve(96 << 20, Duration::ZERO).await.is_ok());
    }

    #[test]
    fn tries_stop_at_the_part_for_reviews_alone_and_at_the_capacity() {
        let next = |mebibytes: usize| Budget::new(DEFAULT_MEBIBYTES).next_try(mebibytes << 20) >> 20;
        assert_eq!([7, 28, 96, 256].map(next), [28, 96, 256, 1024]);
    }

    #[tokio::test]
    async fn work_keeps_its_reservation_after_the_caller_hangs_up() {
        let budget = Budget::new(DEFAULT_MEBIBYTES);
        let (finish, finished) = std::sync::mpsc::channel::<()>();
        let all = budget.reserve(usize::MAX, MAX_WAIT).await.unwrap();
        assert!(tokio::time::timeout(Duration::ZERO, all.run(move || finished.recv().ok())).await.is_err());
        drop(all);
        assert!(budget.reserve(usize::MAX, Duration::from_millis(10)).await.is_err());
        drop(finish);
        assert!(budget.reserve(usize::MAX, MAX_WAIT).await.is_ok());
    }
}

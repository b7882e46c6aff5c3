//! Concurrency limits of the worker loop that drives every outbox, tested with an in-memory outbox.

use std::sync::Mutex;
use std::time::Duration;

use governance::Timestamp;
use server::workers::outbox::{self, Transport};
use service::outbox::{DueList, Limits, Outbox};
use service::store::Tx;
use service::{Error, System};
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::site::site;

/// The only receiver that responds immediately. All others hang until they are released.
const RESPONSIVE_RECEIVER: u32 = 0;

/// Leasing `BATCH[0]` yields all these messages at once.
const BATCH: [u32; 3] = [100, LATE_MESSAGE, 102];
const LATE_MESSAGE: u32 = 101;

#[derive(Debug, Default)]
struct Progress {
    polls: usize,
    /// The receiver of each call in flight.
    in_flight: Vec<u32>,
    peak_in_flight: usize,
    settled: Vec<u32>,
}

struct MemoryOutboxState {
    /// The receiver of each message that isn't leased yet.
    queue: Mutex<Vec<u32>>,
    progress: watch::Sender<Progress>,
    release: Semaphore,
}

#[derive(Clone, Copy)]
struct MemoryOutbox<const MAX_ACTIVE: usize>(&'static MemoryOutboxState);

impl<const MAX_ACTIVE: usize> Outbox for MemoryOutbox<MAX_ACTIVE> {
    const NAME: &'static str = "memory";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_millis(5),
        max_per_receiver: 3,
        max_shared: 6,
        max_active: MAX_ACTIVE,
        max_in_flight: 10,
    };

    type Receiver = u32;
    type Due = u32;
    type Message = u32;
    type Attempt = ();

    async fn due(self, _: &System, busy: &[u32]) -> Result<DueList<Self>, Error> {
        self.0.progress.send_modify(|progress| progress.polls += 1);
        let queue = self.0.queue.lock().unwrap();
        Ok(queue.iter().filter(|receiver| !busy.contains(receiver)).map(|&receiver| (receiver, receiver)).collect())
    }

    async fn lease(self, _: &System, receiver: u32) -> Result<Vec<u32>, Error> {
        let mut queue = self.0.queue.lock().unwrap();
        let index = queue.iter().position(|queued| *queued == receiver);
        let leased = index.map(|index| queue.remove(index));
        Ok(if leased == Some(BATCH[0]) { BATCH.into() } else { leased.into_iter().collect() })
    }

    fn is_late(message: &u32, _: Timestamp) -> bool {
        *message == LATE_MESSAGE
    }

    async fn postpone(self, _: &Tx, _: u32, _: Timestamp, _: Timestamp) -> Result<(), Error> {
        unreachable!("leasing never fails")
    }

    async fn settle(self, _: &System, receiver: &u32, (): &()) -> Result<(), Error> {
        self.0.progress.send_modify(|progress| {
            let index = progress.in_flight.iter().position(|called| called == receiver).unwrap();
            progress.settled.push(progress.in_flight.remove(index));
        });
        Ok(())
    }
}

impl<const MAX_ACTIVE: usize> Transport<u32> for MemoryOutbox<MAX_ACTIVE> {
    type Attempt = ();

    async fn send(&self, _: &System, receiver: &u32) {
        self.0.progress.send_modify(|progress| {
            progress.in_flight.push(*receiver);
            progress.peak_in_flight = progress.peak_in_flight.max(progress.in_flight.len());
        });
        if *receiver != RESPONSIVE_RECEIVER {
            drop(self.0.release.acquire().await.unwrap());
        }
    }
}

impl<const MAX_ACTIVE: usize> MemoryOutbox<MAX_ACTIVE> {
    /// Starts the loop on an empty outbox. The loop stops when the returned guard is dropped.
    fn start(system: &System) -> (Self, DropGuard) {
        let state = MemoryOutboxState {
            queue: Mutex::default(),
            progress: watch::Sender::default(),
            release: Semaphore::new(0),
        };
        let (memory, shutdown) = (Self(Box::leak(Box::new(state))), CancellationToken::new());
        tokio::spawn(outbox::run(memory, memory, system.clone(), shutdown.clone()));
        (memory, shutdown.drop_guard())
    }

    /// Queues five messages for each receiver.
    fn enqueue(self, receivers: impl IntoIterator<Item = u32>) {
        self.0.queue.lock().unwrap().extend(receivers.into_iter().flat_map(|receiver| [receiver; 5]));
    }

    async fn wait_for(self, condition: impl FnMut(&Progress) -> bool) {
        let mut progress = self.0.progress.subscribe();
        timeout(Duration::from_secs(30), progress.wait_for(condition))
            .await
            .expect("the outbox loop made no progress")
            .unwrap();
    }

    /// Returns the receivers in flight, after the loop has had several polls to start more calls.
    async fn steady_calls(self) -> Vec<u32> {
        let polls = self.0.progress.borrow().polls;
        self.wait_for(|progress| progress.polls > polls + 3).await;
        self.0.progress.borrow().in_flight.clone()
    }
}

#[tokio::test]
async fn loop_keeps_its_limits_and_hanging_receivers_delay_no_other() {
    let site = site().await;
    let (memory, _running) = MemoryOutbox::<100>::start(&site.system);

    memory.enqueue(1..=4);
    assert_eq!(memory.steady_calls().await, [1, 1, 1, 2, 2, 2, 3, 4], "three each, and one each beyond six");

    memory.enqueue([RESPONSIVE_RECEIVER]);
    memory.wait_for(|progress| progress.settled == [RESPONSIVE_RECEIVER; 5]).await;

    memory.enqueue(5..=20);
    assert_eq!(memory.steady_calls().await.len(), 10);

    memory.0.release.add_permits(1);
    memory.wait_for(|progress| progress.settled.len() == 21 * 5).await;
    assert_eq!(memory.0.progress.borrow().peak_in_flight, 10);
}

#[tokio::test]
async fn only_stalled_calls_make_room_beyond_the_active_limit() {
    let site = site().await;
    let (memory, _running) = MemoryOutbox::<2>::start(&site.system);
    let started = Instant::now();
    memory.0.queue.lock().unwrap().extend([1, 2, RESPONSIVE_RECEIVER]);

    memory.wait_for(|progress| progress.settled == [RESPONSIVE_RECEIVER]).await;
    assert!(started.elapsed() >= outbox::STALL_THRESHOLD);
    assert_eq!(memory.steady_calls().await, [1, 2]);
}

#[tokio::test]
async fn messages_of_one_lease_are_sent_in_turn_and_late_ones_are_left() {
    let site = site().await;
    let (memory, _running) = MemoryOutbox::<100>::start(&site.system);
    memory.0.queue.lock().unwrap().push(BATCH[0]);
    assert_eq!(memory.steady_calls().await, [BATCH[0]]);

    memory.0.release.add_permits(1);
    memory.wait_for(|progress| progress.settled.len() >= 2).await;
    assert!(memory.steady_calls().await.is_empty());
    assert_eq!(memory.0.progress.borrow().settled, [BATCH[0], BATCH[2]]);
}

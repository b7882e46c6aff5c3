//! Concurrency limits of the worker loop that drives every outbox, tested with an in-memory outbox.

use std::sync::Mutex;
use std::time::Duration;

use governance::Timestamp;
use server::workers::outbox::{self, Transport};
use service::outbox::{DueList, Limits, Outbox};
use service::store::Tx;
use service::{Error, System};
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::site::site;

/// The only receiver that responds immediately. All others hang until they are released.
const RESPONSIVE_RECEIVER: u32 = 0;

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
struct MemoryOutbox(&'static MemoryOutboxState);

impl Outbox for MemoryOutbox {
    const NAME: &'static str = "memory";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_millis(5),
        max_per_receiver: 3,
        max_shared: 6,
        max_active: 100,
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
        Ok(index.map(|index| queue.remove(index)).into_iter().collect())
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

impl Transport<u32> for MemoryOutbox {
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

impl MemoryOutbox {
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
    let state =
        MemoryOutboxState { queue: Mutex::default(), progress: watch::Sender::default(), release: Semaphore::new(0) };
    let memory = MemoryOutbox(Box::leak(Box::new(state)));
    let closing = CancellationToken::new();
    let worker = tokio::spawn(outbox::run(memory, memory, site.system.clone(), closing.clone()));

    memory.enqueue(1..=4);
    assert_eq!(memory.steady_calls().await, [1, 1, 1, 2, 2, 2, 3, 4], "three each, and one each beyond six");

    memory.enqueue([RESPONSIVE_RECEIVER]);
    memory.wait_for(|progress| progress.settled == [RESPONSIVE_RECEIVER; 5]).await;

    memory.enqueue(5..=20);
    assert_eq!(memory.steady_calls().await.len(), 10);

    memory.0.release.add_permits(1);
    memory.wait_for(|progress| progress.settled.len() == 21 * 5).await;
    assert_eq!(memory.0.progress.borrow().peak_in_flight, 10);
    closing.cancel();
    worker.await.unwrap();
}

//! A queue of leased mails that a stalled recipient doesn't hold up.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use governance::Timestamp;
use service::mail::sending::{AT_ONCE, Parcel};
use tokio::task::Id;
use tokio::time::Instant;

/// A call that takes longer goes on, but no longer counts towards [`AT_ONCE`].
const STALLED_AFTER: Duration = Duration::from_secs(3);

/// The limit with stalled calls included, for a mail server that hangs for everyone.
const MAX_CONNECTIONS: usize = 32;

#[derive(Default)]
pub(super) struct Lane {
    queue: VecDeque<Parcel>,
    calls: HashMap<Id, Call>,
}

struct Call {
    recipient: String,
    started: Instant,
}

impl Lane {
    pub(super) fn push(&mut self, parcel: Parcel) {
        self.queue.push_back(parcel);
    }

    pub(super) fn finish(&mut self, task: Id) {
        self.calls.remove(&task);
    }

    /// Whether mails only wait for a free place. Those behind another mail to the same recipient don't count.
    pub(super) fn has_backlog(&self) -> bool {
        self.next().is_some()
    }

    /// Starts as many mails as there are free places.
    pub(super) fn start(&mut self, now: Timestamp, mut spawn: impl FnMut(Parcel) -> Id) {
        self.queue.retain(|parcel| !parcel.is_late(now));
        while self.has_room()
            && let Some(parcel) = self.next().and_then(|index| self.queue.remove(index))
        {
            let call = Call { recipient: parcel.to_address.clone(), started: Instant::now() };
            self.calls.insert(spawn(parcel), call);
        }
    }

    fn has_room(&self) -> bool {
        let active = self.calls.values().filter(|call| call.started.elapsed() < STALLED_AFTER).count();
        active < AT_ONCE && self.calls.len() < MAX_CONNECTIONS
    }

    /// Each recipient gets one mail at a time, so one that hangs takes only one place.
    fn next(&self) -> Option<usize> {
        self.queue.iter().position(|parcel| self.calls.values().all(|call| call.recipient != parcel.to_address))
    }
}

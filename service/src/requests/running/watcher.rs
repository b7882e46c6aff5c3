//! Wakes long polls from one task per process, so that a waiting poll costs nothing.
//!
//! After each commit, the task reads which requests have new events, and wakes only their polls. It also checks once a
//! second, for deadlines and lost change notifications. The task runs only while a poll is waiting.

use crate::store::ChangeSubscription;
use crate::store::organization::facts;
use crate::store::requests::watch::{self, WatchPosition};
use crate::{Caller, Error, System};
use governance::Timestamp;
use governance::ids::{OrganizationId, RequestId};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// A handle to this process's long polls. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct LongPollWatcher(Arc<Mutex<PollRegistry>>);

#[derive(Debug, Default)]
struct PollRegistry {
    polls: BTreeMap<OrganizationId, BTreeMap<u64, LongPoll>>,
    next_key: u64,
    is_running: bool,
    round_ended: Arc<Notify>,
}

#[derive(Debug)]
struct LongPoll {
    request: RequestId,
    caller: Caller,
    deadline: Option<Timestamp>,
    wake: Arc<Notify>,
}

/// A registered long poll. Dropping it ends the registration.
pub(in crate::requests) struct PollSubscription {
    watcher: LongPollWatcher,
    organization: OrganizationId,
    key: u64,
    wake: Arc<Notify>,
}

impl LongPollWatcher {
    /// Registers a poll. Read the request only afterwards, so that no change is missed.
    pub(in crate::requests) fn subscribe(
        &self,
        system: &System,
        caller: &Caller,
        request: RequestId,
    ) -> PollSubscription {
        let (organization, wake) = (caller.organization, Arc::new(Notify::new()));
        let mut registry = self.lock();
        let key = registry.next_key;
        registry.next_key += 1;
        let poll = LongPoll { request, caller: caller.clone(), deadline: None, wake: wake.clone() };
        registry.polls.entry(organization).or_default().insert(key, poll);
        if !std::mem::replace(&mut registry.is_running, true) {
            tokio::spawn(self.clone().run(system.clone(), system.store.changes().subscribe_all()));
        }
        PollSubscription { watcher: self.clone(), organization, key, wake }
    }

    async fn run(self, system: System, mut changes: ChangeSubscription) {
        let mut positions = BTreeMap::new();
        loop {
            let _ = tokio::time::timeout(CHECK_INTERVAL, changes.changed()).await;
            changes.skip_pending();
            let organizations: Vec<_> = {
                let mut registry = self.lock();
                if registry.polls.is_empty() {
                    registry.is_running = false;
                    return;
                }
                registry.polls.keys().copied().collect()
            };
            positions = match self.wake_changed_polls(&system, &organizations, &positions).await {
                Ok(positions) => positions,
                // After an error, wake all polls. Each then reads its own request, and returns the error if it
                // persists.
                Err(_) => {
                    organizations.iter().for_each(|organization| self.wake(*organization, |_| true));
                    BTreeMap::new()
                }
            };
            self.lock().round_ended.notify_waiters();
        }
    }

    pub(crate) async fn next_round(&self) -> usize {
        let round_ended = self.lock().round_ended.clone();
        round_ended.notified().await;
        self.lock().polls.values().flat_map(BTreeMap::values).filter(|poll| poll.deadline.is_some()).count()
    }

    /// Wakes the polls affected by changes since the `known` audit log positions, and returns the new positions.
    async fn wake_changed_polls(
        &self,
        system: &System,
        organizations: &[OrganizationId],
        known: &BTreeMap<OrganizationId, WatchPosition>,
    ) -> Result<BTreeMap<OrganizationId, WatchPosition>, Error> {
        let tx = system.store.read_autocommit().await?;
        let positions = watch::positions(&tx, organizations).await?;
        for &(organization, position) in &positions {
            // Wake all polls if the position is unknown or went back, which happens when a backup is restored.
            let Some(known) = known.get(&organization).filter(|known| known.sequence <= position.sequence) else {
                self.wake(organization, |_| true);
                continue;
            };
            let mut changed = BTreeSet::new();
            if known.sequence < position.sequence {
                changed.extend(watch::changed_requests(&tx, organization, known.sequence, position.sequence).await?);
            }
            let now = system.now();
            let is_due = |poll: &LongPoll| poll.deadline.is_some_and(|deadline| deadline <= now);
            self.wake(organization, |poll| changed.contains(&poll.request) || is_due(poll));
            if known.facts_version != position.facts_version {
                let facts = facts::snapshot(&system.store.read().await?, organization).await?.facts;
                self.wake(organization, |poll| facts.authenticate(&poll.caller).is_err());
            }
        }
        Ok(positions.into_iter().collect())
    }

    fn wake(&self, organization: OrganizationId, is_affected: impl Fn(&LongPoll) -> bool) {
        let registry = self.lock();
        let polls = registry.polls.get(&organization).into_iter().flat_map(BTreeMap::values);
        polls.filter(|poll| is_affected(poll)).for_each(|poll| poll.wake.notify_one());
    }

    fn lock(&self) -> MutexGuard<'_, PollRegistry> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PollSubscription {
    /// Waits until the request might have changed, `deadline` has passed, or the caller is no longer authenticated.
    pub(in crate::requests) async fn wait_for_wakeup(&self, deadline: Option<Timestamp>) {
        if let Some(poll) = self.watcher.lock().polls.get_mut(&self.organization).and_then(|all| all.get_mut(&self.key))
        {
            poll.deadline = deadline;
        }
        self.wake.notified().await;
    }
}

impl Drop for PollSubscription {
    fn drop(&mut self) {
        let mut registry = self.watcher.lock();
        let Some(polls) = registry.polls.get_mut(&self.organization) else { return };
        polls.remove(&self.key);
        if polls.is_empty() {
            registry.polls.remove(&self.organization);
        }
    }
}

//! Group commit for SQLite. Writers take turns, and queued writers share one commit, because syncing to disk takes
//! longer than most writes.
//!
//! The first writer begins a transaction, and each writer gets a savepoint in it. A writer that has finished hands over
//! to the next. The transaction commits after the writers that were queued by then. No caller gets a response before
//! the commit, not even one that was refused because of another writer's changes. If the commit fails, all writes in
//! the group are lost.

use super::{Changes, Outage, outage};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard, oneshot};

/// Limits how long the first writer of a group waits for the commit.
const TOGETHER: usize = 64;

// A writer's savepoint is released when the next writer begins, so a turn costs one round trip to SQLite.
const FIRST_TURN: &str = "SAVEPOINT turn";
const NEXT_TURN: &str = "RELEASE turn; SAVEPOINT turn";
const UNDO_TURN: &str = "ROLLBACK TO turn";

/// The queue of writers. It's cheap to clone, and its lock is fair: writers get their turns in order of arrival.
#[derive(Clone, Debug, Default)]
pub(super) struct Turns(Arc<Mutex<Option<Shared>>>);

#[derive(Debug)]
struct Shared {
    /// The current writer holds the only other reference.
    transaction: Arc<DatabaseTransaction>,
    /// The writers that wait for the result of the commit.
    waiting: Vec<oneshot::Sender<Kept>>,
    /// The organizations whose subscribers are notified after the commit.
    changed: BTreeSet<OrganizationId>,
    /// Whether the last writer aborted, so its savepoint must still be rolled back. No other writer can join then,
    /// because the aborted writer's error might have ended the whole transaction.
    given_up: bool,
}

impl Shared {
    fn lose(&mut self, lost: &Lost) {
        self.waiting.drain(..).for_each(|waiting| drop(waiting.send(Err(lost.clone()))));
    }
}

/// `Ok` once the shared transaction is on disk.
type Kept = Result<(), Lost>;

/// Why a shared commit failed.
#[derive(Clone, Debug)]
enum Lost {
    Outage(Outage),
    Other(DbErr),
}

impl From<Lost> for Error {
    fn from(lost: Lost) -> Self {
        match lost {
            Lost::Outage(outage) => Self::Unavailable(outage),
            Lost::Other(cause) => Self::internal(cause),
        }
    }
}

impl Lost {
    fn by(error: &DbErr) -> Self {
        match Outage::of(error).or_else(|| outage::before(error)) {
            Some(outage) => {
                outage::met(outage, error);
                Self::Outage(outage)
            }
            None => Self::Other(error.clone()),
        }
    }
}

/// The state that the changes of earlier writers must be in before a writer begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Earlier {
    /// They can still be uncommitted in the shared transaction.
    Shared,
    Committed,
}

/// One writer's exclusive access to the shared transaction. Dropping it before [`WriteTurn::commit`] rolls back its
/// writes.
#[derive(Debug)]
pub(super) struct Turn {
    turns: Turns,
    changes: Changes,
    /// The lock guard, held until the turn ends.
    shared: Option<Held>,
}

type Held = OwnedMutexGuard<Option<Shared>>;

impl Turns {
    /// Waits for a turn, and returns it with the transaction to write in. Awaits `begin` if there is no transaction to
    /// join.
    pub(super) async fn next(
        &self,
        earlier: Earlier,
        changes: &Changes,
        begin: impl Future<Output = Result<DatabaseTransaction, DbErr>>,
    ) -> Result<(Arc<DatabaseTransaction>, Turn), Error> {
        let mut shared = self.0.clone().lock_owned().await;
        let apart =
            |shared: &Shared| earlier == Earlier::Committed || shared.given_up || shared.waiting.len() >= TOGETHER;
        if shared.as_ref().is_some_and(apart) {
            // Commit in a separate task, because this caller can be cancelled while other writers wait for the result.
            shared = tokio::spawn(commit(shared, changes.clone())).await.or_internal()?;
        }
        let (transaction, shared) = if shared.is_some() {
            tokio::spawn(join(shared)).await.or_internal()??
        } else {
            let transaction = Arc::new(begin.await?);
            transaction.execute_unprepared(FIRST_TURN).await?;
            let (waiting, changed) = (Vec::new(), BTreeSet::new());
            *shared = Some(Shared { transaction: transaction.clone(), waiting, changed, given_up: false });
            (transaction, shared)
        };
        Ok((transaction, Turn { turns: self.clone(), changes: changes.clone(), shared: Some(shared) }))
    }

    /// Commits pending writes, and blocks later writers until the returned guard is dropped. Don't cancel this future.
    pub(super) async fn pause(&self, changes: &Changes) -> impl Send + use<> {
        commit(self.0.clone().lock_owned().await, changes.clone()).await
    }
}

/// Sets a writer's savepoint in the shared transaction. Run it in a separate task, because cancelling it halfway would
/// leave no savepoint.
async fn join(mut held: Held) -> Result<(Arc<DatabaseTransaction>, Held), Error> {
    let Some(shared) = &mut *held else { return Err(Error::internal("no shared transaction to join")) };
    match shared.transaction.execute_unprepared(NEXT_TURN).await {
        Ok(_) => Ok((shared.transaction.clone(), held)),
        Err(error) => {
            let lost = Lost::by(&error);
            shared.lose(&lost);
            *held = None;
            Err(lost.into())
        }
    }
}

impl Turn {
    /// Ends the turn, and waits until its writes are on disk. The writer must have dropped its reference to the
    /// transaction.
    pub(super) async fn end(mut self, changed: BTreeSet<OrganizationId>) -> Result<(), Error> {
        let mut held = self.shared.take();
        let Some(shared) = held.as_mut().and_then(|held| held.as_mut()) else {
            return Err(Error::internal("a write turn has no transaction"));
        };
        let (tell, told) = oneshot::channel();
        shared.waiting.push(tell);
        shared.changed.extend(changed);
        if shared.waiting.len() == 1 {
            let (turns, changes) = (self.turns.0.clone(), self.changes.clone());
            // The commit queues behind the writers that are already waiting, and continues if the caller is cancelled.
            tokio::spawn(async move { drop(commit(turns.lock_owned().await, changes).await) });
        }
        drop(held);
        told.await.or_internal()?.map_err(Error::from)
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let Some(mut held) = self.shared.take() else { return };
        match &mut *held {
            Some(shared) if !shared.waiting.is_empty() => {
                shared.given_up = true;
                let (tell, told) = oneshot::channel();
                if SEEN.try_with(|seen| seen.borrow_mut().push(told)).is_ok() {
                    shared.waiting.push(tell);
                }
            }
            _ => *held = None,
        }
    }
}

async fn commit(mut held: Held, changes: Changes) -> Held {
    if let Some(Shared { transaction, waiting, changed, given_up }) = held.take() {
        let kept = keep(transaction, given_up).await.map_err(|error| Lost::by(&error));
        if kept.is_ok() {
            changed.into_iter().for_each(|organization| changes.committed(organization));
        }
        waiting.into_iter().for_each(|waiting| drop(waiting.send(kept.clone())));
    }
    held
}

async fn keep(transaction: Arc<DatabaseTransaction>, given_up: bool) -> Result<(), DbErr> {
    if given_up {
        transaction.execute_unprepared(UNDO_TURN).await?;
    }
    let alone = Arc::into_inner(transaction).ok_or_else(|| DbErr::Custom("a writer outlived its turn".to_owned()))?;
    alone.commit().await
}

tokio::task_local! {
    /// The pending commits whose uncommitted writes this task could have read.
    static SEEN: RefCell<Vec<oneshot::Receiver<Kept>>>;
}

/// Runs `work`, then waits until all uncommitted writes that it saw are on disk. If the second value is an error, that
/// commit failed, and the caller must discard the first value.
pub async fn answering<T>(work: impl Future<Output = T>) -> (T, Result<(), Error>) {
    // Box the future: operations are large, and each wrapper that holds one by value needs that much stack again.
    let work = Box::pin(work);
    let work = async {
        let answer = work.await;
        let mut kept = Ok(());
        for told in SEEN.with(RefCell::take) {
            match told.await.or_internal() {
                Ok(Ok(())) => {}
                Ok(Err(lost)) => kept = Err(lost.into()),
                Err(error) => kept = Err(error),
            }
        }
        (answer, kept)
    };
    SEEN.scope(RefCell::default(), work).await
}

//! Group commit for SQLite. Writers take turns, and queued writers share one commit, because syncing to disk takes
//! longer than most writes.
//!
//! The first writer begins a transaction, and each writer gets a savepoint in it. A writer that has finished hands over
//! to the next. The commit waits for the writers that were queued when the first one finished. No caller gets a
//! response before the commit, not even one that was refused because of another writer's changes. If the commit fails,
//! all writes in the group are lost.

use super::outage;
use crate::store::{ChangeNotifier, OpaqueArc, Outage};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard, oneshot};

/// Limits how long the first writer of a group waits for the commit.
const MAX_WRITERS_PER_COMMIT: usize = 64;

// A writer's savepoint is released when the next writer begins, so a turn costs one round trip to SQLite.
const FIRST_SAVEPOINT_SQL: &str = "SAVEPOINT turn";
const NEXT_SAVEPOINT_SQL: &str = "RELEASE turn; SAVEPOINT turn";
const ROLLBACK_SAVEPOINT_SQL: &str = "ROLLBACK TO turn";

/// The queue of writers. It's cheap to clone, and its lock is fair: writers get their turns in order of arrival.
#[derive(Clone, Debug, Default)]
pub(in crate::store) struct GroupCommit(Arc<Mutex<Option<SharedTransaction>>>);

#[derive(Debug)]
struct SharedTransaction {
    /// The current writer holds the only other reference.
    transaction: OpaqueArc<DatabaseTransaction>,
    /// The writers that wait for the result of the commit.
    waiting: Vec<oneshot::Sender<CommitResult>>,
    /// The organizations whose subscribers are notified after the commit.
    changed: BTreeSet<OrganizationId>,
    /// Whether the last writer aborted, so its savepoint must still be rolled back. No other writer can join then,
    /// because the aborted writer's error might have ended the whole transaction.
    needs_rollback: bool,
}

impl SharedTransaction {
    fn fail_waiting_writers(&mut self, error: &CommitError) {
        self.waiting.drain(..).for_each(|waiting| drop(waiting.send(Err(error.clone()))));
    }
}

/// `Ok` once the shared transaction is on disk.
type CommitResult = Result<(), CommitError>;

/// Why a shared commit failed.
#[derive(Clone, Debug)]
enum CommitError {
    Outage(Outage),
    Other(DbErr),
}

impl From<CommitError> for Error {
    fn from(error: CommitError) -> Self {
        match error {
            CommitError::Outage(outage) => Self::Unavailable(outage),
            CommitError::Other(cause) => Self::internal(cause),
        }
    }
}

impl CommitError {
    fn from_db_error(error: &DbErr) -> Self {
        match Outage::from_db_error(error).or_else(|| outage::infer_from_lost_transaction(error)) {
            Some(outage) => {
                outage::report(outage, error);
                Self::Outage(outage)
            }
            None => Self::Other(error.clone()),
        }
    }
}

/// Specifies whether the changes of earlier writers must be committed before a writer begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::store) enum EarlierWrites {
    MaybeUncommitted,
    Committed,
}

/// One writer's exclusive access to the shared transaction. Dropping it before [`WriteTurn::commit`] rolls back its
/// writes.
#[derive(Debug)]
pub(in crate::store) struct WriteTurn {
    group: GroupCommit,
    changes: ChangeNotifier,
    /// The lock guard, held until the turn ends.
    guard: Option<TransactionGuard>,
}

type TransactionGuard = OwnedMutexGuard<Option<SharedTransaction>>;

impl GroupCommit {
    /// Waits for a turn, and returns it with the transaction to write in. Awaits `begin` if there is no transaction to
    /// join.
    pub(in crate::store) async fn wait_for_turn(
        &self,
        earlier: EarlierWrites,
        changes: &ChangeNotifier,
        begin: impl Future<Output = Result<DatabaseTransaction, DbErr>>,
    ) -> Result<(OpaqueArc<DatabaseTransaction>, WriteTurn), Error> {
        let mut shared = self.0.clone().lock_owned().await;
        let must_commit_first = |shared: &SharedTransaction| {
            earlier == EarlierWrites::Committed
                || shared.needs_rollback
                || shared.waiting.len() >= MAX_WRITERS_PER_COMMIT
        };
        if shared.as_ref().is_some_and(must_commit_first) {
            // Commit in a separate task, because this caller can be cancelled while other writers wait for the result.
            shared = tokio::spawn(commit_and_notify(shared, changes.clone())).await.or_internal()?;
        }
        let (transaction, shared) = if shared.is_some() {
            tokio::spawn(join(shared)).await.or_internal()??
        } else {
            let transaction = OpaqueArc::new(begin.await?);
            transaction.execute_unprepared(FIRST_SAVEPOINT_SQL).await?;
            let (waiting, changed) = (Vec::new(), BTreeSet::new());
            *shared =
                Some(SharedTransaction { transaction: transaction.clone(), waiting, changed, needs_rollback: false });
            (transaction, shared)
        };
        Ok((transaction, WriteTurn { group: self.clone(), changes: changes.clone(), guard: Some(shared) }))
    }

    /// Commits pending writes, and blocks later writers until the returned guard is dropped. Don't cancel this future.
    pub(in crate::store) async fn pause(&self, changes: &ChangeNotifier) -> impl Send + use<> {
        commit_and_notify(self.0.clone().lock_owned().await, changes.clone()).await
    }
}

/// Sets a writer's savepoint in the shared transaction. Run it in a separate task, because cancelling it halfway would
/// leave no savepoint.
async fn join(mut guard: TransactionGuard) -> Result<(OpaqueArc<DatabaseTransaction>, TransactionGuard), Error> {
    let Some(shared) = &mut *guard else { return Err(Error::internal("no shared transaction to join")) };
    match shared.transaction.execute_unprepared(NEXT_SAVEPOINT_SQL).await {
        Ok(_) => Ok((shared.transaction.clone(), guard)),
        Err(error) => {
            let commit_error = CommitError::from_db_error(&error);
            shared.fail_waiting_writers(&commit_error);
            *guard = None;
            Err(commit_error.into())
        }
    }
}

impl WriteTurn {
    /// Ends the turn, and waits until its writes are on disk. The writer must have dropped its reference to the
    /// transaction.
    pub(in crate::store) async fn commit(mut self, changed: BTreeSet<OrganizationId>) -> Result<(), Error> {
        let mut guard = self.guard.take();
        let Some(shared) = guard.as_mut().and_then(|guard| guard.as_mut()) else {
            return Err(Error::internal("a write turn has no transaction"));
        };
        let (sender, receiver) = oneshot::channel();
        shared.waiting.push(sender);
        shared.changed.extend(changed);
        if shared.waiting.len() == 1 {
            let (queue, changes) = (self.group.0.clone(), self.changes.clone());
            // The commit queues behind the writers that are already waiting, and continues if the caller is cancelled.
            tokio::spawn(async move { drop(commit_and_notify(queue.lock_owned().await, changes).await) });
        }
        drop(guard);
        receiver.await.or_internal()?.map_err(Error::from)
    }
}

impl Drop for WriteTurn {
    fn drop(&mut self) {
        let Some(mut guard) = self.guard.take() else { return };
        match &mut *guard {
            Some(shared) if !shared.waiting.is_empty() => {
                shared.needs_rollback = true;
                let (sender, receiver) = oneshot::channel();
                if PENDING_COMMITS.try_with(|pending| pending.borrow_mut().push(receiver)).is_ok() {
                    shared.waiting.push(sender);
                }
            }
            _ => *guard = None,
        }
    }
}

async fn commit_and_notify(mut guard: TransactionGuard, changes: ChangeNotifier) -> TransactionGuard {
    if let Some(SharedTransaction { transaction, waiting, changed, needs_rollback: given_up }) = guard.take() {
        let result =
            commit_transaction(transaction, given_up).await.map_err(|error| CommitError::from_db_error(&error));
        if result.is_ok() {
            changed.into_iter().for_each(|organization| changes.notify_commit(organization));
        }
        waiting.into_iter().for_each(|waiting| drop(waiting.send(result.clone())));
    }
    guard
}

async fn commit_transaction(transaction: OpaqueArc<DatabaseTransaction>, needs_rollback: bool) -> Result<(), DbErr> {
    if needs_rollback {
        transaction.execute_unprepared(ROLLBACK_SAVEPOINT_SQL).await?;
    }
    let owned = Arc::into_inner(transaction.into_arc())
        .ok_or_else(|| DbErr::Custom("a writer outlived its turn".to_owned()))?;
    owned.commit().await
}

tokio::task_local! {
    /// The pending commits whose uncommitted writes this task could have read.
    static PENDING_COMMITS: RefCell<Vec<oneshot::Receiver<CommitResult>>>;
}

/// Runs `work`, then waits until all uncommitted writes that it saw are on disk. If the second value is an error, that
/// commit failed, and the caller must discard the first value.
pub async fn wait_until_durable<T>(work: impl Future<Output = T>) -> (T, Result<(), Error>) {
    // Box the future: operations are large, and each wrapper that holds one by value needs that much stack again.
    let work = Box::pin(work);
    let work = async {
        let output = work.await;
        let mut durable = Ok(());
        for receiver in PENDING_COMMITS.with(RefCell::take) {
            match receiver.await.or_internal() {
                Ok(Ok(())) => {}
                Ok(Err(commit_error)) => durable = Err(commit_error.into()),
                Err(error) => durable = Err(error),
            }
        }
        (output, durable)
    };
    PENDING_COMMITS.scope(RefCell::default(), work).await
}

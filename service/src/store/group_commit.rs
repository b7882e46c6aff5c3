//! Writers of SQLite take turns, and those who wait for theirs share a commit: making it last takes longer than most of
//! what is written.
//!
//! The first to come begins a transaction, and each writer has a savepoint in it. Who is done lets the next one write, and
//! the transaction is committed after those who waited by then. Nobody is answered before that: neither who wrote, nor who
//! was refused for what another one had written. If the commit fails, all of it never happened.

use super::{Changes, Outage, outage};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard, oneshot};

/// How many writers share a commit at most, so that the first of them does not wait for too long.
const TOGETHER: usize = 64;

// The savepoint of a writer lasts until the next one begins, so that a turn costs one exchange with SQLite.
const FIRST_TURN: &str = "SAVEPOINT turn";
const NEXT_TURN: &str = "RELEASE turn; SAVEPOINT turn";
const UNDO_TURN: &str = "ROLLBACK TO turn";

/// Who writes next; cheap to clone. The lock is fair: writers have their turns in the order in which they came.
#[derive(Clone, Debug, Default)]
pub(super) struct Turns(Arc<Mutex<Option<Shared>>>);

/// A transaction that writers share.
#[derive(Debug)]
struct Shared {
    /// Besides this, only the writer whose turn it is holds it.
    transaction: Arc<DatabaseTransaction>,
    /// Those who are told what became of it.
    waiting: Vec<oneshot::Sender<Kept>>,
    /// The organizations of which there is something new to see.
    changed: BTreeSet<OrganizationId>,
    /// The last writer gave up, so its part is still to be undone. No one else may write into it: that writer may have met an
    /// error that ended the whole transaction.
    given_up: bool,
}

impl Shared {
    /// Tells all who wait that nothing of it happened.
    fn lose(&mut self, lost: &Lost) {
        self.waiting.drain(..).for_each(|waiting| drop(waiting.send(Err(lost.clone()))));
    }
}

/// Whether what was shared is on disk; else why not.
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

/// Where the work of earlier writers is when a writer begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Earlier {
    /// In the same transaction, maybe.
    Shared,
    Committed,
}

/// One writer's turn. Dropped before [`Turn::end`], nothing of it happened.
#[derive(Debug)]
pub(super) struct Turn {
    turns: Turns,
    changes: Changes,
    /// Held until the turn is over.
    shared: Option<Held>,
}

type Held = OwnedMutexGuard<Option<Shared>>;

impl Turns {
    /// Waits for a turn, and gives it with the transaction to write in. `begin` begins one.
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
            // In a task of its own: this caller can be cancelled, and others wait for it.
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

    /// Commits what earlier writers wrote, and keeps later ones waiting until the guard is dropped. Don't cancel it.
    pub(super) async fn pause(&self, changes: &Changes) -> impl Send + use<> {
        commit(self.0.clone().lock_owned().await, changes.clone()).await
    }
}

/// Sets a writer's savepoint in the shared transaction. In a task of its own: cancelled halfway, it would leave none.
async fn join(mut held: Held) -> Result<(Arc<DatabaseTransaction>, Held), Error> {
    let Some(shared) = &mut *held else { return Err(Error::internal("there is a transaction to share")) };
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
    /// Ends the turn with what was written, and waits until that is on disk. The writer has let go of the transaction.
    pub(super) async fn end(mut self, changed: BTreeSet<OrganizationId>) -> Result<(), Error> {
        let mut held = self.shared.take();
        let Some(shared) = held.as_mut().and_then(|held| held.as_mut()) else {
            return Err(Error::internal("a turn has a transaction"));
        };
        let (tell, told) = oneshot::channel();
        shared.waiting.push(tell);
        shared.changed.extend(changed);
        if shared.waiting.len() == 1 {
            let (turns, changes) = (self.turns.0.clone(), self.changes.clone());
            // Behind all who wait now. It goes on when the caller is cancelled.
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
    /// What the work in this task saw of others before it was on disk.
    static SEEN: RefCell<Vec<oneshot::Receiver<Kept>>>;
}

/// Does what answers somebody, and waits until all that it saw is on disk. The second value says why it is not, and the
/// answer is then worth nothing.
pub async fn answering<T>(work: impl Future<Output = T>) -> (T, Result<(), Error>) {
    // Verbs are large futures, and each that holds one by value takes as much of the stack again.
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

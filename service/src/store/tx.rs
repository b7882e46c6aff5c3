//! A transaction, and the check of permissions that every verb makes in it.

use super::cache::{Caches, FactsCache};
use super::cancellation::run_to_completion;
use super::connect::Page;
use super::facts::{Snapshot, snapshot, snapshot_for_change};
use super::group_commit::Turn;
use super::{Changes, Statements, Store};
use crate::{Caller, Error};
use governance::Permission;
use governance::ids::OrganizationId;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Instant;
use uuid::Uuid;

/// One transaction. Dropped without [`Tx::commit`], it never happened. What only reads can be shared.
#[derive(Debug)]
pub struct Tx(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    statements: Statements,
    began: Instant,
    /// On SQLite, this process's turn to write. It ends after the transaction.
    turn: Option<Turn>,
    changes: Changes,
    /// The organizations of which there is something new to see.
    changed: Mutex<BTreeSet<OrganizationId>>,
    /// Whether what is told is mailed, too.
    mails: bool,
    caches: Caches,
    /// Whether all its statements see the same state, but for what it changes itself.
    sees_one_state: bool,
    /// What it saw of organizations, where it changes nothing.
    snapshots: Mutex<BTreeMap<Uuid, Snapshot>>,
    /// The caller's organization as it was when [`Store::write_as`] locked it.
    locked: OnceLock<Snapshot>,
    reads: bool,
    /// The page that writes in it, if one does.
    page: Option<Page>,
}

/// What a transaction is for.
#[derive(Debug)]
pub(super) enum Purpose {
    Read,
    /// On SQLite, with this process's turn to write.
    Write(Option<Turn>),
}

impl Tx {
    pub(super) fn new(statements: Statements, purpose: Purpose, store: &Store) -> Self {
        let (reads, turn) = match purpose {
            Purpose::Read => (true, None),
            Purpose::Write(turn) => (false, turn),
        };
        Self(Arc::new(Inner {
            sees_one_state: matches!(statements, Statements::InTransaction(_)) && (reads || turn.is_some()),
            statements,
            began: Instant::now(),
            turn,
            changes: store.changes.clone(),
            changed: Mutex::default(),
            mails: store.mails,
            caches: store.caches.clone(),
            snapshots: Mutex::default(),
            locked: OnceLock::new(),
            reads,
            // A page holds what it reads in, which must not hold the page in turn.
            page: store.page.clone().filter(|_| !reads),
        }))
    }

    /// The same transaction for another reader.
    pub(super) fn share(&self) -> Self {
        Self(self.0.clone())
    }

    /// When it began. It sees everything that was committed before.
    pub(super) fn began(&self) -> Instant {
        self.0.began
    }

    pub(super) fn facts_cache(&self) -> &FactsCache {
        &self.0.caches.facts
    }

    /// Fails in a write transaction, which could otherwise cache data that is rolled back.
    pub(super) fn read_caches(&self) -> Result<&Caches, Error> {
        self.0.reads.then_some(&self.0.caches).ok_or_else(|| Error::internal("a write transaction used a read cache"))
    }

    /// Whether nobody else's commit can come between two of its statements.
    pub(super) fn sees_one_state(&self) -> bool {
        self.0.sees_one_state
    }

    /// What it saw of an organization before, if that cannot be otherwise by now.
    pub(super) fn snapshot(&self, organization: OrganizationId) -> Option<Snapshot> {
        let snapshots = self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner);
        snapshots.get(&organization.0).cloned()
    }

    /// Notes what it saw, where it changes nothing.
    pub(super) fn keep_snapshot(&self, snapshot: &Snapshot) {
        if self.0.reads {
            self.hold_snapshot(snapshot);
        }
    }

    /// Notes what it saw of an organization that it has locked. Until [`Tx::release_snapshots`] it changes none of what
    /// decisions depend on besides requests.
    pub(super) fn hold_snapshot(&self, snapshot: &Snapshot) {
        let mut snapshots = self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner);
        snapshots.insert(snapshot.row.id, snapshot.clone());
    }

    /// Returns the organization as it was when [`Store::write_as`] locked it.
    pub(super) fn locked_snapshot(&self, organization: OrganizationId) -> Option<&Snapshot> {
        self.0.locked.get().filter(|snapshot| snapshot.row.id == organization.0)
    }

    /// Forgets what it saw: it begins to change that.
    pub(crate) fn release_snapshots(&self) {
        self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    /// Whether it changes nothing.
    pub(super) fn reads(&self) -> bool {
        self.0.reads
    }

    /// Whether what is told is mailed, too: whether the configuration names a mail server.
    pub(super) fn mails(&self) -> bool {
        self.0.mails
    }

    /// Notes that there is something new to see of an organization: in its log, or for one of its members.
    pub(super) fn changed(&self, organization: OrganizationId) {
        self.0.changed.lock().unwrap_or_else(PoisonError::into_inner).insert(organization);
    }

    /// Makes it last, and tells those who follow the organizations of which there is something new.
    ///
    /// # Errors
    /// The database cannot keep it; then nothing happened. An internal error if no transaction was begun.
    pub async fn commit(self) -> Result<(), Error> {
        // Only readers share a transaction.
        let Some(Inner { statements, turn, changes, changed, page, .. }) = Arc::into_inner(self.0) else {
            return Ok(());
        };
        let Statements::InTransaction(transaction) = statements else {
            return Err(Error::internal("a commit without a transaction"));
        };
        let changed = changed.into_inner().unwrap_or_else(PoisonError::into_inner);
        if let Some(turn) = turn {
            drop(transaction);
            turn.end(changed).await?;
        } else {
            let transaction = Arc::into_inner(transaction).ok_or_else(|| Error::internal("a transaction is in use"))?;
            run_to_completion(async move {
                let committed = transaction.commit().await;
                committed.map(|()| changed.into_iter().for_each(|organization| changes.committed(organization)))
            })
            .await?;
        }
        if let Some(page) = page {
            // Another part of it may have read meanwhile. What the page reads from now on, it reads after this.
            *page.lock().await = None;
        }
        Ok(())
    }

    /// Checks that the caller is an active member who holds the permission now, and that the token
    /// in use, if any, has the scope for it.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`] for the deactivated, [`Error::Forbidden`],
    /// [`Error::TokenForbidden`].
    pub async fn authorize(&self, caller: &Caller, needed: Permission) -> Result<(), Error> {
        caller.scope_for(needed)?;
        if self.permissions(caller).await?.contains(&needed) { Ok(()) } else { Err(Error::Forbidden(needed)) }
    }

    /// Returns the caller's permissions. In a transaction that writes, they are those from when the organization was locked.
    ///
    /// # Errors
    /// [`Error::Unauthenticated`] where the caller is no active member or service account any more, or the token in use
    /// was revoked. An internal error in a write that didn't begin with [`Store::write_as`].
    pub async fn permissions(&self, caller: &Caller) -> Result<BTreeSet<Permission>, Error> {
        let Snapshot { facts, .. } = if self.reads() {
            snapshot(self, caller.organization).await.map_err(unauthenticated_if_missing)?
        } else {
            let locked = self.locked_snapshot(caller.organization);
            locked.cloned().ok_or_else(|| Error::internal("a write for a caller must begin with Store::write_as"))?
        };
        facts.authenticate(caller)?;
        Ok(facts.roster.permissions(caller.member))
    }
}

impl Store {
    /// Begins a write for a caller: locks their organization, then checks that they can still act. A revocation needs the same
    /// lock, so it's either seen here or comes after the commit. No other write can authorize a caller.
    ///
    /// # Errors
    /// As [`Store::write`]; [`Error::Unauthenticated`].
    pub async fn write_as(&self, caller: &Caller) -> Result<Tx, Error> {
        let tx = self.write().await?;
        let snapshot = snapshot_for_change(&tx, caller.organization).await.map_err(unauthenticated_if_missing)?;
        snapshot.facts.authenticate(caller)?;
        tx.0.locked.get_or_init(|| snapshot);
        Ok(tx)
    }
}

fn unauthenticated_if_missing(error: Error) -> Error {
    if matches!(error, Error::NotFound(_)) { Error::Unauthenticated } else { error }
}

impl Deref for Tx {
    type Target = Statements;
    fn deref(&self) -> &Statements {
        &self.0.statements
    }
}

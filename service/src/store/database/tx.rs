//! The database transaction, and the permission check that every operation makes in it.

use super::cache::open_requests::OpenRequestsCache;
use super::cache::{Caches, FactsCache};
use super::cancellation::run_to_completion;
use super::connect::PageTransaction;
use super::group_commit::WriteTurn;
use crate::store::entities::StoredSecret;
use crate::store::organization::facts::{Snapshot, snapshot, snapshot_for_change};
use crate::store::{ChangeNotifier, OpaqueArc, SecretKeys, Store, TxConnection};
use crate::{Caller, Error};
use governance::event::Actor;
use governance::ids::OrganizationId;
use governance::reporting::evidence::Evidence;
use governance::{Permission, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Instant;
use uuid::Uuid;

/// A database transaction. Dropping it without [`Tx::commit`] rolls it back. Read-only transactions can be shared.
#[derive(Debug)]
pub struct Tx(OpaqueArc<TxState>);

#[derive(Debug)]
struct TxState {
    statements: TxConnection,
    began: Instant,
    /// On SQLite, this writer's turn in the group commit. It's dropped after the transaction.
    turn: Option<WriteTurn>,
    changes: ChangeNotifier,
    /// The organizations whose subscribers are notified after the commit.
    changed: Mutex<BTreeSet<OrganizationId>>,
    evidence: Mutex<Evidence>,
    /// The organizations whose people, resources or policies have changed, each with the last actor and time.
    reconfigured: Mutex<BTreeMap<OrganizationId, (Actor, Timestamp)>>,
    is_mail_enabled: bool,
    secret_keys: OpaqueArc<SecretKeys>,
    caches: OpaqueArc<Caches>,
    /// Whether all statements see the same database state, apart from the transaction's own writes.
    has_consistent_view: bool,
    /// The snapshots of the organizations that this transaction has read, and isn't changing.
    snapshots: Mutex<BTreeMap<Uuid, Snapshot>>,
    /// The caller's organization at the time when [`Store::write_as`] locked it.
    locked_snapshot: OnceLock<Snapshot>,
    /// The number of the newest request that this transaction has opened, in each organization.
    request_numbers: Mutex<BTreeMap<OrganizationId, i64>>,
    is_read_only: bool,
    /// The read transaction that all parts of a web page share, if this write happens while rendering that page. The
    /// commit drops that transaction, so that the page sees the write.
    page: Option<PageTransaction>,
}

#[derive(Debug)]
pub(in crate::store) enum TxMode {
    Read,
    /// On SQLite, holds the writer's turn in the group commit.
    Write(Option<WriteTurn>),
}

impl Tx {
    pub(in crate::store) fn new(statements: TxConnection, purpose: TxMode, store: &Store) -> Self {
        let (reads, turn) = match purpose {
            TxMode::Read => (true, None),
            TxMode::Write(turn) => (false, turn),
        };
        Self(OpaqueArc::new(TxState {
            has_consistent_view: statements.is_transaction() && (reads || turn.is_some()),
            statements,
            began: Instant::now(),
            turn,
            changes: store.changes.clone(),
            changed: Mutex::default(),
            evidence: Mutex::default(),
            reconfigured: Mutex::default(),
            is_mail_enabled: store.mail_enabled,
            secret_keys: store.secret_keys.clone(),
            caches: store.caches.clone(),
            snapshots: Mutex::default(),
            locked_snapshot: OnceLock::new(),
            request_numbers: Mutex::default(),
            is_read_only: reads,
            // A page owns its read transaction, so a reference back to the page would be a cycle.
            page: store.page_transaction.clone().filter(|_| !reads),
        }))
    }

    /// Returns another handle to the same transaction, for another reader.
    pub(in crate::store) fn share(&self) -> Self {
        Self(self.0.clone())
    }

    /// Returns when the transaction began. It sees everything that was committed before then.
    pub(in crate::store) fn began(&self) -> Instant {
        self.0.began
    }

    pub(in crate::store) fn secret_keys(&self) -> &SecretKeys {
        &self.0.secret_keys
    }

    /// Turns a secret into the value of its column.
    pub(in crate::store) fn seal(&self, secret: &str) -> Result<StoredSecret, Error> {
        self.secret_keys().seal(secret)
    }

    pub(in crate::store) fn open(&self, stored: &StoredSecret) -> Result<String, Error> {
        self.secret_keys().open(stored)
    }

    pub(in crate::store) fn facts_cache(&self) -> &FactsCache {
        &self.0.caches.facts
    }

    /// A write transaction can read this cache, but must not fill it.
    pub(in crate::store) fn open_requests_cache(&self) -> &OpenRequestsCache {
        &self.0.caches.open_requests
    }

    /// Fails in a write transaction, which could otherwise cache data that is rolled back.
    pub(in crate::store) fn read_caches(&self) -> Result<&Caches, Error> {
        self.0
            .is_read_only
            .then_some(&*self.0.caches)
            .ok_or_else(|| Error::internal("a write transaction used a read cache"))
    }

    /// Returns `true` if no other commit can become visible between two of this transaction's statements.
    pub(in crate::store) fn has_consistent_view(&self) -> bool {
        self.0.has_consistent_view
    }

    /// Returns the organization's snapshot, if this transaction has cached one that can't be stale.
    pub(in crate::store) fn snapshot(&self, organization: OrganizationId) -> Option<Snapshot> {
        let snapshots = self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner);
        snapshots.get(&organization.0).cloned()
    }

    /// Caches a snapshot, but only in a read-only transaction.
    pub(in crate::store) fn cache_snapshot_if_read_only(&self, snapshot: &Snapshot) {
        if self.0.is_read_only {
            self.cache_snapshot(snapshot);
        }
    }

    /// Caches the snapshot of a locked organization. Until [`Tx::clear_snapshots`], the transaction must not change any
    /// data that decisions depend on, other than requests.
    pub(in crate::store) fn cache_snapshot(&self, snapshot: &Snapshot) {
        let mut snapshots = self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner);
        snapshots.insert(snapshot.row.id, snapshot.clone());
    }

    /// Returns the organization as it was when [`Store::write_as`] locked it.
    pub(in crate::store) fn locked_snapshot(&self, organization: OrganizationId) -> Option<&Snapshot> {
        self.0.locked_snapshot.get().filter(|snapshot| snapshot.row.id == organization.0)
    }

    pub(in crate::store) fn request_numbers(&self) -> MutexGuard<'_, BTreeMap<OrganizationId, i64>> {
        self.0.request_numbers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Drops the cached snapshots. Call it before changing the data that they hold.
    pub(crate) fn clear_snapshots(&self) {
        self.0.snapshots.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    pub(in crate::store) fn is_read_only(&self) -> bool {
        self.0.is_read_only
    }

    /// Returns whether notifications are also emailed, which requires a configured mail server.
    pub(in crate::store) fn is_mail_enabled(&self) -> bool {
        self.0.is_mail_enabled
    }

    /// Marks an organization's audit log or notifications as changed, so that the commit notifies its subscribers.
    pub(in crate::store) fn mark_changed(&self, organization: OrganizationId) {
        self.0.changed.lock().unwrap_or_else(PoisonError::into_inner).insert(organization);
    }

    /// Whether this transaction has added to the organization's audit log or notifications.
    pub(in crate::store) fn has_changed(&self, organization: OrganizationId) -> bool {
        self.0.changed.lock().unwrap_or_else(PoisonError::into_inner).contains(&organization)
    }

    /// Marks an organization's people, resources or policies as changed, so that the commit settles the consequences.
    pub(in crate::store) fn mark_reconfigured(&self, organization: OrganizationId, by: Actor, at: Timestamp) {
        self.0.reconfigured.lock().unwrap_or_else(PoisonError::into_inner).insert(organization, (by, at));
    }

    /// Returns the changes that the transaction's next event records. Each write of members, teams or roles adds to
    /// them, so an event must follow it.
    pub(crate) fn evidence(&self) -> MutexGuard<'_, Evidence> {
        self.0.evidence.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Commits, and notifies the subscribers of changed organizations. Fails with an internal error if no transaction
    /// was begun.
    #[boxed]
    pub async fn commit(self) -> Result<(), Error> {
        if !self.evidence().is_empty() {
            return Err(Error::internal("failed to commit: no event records a change of members, teams or roles"));
        }
        let reconfigured = std::mem::take(&mut *self.0.reconfigured.lock().unwrap_or_else(PoisonError::into_inner));
        for (organization, (by, at)) in reconfigured {
            crate::policies::consequences::settle(&self, organization, by, at).await?;
        }

        if let TxConnection::Sqlite(transaction) = &*self {
            transaction.flush().await?;
        }
        // Only read transactions can have other handles, and they have nothing to commit.
        let Some(TxState { statements, turn, changes, changed, page, .. }) = Arc::into_inner(self.0.into_arc()) else {
            return Ok(());
        };
        let changed = changed.into_inner().unwrap_or_else(PoisonError::into_inner);
        let in_use = || Error::internal("failed to commit: the transaction is still in use");
        match (statements, turn) {
            (TxConnection::Sqlite(transaction), Some(turn)) => {
                drop(transaction);
                turn.commit(changed).await?;
            }
            (TxConnection::Sqlite(transaction), None) => {
                let transaction = Arc::into_inner(transaction.into_arc()).ok_or_else(in_use)?.into_inner();
                run_to_completion(Arc::into_inner(transaction.into_arc()).ok_or_else(in_use)?.commit()).await?;
            }
            (TxConnection::Postgres(connection), _) => {
                let connection = Arc::into_inner(connection.into_arc()).ok_or_else(in_use)?;
                run_to_completion(async move {
                    let committed = connection.commit().await;
                    // Also after an error, because only the answer might be lost.
                    changed.into_iter().for_each(|organization| changes.notify_commit(organization));
                    committed
                })
                .await?;
            }
            _ => return Err(Error::internal("failed to commit: no transaction was begun")),
        }
        if let Some(page) = page {
            // Another part of the page might have begun reading meanwhile. Drop that transaction, so that later reads
            // see this commit.
            *page.lock().await = None;
        }
        Ok(())
    }

    /// Checks that the caller is an active member who has the permission now, and that their token, if any, has the
    /// scope for it.
    ///
    /// Fails with [`Error::Unauthenticated`] for a deactivated member, and otherwise with [`Error::Forbidden`] or
    /// [`Error::TokenForbidden`].
    pub async fn authorize(&self, caller: &Caller, needed: Permission) -> Result<(), Error> {
        caller.require_scope_for(needed)?;
        if self.permissions(caller).await?.contains(&needed) { Ok(()) } else { Err(Error::Forbidden(needed)) }
    }

    /// Returns the caller's permissions. A write transaction returns those from when it locked the organization, and
    /// must have begun with [`Store::write_as`].
    ///
    /// Fails with [`Error::Unauthenticated`] if the caller is no longer active, or their token was revoked.
    pub async fn permissions(&self, caller: &Caller) -> Result<BTreeSet<Permission>, Error> {
        let Snapshot { facts, .. } = if self.is_read_only() {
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
    /// Begins a write for a caller: locks their organization, then checks that they can still act. Revoking access
    /// needs the same lock, so a revocation is either seen here or comes after the commit. Only write transactions that
    /// begin here can check permissions.
    ///
    /// Fails with [`Error::Outdated`] if the caller's form shows values that have changed since.
    pub async fn write_as(&self, caller: &Caller) -> Result<Tx, Error> {
        let tx = self.write_in(caller.organization).await?;
        let snapshot = snapshot_for_change(&tx, caller.organization).await.map_err(unauthenticated_if_missing)?;
        snapshot.facts.authenticate(caller)?;
        tx.0.locked_snapshot.get_or_init(|| snapshot);
        if let Some(revision) = caller.revision {
            Box::pin(revision.check(&tx, caller)).await?;
        }
        Ok(tx)
    }
}

fn unauthenticated_if_missing(error: Error) -> Error {
    if matches!(error, Error::NotFound(_)) { Error::Unauthenticated } else { error }
}

impl Deref for Tx {
    type Target = TxConnection;
    fn deref(&self) -> &TxConnection {
        &self.0.statements
    }
}

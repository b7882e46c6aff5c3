//! Caches the logs that the report's page has verified, so that its next view reads only the newer events.

use crate::store::database::cache::lock;
use crate::store::organization::facts;
use crate::store::{Tx, audit};
use crate::{Error, OrInternal, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::audit::TrustedKeys;
use governance::ids::OrganizationId;
use governance::reporting::report::CheckedLog;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

/// The limit on the memory of all logs.
const MAX_BYTES: usize = 64 << 20;
/// A log with more requests wouldn't fit, so it isn't even read in the way that keeps all their texts.
const MAX_REQUESTS: u64 = 50_000;
/// After this time, a view verifies the whole log again.
const MAX_AGE: TimeDelta = TimeDelta::hours(1);

/// The verification that a cached log started with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WholeVerification {
    /// The sequence number of its last event.
    pub through: u64,
    pub at: Timestamp,
}

/// All that must stay the same for a cached log to be the start of the stored one.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LogBasis {
    organization: OrganizationId,
    erased_people: i64,
    restored_at: Option<Timestamp>,
    keys: TrustedKeys,
}

impl LogBasis {
    /// Returns `None` if the log can't be cached: it's too long, an erasure is changing it, or its verification has failed.
    pub async fn load(tx: &Tx, organization: OrganizationId) -> Result<Option<Self>, Error> {
        let snapshot = facts::snapshot(tx, organization).await?;
        if snapshot.request_count() > MAX_REQUESTS
            || !audit::erasures::list_open(tx).await?.is_empty()
            || audit::load_progress(tx, organization).await?.fault.is_some()
        {
            return Ok(None);
        }
        let restored_at = facts::resources(tx, organization).await?.restore().map(|restore| restore.at);
        let keys = audit::known_keys(tx).await?;
        Ok(Some(Self { organization, erased_people: snapshot.erased_people(), restored_at, keys }))
    }
}

#[derive(Debug)]
pub(super) struct CachedLog {
    pub basis: LogBasis,
    pub log: CheckedLog,
    pub whole: WholeVerification,
}

/// A log, and its memory.
type Entry = (Arc<CachedLog>, usize);

/// The cached logs, the most recently viewed first. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct CheckedLogs(Arc<Mutex<VecDeque<Entry>>>);

impl CheckedLogs {
    /// Returns the organization's cached log, or drops it if it no longer holds. `basis` is the current one.
    pub(super) async fn find(
        &self,
        tx: &Tx,
        organization: OrganizationId,
        basis: Option<&LogBasis>,
        now: Timestamp,
    ) -> Result<Option<Arc<CachedLog>>, Error> {
        let found = lock(&self.0).iter().find(|(cached, _)| cached.basis.organization == organization).cloned();
        let Some((cached, _)) = found else { return Ok(None) };

        // A failover can lose events before anyone records it.
        let head = cached.log.head();
        let stored_hash = audit::stored_hash(tx, organization, i64::try_from(head.sequence).or_internal()?).await?;
        if Some(&cached.basis) == basis && stored_hash == Some(head.hash) && now < cached.whole.at + MAX_AGE {
            return Ok(Some(cached));
        }
        self.remove(organization);
        Ok(None)
    }

    pub(super) fn insert(&self, cached: CachedLog) {
        self.remove(cached.basis.organization);
        let bytes = cached.log.approximate_bytes();
        if bytes > MAX_BYTES {
            return;
        }
        let mut all = lock(&self.0);
        all.push_front((Arc::new(cached), bytes));
        while all.iter().map(|(_, bytes)| bytes).sum::<usize>() > MAX_BYTES {
            all.pop_back();
        }
    }

    pub(super) fn remove(&self, organization: OrganizationId) {
        lock(&self.0).retain(|(cached, _)| cached.basis.organization != organization);
    }
}

/// Drops the logs that no longer hold, so that erased names don't stay in memory until the next view.
pub(super) async fn drop_outdated(system: &System) -> Result<(), Error> {
    let organizations =
        Vec::from_iter(lock(&system.checked_logs.0).iter().map(|(cached, _)| cached.basis.organization));
    for organization in organizations {
        let tx = system.store.read().await?;
        let basis = LogBasis::load(&tx, organization).await?;
        system.checked_logs.find(&tx, organization, basis.as_ref(), system.now()).await?;
    }
    Ok(())
}

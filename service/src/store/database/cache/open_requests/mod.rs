//! Caches each organization's open requests (pending, approved or executing), for counts and for members' inboxes.
//! Scanning all of them in memory is faster than a single database query.
//!
//! Every change to a request records an event, so the newest event marks how current the cache is. A reader that sees
//! newer events reloads only the requests that they refer to, or that they can have overtaken or replaced. The cache
//! doesn't rely on notifications between processes.
//!
//! After a failover to a lagging standby, PostgreSQL can lose the last events and reuse their sequences. A reader that
//! can't find the cache's newest event reloads everything.

mod answers;
mod approvable;
mod delta;
mod readable;

pub use approvable::{ApprovablePolicies, DelegatedPolicies};

use super::{OrgCache, lock};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::organizations;
use crate::store::organization::facts::{Snapshot, snapshot};
use crate::store::requests::search::{Order, RequestCursor, RequestPageSpec};
use answers::AnswerCache;
use delta::OpenRequestsDelta;
use governance::authoring::impact::BlockedPolicies;
use governance::ids::{MemberId, OrganizationId, TemplateId};
use governance::organization::grants::AccessScope;
use governance::policy::{Approval, Policy};
use governance::{Requesters, Roster, StateName, Timestamp};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// The limit on cached requests across all organizations, which takes about 100 MB.
const MAX_CACHED_REQUESTS: usize = 200_000;

/// The maximum number of pending break-glass requests that are listed ahead of all other requests.
const MAX_EMERGENCY_REQUESTS: usize = 50;

/// How long a reader waits for another one's refresh. That one's connection can have stalled.
const MAX_REFRESH_WAIT: Duration = Duration::from_secs(1);

/// The id of a policy, and the version of it that a request uses.
pub type PolicyVersionKey = (TemplateId, i32);

/// The cached summary of a pending, approved or executing request.
#[derive(Clone, Debug)]
pub(crate) struct CachedRequest {
    pub id: Uuid,
    pub number: i64,
    pub state: StateName,
    pub requester: MemberId,
    /// The owner of the API token, if the requester is the member who started the job.
    opened_by: Option<MemberId>,
    pub opened_at: Timestamp,
    pub kind: String,
    pub risk_rank: i32,
    /// Whether the request is for a break-glass session.
    pub is_emergency: bool,
    pub changes_policies: bool,
    /// The environment, unless Countersign runs the request itself.
    pub environment: Option<Uuid>,
    /// Whether it deploys, promotes or rolls back a release.
    pub is_release: bool,
    pub is_rollback: bool,
    pub is_cluster_rollback: bool,
    /// Whether a newer release has succeeded, so that the request needs no one.
    pub is_overtaken: bool,
    /// The newer request that replaces this pending one.
    pub replaced_by: Option<Uuid>,
    /// Whether a newer request can replace this one.
    is_replaceable: bool,
    /// The target's environment, for requests of every action.
    target_environment: Option<Uuid>,
    /// Whether the request opened during a freeze, so that only break-glass can run it.
    awaits_break_glass: bool,
    co_requester: Option<MemberId>,
    scope: AccessScope,
    deadline: Option<Timestamp>,
    /// The policies that a pending request must satisfy, sorted.
    pub pending_policies: Vec<PolicyVersionKey>,
    /// The policies that were escalated.
    escalated: Vec<PolicyVersionKey>,
    /// The reviews, sorted. A pending request has only approvals.
    reviews: Vec<Approval>,
    /// The request's index in each [`AnswerCache`]. A changed request gets a new slot.
    slot: usize,
}

impl CachedRequest {
    /// Whether the request is in `state` at `now`. A passed deadline counts as expiry even if that isn't recorded yet.
    pub(crate) fn is_in_state(&self, state: StateName, now: Timestamp) -> bool {
        self.state == state && (state == StateName::Executing || self.deadline.is_some_and(|deadline| deadline > now))
    }

    /// Whether the request is pending, and no newer release has overtaken it.
    pub(crate) fn awaits_decision(&self, now: Timestamp) -> bool {
        self.is_in_state(StateName::Pending, now) && !self.is_overtaken
    }

    /// Returns the members who can't approve the request if a policy excludes the requester.
    fn requesters(&self) -> Requesters {
        Requesters::from(self.requester).and(self.opened_by)
    }

    fn barred_requesters(&self) -> Requesters {
        self.requesters().with_co_requester(self.co_requester)
    }

    /// Returns the request's pagination cursor for `order`.
    fn cursor(&self, order: Order) -> RequestCursor {
        match order {
            Order::Newest => RequestCursor::Newest(self.number),
            Order::Oldest => RequestCursor::Oldest(self.number),
            Order::Risk => RequestCursor::Risk(self.risk_rank, self.number),
        }
    }
}

/// The cached open requests of one organization.
#[derive(Clone, Debug, Default)]
pub(crate) struct OpenRequests {
    /// The newest event that the cache reflects. `None` before the first load.
    newest_event: Option<NewestEvent>,
    /// The requests, sorted by number.
    requests: Vec<CachedRequest>,
    /// The number of slots assigned so far.
    slot_count: usize,
    /// The number of each request, by its id.
    numbers: BTreeMap<Uuid, i64>,
    needs_approval: AnswerCache,
    readable: AnswerCache,
    /// The pending policies of all requests, plus some that are no longer referenced.
    policies: PoliciesByVersion,
}

type PoliciesByVersion = BTreeMap<PolicyVersionKey, Arc<Policy>>;

/// An organization's newest event at the time of a read.
#[derive(Clone, Copy, Debug)]
struct NewestEvent {
    sequence: i64,
    id: Uuid,
    /// The latest timestamp of any event.
    latest_event_at: Option<Timestamp>,
    read_at: Instant,
}

impl OpenRequests {
    /// Whether the transaction sees events that the cache doesn't reflect.
    fn is_stale(&self, row: &organizations::Model, tx: &Tx) -> bool {
        let Some(newest) = &self.newest_event else { return true };
        match row.event_sequence.cmp(&newest.sequence) {
            Ordering::Greater => true,
            Ordering::Equal => row.event_at != newest.latest_event_at,
            // Seeing fewer events is normal for a transaction that began before the cache was loaded. For a later
            // transaction, it means that a failover lost events.
            Ordering::Less => tx.began() > newest.read_at,
        }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &CachedRequest> {
        self.requests.iter()
    }

    /// Counts those of the requests that a newer one replaces.
    pub(crate) fn count_replaced(&self, ids: &[Uuid]) -> usize {
        let is_replaced = |id: &&Uuid| {
            let position = self.numbers.get(id).map(|number| self.requests.partition_point(|one| one.number < *number));
            position.is_some_and(|position| self.requests[position].replaced_by.is_some())
        };
        ids.iter().filter(is_replaced).count()
    }

    /// Returns the policies that a pending request must satisfy.
    fn pending_policies_for(&self, request: &CachedRequest) -> impl Iterator<Item = &Policy> {
        let policies = &self.policies;
        request.pending_policies.iter().filter_map(move |frozen| policies.get(frozen)).map(|policy| &**policy)
    }

    /// Returns the ids on one page of the requests that match `filter`, in the page's order.
    pub(in crate::store) fn page_ids(
        &self,
        page: &RequestPageSpec,
        filter: impl Fn(&CachedRequest) -> bool,
    ) -> Vec<Uuid> {
        let after = page.after.map(RequestCursor::sort_key);
        let position = |request: &&CachedRequest| request.cursor(page.order).sort_key();
        let is_after_cursor = |request: &&CachedRequest| after.is_none_or(|after| position(request) > after);
        let in_order: Box<dyn Iterator<Item = &CachedRequest>> = match page.order {
            Order::Newest => Box::new(self.requests.iter().rev()),
            Order::Oldest => Box::new(self.iter()),
            Order::Risk => {
                let mut ranks = BTreeSet::new();
                ranks.extend(self.iter().map(|request| request.risk_rank));
                Box::new(ranks.into_iter().flat_map(|rank| self.iter().filter(move |one| one.risk_rank == rank)))
            }
        };
        let limit = usize::try_from(page.limit).unwrap_or(usize::MAX);
        in_order
            .filter(is_after_cursor)
            .filter(|request| filter(request))
            .take(limit)
            .map(|request| request.id)
            .collect()
    }

    /// Returns the ids of pending requests that can reach their quorum with the roster `before`, but not with `after`.
    pub(crate) fn newly_blocked(&self, before: &Roster, after: &Roster, now: Timestamp) -> Vec<Uuid> {
        let mut rosters = [before, after].map(BlockedPolicies::new);
        let is_newly_blocked = |request: &&CachedRequest| {
            let policies = || self.pending_policies_for(request);
            let [before, after] = &mut rosters;
            let (scope, requesters) = (&request.scope, request.barred_requesters());
            policies().any(|policy| !after.reasons_within(scope, policy, requesters).is_empty())
                && policies().all(|policy| before.reasons_within(scope, policy, requesters).is_empty())
        };
        let pending = self.iter().filter(|request| request.is_in_state(StateName::Pending, now));
        pending.filter(is_newly_blocked).map(|request| request.id).collect()
    }

    /// Returns the ids of pending break-glass requests.
    pub(crate) fn emergencies(&self, now: Timestamp) -> Vec<Uuid> {
        let pending =
            self.iter().filter(|request| request.is_emergency && request.is_in_state(StateName::Pending, now));
        pending.map(|request| request.id).take(MAX_EMERGENCY_REQUESTS).collect()
    }
}

pub(in crate::store) type OpenRequestsCache = OrgCache<OpenRequestsEntry>;

#[derive(Debug, Default)]
pub(in crate::store) struct OpenRequestsEntry {
    requests: Arc<OpenRequests>,
    /// The reader that refreshes holds this, so that the others don't load the same changes.
    refreshing: Arc<tokio::sync::Mutex<()>>,
}

/// Calls `work` with an organization's open requests, as the transaction sees them or slightly newer. The transaction
/// must be read-only, because uncommitted writes must not reach the cache.
pub(crate) async fn with_open_requests<T>(
    tx: &Tx,
    organization: OrganizationId,
    work: impl FnOnce(&OpenRequests) -> T,
) -> Result<T, Error> {
    let row = snapshot(tx, organization).await?.row;
    let entry = tx.read_caches()?.open_requests.entry(organization);
    let cached = lock(&entry).requests.clone();
    if !cached.is_stale(&row, tx) {
        return Ok(work(&cached));
    }
    // Release this reference, so that `Arc::make_mut` needs no copy unless another reader holds one.
    drop(cached);

    let cached = refresh(tx, &row, &entry).await?;
    tx.read_caches()?.open_requests.set_size_and_evict(organization, cached.requests.len() + 1, MAX_CACHED_REQUESTS);
    Ok(work(&cached))
}

async fn refresh(
    tx: &Tx,
    row: &organizations::Model,
    entry: &Mutex<OpenRequestsEntry>,
) -> Result<Arc<OpenRequests>, Error> {
    let refreshing = lock(entry).refreshing.clone();
    let _turn = tokio::time::timeout(MAX_REFRESH_WAIT, refreshing.lock()).await.ok();
    let cached = lock(entry).requests.clone();
    if !cached.is_stale(row, tx) {
        return Ok(cached);
    }

    let delta = OpenRequestsDelta::load(tx, row, &cached).await?;
    drop(cached);
    let mut entry = lock(entry);
    // A reader that gave up waiting might have refreshed the cache in the meantime, with newer events.
    if entry.requests.is_stale(row, tx) {
        delta.apply_to(Arc::make_mut(&mut entry.requests));
    }
    Ok(entry.requests.clone())
}

/// Like [`with_open_requests`], but works in any transaction. A write transaction bypasses the cache and loads all
/// requests.
pub(crate) async fn with_open_requests_in_any_tx<T>(
    tx: &Tx,
    organization: OrganizationId,
    work: impl FnOnce(&OpenRequests) -> T,
) -> Result<T, Error> {
    if tx.is_read_only() {
        return with_open_requests(tx, organization, work).await;
    }
    let row = snapshot(tx, organization).await?.row;
    Ok(work(&bring_up_to_date(tx, &row, OpenRequests::default()).await?))
}

/// Like [`with_open_requests_in_any_tx`], but a write transaction that has recorded nothing yet updates a copy of the
/// cache. No gate relies on this.
pub(crate) async fn with_open_requests_before_change<T>(
    tx: &Tx,
    organization: OrganizationId,
    work: impl FnOnce(&OpenRequests) -> T,
) -> Result<T, Error> {
    let locked = tx.locked_snapshot(organization).filter(|_| !tx.has_changed(organization));
    let Some(Snapshot { row, .. }) = locked else {
        return with_open_requests_in_any_tx(tx, organization, work).await;
    };
    let cached = lock(&tx.open_requests_cache().entry(organization)).requests.clone();
    Ok(work(&bring_up_to_date(tx, row, Arc::unwrap_or_clone(cached)).await?))
}

async fn bring_up_to_date(
    tx: &Tx,
    row: &organizations::Model,
    mut requests: OpenRequests,
) -> Result<OpenRequests, Error> {
    OpenRequestsDelta::load(tx, row, &requests).await?.apply_to(&mut requests);
    Ok(requests)
}

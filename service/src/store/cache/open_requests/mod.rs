//! Caches each organization's open requests (pending, approved or executing), for counts and for members' inboxes.
//! Scanning all of them in memory is faster than a single database query.
//!
//! Every change to a request records an event, so the newest event marks how current the cache is. A reader that sees
//! newer events reloads only the requests that they refer to. The cache doesn't rely on notifications between
//! processes.
//!
//! After a failover to a lagging standby, PostgreSQL can lose the last events and reuse their sequences. A reader that
//! can't find the cache's newest event reloads everything.

mod needs;
mod news;

pub use needs::{Approvable, Delegated};

use super::{OrgCache, lock};
use crate::Error;
use crate::store::Tx;
use crate::store::entities::organizations;
use crate::store::facts::snapshot;
use crate::store::search::{Cursor, Order, Part};
use governance::ids::{MemberId, OrganizationId, TemplateId};
use governance::impact::Blocked;
use governance::policy::{Approval, Policy};
use governance::{Requesters, Roster, StateName, Timestamp};
use needs::Answers;
use news::News;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

/// The limit for all organizations together: about 100 MB.
const REQUESTS: usize = 200_000;

/// The maximum number of pending break-glass requests that are listed ahead of all other requests.
const EMERGENCIES: usize = 50;

/// The id and version of a policy, as frozen on a request.
pub type Frozen = (TemplateId, i32);

/// The cached summary of a pending, approved or executing request.
#[derive(Clone, Debug)]
pub(crate) struct Unfinished {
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
    deadline: Option<Timestamp>,
    /// The policies that a pending request must satisfy, sorted.
    pub awaits: Vec<Frozen>,
    /// The reviews, sorted. A pending request has only approvals.
    reviews: Vec<Approval>,
    /// The request's index in [`NeedsApprovalCache`]. A changed request gets a new slot.
    slot: usize,
}

impl Unfinished {
    /// Whether the request is in `state` at `now`. A passed deadline counts as expiry even if that isn't recorded yet.
    pub(crate) fn is(&self, state: StateName, now: Timestamp) -> bool {
        self.state == state && (state == StateName::Executing || self.deadline.is_some_and(|deadline| deadline > now))
    }

    /// Returns the members who can't approve the request if a policy excludes the requester.
    fn requesters(&self) -> Requesters {
        Requesters::from(self.requester).and(self.opened_by)
    }

    /// Returns the request's pagination cursor for `order`.
    fn cursor(&self, order: Order) -> Cursor {
        match order {
            Order::Newest => Cursor::Newest(self.number),
            Order::Oldest => Cursor::Oldest(self.number),
            Order::Risk => Cursor::Risk(self.risk_rank, self.number),
        }
    }
}

/// The cached open requests of one organization.
#[derive(Clone, Debug, Default)]
pub(crate) struct All {
    /// The newest event that the cache reflects. `None` before the first load.
    newest: Option<Newest>,
    /// The requests, sorted by number.
    requests: Vec<Unfinished>,
    /// The number of slots assigned so far.
    slots: usize,
    answers: Answers,
    /// The pending policies of all requests, plus some that are no longer referenced.
    policies: Policies,
}

type Policies = BTreeMap<Frozen, Arc<Policy>>;

/// An organization's newest event at the time of a read.
#[derive(Clone, Copy, Debug)]
struct Newest {
    sequence: i64,
    id: Uuid,
    /// The latest timestamp of any event.
    at: Option<Timestamp>,
    read: Instant,
}

impl All {
    /// Whether the transaction sees events that the cache doesn't reflect.
    fn lacks(&self, row: &organizations::Model, tx: &Tx) -> bool {
        let Some(newest) = &self.newest else { return true };
        match row.event_sequence.cmp(&newest.sequence) {
            Ordering::Greater => true,
            Ordering::Equal => row.event_at != newest.at,
            // A transaction that began before the cache was read sees fewer events. For a later one, events were lost.
            Ordering::Less => tx.began() > newest.read,
        }
    }

    /// Iterates over the requests in order of their numbers.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Unfinished> {
        self.requests.iter()
    }

    /// Returns the policies that a pending request must satisfy.
    fn awaited(&self, request: &Unfinished) -> impl Iterator<Item = &Policy> {
        let policies = &self.policies;
        request.awaits.iter().filter_map(move |frozen| policies.get(frozen)).map(|policy| &**policy)
    }

    /// Returns the ids on one page of the requests that match `filter`, in the page's order.
    pub(in crate::store) fn part(&self, part: &Part, fits: impl Fn(&Unfinished) -> bool) -> Vec<Uuid> {
        let after = part.after.map(Cursor::rank);
        let place = |request: &&Unfinished| request.cursor(part.order).rank();
        let behind = |request: &&Unfinished| after.is_none_or(|after| place(request) > after);
        let in_order: Box<dyn Iterator<Item = &Unfinished>> = match part.order {
            Order::Newest => Box::new(self.requests.iter().rev()),
            Order::Oldest => Box::new(self.iter()),
            Order::Risk => {
                let mut ranks = BTreeSet::new();
                ranks.extend(self.iter().map(|request| request.risk_rank));
                Box::new(ranks.into_iter().flat_map(|rank| self.iter().filter(move |one| one.risk_rank == rank)))
            }
        };
        let limit = usize::try_from(part.limit).unwrap_or(usize::MAX);
        in_order.filter(behind).filter(|request| fits(request)).take(limit).map(|request| request.id).collect()
    }

    /// Returns the ids of pending requests that can reach their quorum with the roster `before`, but not with `after`.
    pub(crate) fn newly_blocked(&self, before: &Roster, after: &Roster, now: Timestamp) -> Vec<Uuid> {
        let mut rosters = [before, after].map(Blocked::by);
        let is_newly_blocked = |request: &&Unfinished| {
            let policies = || self.awaited(request);
            let [before, after] = &mut rosters;
            policies().any(|policy| after.has(policy, request.requesters()))
                && !policies().any(|policy| before.has(policy, request.requesters()))
        };
        let pending = self.iter().filter(|request| request.is(StateName::Pending, now));
        pending.filter(is_newly_blocked).map(|request| request.id).collect()
    }

    /// Returns the ids of pending break-glass requests.
    pub(crate) fn emergencies(&self, now: Timestamp) -> Vec<Uuid> {
        let pending = self.iter().filter(|request| request.is_emergency && request.is(StateName::Pending, now));
        pending.map(|request| request.id).take(EMERGENCIES).collect()
    }
}

pub(in crate::store) type OpenRequestsCache = OrgCache<Arc<All>>;

/// Calls `work` with an organization's open requests, as the transaction sees them or slightly newer. The transaction
/// must be read-only, because uncommitted writes must not reach the cache.
pub(crate) async fn look<T>(tx: &Tx, organization: OrganizationId, work: impl FnOnce(&All) -> T) -> Result<T, Error> {
    let row = snapshot(tx, organization).await?.row;
    let kept = tx.read_caches()?.open_requests.entry(organization);
    let all = lock(&kept).clone();
    if !all.lacks(&row, tx) {
        return Ok(work(&all));
    }
    let news = News::read(tx, &row, &all).await?;
    // Release this reference, so that `Arc::make_mut` needs no copy unless another reader holds one.
    drop(all);
    let all = {
        let mut all = lock(&kept);
        // Another reader can have refreshed the cache in the meantime, with newer events.
        if all.lacks(&row, tx) {
            news.add_to(Arc::make_mut(&mut all));
        }
        all.clone()
    };
    tx.read_caches()?.open_requests.set_size_and_evict(organization, all.requests.len() + 1, REQUESTS);
    Ok(work(&all))
}

/// Like [`with_open_requests`], but works in any transaction. A write transaction bypasses the cache and loads all
/// requests.
pub(crate) async fn look_or_read<T>(
    tx: &Tx,
    organization: OrganizationId,
    work: impl FnOnce(&All) -> T,
) -> Result<T, Error> {
    if tx.reads() {
        return look(tx, organization, work).await;
    }
    let (row, mut all) = (snapshot(tx, organization).await?.row, All::default());
    News::read(tx, &row, &all).await?.add_to(&mut all);
    Ok(work(&all))
}

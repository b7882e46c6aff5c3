//! The requests of an organization that are not at their end, in memory: what counts are made of, and what waits for a
//! member. Looking through all of them takes less time than asking the database for one.
//!
//! No request changes without an event, so the newest event tells how far this is up to date. A reader that sees newer
//! events reads anew the requests that they tell of, and no others. Notifications between processes play no part in it.
//!
//! PostgreSQL can lose the last events when a standby takes over that was behind, and then gives their numbers again. A
//! reader who doesn't find the newest event that is known here reads everything anew.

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

/// How many requests of all organizations together are kept: some 100 MB.
const REQUESTS: usize = 200_000;

/// How many pending requests for break-glass come before all others, at most.
const EMERGENCIES: usize = 50;

/// A policy in a version.
pub type Frozen = (TemplateId, i32);

/// One request.
#[derive(Clone, Debug)]
pub(crate) struct Unfinished {
    pub id: Uuid,
    pub number: i64,
    pub state: StateName,
    pub requester: MemberId,
    /// The owner of the API token, where it's known who started the job.
    opened_by: Option<MemberId>,
    pub opened_at: Timestamp,
    pub kind: String,
    pub risk_rank: i32,
    pub is_emergency: bool,
    pub changes_policies: bool,
    deadline: Option<Timestamp>,
    /// The policies that it waits for while it is pending, in order.
    pub awaits: Vec<Frozen>,
    /// The reviews, in order. One that is pending has none but approvals.
    reviews: Vec<Approval>,
    /// Its place in [`Answers`]. A request that changes gets another.
    slot: usize,
}

impl Unfinished {
    /// Whether it is in that state at an instant: a deadline that has come counts, recorded or not.
    pub(crate) fn is(&self, state: StateName, now: Timestamp) -> bool {
        self.state == state && (state == StateName::Executing || self.deadline.is_some_and(|deadline| deadline > now))
    }

    /// Who can't approve it where a policy bars the requester.
    fn requesters(&self) -> Requesters {
        Requesters::from(self.requester).and(self.opened_by)
    }

    /// Its place in an order.
    fn cursor(&self, order: Order) -> Cursor {
        match order {
            Order::Newest => Cursor::Newest(self.number),
            Order::Oldest => Cursor::Oldest(self.number),
            Order::Risk => Cursor::Risk(self.risk_rank, self.number),
        }
    }
}

/// The unfinished requests of one organization.
#[derive(Clone, Debug, Default)]
pub(crate) struct All {
    /// The newest event that this knows of; `None` until something is read.
    newest: Option<Newest>,
    /// In the order of their numbers.
    requests: Vec<Unfinished>,
    /// How many slots were given out.
    slots: usize,
    answers: Answers,
    /// All that they wait for, and some that none waits for any more.
    policies: Policies,
}

type Policies = BTreeMap<Frozen, Arc<Policy>>;

/// The newest event of an organization, as a reader saw it.
#[derive(Clone, Copy, Debug)]
struct Newest {
    sequence: i64,
    id: Uuid,
    /// The latest time that any event bore.
    at: Option<Timestamp>,
    /// When it was read.
    read: Instant,
}

impl All {
    /// Whether a transaction sees events that this doesn't know of.
    fn lacks(&self, row: &organizations::Model, tx: &Tx) -> bool {
        let Some(newest) = &self.newest else { return true };
        match row.event_sequence.cmp(&newest.sequence) {
            Ordering::Greater => true,
            Ordering::Equal => row.event_at != newest.at,
            // One that began earlier sees less. To any other, events were lost.
            Ordering::Less => tx.began() > newest.read,
        }
    }

    /// Every one, in the order of their numbers.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Unfinished> {
        self.requests.iter()
    }

    /// The policies that a request waits for.
    fn awaited(&self, request: &Unfinished) -> impl Iterator<Item = &Policy> {
        let policies = &self.policies;
        request.awaits.iter().filter_map(move |frozen| policies.get(frozen)).map(|policy| &**policy)
    }

    /// The ids of a part of those that fit, in its order.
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

    /// The ids of pending requests that someone could finish `before` a change of people, but no one `after` it.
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

    /// The ids of pending requests for break-glass.
    pub(crate) fn emergencies(&self, now: Timestamp) -> Vec<Uuid> {
        let pending = self.iter().filter(|request| request.is_emergency && request.is(StateName::Pending, now));
        pending.map(|request| request.id).take(EMERGENCIES).collect()
    }
}

pub(in crate::store) type OpenRequestsCache = OrgCache<Arc<All>>;

/// Looks at the unfinished requests of an organization as a transaction sees them, or a little newer. It has to be one
/// that only reads: what another one has written may never come to be.
pub(crate) async fn look<T>(tx: &Tx, organization: OrganizationId, work: impl FnOnce(&All) -> T) -> Result<T, Error> {
    let row = snapshot(tx, organization).await?.row;
    let kept = tx.read_caches()?.open_requests.entry(organization);
    let all = lock(&kept).clone();
    if !all.lacks(&row, tx) {
        return Ok(work(&all));
    }
    let news = News::read(tx, &row, &all).await?;
    // What nobody looks at is changed without a copy.
    drop(all);
    let all = {
        let mut all = lock(&kept);
        // Another reader may have been faster, and have seen more.
        if all.lacks(&row, tx) {
            news.add_to(Arc::make_mut(&mut all));
        }
        all.clone()
    };
    tx.read_caches()?.open_requests.set_size_and_evict(organization, all.requests.len() + 1, REQUESTS);
    Ok(work(&all))
}

/// The same in any transaction. One that writes reads them all for itself, and keeps nothing.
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

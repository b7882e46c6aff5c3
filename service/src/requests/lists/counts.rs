//! Counts open requests, for the inbox tabs and every page's navigation.

use crate::store::Tx;
use crate::store::database::cache::open_requests::{OpenRequests, with_open_requests};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::request::{STALE_AFTER, StateName};
use governance::{Roster, Timestamp};
use uuid::Uuid;

/// The numbers of open requests that a caller sees.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InboxCounts {
    /// Pending requests that need the caller's approval, unless a newer one replaces them.
    pub waiting_for_me: u64,
    /// Pending requests. Overtaken ones are in none of these numbers.
    pub pending: u64,
    /// Pending requests that have waited for more than a day.
    pub stale: u64,
    /// The caller's own unfinished requests.
    pub mine: u64,
    /// Pending requests that don't need the caller's approval.
    pub others: u64,
}

#[operation]
pub async fn counts(system: &System, caller: &Caller) -> Result<InboxCounts, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let now = system.now();
    let stale_before = now - STALE_AFTER;
    let limit = caller.reader().limit(&tx).await?;
    with_open_requests(&tx, caller.organization, |all| {
        let readable = all.readable_under(limit.as_ref());
        // Tokens can't review.
        let needed = if caller.token.is_some() {
            NeededRequests::default()
        } else {
            NeededRequests::find(all, caller, &roster, now)
        };
        let mut counts = InboxCounts { waiting_for_me: needed.badge, ..InboxCounts::default() };
        for request in all.iter() {
            let is_live = request.awaits_decision(now);
            let pending = is_live && readable.includes(request);
            let open = is_live || (request.state != StateName::Pending && request.is_in_state(request.state, now));
            counts.pending += u64::from(pending);
            counts.stale += u64::from(pending && request.opened_at < stale_before);
            counts.mine += u64::from(open && request.requester == caller.member);
        }
        InboxCounts { others: counts.pending.saturating_sub(needed.ids.len() as u64), ..counts }
    })
    .await
}

/// The requests that currently need a member's approval.
#[derive(Default)]
pub(crate) struct NeededRequests {
    pub ids: Vec<Uuid>,
    /// The number of those that no newer request replaces.
    pub badge: u64,
}

impl NeededRequests {
    pub async fn load(tx: &Tx, caller: &Caller, now: Timestamp) -> Result<Self, Error> {
        let roster = facts::roster(tx, caller.organization).await?;
        with_open_requests(tx, caller.organization, |all| Self::find(all, caller, &roster, now)).await
    }

    fn find(all: &OpenRequests, caller: &Caller, roster: &Roster, now: Timestamp) -> Self {
        let ids = all.needing_approval_by(caller.member, roster, now);
        let badge = (ids.len() - all.count_replaced(&ids)) as u64;
        Self { ids, badge }
    }
}

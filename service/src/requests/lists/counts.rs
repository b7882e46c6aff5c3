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
    /// Pending requests that need the caller's approval.
    pub waiting_for_me: u64,
    pub pending: u64,
    /// Pending requests that have waited for more than a day.
    pub stale: u64,
    /// The caller's own unfinished requests.
    pub mine: u64,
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
        let mut counts =
            InboxCounts { waiting_for_me: count_needing_approval(all, caller, &roster, now), ..InboxCounts::default() };
        for request in all.iter() {
            let pending = readable.includes(request) && request.is_in_state(StateName::Pending, now);
            let open = request.is_in_state(request.state, now);
            counts.pending += u64::from(pending);
            counts.stale += u64::from(pending && request.opened_at < stale_before);
            counts.mine += u64::from(open && request.requester == caller.member);
        }
        counts
    })
    .await
}

/// Returns the IDs of the requests that currently need the caller's approval.
pub(crate) async fn ids_needing_approval(tx: &Tx, caller: &Caller, now: Timestamp) -> Result<Vec<Uuid>, Error> {
    let roster = facts::roster(tx, caller.organization).await?;
    with_open_requests(tx, caller.organization, |all| all.needing_approval_by(caller.member, &roster, now)).await
}

/// Counts the requests that need the caller's approval. Returns 0 for tokens, which can't review.
fn count_needing_approval(open_requests: &OpenRequests, caller: &Caller, roster: &Roster, now: Timestamp) -> u64 {
    if caller.token.is_some() {
        return 0;
    }
    open_requests.needing_approval_by(caller.member, roster, now).len() as u64
}

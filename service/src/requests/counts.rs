//! Counts open requests, for the inbox tabs and every page's navigation.

use crate::store::cache::open_requests::{All, look};
use crate::store::{Tx, facts};
use crate::{Caller, Error, System};
use governance::request::{STALE_AFTER, StateName};
use governance::{Roster, Timestamp};
use uuid::Uuid;

/// The numbers of open requests that a caller sees.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Pending requests that need the caller's approval.
    pub waiting_for_me: u64,
    pub pending: u64,
    /// Pending requests that have waited for more than a day.
    pub stale: u64,
    /// The caller's own unfinished requests.
    pub mine: u64,
}

#[tracing::instrument(skip_all)]
pub async fn counts(system: &System, caller: &Caller) -> Result<Counts, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let now = system.now();
    let stale_before = now - STALE_AFTER;
    look(&tx, caller.organization, |all| {
        let mut counts = Counts { waiting_for_me: waiting(all, caller, &roster, now), ..Counts::default() };
        for request in all.iter() {
            let pending = request.is(StateName::Pending, now);
            let open = request.is(request.state, now);
            counts.pending += u64::from(pending);
            counts.stale += u64::from(pending && request.opened_at < stale_before);
            counts.mine += u64::from(open && request.requester == caller.member);
        }
        counts
    })
    .await
}

/// Returns the IDs of the requests that currently need the caller's approval.
pub(crate) async fn waiting_for(tx: &Tx, caller: &Caller, now: Timestamp) -> Result<Vec<Uuid>, Error> {
    let roster = facts::roster(tx, caller.organization).await?;
    look(tx, caller.organization, |all| all.needing(caller.member, &roster, now)).await
}

/// Counts the requests that need the caller's approval. Returns 0 for tokens, which can't review.
fn waiting(all: &All, caller: &Caller, roster: &Roster, now: Timestamp) -> u64 {
    if caller.token.is_some() {
        return 0;
    }
    all.needing(caller.member, roster, now).len() as u64
}

//! Lists what has recently run in production.

use crate::requests::lists::list::build_rows;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::read_many;
use crate::store::requests::recent_events::{self, EventScope};
use crate::{Caller, Error, System};
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::policy::production::is_production;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestWithContext;
use governance::{Facts, Target, Timestamp};
use std::cmp::Reverse;
use std::collections::BTreeMap;

const MAX_REQUESTS: usize = 8;
/// The search for each kind reads this many events at a time, so that a quiet day costs little and a busy one stays bounded.
const PAGE_SIZES: [u64; 3] = [20, 200, 2_000];

/// Failures and skipped approvals come first, so that routine runs can't push them out.
const KINDS: [EventKind; 4] =
    [EventKind::RequestFailed, EventKind::BreakGlassBypassed, EventKind::RequestSucceeded, EventKind::RequestClaimed];

/// Returns up to eight requests that ran, failed or skipped approval in production since `since`, the newest first.
#[operation]
pub async fn recent_in_production(
    system: &System,
    caller: &Caller,
    since: Timestamp,
) -> Result<Vec<RequestWithContext>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let now = system.now();
    let mut ids = Vec::new();
    for kind in KINDS {
        add_requests(&tx, caller, kind, since, &facts, now, &mut ids).await?;
    }
    let mut found = read_many(&tx, caller.reader(), ids.iter().map(|id| id.0).collect(), now).await?;
    found.sort_by_key(|request| Reverse(request.state_since(now)));
    build_rows(tx, system, caller, found, facts).await
}

async fn add_requests(
    tx: &Tx,
    caller: &Caller,
    kind: EventKind,
    since: Timestamp,
    facts: &Facts,
    now: Timestamp,
    ids: &mut Vec<RequestId>,
) -> Result<(), Error> {
    let mut known = BTreeMap::new();
    let mut before = i64::MAX;
    let mut scope = None;
    for size in PAGE_SIZES {
        if ids.len() == MAX_REQUESTS {
            break;
        }
        let mut events = recent_events::before(tx, caller.organization, kind, scope.as_ref(), before, size).await?;
        events.retain(|event| event.at >= since);
        let has_more = events.len() as u64 == size;
        before = events.last().map_or(before, |event| event.sequence);
        events.retain(|event| {
            *known.entry(event.target).or_insert_with(|| is_production(&event.target, &facts.resources))
        });
        let found = events.iter().filter_map(|event| event.request).collect();
        for id in caller.reader().readable(tx, found, now).await? {
            if ids.len() < MAX_REQUESTS && !ids.contains(&id) {
                ids.push(id);
            }
        }
        if !has_more {
            break;
        }
        // The newest events weren't enough, so thousands in other environments can follow.
        scope.get_or_insert_with(|| production_since(since, facts));
    }
    Ok(())
}

fn production_since(since: Timestamp, facts: &Facts) -> EventScope {
    let resources = &facts.resources;
    let production = resources.environments().filter(|one| is_production(&Target::for_environment(one), resources));
    EventScope { environments: production.map(|environment| environment.id).collect(), since }
}

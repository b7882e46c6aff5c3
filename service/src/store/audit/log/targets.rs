//! Loads an organization's [`TargetHistory`]. It's cached, so a reader only adds the events that are new.

use super::rows;
use crate::Error;
use crate::store::Tx;
use crate::store::audit::parse_entry;
use crate::store::database::cache::lock;
use crate::store::entities::events::{self, Column as C};
use crate::store::organization::facts;
use governance::Timestamp;
use governance::ids::OrganizationId;
use governance::reporting::target_history::TargetHistory;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryTrait};
use std::sync::Arc;
use uuid::Uuid;

/// The limit on targets, sessions and changes across all organizations.
const MAX_CACHED: usize = 200_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct CachedTargets {
    history: Arc<TargetHistory>,
    /// The sequence number and the ID of the newest event that was read.
    newest: Option<(i64, Uuid)>,
    /// The end of the log when it was last read.
    log_end: Option<LogEnd>,
}

/// After a failover or a restore, a sequence number can recur, but not with the same time and facts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LogEnd {
    sequence: i64,
    at: Option<Timestamp>,
    facts_version: Uuid,
}

pub(crate) async fn target_history(tx: &Tx, organization: OrganizationId) -> Result<Arc<TargetHistory>, Error> {
    let row = facts::snapshot(tx, organization).await?.row;
    let log_end = Some(LogEnd { sequence: row.event_sequence, at: row.event_at, facts_version: row.facts_version });
    let cache = &tx.read_caches()?.targets;
    let entry = cache.entry(organization);
    let mut cached = lock(&entry).clone();
    if cached.log_end == log_end {
        return Ok(cached.history);
    }

    let mut new = load_from(tx, organization, cached.newest.map_or(0, |(sequence, _)| sequence)).await?;
    if cached.newest.is_some() {
        if cached.newest == new.first().map(|row| (row.sequence, row.id)) {
            new.remove(0);
        } else {
            // A failover or a restore has lost that event, or this transaction began before it.
            cached = CachedTargets::default();
            new = load_from(tx, organization, 0).await?;
        }
    }

    cached.log_end = log_end;
    cached.newest = new.last().map(|row| (row.sequence, row.id)).or(cached.newest);
    // Verifying the log reports an unreadable event.
    for (entry, kind) in new.iter().filter_map(|row| parse_entry(row).ok().zip(row.kind.parse().ok())) {
        Arc::make_mut(&mut cached.history).read(&entry, kind);
    }
    cache.set_size_and_evict(organization, cached.history.size(), MAX_CACHED);
    lock(&entry).clone_from(&cached);
    Ok(cached.history)
}

/// Returns the events of [`TargetHistory::kinds`] from a sequence number on, the oldest first.
async fn load_from(tx: &Tx, organization: OrganizationId, first: i64) -> Result<Vec<events::Model>, Error> {
    let query = events::Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Kind.is_in(TargetHistory::kinds().iter().map(|kind| kind.key())))
        .filter(C::Sequence.gte(first));
    // With an order in the query, the database would scan the log instead of these rare kinds.
    let mut rows = rows::read(tx, query.as_query()).await?;
    rows.sort_by_key(|row| row.sequence);
    Ok(rows)
}

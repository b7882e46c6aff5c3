//! Aggregates decided requests from the audit logs of all organizations. A worker runs it every few seconds. After an
//! upgrade, it starts from the oldest event.

use crate::store::facts;
use crate::store::insights::counting::{self, Piece};
use crate::{Error, System};
use governance::ids::RequestId;
use governance::insights::Ended;
use std::collections::BTreeMap;

/// The number of events counted in one transaction. Other writers wait for that transaction.
const EVENTS: i64 = 1_000;

/// The maximum number of batches counted per audit log in one round.
const PIECES: usize = 50;

/// Runs one round, and returns whether all events are counted. A failure in one organization is logged and doesn't
/// affect the others.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<bool, Error> {
    for _ in 0..PIECES {
        let pieces = counting::next(&system.store.read().await?, EVENTS).await?;
        let mut done = 0;
        for piece in &pieces {
            match count(system, *piece).await {
                Ok(()) => done += 1,
                Err(error) => {
                    let error = &error as &dyn std::error::Error;
                    tracing::error!(organization = %piece.organization, error, "failed to count events for insights");
                }
            }
        }
        if done == 0 {
            return Ok(pieces.is_empty());
        }
    }
    Ok(false)
}

async fn count(system: &System, piece: Piece) -> Result<(), Error> {
    // Load in a read transaction first, so that writers don't wait for these queries.
    let (ended, zone, roster) = {
        let tx = system.store.read().await?;
        let zone = facts::settings(&tx, piece.organization).await?.timezone;
        (counting::ended(&tx, piece).await?, zone, facts::roster(&tx, piece.organization).await?)
    };
    let mut by_day: BTreeMap<_, Vec<(RequestId, Ended)>> = BTreeMap::new();
    for (id, ended) in ended {
        by_day.entry(ended.at.with_timezone(&zone).date_naive()).or_default().push((id, ended));
    }
    let tx = system.store.write().await?;
    if counting::count(&tx, piece, &by_day, &roster).await? {
        tx.commit().await?;
    }
    Ok(())
}

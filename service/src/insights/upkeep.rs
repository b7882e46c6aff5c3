//! Aggregates decided requests from the audit logs of all organizations. A worker runs it every few seconds. After an
//! upgrade, it starts from the oldest event.

use crate::store::organization::facts;
use crate::store::requests::insights::counting::{self, EventRange};
use crate::{Error, System};
use governance::ids::RequestId;
use governance::reporting::insights::FinishedWait;
use std::collections::BTreeMap;

/// The number of events counted in one transaction. Other writers wait for that transaction.
const EVENT_BATCH_SIZE: i64 = 1_000;

/// The maximum number of batches counted per audit log in one round.
const MAX_BATCHES_PER_ROUND: usize = 50;

/// Runs one round, and returns whether all events are counted. A failure in one organization is logged and doesn't
/// affect the others.
#[operation]
pub async fn run(system: &System) -> Result<bool, Error> {
    for _ in 0..MAX_BATCHES_PER_ROUND {
        let batches = counting::next_ranges(&system.store.read().await?, EVENT_BATCH_SIZE).await?;
        let mut done = 0;
        for batch in &batches {
            match count_batch(system, *batch).await {
                Ok(()) => done += 1,
                Err(error) => {
                    let error = &error as &dyn std::error::Error;
                    tracing::error!(organization = %batch.organization, error, "failed to count events for insights");
                }
            }
        }
        if done == 0 {
            return Ok(batches.is_empty());
        }
    }
    Ok(false)
}

async fn count_batch(system: &System, batch: EventRange) -> Result<(), Error> {
    // Load in a read transaction first, so that writers don't wait for these queries.
    let (ended, zone, roster) = {
        let tx = system.store.read().await?;
        let zone = facts::settings(&tx, batch.organization).await?.timezone;
        (counting::load_finished_waits(&tx, batch).await?, zone, facts::roster(&tx, batch.organization).await?)
    };
    let mut by_day: BTreeMap<_, Vec<(RequestId, FinishedWait)>> = BTreeMap::new();
    for (id, ended) in ended {
        by_day.entry(ended.at.with_timezone(&zone).date_naive()).or_default().push((id, ended));
    }
    let tx = system.store.write().await?;
    if counting::count_range(&tx, batch, &by_day, &roster).await? {
        tx.commit().await?;
    }
    Ok(())
}

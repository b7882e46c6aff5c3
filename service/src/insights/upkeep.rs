//! Aggregates decided requests from the audit logs of all organizations. A worker runs it every few seconds. After an
//! upgrade, it starts from the oldest event.

use crate::store::Reader;
use crate::store::organization::facts;
use crate::store::requests::insights::counting::{self, EventRange};
use crate::store::requests::{self, request_history};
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
    let tx = system.store.read().await?;
    let facts = facts::load(&tx, batch.organization).await?;
    let ended = counting::load_finished_waits(&tx, batch).await?;
    let ids = Vec::from_iter(ended.iter().map(|(id, _)| *id));
    let histories = request_history::load(&tx, batch.organization, &ids).await?;
    let reader = Reader::system(batch.organization);
    let requests = requests::read_many(&tx, reader, ids.iter().map(|id| id.0).collect(), system.now()).await?;
    let requests = BTreeMap::from_iter(requests.iter().map(|request| (request.id, request)));
    drop(tx);

    let mut by_day: BTreeMap<_, Vec<(RequestId, FinishedWait)>> = BTreeMap::new();
    for (id, mut ended) in ended {
        if let Some(request) = requests.get(&id) {
            let snapshot = histories.get(&id).and_then(|history| history.snapshot.as_ref());
            ended = ended.with_teams(request, snapshot, &facts.roster);
        }
        by_day.entry(ended.at.with_timezone(&facts.settings.timezone).date_naive()).or_default().push((id, ended));
    }
    let tx = system.store.write().await?;
    if counting::count_range(&tx, batch, &by_day).await? {
        tx.commit().await?;
    }
    Ok(())
}

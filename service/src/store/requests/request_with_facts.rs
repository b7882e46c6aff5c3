//! Loads a request together with all that a decision about it depends on, and keeps that current across writes.
//!
//! An operation loads its request once. Recording an outcome returns the updated `RequestWithFacts`, so use that
//! instead of loading the request again.
//!
//! Only some of what the rules need is stored with a request: the dangers found in its payload, and its wait. Its place
//! in the queue, its stage, its success in staging and whether a newer request supersedes it are computed when needed.

use super::neighbours::{AbsentNeighbours, select_with_probes};
use super::{self as requests, LoadedRequest, comparisons, executor_turn, queue, superseding};
use crate::Error;
use crate::store::database::prepared::PreparedQuery;
use crate::store::organization::facts;
use crate::store::{Reader, Tx};
use governance::ids::RequestId;
use governance::request::Outcome;
use governance::{Facts, StateName, Timestamp};

/// A request with any newer run and its place in its queue, and its organization's facts.
#[derive(Clone, Debug)]
pub(crate) struct RequestWithFacts {
    pub loaded: LoadedRequest,
    pub facts: Facts,
}

impl RequestWithFacts {
    /// Locks the organization, and loads a request for a decision.
    pub async fn load(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<Self, Error> {
        let facts = facts::load_and_pin_for_change(tx, reader.organization).await?;
        let loaded = requests::load_for_update(tx, reader, id, now).await?;
        Self::new(tx, with_newer_run(tx, loaded, now).await?, facts, now).await
    }

    /// Like [`Self::load`], without a lock.
    #[boxed]
    pub async fn read(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<Self, Error> {
        let loaded = requests::read_loaded(tx, reader, id, now).await?;
        Self::new(tx, loaded, facts::load(tx, reader.organization).await?, now).await
    }

    /// Like [`Self::read`], with hints that save the searches of its context. Only for a transaction that doesn't write.
    #[boxed]
    pub async fn read_for_context(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<Self, Error> {
        static QUERY: PreparedQuery = PreparedQuery::new(select_with_probes);
        let found = QUERY.rows(tx, [id.0.into(), reader.organization.0.into(), now.into()]).await?;
        let mut loaded = requests::build_loaded(tx, reader, &found, now).await?;
        loaded.hints.absent = AbsentNeighbours::from_row(&found[0])?;
        loaded.hints.has_missed_success = comparisons::missed_success(tx, &loaded).await?.is_some();
        let loaded = with_newer_run(tx, loaded, now).await?;
        Self::new(tx, loaded, facts::load(tx, reader.organization).await?, now).await
    }

    /// Completes a request that was just inserted or read, or whose facts have changed.
    pub async fn new(tx: &Tx, mut loaded: LoadedRequest, mut facts: Facts, now: Timestamp) -> Result<Self, Error> {
        if loaded.request.state.name().is_open() {
            facts = facts::add_deleted_for(tx, loaded.organization, loaded.request.action, facts).await?;
        }
        let in_queue = queue::position(tx, &loaded, &facts, now).await?;
        loaded.request.queue_position = executor_turn::position(tx, &loaded, in_queue, &facts, now).await?;
        Ok(Self { loaded, facts })
    }

    /// Records an outcome, and returns what loading the request again would.
    #[boxed]
    pub async fn record(self, tx: &Tx, outcome: &Outcome, now: Timestamp) -> Result<Self, Error> {
        let mut recorded = requests::record(tx, &self.loaded, outcome, &self.facts).await?;
        if recorded.request.state.name() != self.loaded.request.state.name() {
            recorded = with_newer_run(tx, recorded, now).await?;
        }
        Self::new(tx, recorded, self.facts, now).await
    }
}

/// Loads a request of a cluster's gate for a decision. No run outdates those, but a recorded outage does.
pub(crate) async fn load_for_gate(
    tx: &Tx,
    reader: Reader,
    id: RequestId,
    now: Timestamp,
) -> Result<LoadedRequest, Error> {
    let loaded = requests::load_for_update(tx, reader, id, now).await?;
    if loaded.request.outage_record.is_some() { with_newer_run(tx, loaded, now).await } else { Ok(loaded) }
}

/// Adds the run that has made an approval outdated. A pending request's row already names the one that overtook it.
pub(crate) async fn with_newer_run(tx: &Tx, mut loaded: LoadedRequest, now: Timestamp) -> Result<LoadedRequest, Error> {
    let hints = &loaded.hints;
    if loaded.request.state.name() == StateName::Pending || hints.absent.newer_run {
        return Ok(loaded);
    }
    // At an executor, a rollback can go before a release that needed no approval.
    let cutoff = loaded.request.cutoff(hints.has_waited || hints.has_execution);
    let has_later_run = hints.has_later_run || loaded.request.verified_run.plan.is_some();
    loaded.request.ran_since = match cutoff {
        Some(cutoff) if cutoff.since.is_some() || has_later_run || loaded.request.outage_record.is_some() => {
            superseding::find_newer_run(tx, loaded.organization, &loaded.request, cutoff, now).await?
        }
        _ => None,
    };
    Ok(loaded)
}

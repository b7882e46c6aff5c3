//! Remembers the newest audit events that this process has seen in PostgreSQL. A standby that lacks any commit also
//! lacks all later ones, so a few events are enough to notice a loss in any organization.

use super::outage;
use crate::Error;
use crate::store::entities::events::{Column as C, Entity};
use crate::store::{Outage, Store, Tx};
use governance::Timestamp;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use uuid::Uuid;

/// More than one, because concurrent commits can be noted in another order.
const MAX_EVENTS: usize = 32;

#[derive(Debug, Default)]
pub(in crate::store) struct Witness(Mutex<WitnessState>);

#[derive(Debug, Default)]
struct WitnessState {
    /// Without a worker that records a loss, writes would fail forever.
    is_watched: bool,
    events: VecDeque<(Uuid, Timestamp)>,
    /// Counts the reasons to check. Only a new connection can lead to another server.
    doubts: u64,
    settled_doubts: u64,
}

impl Witness {
    fn state(&self) -> MutexGuard<'_, WitnessState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes an event that is committed.
    pub(in crate::store) fn note(&self, event: (Uuid, Timestamp)) {
        let mut state = self.state();
        if state.is_watched && !state.events.contains(&event) {
            state.events.truncate(MAX_EVENTS - 1);
            state.events.push_front(event);
        }
    }

    /// Makes the next write check first.
    pub(in crate::store) fn doubt(&self) {
        self.state().doubts += 1;
    }

    /// Fails if the database has lost events. Needs no query unless there is a new doubt.
    pub(in crate::store) async fn check(&self, tx: &Tx) -> Result<(), Error> {
        let (doubts, settled) = {
            let state = self.state();
            (state.doubts, state.settled_doubts)
        };
        if doubts != settled && self.find_loss(tx).await?.is_some() {
            return Err(outage::report(Outage::Unreachable, &"it has lost its newest changes"));
        }
        self.state().settled_doubts = doubts;
        Ok(())
    }

    /// Returns the time of the newest lost event.
    async fn find_loss(&self, tx: &Tx) -> Result<Option<Timestamp>, Error> {
        let known = self.state().events.clone();
        if known.is_empty() {
            return Ok(None);
        }
        let query = Entity::find().select_only().column(C::Id).filter(C::Id.is_in(known.iter().map(|(id, _)| *id)));
        let found: Vec<Uuid> = query.into_tuple().all(&**tx).await?;
        Ok(known.into_iter().filter(|(id, _)| !found.contains(id)).map(|(_, at)| at).max())
    }
}

fn witness_of(store: &Store) -> Option<&Witness> {
    store.postgres.as_ref().map(|postgres| &*postgres.witness)
}

/// Returns whether events are lost. Otherwise notes the newest one, because the process that wrote it can be lost too.
pub(crate) async fn watch(store: &Store) -> Result<bool, Error> {
    let Some(witness) = witness_of(store) else { return Ok(false) };
    witness.state().is_watched = true;
    // A transaction's snapshot could be older than an event that was just noted.
    let tx = store.read_autocommit().await?;
    if witness.find_loss(&tx).await?.is_some() {
        witness.doubt();
        return Ok(true);
    }
    let newest =
        Entity::find().select_only().columns([C::Id, C::At]).order_by_desc(C::Id).into_tuple().one(&*tx).await?;
    newest.into_iter().for_each(|event| witness.note(event));
    Ok(false)
}

/// Returns the time of the newest event that the database has lost.
pub(crate) async fn find_loss(tx: &Tx, store: &Store) -> Result<Option<Timestamp>, Error> {
    let Some(witness) = witness_of(store) else { return Ok(None) };
    witness.find_loss(tx).await
}

/// Lets writes go on, once the loss is recorded.
pub(crate) fn forget(store: &Store) {
    witness_of(store).into_iter().for_each(|witness| witness.state().events.clear());
}

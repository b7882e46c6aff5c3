//! Loads the past that [`choose_base`] needs to pick a release's base.

use crate::memory::Reservation;
use crate::store::requests::comparisons::{Success, last_successes};
use crate::store::requests::{self, payloads};
use crate::{Error, System};
use governance::change_summary::ReleaseOutline;
use governance::comparison::{BaseDoubt, ChosenBase, PastRelease, choose_base};
use governance::difference::read_changes;
use governance::ids::{EnvironmentId, RequestId};

/// Most releases find their base among this many successes.
pub(super) const RECENT_SUCCESSES: u16 = 20;
/// An environment with many parts or legs needs more.
const MAX_SUCCESSES: u16 = 1_000;
/// Releases from before 0.6.0 have no outline, so their payloads must be read.
const MAX_PAYLOADS_READ: usize = 12;

/// Picks the base among the successes up to `newest`. `recent` has the environment's last ones. `memory` is exchanged
/// if it has to read a payload.
pub(super) async fn find_base(
    system: &System,
    environment: EnvironmentId,
    outline: &ReleaseOutline,
    newest: RequestId,
    recent: Vec<Success>,
    memory: &mut Reservation,
) -> Result<Result<ChosenBase, BaseDoubt>, Error> {
    let is_certain = |past: &[PastRelease]| choose_base(outline, past).is_ok_and(|base| base.is_certain);
    let up_to_newest = |all: Vec<Success>| all.into_iter().skip_while(move |success| success.id != newest);

    let has_more = recent.len() == usize::from(RECENT_SUCCESSES);
    let mut successes: Vec<Success> = up_to_newest(recent).collect();
    let with_outline = |success: &Success| Some(PastRelease::new(success.id, success.outline.clone()?));
    if has_more && !is_certain(&Vec::from_iter(successes.iter().map_while(with_outline))) {
        let tx = system.store.read().await?;
        successes = up_to_newest(last_successes(&tx, environment, MAX_SUCCESSES).await?).collect();
    }

    let mut past = Vec::new();
    let mut payloads_read = 0;
    for Success { id, outline: stored } in successes {
        let found = match stored {
            Some(stored) => Some(stored),
            None if payloads_read == MAX_PAYLOADS_READ || is_certain(&past) => break,
            None => {
                payloads_read += 1;
                read_outline(system, id, memory).await?
            }
        };
        past.extend(found.map(|outline| PastRelease::new(id, outline)));
    }
    Ok(choose_base(outline, &past))
}

/// Returns `None` if the payload is gone.
pub(super) async fn read_outline(
    system: &System,
    id: RequestId,
    memory: &mut Reservation,
) -> Result<Option<ReleaseOutline>, Error> {
    reserve(system, vec![id], 0, memory).await?;
    let Some(payload) = requests::payload(&system.store.read().await?, id).await? else { return Ok(None) };
    memory.run(move || Some(read_changes(&payload).outline().clone())).await
}

/// Exchanges `memory` for room for the payloads of these requests, and `extra_bytes` more.
pub(super) async fn reserve(
    system: &System,
    ids: Vec<RequestId>,
    extra_bytes: usize,
    memory: &mut Reservation,
) -> Result<(), Error> {
    let ids = ids.into_iter().map(|id| id.0).collect();
    let stored_bytes: usize = payloads::sizes_by_id(&system.store.read_autocommit().await?, ids).await?.iter().sum();
    // Free the first reservation, so that two calls never hold one each and wait for the other's.
    *memory = Reservation::default();
    *memory = system.memory().reserve_payload(stored_bytes + extra_bytes).await?;
    Ok(())
}

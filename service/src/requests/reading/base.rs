//! Loads the past that [`choose_base`] needs to pick a release's base.
//!
//! # The choice of a base
//!
//! Two payloads are the same part if they share a workload. That's a `Deployment`, `StatefulSet`, `DaemonSet`,
//! `CronJob`, `Rollout`, `HelmRelease` or `Application`, a Compose service, or the `family` of a task definition. If
//! one payload has no workloads, it's enough that they share a top-level key, or an object other than a `Namespace`. A
//! shared `Service` is enough if no release has the same workload. So a workload that leaves a release still shows as a
//! loss.
//!
//! A leg that never succeeded follows the deployments without a leg. Such a deployment can have gone to another region.
//! So if it had the same payload, the base is the one before it, and the page names both.
//!
//! A release has no base in these cases:
//!
//! - No earlier release is the same part, or the release joins parts that were deployed separately.
//! - Only other legs have succeeded. Or the release has no leg, and the last deployment had one.
//! - Since the leg's last success, a release without a leg has deployed another payload, as a rollback by hand does.
//! - The last deployment had the same payload and no leg, and nothing before it can be the base.
//! - One pipeline run sent several different payloads for this part and leg, or for the base's. Only ID tokens show
//!   that. Attempts that failed or were closed don't count, nor does a run's own rollback.
//! - The two payloads have different media types.
//!
//! An open request gets a new base when a release of its part and leg succeeds. If a deployed release has already
//! superseded a pending one, that gets further bases only when someone reads or approves it. If a cluster gate has
//! passed another change since the base, the headline no longer says that no other setting changed.

use crate::memory::Reservation;
use crate::store::requests::comparisons::{Success, last_successes};
use crate::store::requests::{self, payloads};
use crate::{Error, System};
use governance::ids::{EnvironmentId, RequestId};
use governance::payloads::change_summary::ReleaseOutline;
use governance::payloads::comparison::{BaseDoubt, ChosenBase, LegsInReasons, PastRelease};
use reader::{PayloadChanges, read_changes};

/// Most releases find their base among this many successes.
pub(super) const RECENT_SUCCESSES: u16 = 20;
/// An environment with many parts or legs needs more.
const MAX_SUCCESSES: u16 = 1_000;

/// Picks the base among the successes up to `newest`. `recent` has the environment's last ones. `memory` is exchanged
/// if it has to read a payload.
pub(super) async fn find_base(
    system: &System,
    environment: EnvironmentId,
    outline: &ReleaseOutline,
    reason: &str,
    newest: RequestId,
    recent: Vec<Success>,
    memory: &mut Reservation,
) -> Result<Result<ChosenBase, BaseDoubt>, Error> {
    let up_to_newest = |all: Vec<Success>| all.into_iter().skip_while(move |success| success.id != newest);

    let has_more = recent.len() == usize::from(RECENT_SUCCESSES);
    let mut successes: Vec<Success> = up_to_newest(recent).collect();
    let mut search = BaseSearch::new(outline, reason, &successes);
    for success in &successes {
        let Some(stored) = &success.outline else { break };
        search.add(success, stored.clone());
    }
    if has_more && !search.is_certain() {
        let tx = system.store.read().await?;
        successes = up_to_newest(last_successes(&tx, environment, MAX_SUCCESSES).await?).collect();
    }

    let mut search = BaseSearch::new(outline, reason, &successes);
    for (position, mut success) in successes.into_iter().enumerate() {
        let found = match success.outline.take() {
            Some(stored) => Some(stored),
            // Releases from before 0.6.0 have no stored outline, and reading a payload is slow.
            None if position >= usize::from(RECENT_SUCCESSES) || search.is_certain() => break,
            None => read_outline(system, success.id, memory).await?,
        };
        if let Some(outline) = found {
            search.add(&success, outline);
        }
    }
    Ok(search.choose())
}

/// A release, and the past that was read for it so far.
struct BaseSearch {
    legs: LegsInReasons,
    release: ReleaseOutline,
    reason: String,
    past: Vec<PastRelease>,
}

impl BaseSearch {
    fn new(outline: &ReleaseOutline, reason: &str, successes: &[Success]) -> Self {
        let reasons = successes.iter().map(|success| success.reason.as_str());
        let legs = LegsInReasons::from_reasons(reasons.chain([reason]));
        Self { legs, release: outline.clone(), reason: reason.to_owned(), past: Vec::new() }
    }

    fn add(&mut self, success: &Success, outline: ReleaseOutline) {
        self.past.push(PastRelease { id: success.id, outline: self.legs.complete(outline, &success.reason) });
    }

    fn choose(&self) -> Result<ChosenBase, BaseDoubt> {
        self.legs.choose_base(&self.release, &self.reason, &self.past)
    }

    fn is_certain(&self) -> bool {
        self.choose().is_ok_and(|base| base.is_certain)
    }
}

/// Returns `None` if the payload is gone.
pub(super) async fn read_outline(
    system: &System,
    id: RequestId,
    memory: &mut Reservation,
) -> Result<Option<ReleaseOutline>, Error> {
    read_stored(system, id, memory, |changes| changes.outline().clone()).await
}

/// Reads a stored payload, and returns a part of the result. Returns `None` if the payload is gone.
pub(crate) async fn read_stored<T: Send + 'static>(
    system: &System,
    id: RequestId,
    memory: &mut Reservation,
    part: fn(&PayloadChanges) -> T,
) -> Result<Option<T>, Error> {
    reserve(system, vec![id], 0, memory).await?;
    let Some(payload) = requests::payload(&system.store.read().await?, id).await? else { return Ok(None) };
    memory.run(move || Some(part(&read_changes(&payload)))).await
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

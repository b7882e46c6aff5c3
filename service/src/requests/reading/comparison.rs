//! Compares releases with their targets' last deployments. That can take seconds, so it's never done in a transaction:
//! a new request is compared before its own, and an open one soon after it gets a new base. A worker does that, or
//! else the first call that shows the request. This module also checks who can see a comparison.

use super::base::{RECENT_SUCCESSES, find_base, read_outline, reserve};
use super::commits;
use crate::memory::Reservation;
use crate::outbox::postpone_delay;
use crate::requests::Submission;
use crate::requests::opening::summarize::{self, PayloadReading};
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::notifications::RequestKey;
use crate::store::outgoing::slack;
use crate::store::requests::comparisons::{self as store, Compared, ComparisonState, DueComparison};
use crate::store::requests::{self, LoadedRequest, payloads, request_history};
use crate::store::{Reader, Tx};
use crate::{Caller, Error, System};
use governance::delivery::pipelines::{CommitHistory, Origin};
use governance::ids::{OrganizationId, RequestId};
use governance::payloads::change_summary::ReleaseOutline;
use governance::payloads::comparison::{BaseDoubt, ChosenBase, Comparison, Recipient};
use governance::payloads::payload::Payload;
use governance::request::{RELEASE_ACTIONS, Request};
use governance::{Action, Facts, Permission, Timestamp};
use reader::{Deployed, Reading};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Few, because deadlines wait for the same worker.
const BATCH_SIZE: u64 = 10;

/// The result of comparing a request that isn't open yet.
pub(in crate::requests) struct EarlyComparison {
    /// The target's newest success at the time.
    newest: RequestId,
    /// `None` if the payload has its own `before`.
    compared: Option<Compared>,
    /// The base of a deployment's commits, and what its job has proved.
    commits: Option<(RequestId, CommitHistory)>,
    /// The base, with the reading of the payload beside it.
    pub reading: Option<(RequestId, Arc<Reading>)>,
}

/// Compares the payload of a new request, if it's a release that describes a state. Invalid input is left to the
/// caller's validation. `memory` is exchanged for room for both payloads.
#[boxed]
pub(in crate::requests) async fn compare_new(
    system: &System,
    caller: &Caller,
    submission: &Submission,
    reading: Option<&PayloadReading>,
    origin: Option<&Origin>,
    memory: &mut Reservation,
) -> Result<Option<EarlyComparison>, Error> {
    let body = &submission.body;
    let action = RELEASE_ACTIONS.iter().find(|action| action.key() == body.action);
    let reading = reading.filter(|reading| reading.summary.format.describes_state());
    let (Some(action), Some(payload), Some(reading)) = (action, &body.payload, reading) else { return Ok(None) };
    let tx = system.store.read_autocommit().await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let Some(environment) = body.target.resolve(&resources).ok().and_then(|target| target.environment) else {
        return Ok(None);
    };
    let recent = store::last_successes(&tx, environment, RECENT_SUCCESSES).await?;
    drop(tx);
    let Some(newest) = recent.first().map(|success| success.id) else { return Ok(None) };

    // A payload with its own `before` needs a base only for the commits.
    let head = commits::job_commit(*action, origin);
    let has_before = payload.before.is_some();
    let mut early = EarlyComparison { newest, compared: None, commits: None, reading: None };
    if has_before && head.is_none() {
        return Ok(Some(early));
    }
    let base =
        match find_base(system, environment, &reading.outline, body.reason.trim(), newest, recent, memory).await? {
            Ok(base) => base,
            Err(_) if has_before => return Ok(Some(early)),
            Err(doubt) => return Ok(Some(EarlyComparison { compared: Some(Err(doubt)), ..early })),
        };
    let objects = body.commits.as_deref().unwrap_or_default();
    early.commits = head.map(|head| (base.id, CommitHistory::prove(head, objects)));
    if has_before {
        return Ok(Some(early));
    }

    reserve(system, vec![base.id], summarize::size(payload), memory).await?;
    let Ok(payload) = payload.clone().check() else { return Ok(None) };
    let outline = reading.outline.clone();
    let release =
        Release { action: *action, payload, alone: Some(reading.whole.clone()), outline, origin: origin.cloned() };
    match compare(system, caller.organization, release, base, memory).await {
        Ok((compared, reading)) => Ok(Some(EarlyComparison { compared, reading: Some(base.id).zip(reading), ..early })),
        // A comparison only informs, so the request is opened anyway. The worker tries again.
        Err(error) => {
            error.log(&format!("failed to compare a request with {}", base.id));
            Ok(None)
        }
    }
}

/// Gives a request that was just inserted its outline and its base, and returns its comparison. Check who can see that.
pub(in crate::requests) async fn store_new(
    tx: &Tx,
    loaded: &mut LoadedRequest,
    reading: Option<&PayloadReading>,
    early: Option<&EarlyComparison>,
    now: Timestamp,
) -> Result<Option<Comparison>, Error> {
    let (Some(environment), Some(reading), true) =
        (loaded.request.target.environment, reading, loaded.hints.is_release)
    else {
        return Ok(None);
    };
    let siblings = store::siblings(tx, &loaded.request, &reading.outline, loaded.hints.origin()?.as_ref()).await?;
    // It's unknown which earlier payload went to the same place as each of them.
    store::mark_as_siblings(tx, &siblings).await?;
    let newest = store::last_successes(tx, environment, 1).await?.pop().map(|success| success.id);
    let reversed = match early {
        Some(early) if loaded.request.verified_run.rolls_back_to.is_some() => {
            Some(as_rollback(tx, loaded, early, now).await?)
        }
        _ => None,
    };
    let state = match (newest, reversed.as_ref().or(early)) {
        (None, _) => ComparisonState::None,
        _ if !siblings.is_empty() => ComparisonState::Done(&Err(BaseDoubt::SeveralPayloads)),
        (Some(newest), Some(early)) if early.newest == newest => {
            early.compared.as_ref().map_or(ComparisonState::None, ComparisonState::Done)
        }
        (Some(newest), _) => ComparisonState::Due(now, newest),
    };
    store::save_new(tx, loaded, &reading.outline, &reading.images, state, newest).await?;
    // Searching for rollbacks would cost each opening two statements. Later reads have a probe, and name them.
    loaded.hints.absent.rollbacks = true;
    if let Some((base, history)) = early.and_then(|early| early.commits.as_ref()) {
        commits::store_new(tx, loaded, *base, history, now).await?;
    }
    Ok(match state {
        ComparisonState::Done(Ok(comparison)) => Some(comparison.clone()),
        _ => None,
    })
}

/// Links to the commits that a re-run takes back. It wasn't known to be a rollback when it was compared.
async fn as_rollback(
    tx: &Tx,
    rollback: &LoadedRequest,
    early: &EarlyComparison,
    now: Timestamp,
) -> Result<EarlyComparison, Error> {
    let mut compared = early.compared.clone();
    if let Some(Ok(comparison)) = &mut compared {
        let base = requests::read_loaded(tx, Reader::system(rollback.organization), comparison.base.id, now).await?;
        let origin = rollback.hints.origin()?;
        let base_origin = base.hints.origin()?;
        *comparison = comparison.clone().with_commits(rollback.counts_as(), origin.as_ref(), base_origin.as_ref());
    }
    Ok(EarlyComparison { newest: early.newest, compared, commits: None, reading: None })
}

/// Brings a request's comparison up to date before it's shown, if the worker hasn't yet.
#[boxed]
pub(in crate::requests) async fn update_if_due(
    system: &System,
    caller: &Caller,
    release: &LoadedRequest,
) -> Result<(), Error> {
    let id = release.request.id;
    // If this fails, the request shows its earlier comparison, and names the runs since then.
    if release.hints.has_missed_success
        && let Err(error) = catch_up(system, release.organization, id).await
    {
        error.log(&format!("failed to give request {id} its new base"));
    }
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let Some(due) = store::find_due(&tx, caller.organization, id).await? else { return Ok(()) };
    drop(tx);
    // Without a comparison, the request shows its whole payload.
    if let Err(error) = update(system, due).await {
        error.log(&format!("failed to compare request {id}"));
    }
    Ok(())
}

async fn catch_up(system: &System, organization: OrganizationId, id: RequestId) -> Result<(), Error> {
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization).await?;
    let release = requests::load_for_update(&tx, Reader::system(organization), id, system.now()).await?;
    store::catch_up(&tx, &release, system.now()).await?;
    tx.commit().await
}

/// Updates some of the comparisons that are due. A failure with one is logged and doesn't affect the others.
pub(in crate::requests) async fn run(system: &System) -> Result<(), Error> {
    let all = store::due(&system.store.read().await?, system.now(), BATCH_SIZE).await?;
    for due in all {
        if let Err(error) = update(system, due).await {
            error.log(&format!("failed to compare request {}", due.request));
            let tx = system.store.write().await?;
            store::postpone(&tx, due.request, system.now() + postpone_delay(&error)).await?;
            tx.commit().await?;
        }
    }
    Ok(())
}

async fn update(system: &System, due: DueComparison) -> Result<(), Error> {
    let DueComparison { organization, request: id, newest } = due;
    let Recompared { loaded, base, mut compared } = compare_stored(system, due).await?;
    if let Some(Ok(comparison)) = &mut compared {
        comparison.is_updated = true;
    }
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization).await?;
    // Meanwhile, another release can have succeeded, or retention can have removed a payload.
    let is_current = store::find_due(&tx, organization, id).await?.is_some_and(|still| still.newest == newest);
    if is_current {
        let mut state = compared.as_ref().map_or(ComparisonState::None, ComparisonState::Done);
        if let Some(Ok(comparison)) = &compared
            && payloads::sizes_by_id(&tx, vec![comparison.base.id.0]).await?.is_empty()
        {
            state = ComparisonState::None;
        }
        store::save(&tx, id, state).await?;
        commits::move_to_base(&tx, &loaded, base, system.now()).await?;
        slack::queue::updates_of_request(&tx, RequestKey { organization, request: id }, system.now()).await?;
    }
    tx.commit().await
}

struct Recompared {
    loaded: LoadedRequest,
    base: Option<RequestId>,
    /// `None` if a payload is gone, or if the release has its own `before`.
    compared: Option<Compared>,
}

#[boxed]
async fn compare_stored(system: &System, due: DueComparison) -> Result<Recompared, Error> {
    let memory = &mut Reservation::default();
    let tx = system.store.read().await?;
    let loaded = requests::read_loaded(&tx, Reader::system(due.organization), due.request, system.now()).await?;
    let without_base = |loaded, compared| Ok(Recompared { loaded, base: None, compared });
    let Some(environment) = loaded.request.target.environment else { return without_base(loaded, None) };
    let recent = store::last_successes(&tx, environment, RECENT_SUCCESSES).await?;
    drop(tx);
    let outline = match loaded.hints.outline()? {
        Some(outline) => Some(outline),
        None => read_outline(system, due.request, memory).await?,
    };
    let Some(outline) = outline else { return without_base(loaded, None) };
    let base = find_base(system, environment, &outline, &loaded.request.reason, due.newest, recent, memory).await?;
    let base_id = base.ok().map(|base| base.id);

    reserve(system, [due.request].into_iter().chain(base_id).collect(), 0, memory).await?;
    let tx = system.store.read().await?;
    let Some(payload) = requests::payload(&tx, due.request).await? else { return without_base(loaded, None) };
    if payload.has_before() {
        return Ok(Recompared { loaded, base: base_id, compared: None });
    }
    let origin = loaded.hints.origin()?;
    if !store::siblings(&tx, &loaded.request, &outline, origin.as_ref()).await?.is_empty() {
        return without_base(loaded, Some(Err(BaseDoubt::SeveralPayloads)));
    }
    drop(tx);

    let release = Release { action: loaded.counts_as(), payload, alone: None, outline, origin };
    let (compared, reading) = match base {
        Ok(base) => compare(system, due.organization, release, base, memory).await?,
        Err(doubt) => (Some(Err(doubt)), None),
    };
    if let Some(reading) = reading.filter(|_| memory.is_large()) {
        let cache = system.payload_cache.clone();
        memory.run(move || cache.reading(due.request, base_id, || reading)).await?;
    }
    Ok(Recompared { loaded, base: base_id, compared })
}

struct Release {
    action: Action,
    payload: Payload,
    /// The payload's reading, if it was just read.
    alone: Option<Arc<Reading>>,
    outline: ReleaseOutline,
    origin: Option<Origin>,
}

/// Returns no result if the base's payload is gone. With a comparison comes the reading of both payloads.
async fn compare(
    system: &System,
    organization: OrganizationId,
    release: Release,
    base: ChosenBase,
    memory: &Reservation,
) -> Result<(Option<Compared>, Option<Arc<Reading>>), Error> {
    let Release { action, payload, alone, outline: own_outline, origin: own_origin } = release;
    // A deployed request no longer changes, so these reads need no transaction.
    let tx = system.store.read_autocommit().await?;
    let reader = Reader::system(organization);
    let now = system.now();
    let LoadedRequest { request, hints, .. } = requests::read_loaded(&tx, reader, base.id, now).await?;
    let origin = hints.origin()?;
    let stored_outline = hints.outline()?;
    let leg = stored_outline.as_ref().and_then(|outline| outline.leg.clone());
    let outline = stored_outline.unwrap_or(own_outline);
    if !store::siblings(&tx, &request, &outline, origin.as_ref()).await?.is_empty() {
        return Ok((Some(Err(BaseDoubt::SeveralPayloads)), None));
    }
    let Some(base_payload) = requests::payload(&tx, base.id).await? else { return Ok((None, None)) };
    let history = request_history::load(&tx, organization, &[base.id]).await?.remove(&base.id);
    let same_as = match base.same_as {
        Some(id) => Some(requests::read(&tx, reader, id, now).await?.number),
        None => None,
    };
    drop(tx);

    let work = move || {
        let own_text = same_as.map(|_| (payload.text(), payload.media_type().to_owned()));
        let base =
            Deployed { request: &request, basis: history.and_then(|history| history.basis), payload: base_payload };
        let Some((mut comparison, reading)) = reader::compare_with_base(payload, alone.as_deref(), base, now) else {
            return (Some(Err(BaseDoubt::OtherFormat)), None);
        };
        comparison.leg = leg;
        if let Some((number, (text, media_type))) = same_as.zip(own_text) {
            comparison = comparison.with_same_as(number, reading.has_secrets(&text, &media_type));
        }
        let comparison = comparison.with_commits(action, own_origin.as_ref(), origin.as_ref());
        (Some(Ok(comparison)), Some(Arc::new(reading)))
    };
    memory.run(work).await
}

/// Leaves out the comparisons whose base the recipient couldn't see. Needs no query unless access is restricted.
pub(in crate::requests) async fn keep_visible(
    tx: &Tx,
    organization: OrganizationId,
    recipient: Recipient,
    mut found: Vec<(&Request, Comparison)>,
    facts: &Facts,
    now: Timestamp,
) -> Result<BTreeMap<RequestId, Comparison>, Error> {
    if facts.roster.has_restrictions() {
        let ids = found.iter().map(|(_, comparison)| comparison.base.id.0).collect();
        let bases = requests::read_many(tx, Reader::system(organization), ids, now).await?;
        found.retain(|(request, comparison)| {
            let base = bases.iter().find(|base| base.id == comparison.base.id);
            base.is_some_and(|base| comparison.is_visible_to(recipient, request, base, &facts.roster))
        });
    }
    Ok(found.into_iter().map(|(request, comparison)| (request.id, comparison)).collect())
}

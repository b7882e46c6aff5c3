//! Compares releases with their targets' last deployments. That can take seconds, so it's never done in a transaction:
//! a new request is compared before its own, and an open one soon after it gets a new base.

use crate::memory::Reservation;
use crate::outbox::postpone_delay;
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::notifications::RequestKey;
use crate::store::outgoing::slack;
use crate::store::requests::comparisons::{self as store, DueComparison};
use crate::store::requests::{self, LoadedRequest, payloads, request_history};
use crate::store::{Reader, Tx};
use crate::{Caller, Error, System};
use governance::change_summary::ChangeSummary;
use governance::comparison::{Base, Comparison, Recipient};
use governance::ids::{OrganizationId, RequestId};
use governance::payload::Payload;
use governance::pipelines::Origin;
use governance::request::{RELEASE_ACTIONS, Request};
use governance::wire::requests::OpenBody;
use governance::{Action, Facts, Permission, Timestamp};
use std::collections::BTreeMap;

/// Few, because deadlines wait for the same worker.
const BATCH_SIZE: u64 = 10;

/// The result of comparing a request that isn't open yet.
pub(in crate::requests) struct EarlyComparison {
    base: RequestId,
    comparison: Option<Comparison>,
}

/// Compares the payload of a new request, if it's a release that describes a state. Invalid input is left to the
/// caller's validation. `memory` is exchanged for room for both payloads.
#[boxed]
pub(in crate::requests) async fn compare_new(
    system: &System,
    caller: &Caller,
    body: &OpenBody,
    summary: Option<&ChangeSummary>,
    origin: Option<&Origin>,
    memory: &mut Reservation,
) -> Result<Option<EarlyComparison>, Error> {
    let action = RELEASE_ACTIONS.iter().find(|action| action.key() == body.action);
    let is_state = summary.is_some_and(|summary| summary.format.describes_state());
    let (Some(action), Some(payload), true) = (action, &body.payload, is_state) else { return Ok(None) };
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    let directory = facts::directory(&tx, caller.organization).await?;
    let Some(environment) = body.target.resolve(&directory).ok().and_then(|target| target.environment) else {
        return Ok(None);
    };
    let Some(base) = store::find_base(&tx, environment).await? else { return Ok(None) };
    if payload.before.is_some() {
        return Ok(Some(EarlyComparison { base, comparison: None }));
    }
    let base_size: usize = payloads::sizes_by_id(&tx, vec![base.0]).await?.iter().sum();
    drop(tx);
    // Free the first reservation, so that two calls never hold one each and wait for the other's.
    *memory = Reservation::default();
    *memory = system.memory().reserve_payload(crate::requests::opening::summarize::size(payload) + base_size).await?;
    let Ok(payload) = payload.clone().check() else { return Ok(None) };
    let release = Release { action: *action, payload, origin: origin.cloned() };
    match compare(system, caller.organization, release, base, memory).await {
        Ok(comparison) => Ok(Some(EarlyComparison { base, comparison })),
        // A comparison only informs, so the request is opened anyway. The worker tries again.
        Err(error) => {
            error.log(&format!("failed to compare a request with {base}"));
            Ok(None)
        }
    }
}

/// Gives a request that was just inserted its base, and returns its comparison. Check who can see that.
pub(in crate::requests) async fn store_new(
    tx: &Tx,
    loaded: &LoadedRequest,
    early: Option<&EarlyComparison>,
    now: Timestamp,
) -> Result<Option<Comparison>, Error> {
    let request = &loaded.request;
    let (Some(environment), true) = (request.target.environment, loaded.hints.is_release) else { return Ok(None) };
    let siblings = store::siblings(tx, request, loaded.hints.origin()?.as_ref()).await?;
    if !siblings.is_empty() {
        // Each is only a part of the target, and it's unknown which earlier payload was the same part.
        store::remove_from_open(tx, &siblings).await?;
        return Ok(None);
    }
    let Some(base) = store::find_base(tx, environment).await? else { return Ok(None) };
    match early.filter(|early| early.base == base) {
        Some(early) => {
            store::save(tx, request.id, base, early.comparison.as_ref()).await?;
            Ok(early.comparison.clone())
        }
        None => store::set_base(tx, &[request.id.0], base, now).await.map(|()| None),
    }
}

/// Brings a request's comparison up to date before it's shown, if the worker hasn't yet.
#[boxed]
pub(in crate::requests) async fn update_if_due(system: &System, caller: &Caller, id: RequestId) -> Result<(), Error> {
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
    let DueComparison { organization, request: id, base } = due;
    let sizes = payloads::sizes_by_id(&system.store.read().await?, vec![id.0, base.0]).await?;
    let memory = system.memory().reserve_payload(sizes.iter().sum()).await?;
    let tx = system.store.read().await?;
    let found = load_release(&tx, organization, id, system.now()).await?;
    drop(tx);
    let mut comparison = None;
    if let Some((_, release)) = found {
        comparison = compare(system, organization, release, base, &memory).await?;
    }
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization).await?;
    // Meanwhile, another release can have succeeded, or retention can have removed a payload.
    if store::find_due(&tx, organization, id).await?.is_some_and(|still| still.base == base) {
        store::save(&tx, id, base, comparison.as_ref()).await?;
        slack::queue::updates_of_request(&tx, RequestKey { organization, request: id }, system.now()).await?;
    }
    tx.commit().await
}

struct Release {
    action: Action,
    payload: Payload,
    origin: Option<Origin>,
}

/// Returns `None` if the payload is gone, or if its run has several for the target.
async fn load_release(
    tx: &Tx,
    organization: OrganizationId,
    id: RequestId,
    now: Timestamp,
) -> Result<Option<(Request, Release)>, Error> {
    let LoadedRequest { request, hints, .. } = requests::read_loaded(tx, Reader::system(organization), id, now).await?;
    let origin = hints.origin()?;
    if !store::siblings(tx, &request, origin.as_ref()).await?.is_empty() {
        return Ok(None);
    }
    let Some(payload) = requests::payload(tx, id).await? else { return Ok(None) };
    let release = Release { action: request.action, payload, origin };
    Ok(Some((request, release)))
}

async fn compare(
    system: &System,
    organization: OrganizationId,
    release: Release,
    base: RequestId,
    memory: &Reservation,
) -> Result<Option<Comparison>, Error> {
    let (tx, now) = (system.store.read().await?, system.now());
    let Some((request, earlier)) = load_release(&tx, organization, base, now).await? else { return Ok(None) };
    let basis =
        request_history::load(&tx, organization, &[base]).await?.remove(&base).and_then(|history| history.basis);
    drop(tx);
    let work = move || {
        let base = Base::new(&request, basis, &earlier.payload, now);
        let comparison = Comparison::new(release.payload, base, earlier.payload)?;
        Some(comparison.with_commits(release.action, release.origin.as_ref(), earlier.origin.as_ref()))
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

//! Bulk review: one decision for several requests.

use super::review::review;
use crate::blocking::blocking;
use crate::requests::lists::list::view_builder_for;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::bound_inputs;
use crate::store::requests::{self, request_history};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::request::{MAX_BULK_REVIEW_REQUESTS, Request, check_bulk_review};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestRef, RequestView, ReviewBody, check_text};
use std::collections::BTreeSet;

type BulkReviewResult = (RequestRef, Result<RequestView, Error>);

/// Returns the list views of any number of requests, in the order of `ids`.
#[operation]
pub async fn show_all(system: &System, caller: &Caller, ids: &[RequestId]) -> Result<Vec<RequestView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let view_of = view_builder_for(caller);
    let mut found: Vec<Request> = Vec::new();
    for id in ids {
        found.push(requests::read(&tx, caller.reader(), *id, system.now()).await?);
    }
    let facts = facts::load(&tx, caller.organization).await?;
    let mut media_types = requests::media_types(&tx, found.iter().map(|request| request.id)).await?;
    let mut histories = request_history::for_views(&tx, caller.organization, &found).await?;
    drop(tx);
    let (viewer, base_url, now) = (caller.viewer(), system.base_url().to_owned(), system.now());
    let view = move || {
        let view = |request: &Request| {
            let live = view_of(request, media_types.remove(&request.id), &facts, viewer, &base_url, now);
            histories.entry(request.id).or_default().apply(live, request, &facts)
        };
        found.iter().map(view).collect()
    };
    blocking(view).await
}

/// Approves or rejects several requests with the same action, and the same payload or run. Each has its own transaction, so a
/// refusal doesn't affect the others. Returns each request's new state or its refusal, in the order of `ids`.
///
/// An overall error means that nothing was reviewed, for example because the requests can't be decided together
/// ([`check_bulk_review`]).
#[operation]
pub async fn review_many(
    system: &System,
    caller: &Caller,
    ids: &[RequestId],
    body: &ReviewBody,
) -> Result<Vec<BulkReviewResult>, Error> {
    caller.require_in_person(t!(errors.review_requests))?;
    check_text("comment", &body.comment)?;
    let mut chosen: Vec<Request> = Vec::new();
    {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        for id in dedupe_and_check_limit(ids)? {
            chosen.push(requests::read(&tx, caller.reader(), id, system.now()).await?);
        }
        recompute_exact_digests(&tx, &mut chosen).await?;
    }
    // A request's action and payload never change, so this check still holds when each is reviewed.
    check_bulk_review(&chosen)?;
    let mut done = Vec::new();
    for request in chosen {
        let reviewed = review(system, caller, request.id, body.clone()).await;
        done.push((RequestRef { id: request.id, number: request.number }, reviewed));
    }
    Ok(done)
}

/// Removes duplicate IDs, and enforces the bulk review limit so that loading stays fast.
fn dedupe_and_check_limit(ids: &[RequestId]) -> Result<Vec<RequestId>, Error> {
    let mut seen = BTreeSet::new();
    let ids: Vec<RequestId> = ids.iter().copied().filter(|id| seen.insert(*id)).collect();
    if ids.len() > MAX_BULK_REVIEW_REQUESTS {
        return Err(Error::field("requests", t!(requests.too_many_selected, most = MAX_BULK_REVIEW_REQUESTS)));
    }
    Ok(ids)
}

/// Replaces each request's digest with the exact digest of its payload and bound inputs, so that requests can be
/// compared. Release 0.1.0 rounded JSON numbers, so a digest that it stored can stand for several payloads.
async fn recompute_exact_digests(tx: &Tx, chosen: &mut [Request]) -> Result<(), Error> {
    let media_types = requests::media_types(tx, chosen.iter().map(|request| request.id)).await?;
    let is_json = |request: &&mut Request| media_types.get(&request.id).is_some_and(|kind| kind == "application/json");
    for request in chosen.iter_mut().filter(is_json) {
        if let Some(payload) = requests::payload(tx, request.id).await? {
            let bound = bound_inputs::read(tx, request.id).await?;
            request.digest = blocking(move || bound.digest_with(payload.digest())).await?;
        }
    }
    Ok(())
}

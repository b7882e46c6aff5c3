//! Digests of requests that were opened when numbers in JSON were still rounded: they are kept, and one can stand for
//! several payloads.

use crate::blocking::blocking;
use crate::store::{Tx, bound_inputs, requests};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::payload::same_content;
use governance::{Digest, Payload, Refusal, Request};

/// The digest that a claim presents.
pub(super) struct Presented {
    /// The request's own, where the presented one is of the same content.
    pub digest: Digest,
    /// It is the approved payload's, but could as well be another's.
    rounded: bool,
}

impl Presented {
    /// Looks into the payload where the request has another digest. That can take a while, so it is done before anything
    /// is locked: neither ever changes.
    pub(super) async fn of(system: &System, caller: &Caller, id: RequestId, digest: Digest) -> Result<Self, Error> {
        let tx = system.store.read_single().await?;
        let approved = requests::digest(&tx, caller.organization, id).await?;
        // The claim itself says that there is no such request.
        let Some(approved) = approved.filter(|approved| *approved != digest) else {
            return Ok(Self { digest, rounded: false });
        };
        let payload = requests::payload(&tx, id).await?;
        drop(tx);
        let compare = move || {
            let rounded = payload.as_ref().and_then(Payload::rounded_digest) == Some(digest);
            Self { digest: same_content(approved, digest, payload.as_ref()), rounded }
        };
        blocking(compare).await
    }

    /// The refusal of the claim, with advice for commands and pipelines that still round numbers.
    pub(super) fn advise(&self, mut refusal: Refusal) -> Refusal {
        if let (true, Refusal::Violations(violations)) = (self.rounded, &mut refusal) {
            for violation in violations.iter_mut().filter(|violation| violation.code == "payload-mismatch") {
                violation.message = t!(requests.digest_rounds_numbers).to_owned();
            }
        }
        refusal
    }
}

/// Gives each request the exact digest of its payload and bound inputs, by which they can be compared.
pub(super) async fn make_exact(tx: &Tx, chosen: &mut [Request]) -> Result<(), Error> {
    let kinds = requests::media_types(tx, chosen.iter().map(|request| request.id)).await?;
    let is_json = |request: &&mut Request| kinds.get(&request.id).is_some_and(|kind| kind == "application/json");
    for request in chosen.iter_mut().filter(is_json) {
        if let Some(payload) = requests::payload(tx, request.id).await? {
            let bound = bound_inputs::read(tx, request.id).await?;
            request.digest = blocking(move || bound.digest_with(payload.digest())).await?;
        }
    }
    Ok(())
}

//! Handles legacy payload digests, which were computed with JSON numbers rounded. Requests keep those digests, and one
//! can match several payloads.

use crate::blocking::blocking;
use crate::store::Tx;
use crate::store::requests::{self, bound_inputs};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::payload::digest_to_compare;
use governance::{Digest, Payload, Refusal, Request};

/// The payload digest that a caller presents with a claim.
pub(in crate::requests) struct PresentedDigest {
    /// The digest for the claim to check: the stored one if both describe the same payload, else the presented one.
    pub digest: Digest,
    /// Whether the presented digest is the approved payload's rounded digest, which other payloads can share.
    is_rounded: bool,
}

impl PresentedDigest {
    /// Compares the presented digest with the payload if it differs from the stored digest. Hashing can be slow, so
    /// call this before taking a lock. No lock is needed, because the payload and the stored digest never change.
    pub(in crate::requests) async fn resolve(
        system: &System,
        caller: &Caller,
        id: RequestId,
        digest: Digest,
    ) -> Result<Self, Error> {
        let tx = system.store.read_autocommit().await?;
        let approved = requests::digest(&tx, caller.organization, id).await?;
        // An unknown request is reported later, by the claim itself.
        let Some(approved) = approved.filter(|approved| *approved != digest) else {
            return Ok(Self { digest, is_rounded: false });
        };
        drop(tx);
        let memory = crate::requests::reading::large_payload::reserve(system, caller.organization, id).await?;
        let payload = requests::payload(&system.store.read_autocommit().await?, id).await?;
        let compare = move || {
            let rounded = payload.as_ref().and_then(Payload::rounded_digest) == Some(digest);
            Self { digest: digest_to_compare(approved, digest, payload.as_ref()), is_rounded: rounded }
        };
        memory.run(compare).await
    }

    /// Adds advice to a payload mismatch if the client still rounds numbers when computing the digest.
    pub(in crate::requests) fn add_advice(&self, mut refusal: Refusal) -> Refusal {
        if let (true, Refusal::Violations(violations)) = (self.is_rounded, &mut refusal) {
            for violation in violations.iter_mut().filter(|violation| violation.code == "payload-mismatch") {
                violation.message = t!(requests.digest_rounds_numbers).to_owned();
            }
        }
        refusal
    }
}

/// Replaces each request's digest with the exact digest of its payload and bound inputs, so that requests can be
/// compared.
pub(in crate::requests) async fn recompute_exact_digests(tx: &Tx, chosen: &mut [Request]) -> Result<(), Error> {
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

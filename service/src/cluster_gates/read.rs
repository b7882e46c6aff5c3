//! Reads an admission review within the memory budget.
//!
//! If the server is short of memory, a large review waits up to 4 seconds to be received, and otherwise gets 503. It
//! then waits up to 4 more seconds to be read. If that wait runs out, only its outline is read.

use super::GateCaller;
use crate::blocking::blocking;
use crate::memory::{MAX_REVIEW_WAIT, MAX_UNCOUNTED_BYTES, Reservation};
use crate::{Error, System};
use admission::{
    Allowance, ArgoCdAccounts, Classified, Context, InvalidReview, Obstacle, Review, classify, classify_unread,
    review_bytes,
};
use governance::Facts;
use governance::ids::ClusterId;
use std::sync::Arc;
use tokio::time::Instant;

/// Up to this size, reading a review inline is about as fast as waking another thread.
const MAX_INLINE_BYTES: usize = 32 << 10;

pub(super) struct ReadReview {
    pub review: Review,
    pub classified: Classified,
    /// Covers all later work on the change.
    pub memory: Reservation,
}

/// Without memory for its objects, the review is read as an outline. Then it still passes if nothing can protect it.
pub(super) async fn read_review(system: &System, gate: &GateCaller, body: Vec<u8>) -> Result<ReadReview, Error> {
    let (budget, deadline) = (system.memory(), Instant::now() + MAX_REVIEW_WAIT);
    let (is_small, body) = (body.len() <= MAX_INLINE_BYTES, Arc::new(body));
    let measured = body.clone();
    let needed = if is_small { review_bytes(&body) } else { blocking(move || review_bytes(&measured)).await? };
    let mut bytes = needed.max(MAX_UNCOUNTED_BYTES);
    let obstacle = loop {
        if bytes > budget.capacity() {
            break Obstacle::TooLarge;
        }
        let Ok(memory) = budget.reserve(bytes, deadline - Instant::now()).await else { break Obstacle::Busy };
        let (body, secret_key, facts) = (body.clone(), gate.secret_key()?, gate.facts.clone());
        let (cluster, has_tolerances) = (gate.cluster(), gate.settings.has_tolerances);
        let has_release_tolerances = gate.settings.has_release_tolerances;
        let has_sync_tolerances = gate.settings.has_sync_tolerances;
        let now = system.now();
        let argocd = ArgoCdAccounts::for_gate(&gate.settings);
        let read = move || {
            let (review, allowance) = (Review::parse(&body).map_err(invalid)?, Allowance::new(bytes));
            let argocd = argocd.with_remote(can_be_remote(&review, cluster, &facts));
            let classified = classify(
                &review,
                Context {
                    secret_key: &secret_key,
                    argocd: &argocd,
                    allowance: &allowance,
                    has_tolerances,
                    has_release_tolerances,
                    has_sync_tolerances,
                    now,
                },
            );
            Ok::<_, Error>((review, classified, allowance.fell_short()))
        };
        let (review, classified, fell_short) =
            if is_small && !memory.is_large() { read()? } else { memory.run(read).await?? };
        if !fell_short {
            return Ok(ReadReview { review, classified, memory });
        }
        bytes = budget.next_try(bytes);
    };
    let review = blocking(move || Review::parse_outline(&body)).await?.map_err(invalid)?;
    let argocd =
        ArgoCdAccounts::for_gate(&gate.settings).with_remote(can_be_remote(&review, gate.cluster(), &gate.facts));
    let classified = classify_unread(&review, &argocd, gate.settings.has_tolerances, obstacle);
    Ok(ReadReview { classified, review, memory: Reservation::default() })
}

/// Whether the review's user can be the Argo CD of another cluster. Without a gate there, no sync could cover its hooks.
fn can_be_remote(review: &Review, cluster: ClusterId, facts: &Facts) -> bool {
    facts.resources.gate(cluster).is_some_and(|gate| gate.sees_hooks() && gate.trusts(review.user(), review.groups()))
        && facts.resources.sync_gates().any(|(other, _)| other != cluster)
}

fn invalid(error: InvalidReview) -> Error {
    Error::field("request", error.to_string())
}

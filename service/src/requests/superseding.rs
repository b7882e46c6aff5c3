//! Supersedes older requests for the same action and target when a new one is opened.

use crate::Error;
use crate::store::requests::LoadedRequest;
use crate::store::{Tx, requests, superseding};
use governance::{Facts, Timestamp};

/// Marks older pending requests for the same action and target as superseded by `newer`, and cancels them if the
/// organization's settings say so. The organization must be locked.
pub(super) async fn supersede(tx: &Tx, newer: &LoadedRequest, facts: &Facts, now: Timestamp) -> Result<(), Error> {
    let which = facts.settings.superseding;
    let all = superseding::older(tx, newer.organization, &newer.request, which, now).await?;
    for older in all {
        if let Some(outcome) = older.request.clone().give_way(&newer.request, facts, now) {
            requests::record(tx, &older, &outcome, facts).await?;
        }
    }
    Ok(())
}

//! What opening a request does to older ones that ask for the same.

use crate::Error;
use crate::store::requests::LoadedRequest;
use crate::store::{Tx, requests, superseding};
use governance::{Facts, Timestamp};

/// Tells the older pending requests that ask for the same that they are superseded by one that was
/// just opened, and cancels them where the organization wants that. The organization is locked.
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

//! Supersedes older requests for the same action and target when a new one is opened.

use crate::Error;
use crate::store::Tx;
use crate::store::requests::{self, LoadedRequest, superseding};
use governance::{Facts, Timestamp};

/// Marks older pending requests for the same action and target as superseded by `newer`, and cancels them if the
/// organization's settings say so. The organization must be locked.
pub(crate) async fn supersede(tx: &Tx, newer: &LoadedRequest, facts: &Facts, now: Timestamp) -> Result<(), Error> {
    if newer.request.awaits_break_glass(facts) {
        return Ok(());
    }
    let setting = facts.settings.superseding;
    let older_requests = superseding::load_superseded(tx, newer.organization, &newer.request, setting, now).await?;
    for older in older_requests {
        if let Some(outcome) = older.request.clone().supersede_by(&newer.request, facts, now) {
            requests::record(tx, &older, &outcome, facts).await?;
        }
    }
    Ok(())
}

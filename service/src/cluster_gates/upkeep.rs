//! Moves permits on when their stage is due. A worker runs it every second. The gate itself checks the clock, so no
//! permit lasts longer because this is late.

use super::draft::{self, RECHECK_INTERVAL};
use super::enforce::REJECTION_PAUSE;
use super::{permit, syncs};
use crate::store::cluster_gates::permits::{self, Permit, Stage};
use crate::store::cluster_gates::users;
use crate::store::organization::facts;
use crate::store::{Reader, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use std::time::Duration;

/// The time that a draft waits for its reason.
const DRAFT_TTL: TimeDelta = TimeDelta::days(1);
/// Only a newer request ends the rejection of a sync, so its permit rarely needs a look.
const REJECTION_RECHECK_INTERVAL: TimeDelta = TimeDelta::days(30);
const SEEN_USER_TTL: TimeDelta = TimeDelta::days(30);

/// Opens the requests of quiet drafts, and ends permits. A failure with one is logged, and doesn't affect the others.
#[operation]
pub async fn run(system: &System) -> Result<(), Error> {
    let due = permits::due(&system.store.read_autocommit().await?, system.now()).await?;
    for permit in due {
        let Err(error) = advance(system, &permit).await else { continue };
        // The draft's page says why it was refused, and lets its member submit it.
        if !matches!(error, Error::Refused(_) | Error::Busy) {
            error.log("failed to advance a permit of a cluster's gate");
        }
        if permit.stage == Stage::Gathering && !matches!(error, Error::Unavailable(_) | Error::Busy) {
            block(system, &permit).await?;
        }
    }
    Ok(())
}

/// Deletes the users that no gate has seen for a month.
#[operation]
pub async fn purge_users(system: &System) -> Result<u64, Error> {
    let tx = system.store.write().await?;
    let purged = users::purge(&tx, system.now() - SEEN_USER_TTL).await?;
    tx.commit().await?;
    Ok(purged)
}

async fn advance(system: &System, due: &Permit) -> Result<(), Error> {
    // Without waiting for memory, because one worker opens the drafts of all organizations.
    let gathered = if due.stage == Stage::Gathering {
        draft::read(system, due.organization, due.id, Duration::ZERO).await?
    } else {
        None
    };
    let (tx, now) = (system.store.write().await?, system.now());
    let facts = facts::load_and_pin_for_change(&tx, due.organization).await?;
    // Another process was faster, or a change has joined the draft.
    if permits::find(&tx, due.organization, due.id).await?.as_ref() != Some(due) {
        return Ok(());
    }
    match (due.stage, gathered) {
        (Stage::Gathering, Some(read)) => {
            draft::open(&tx, system, due.clone(), &read.proposal, &read.summary, "", &facts).await?;
        }
        (Stage::Requested, _) => {
            let request = requests::read(&tx, Reader::system(due.organization), due.id, now).await?;
            if syncs::holds_rejection(&tx, &request).await? {
                permits::update(&tx, &Permit { due_at: now + REJECTION_RECHECK_INTERVAL, ..due.clone() }).await?;
            } else if request.state_at(now).is_final() && now >= request.state_since(now) + REJECTION_PAUSE {
                permits::delete(&tx, due.id).await?;
            } else {
                permits::update(&tx, &Permit { due_at: now + RECHECK_INTERVAL, ..due.clone() }).await?;
            }
        }
        (Stage::Claimed | Stage::Run, _) => permit::end(&tx, due, &facts, now).await?,
        (Stage::Gathering | Stage::Blocked, _) => permits::delete(&tx, due.id).await?,
    }
    tx.commit().await
}

/// Leaves a draft to its page, unless it has changed meanwhile.
async fn block(system: &System, draft: &Permit) -> Result<(), Error> {
    let tx = system.store.write().await?;
    facts::load_for_change(&tx, draft.organization).await?;
    if permits::find(&tx, draft.organization, draft.id).await?.as_ref() == Some(draft) {
        permits::update(&tx, &Permit { stage: Stage::Blocked, due_at: system.now() + DRAFT_TTL, ..draft.clone() })
            .await?;
    }
    tx.commit().await
}

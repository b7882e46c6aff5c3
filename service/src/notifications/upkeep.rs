//! Updates notifications as time passes and memberships change, as part of [`crate::requests::upkeep`].
//!
//! A member who becomes able to help approve a pending request, for example by joining a team, is notified within a few
//! rounds. A member who no longer can gets no further notifications. Each round does a bounded amount of work: after a
//! membership change, a sweep visits the pending requests from newest to oldest.

use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::store::outgoing::notifications::{
    self as store, NotificationCause, OrganizationTtl, RequestKey, SweepProgress,
};
use crate::store::{Reader, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::delivery::audience::{Attention, AwaitedApprovers, expiry_warning_period, expiry_warning_recipients};
use governance::event::NotificationKind;
use governance::ids::{OrganizationId, RequestId};
use governance::request::{Request, StateName};
use std::collections::BTreeSet;

/// The maximum number of requests checked per organization in one round.
const REQUEST_BATCH_SIZE: u64 = 50;

const PURGE_BATCH_SIZE: u64 = 500;

/// The retention period for notifications of finished requests.
const RETENTION: TimeDelta = TimeDelta::days(90);

/// Runs one round, and returns the number of requests whose notifications changed. A failure with one request is logged
/// and doesn't affect the others.
#[operation]
pub async fn run(system: &System) -> Result<usize, Error> {
    let organizations = store::organization_ttls(&system.store.read().await?).await?;
    let mut changed = 0;
    for organization in organizations {
        let id = organization.id;
        for result in [warn_of_expiring_requests(system, organization).await, sweep_pending_requests(system, id).await]
        {
            changed += result.unwrap_or_else(|error| {
                let error = &error as &dyn std::error::Error;
                tracing::error!(organization = %id, error, "failed to update the notifications of an organization");
                0
            });
        }
    }
    purge_old(system).await?;
    Ok(changed)
}

/// Sends a one-time warning for each pending request that expires soon.
async fn warn_of_expiring_requests(system: &System, organization: OrganizationTtl) -> Result<usize, Error> {
    let now = system.now();
    let tx = system.store.read().await?;
    let due = store::due_for_warning(
        &tx,
        organization.id,
        now,
        now + expiry_warning_period(organization.request_ttl),
        REQUEST_BATCH_SIZE,
    )
    .await?;
    drop(tx);
    let mut warned = 0;
    for id in due {
        warned += usize::from(ok_or_log(id, send_expiry_warning(system, organization.id, id).await).unwrap_or(false));
    }
    Ok(warned)
}

async fn send_expiry_warning(system: &System, organization: OrganizationId, id: RequestId) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let loaded = requests::load_for_update(&tx, Reader::system(organization), id, now).await?;
    let muted = store::members_who_muted(&tx, organization, NotificationKind::Expiring).await?;
    let muted_delegates = muted.clone();
    let find_recipients = move || {
        let mut recipients = expiry_warning_recipients(&loaded.request, &facts.settings, &facts.roster, now)?;
        loaded.request.retain_asked(&mut recipients, &facts, &muted_delegates);
        Some(recipients)
    };
    let recipients = blocking(find_recipients).await?;
    let Some(recipients) = recipients else { return Ok(false) };
    if !store::record_expiry_warning(&tx, id, now).await? {
        return Ok(false);
    }
    let recipients = recipients.difference(&muted).map(|member| (*member, Attention::Sent));
    store::upsert(
        &tx,
        RequestKey { organization, request: id },
        NotificationKind::Expiring,
        recipients,
        NotificationCause { event: None, at: now },
    )
    .await?;
    tx.commit().await?;
    Ok(true)
}

/// Updates the notifications of the next batch of pending requests to match the organization's membership changes.
async fn sweep_pending_requests(system: &System, organization: OrganizationId) -> Result<usize, Error> {
    let tx = system.store.read().await?;
    let progress = store::load_sweep(&tx, organization).await?;
    let target = match progress.target {
        Some(target) => target,
        None => match store::last_membership_change(&tx, organization, progress.done).await? {
            Some(target) => target,
            None => return Ok(0),
        },
    };
    let pending = store::pending_requests(&tx, organization, progress.before, REQUEST_BATCH_SIZE, system.now()).await?;
    let open = store::notified_approvers(&tx, pending.iter().map(|request| request.id)).await?;
    let muted = store::members_who_muted(&tx, organization, NotificationKind::Waiting).await?;
    let facts = facts::load(&tx, organization).await?;
    drop(tx);

    let is_last_batch = (pending.len() as u64) < REQUEST_BATCH_SIZE;
    let before = pending.last().and_then(|request| i64::try_from(request.number).ok());
    let next = if is_last_batch {
        SweepProgress { done: target, target: None, before: None }
    } else {
        SweepProgress { done: progress.done, target: Some(target), before }
    };
    // Most requests are up to date. Check them outside the write transaction, so that writers don't wait.
    let is_stale = move |request: &Request| {
        let asked = request.asked_approvers(&facts, &muted);
        if asked.is_empty() {
            return open.contains_key(&request.id);
        }
        let approvers = &asked - &muted;
        // Notifications created before a member muted this kind stay.
        let open = open.get(&request.id).into_iter().flatten().filter(|member| !muted.contains(member));
        open.copied().collect::<BTreeSet<_>>() != approvers
    };
    let stale: Vec<RequestId> =
        blocking(move || pending.into_iter().filter(is_stale).map(|request| request.id).collect()).await?;
    let mut changed = 0;
    let mut all_succeeded = true;
    for id in stale {
        match ok_or_log(id, sync_approver_notifications(system, organization, id).await) {
            Some(is_updated) => changed += usize::from(is_updated),
            None => all_succeeded = false,
        }
    }
    if !all_succeeded {
        // Don't advance the sweep, so that the next round retries this batch.
        return Ok(changed);
    }
    let tx = system.store.write().await?;
    store::save_sweep(&tx, organization, next).await?;
    tx.commit().await?;
    Ok(changed)
}

async fn sync_approver_notifications(
    system: &System,
    organization: OrganizationId,
    id: RequestId,
) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let loaded = requests::load_for_update(&tx, Reader::system(organization), id, now).await?;
    if loaded.request.state.name() != StateName::Pending {
        return Ok(false);
    }
    let muted = store::members_who_muted(&tx, organization, NotificationKind::Waiting).await?;
    let approvers = {
        let request = loaded.request.clone();
        let facts = facts.clone();
        let muted = muted.clone();
        blocking(move || request.asked_approvers(&facts, &muted)).await?
    };
    let key = RequestKey { organization, request: id };
    store::notify_if_unasked(&tx, key, &loaded.request, &approvers, &muted, &facts, now).await?;
    let waiting = AwaitedApprovers { on: approvers, event: 0, again: false };
    let by = NotificationCause { event: None, at: now };
    store::sync_waiting(&tx, key, &waiting, &muted, &BTreeSet::new(), by, false).await?;
    tx.commit().await?;
    Ok(true)
}

/// Deletes one batch of notifications that are past their retention.
async fn purge_old(system: &System) -> Result<(), Error> {
    let before = system.now() - RETENTION;
    if !store::has_purgeable(&system.store.read().await?, before).await? {
        return Ok(());
    }
    let tx = system.store.write().await?;
    let old = store::lock_purgeable(&tx, before, PURGE_BATCH_SIZE).await?;
    store::delete(&tx, &old).await?;
    tx.commit().await
}

/// Logs a failure to update one request's notifications, and turns the result into an `Option`.
fn ok_or_log(id: RequestId, result: Result<bool, Error>) -> Option<bool> {
    result
        .inspect_err(|error| {
            let error = error as &dyn std::error::Error;
            tracing::error!(request = %id, error, "failed to update the notifications of a request");
        })
        .ok()
}

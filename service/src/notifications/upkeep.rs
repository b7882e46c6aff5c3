//! Updates notifications as time passes and memberships change, as part of [`crate::requests::upkeep`].
//!
//! A member who becomes able to help approve a pending request, for example by joining a team, is notified within a few
//! rounds. A member who no longer can gets no further notifications. Each round does a bounded amount of work: after a
//! membership change, a sweep visits the pending requests from newest to oldest.

use crate::blocking::blocking;
use crate::store::notifications::{self as store, About, By, Kept, Sweep};
use crate::store::{facts, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::audience::{Waiting, expiring, soon};
use governance::event::NotificationKind;
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::request::{Request, StateName};
use std::collections::BTreeSet;

/// The maximum number of requests checked per organization in one round.
const BATCH: u64 = 50;

const FORGOTTEN: u64 = 500;

/// The retention period for notifications of finished requests.
const KEPT: TimeDelta = TimeDelta::days(90);

/// Runs one round, and returns the number of requests whose notifications changed. A failure with one request is logged
/// and doesn't affect the others.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<usize, Error> {
    let organizations = store::organizations(&system.store.read().await?).await?;
    let mut changed = 0;
    for organization in organizations {
        let id = organization.id;
        for result in [warn(system, organization).await, sweep(system, id).await] {
            changed += result.unwrap_or_else(|error| {
                let error = &error as &dyn std::error::Error;
                tracing::error!(organization = %id, error, "failed to update the notifications of an organization");
                0
            });
        }
    }
    forget(system).await?;
    Ok(changed)
}

/// Sends a one-time warning for each pending request that expires soon.
async fn warn(system: &System, organization: Kept) -> Result<usize, Error> {
    let now = system.now();
    let tx = system.store.read().await?;
    let due = store::due_for_warning(&tx, organization.id, now, now + soon(organization.request_ttl), BATCH).await?;
    drop(tx);
    let mut warned = 0;
    for id in due {
        warned += usize::from(told(id, warn_of(system, organization.id, id).await).unwrap_or(false));
    }
    Ok(warned)
}

async fn warn_of(system: &System, organization: OrganizationId, id: RequestId) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let request = requests::load(&tx, organization, id, now).await?.request;
    let to = blocking(move || expiring(&request, &facts.settings, &facts.roster, now)).await?;
    let Some(to) = to else { return Ok(false) };
    if !store::warned(&tx, id, now).await? {
        return Ok(false);
    }
    let muted = store::muted(&tx, organization, NotificationKind::Expiring).await?;
    let to = to.difference(&muted).map(|member| (*member, false));
    store::put(&tx, About { organization, request: id }, NotificationKind::Expiring, to, By { event: None, at: now })
        .await?;
    tx.commit().await?;
    Ok(true)
}

/// Updates the notifications of the next batch of pending requests to match the organization's membership changes.
async fn sweep(system: &System, organization: OrganizationId) -> Result<usize, Error> {
    let tx = system.store.read().await?;
    let at = store::sweep(&tx, organization).await?;
    let target = match at.target {
        Some(target) => target,
        None => match store::last_change_of_membership(&tx, organization, at.done).await? {
            Some(target) => target,
            None => return Ok(0),
        },
    };
    let pending = store::pending(&tx, organization, at.before, BATCH, system.now()).await?;
    let open = store::open_waits(&tx, pending.iter().map(|request| request.id)).await?;
    let muted = store::muted(&tx, organization, NotificationKind::Waiting).await?;
    let roster = facts::roster(&tx, organization).await?;
    drop(tx);

    let last = (pending.len() as u64) < BATCH;
    let before = pending.last().and_then(|request| i64::try_from(request.number).ok());
    let next = if last {
        Sweep { done: target, target: None, before: None }
    } else {
        Sweep { done: at.done, target: Some(target), before }
    };
    // Most requests are up to date. Check them outside the write transaction, so that writers don't wait.
    let differs = move |request: &Request| {
        let on: BTreeSet<MemberId> = request.waits_for(&roster).difference(&muted).copied().collect();
        // Notifications created before a member muted this kind stay.
        let open = open.get(&request.id).into_iter().flatten().filter(|member| !muted.contains(member));
        open.copied().collect::<BTreeSet<_>>() != on
    };
    let stale: Vec<RequestId> =
        blocking(move || pending.into_iter().filter(differs).map(|request| request.id).collect()).await?;
    let mut changed = 0;
    let mut all = true;
    for id in stale {
        match told(id, settle(system, organization, id).await) {
            Some(told) => changed += usize::from(told),
            None => all = false,
        }
    }
    if !all {
        // Don't advance the sweep, so that the next round retries this batch.
        return Ok(changed);
    }
    let tx = system.store.write().await?;
    store::save_sweep(&tx, organization, next).await?;
    tx.commit().await?;
    Ok(changed)
}

async fn settle(system: &System, organization: OrganizationId, id: RequestId) -> Result<bool, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let roster = facts::load_for_change(&tx, organization).await?.roster;
    let request = requests::load(&tx, organization, id, now).await?.request;
    if request.state.name() != StateName::Pending {
        return Ok(false);
    }
    let on = blocking(move || request.waits_for(&roster)).await?;
    let waiting = Waiting { on, event: 0, again: false };
    let by = By { event: None, at: now };
    store::settle(&tx, About { organization, request: id }, &waiting, &BTreeSet::new(), by, false).await?;
    tx.commit().await?;
    Ok(true)
}

/// Deletes one batch of notifications that are past their retention.
async fn forget(system: &System) -> Result<(), Error> {
    let before = system.now() - KEPT;
    if !store::any_old(&system.store.read().await?, before).await? {
        return Ok(());
    }
    let tx = system.store.write().await?;
    let old = store::old(&tx, before, FORGOTTEN).await?;
    store::forget(&tx, &old).await?;
    tx.commit().await
}

/// Logs a failure to update one request's notifications, and turns the result into an `Option`.
fn told(id: RequestId, result: Result<bool, Error>) -> Option<bool> {
    result
        .inspect_err(|error| {
            let error = error as &dyn std::error::Error;
            tracing::error!(request = %id, error, "failed to update the notifications of a request");
        })
        .ok()
}

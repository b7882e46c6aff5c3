//! Verifies the integrity of the audit log.
//!
//! Each round verifies the events after the newest checkpoint, and advances a sweep over the whole log. The sweep
//! restarts at the first event when it reaches the end. A fault is reported once, by an event that alerts owners and
//! members with `security.alerts`. The log stays marked as broken until a full sweep finds no fault.
//!
//! Verification never delays or blocks user operations. Without a signing key, the log is still verified, and is
//! reported as unsigned.

use super::key::{SigningKeyUnavailable, try_signing_key};
use crate::store::Tx;
use crate::store::audit::events::{record_as, repair_event_counter};
use crate::store::audit::{self, ChainVerificationError, VerificationProgress, VerificationStop};
use crate::store::organization::organizations;
use crate::{Caller, Error, System};
use governance::audit::{Chain, Fault, Hash, SigningKey, TrustedKeys};
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;
use governance::wire::audit::{VerificationStatus, VerificationView};
use governance::{Permission, Timestamp};

const MAX_ON_DEMAND_EVENTS: u64 = 100_000;

/// Returns the log's current verification status. Needs `audit.read`.
#[operation]
pub async fn verification(system: &System, caller: &Caller) -> Result<VerificationView, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    // Get the key before the transaction, because creating it needs its own write transaction.
    let key = try_signing_key(system).await?;
    load_view(&system.store.read().await?, caller.organization, key).await
}

/// Verifies the log now. A log of up to 100,000 events is verified completely. For a longer log, verifies the new
/// events and the next 100,000 events of the sweep. Needs `audit.read`.
#[operation]
pub async fn verify(system: &System, caller: &Caller) -> Result<VerificationView, Error> {
    verify_up_to(system, caller, MAX_ON_DEMAND_EVENTS).await
}

/// Verifies the log like [`verify`], with a custom limit on the number of events.
#[operation]
pub async fn verify_up_to(system: &System, caller: &Caller, max_events: u64) -> Result<VerificationView, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    let key = try_signing_key(system).await?.ok();
    run_round(system, caller.organization, max_events, key.as_ref()).await?;
    verification(system, caller).await
}

/// Returns the log's current fault, if any, for the warning on every page. Needs `security.alerts`.
#[operation]
pub async fn alarm(system: &System, caller: &Caller) -> Result<Option<Fault>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::SecurityAlerts).await?;
    Ok(audit::load_progress(&tx, caller.organization).await?.fault.map(|(fault, _)| fault))
}

async fn load_view(
    tx: &Tx,
    organization: OrganizationId,
    key: Result<SigningKey, SigningKeyUnavailable>,
) -> Result<VerificationView, Error> {
    let VerificationProgress {
        sequence, sweep_sequence: swept, sweep_finished_at: swept_at, checked_at, fault, ..
    } = audit::load_progress(tx, organization).await?;
    let (fault, found_at) = fault.unzip();
    let status = match (&fault, checked_at) {
        (Some(_), _) => VerificationStatus::Broken,
        (None, None) => VerificationStatus::Unverified,
        (None, Some(_)) => VerificationStatus::Intact,
    };
    let (key, unsigned) = match key {
        Ok(key) => (Some(key.public().id().to_string()), None),
        Err(SigningKeyUnavailable(why)) => (None, Some(why)),
    };
    Ok(VerificationView {
        status,
        count: audit::event_count(tx, organization).await?,
        verified: fault.as_ref().map_or(sequence, |fault| sequence.min(fault.sequence.saturating_sub(1))),
        checked_at,
        swept,
        swept_at,
        // An unreadable checkpoint is already reported as the fault.
        checkpoint: audit::latest_checkpoint(tx, organization).await?.ok().flatten(),
        key,
        unsigned,
        advice: fault.as_ref().map(|fault| fault.kind.advice().to_owned()),
        fault,
        found_at,
    })
}

/// Runs one verification round, sweeping up to `max_events` events. Then signs the newest event if the log is intact
/// and there is a key. A broken log is recorded as a fault, not returned as an error.
pub(super) async fn run_round(
    system: &System,
    organization: OrganizationId,
    max_events: u64,
    key: Option<&SigningKey>,
) -> Result<(), Error> {
    let now = system.now();
    let (previous, findings) = {
        let tx = system.store.read().await?;
        let previous = audit::load_progress(&tx, organization).await?;
        let findings = inspect_log(&tx, organization, &previous, max_events, now).await?;
        (previous, findings)
    };
    let RoundFindings { mut check, head, fault } = findings;
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization).await?;
    let stored_fault = audit::load_progress(&tx, organization).await?.fault;
    check.fault = match (fault, stored_fault) {
        // Only the earliest fault is reported, and a concurrent round might already have found it.
        (Some(fault), Some(stored_fault)) if stored_fault.0.sequence <= fault.sequence => Some(stored_fault),
        (Some(fault), _) => {
            record_fault(&tx, system, organization, &fault).await?;
            Some((fault, now))
        }
        // Keep any fault that a concurrent round found or cleared.
        (None, stored_fault) if stored_fault != previous.fault => stored_fault,
        (None, _) => check.fault,
    };
    if let (Some(head), None, Some(key)) = (&head, &check.fault, key) {
        audit::sign(&tx, head, key, now).await?;
    }
    audit::save_progress(&tx, organization, &check).await?;
    tx.commit().await
}

async fn record_fault(tx: &Tx, system: &System, organization: OrganizationId, fault: &Fault) -> Result<(), Error> {
    let Fault { sequence, kind, description } = fault.clone();
    tracing::error!(%organization, sequence, fault = %kind, description, "the audit log failed its integrity check");
    repair_event_counter(tx, organization).await?;
    let detail = EventDetail::AuditBroken { sequence, fault: kind, description };
    record_as(tx, system, organization, Actor::System, t!(subjects.audit_log).to_owned(), detail).await
}

struct RoundFindings {
    check: VerificationProgress,
    /// The chain at the newest event, if the events since the last checkpoint are intact.
    head: Option<Chain>,
    fault: Option<Fault>,
}

async fn inspect_log(
    tx: &Tx,
    organization: OrganizationId,
    previous: &VerificationProgress,
    max_events: u64,
    now: Timestamp,
) -> Result<RoundFindings, Error> {
    let keys = audit::known_keys(tx).await?;
    let mut check = VerificationProgress { checked_at: Some(now), ..previous.clone() };
    let (head, new_fault) = split_fault(verify_new_events(tx, organization, &mut check, &keys).await)?;
    let (sweep_end, sweep_fault) = split_fault(sweep(tx, organization, &mut check, &keys, max_events, now).await)?;
    let fault = [new_fault, sweep_fault].into_iter().flatten().min_by_key(|fault| fault.sequence);
    if fault.is_some() {
        // Restart the sweep, because only a full clean sweep can clear the fault.
        (check.sweep_sequence, check.sweep_hash) = (0, Hash::GENESIS);
    } else if sweep_end == Some(VerificationStop::EndOfLog) {
        check.fault = None;
    }
    Ok(RoundFindings { check, head, fault })
}

fn split_fault<T>(result: Result<T, ChainVerificationError>) -> Result<(Option<T>, Option<Fault>), Error> {
    match result {
        Ok(value) => Ok((Some(value), None)),
        Err(ChainVerificationError::Fault(fault)) => Ok((None, Some(fault))),
        Err(ChainVerificationError::Error(error)) => Err(error),
    }
}

/// Verifies the events after the newest checkpoint.
async fn verify_new_events(
    tx: &Tx,
    organization: OrganizationId,
    check: &mut VerificationProgress,
    keys: &TrustedKeys,
) -> Result<Chain, ChainVerificationError> {
    let chain = audit::verified_head(tx, organization, keys).await?;
    (check.sequence, check.hash) = (chain.sequence(), chain.hash());
    Ok(chain)
}

/// Verifies the next `max_events` events of the sweep, or the whole log if it's no longer than that.
async fn sweep(
    tx: &Tx,
    organization: OrganizationId,
    check: &mut VerificationProgress,
    keys: &TrustedKeys,
    max_events: u64,
    now: Timestamp,
) -> Result<VerificationStop, ChainVerificationError> {
    let is_whole_log = audit::event_count(tx, organization).await? <= max_events;
    let mut chain = if is_whole_log || check.sweep_sequence == 0 {
        Chain::start(organization)
    } else {
        Chain::resume(organization, check.sweep_sequence, check.sweep_hash)
    };
    // Verification that stops exactly at the last event doesn't detect the end, so set no limit for a whole log.
    let end = audit::verify_events(tx, &mut chain, keys, if is_whole_log { u64::MAX } else { max_events }).await?;
    match end {
        VerificationStop::EndOfLog => {
            (check.sweep_sequence, check.sweep_hash, check.sweep_finished_at) = (0, Hash::GENESIS, Some(now));
        }
        VerificationStop::EventLimit => (check.sweep_sequence, check.sweep_hash) = (chain.sequence(), chain.hash()),
    }
    Ok(end)
}

//! Verifies the integrity of the audit log.
//!
//! Each round verifies the events after the newest checkpoint, and advances a sweep over the whole log. The sweep
//! restarts at the first event when it reaches the end. A fault is reported once, by an event that alerts owners and
//! members with `security.alerts`. The log stays marked as broken until a full sweep finds no fault.
//!
//! Verification never delays or blocks user operations. Without a signing key, the log is still verified, and is
//! reported as unsigned.

use super::key::{Keyless, signer};
use crate::store::audit::{self, Check, End, Unsound};
use crate::store::events::{catch_up, tell_of};
use crate::store::{Tx, organizations};
use crate::{Caller, Error, System};
use governance::audit::{Chain, Fault, Hash, Keys, SigningKey};
use governance::event::{Actor, Happening};
use governance::ids::OrganizationId;
use governance::wire::audit::{VerificationStatus, VerificationView};
use governance::{Permission, Timestamp};

const ASKED: u64 = 100_000;

/// Returns the log's current verification status. Needs `audit.read`.
#[tracing::instrument(skip_all)]
pub async fn verification(system: &System, caller: &Caller) -> Result<VerificationView, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    // Get the key before the transaction, because creating it needs its own write transaction.
    let key = signer(system).await?;
    view(&system.store.read().await?, caller.organization, key).await
}

/// Verifies the log now. A log of up to 100,000 events is verified completely. For a longer log, verifies the new
/// events and the next 100,000 events of the sweep. Needs `audit.read`.
#[tracing::instrument(skip_all)]
pub async fn verify(system: &System, caller: &Caller) -> Result<VerificationView, Error> {
    verify_up_to(system, caller, ASKED).await
}

/// Verifies the log like [`verify`], with a custom limit on the number of events.
#[tracing::instrument(skip_all)]
pub async fn verify_up_to(system: &System, caller: &Caller, most: u64) -> Result<VerificationView, Error> {
    system.store.read().await?.authorize(caller, Permission::AuditRead).await?;
    let key = signer(system).await?.ok();
    round(system, caller.organization, most, key.as_ref()).await?;
    verification(system, caller).await
}

/// Returns the log's current fault, if any, for the warning on every page. Needs `security.alerts`.
#[tracing::instrument(skip_all)]
pub async fn alarm(system: &System, caller: &Caller) -> Result<Option<Fault>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::SecurityAlerts).await?;
    Ok(audit::load_check(&tx, caller.organization).await?.fault.map(|(fault, _)| fault))
}

async fn view(
    tx: &Tx,
    organization: OrganizationId,
    key: Result<SigningKey, Keyless>,
) -> Result<VerificationView, Error> {
    let Check { sequence, swept, swept_at, checked_at, fault, .. } = audit::load_check(tx, organization).await?;
    let (fault, found_at) = fault.unzip();
    let status = match (&fault, checked_at) {
        (Some(_), _) => VerificationStatus::Broken,
        (None, None) => VerificationStatus::Unverified,
        (None, Some(_)) => VerificationStatus::Intact,
    };
    let (key, unsigned) = match key {
        Ok(key) => (Some(key.public().id().to_string()), None),
        Err(Keyless(why)) => (None, Some(why)),
    };
    Ok(VerificationView {
        status,
        count: audit::event_count(tx, organization).await?,
        verified: fault.as_ref().map_or(sequence, |fault| sequence.min(fault.sequence.saturating_sub(1))),
        checked_at,
        swept,
        swept_at,
        // An unreadable checkpoint is already reported as the fault.
        checkpoint: audit::newest_signed(tx, organization).await?.ok().flatten(),
        key,
        unsigned,
        advice: fault.as_ref().map(|fault| fault.kind.advice().to_owned()),
        fault,
        found_at,
    })
}

/// Runs one verification round, sweeping up to `max_events` events. Then signs the newest event if the log is intact
/// and there is a key. A broken log is recorded as a fault, not returned as an error.
pub(super) async fn round(
    system: &System,
    organization: OrganizationId,
    most: u64,
    key: Option<&SigningKey>,
) -> Result<(), Error> {
    let now = system.now();
    let (was, seen) = {
        let tx = system.store.read().await?;
        let was = audit::load_check(&tx, organization).await?;
        let seen = look(&tx, organization, &was, most, now).await?;
        (was, seen)
    };
    let Seen { mut check, head, fault } = seen;
    let tx = system.store.write().await?;
    organizations::lock(&tx, organization).await?;
    let known = audit::load_check(&tx, organization).await?.fault;
    check.fault = match (fault, known) {
        // Only the earliest fault is reported, and a concurrent round might already have found it.
        (Some(fault), Some(known)) if known.0.sequence <= fault.sequence => Some(known),
        (Some(fault), _) => {
            broken(&tx, system, organization, &fault).await?;
            Some((fault, now))
        }
        // Keep any fault that a concurrent round found or cleared.
        (None, known) if known != was.fault => known,
        (None, _) => check.fault,
    };
    if let (Some(head), None, Some(key)) = (&head, &check.fault, key) {
        audit::sign(&tx, head, key, now).await?;
    }
    audit::save_check(&tx, organization, &check).await?;
    tx.commit().await
}

async fn broken(tx: &Tx, system: &System, organization: OrganizationId, fault: &Fault) -> Result<(), Error> {
    let Fault { sequence, kind, says } = fault.clone();
    tracing::error!(%organization, sequence, fault = %kind, says, "the audit log failed its integrity check");
    catch_up(tx, organization).await?;
    let happening = Happening::AuditBroken { sequence, fault: kind, says };
    tell_of(tx, system, organization, Actor::System, t!(subjects.audit_log).to_owned(), happening).await
}

/// The findings of one verification round.
struct Seen {
    check: Check,
    /// The chain at the newest event, if the events since the last checkpoint are intact.
    head: Option<Chain>,
    fault: Option<Fault>,
}

async fn look(tx: &Tx, organization: OrganizationId, was: &Check, most: u64, now: Timestamp) -> Result<Seen, Error> {
    let keys = audit::known_keys(tx).await?;
    let mut check = Check { checked_at: Some(now), ..was.clone() };
    let (head, ahead) = split(ahead(tx, organization, &mut check, &keys).await)?;
    let (passed, behind) = split(sweep(tx, organization, &mut check, &keys, most, now).await)?;
    let fault = [ahead, behind].into_iter().flatten().min_by_key(|fault| fault.sequence);
    if fault.is_some() {
        // Restart the sweep, because only a full clean sweep can clear the fault.
        (check.swept, check.swept_hash) = (0, Hash::GENESIS);
    } else if passed == Some(End::Reached) {
        check.fault = None;
    }
    Ok(Seen { check, head, fault })
}

fn split<T>(result: Result<T, Unsound>) -> Result<(Option<T>, Option<Fault>), Error> {
    match result {
        Ok(value) => Ok((Some(value), None)),
        Err(Unsound::Fault(fault)) => Ok((None, Some(fault))),
        Err(Unsound::Error(error)) => Err(error),
    }
}

/// Verifies the events after the newest checkpoint.
async fn ahead(tx: &Tx, organization: OrganizationId, check: &mut Check, keys: &Keys) -> Result<Chain, Unsound> {
    let chain = audit::verified_head(tx, organization, keys).await?;
    (check.sequence, check.hash) = (chain.sequence(), chain.hash());
    Ok(chain)
}

/// Verifies the next `max_events` events of the sweep, or the whole log if it's no longer than that.
async fn sweep(
    tx: &Tx,
    organization: OrganizationId,
    check: &mut Check,
    keys: &Keys,
    most: u64,
    now: Timestamp,
) -> Result<End, Unsound> {
    let whole = audit::event_count(tx, organization).await? <= most;
    let mut chain = if whole || check.swept == 0 {
        Chain::start(organization)
    } else {
        Chain::resume(organization, check.swept, check.swept_hash)
    };
    // A walk that stops exactly at the last event doesn't detect the end, so don't limit a whole-log walk.
    let end = audit::walk(tx, &mut chain, keys, if whole { u64::MAX } else { most }).await?;
    match end {
        End::Reached => {
            (check.swept, check.swept_hash, check.swept_at) = (0, Hash::GENESIS, Some(now));
        }
        End::Ahead => (check.swept, check.swept_hash) = (chain.sequence(), chain.hash()),
    }
    Ok(end)
}

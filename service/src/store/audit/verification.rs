//! Verifies the audit log's hash chain and compares it with the signed checkpoints.

use super::{
    checkpoints_in_range, event_count, known_keys, latest_checkpoint, load_progress, rows_after, sign, stored_hash,
};
use crate::store::Tx;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Chain, Checkpoint, Fault, FaultKind, Hash, LOOK_AHEAD, Row, SigningKey, TrustedKeys};
use governance::ids::OrganizationId;

const READ_BATCH_SIZE: u64 = 1000;

#[derive(Debug)]
pub enum ChainVerificationError {
    /// The log differs from what was recorded.
    Fault(Fault),
    /// The log couldn't be read.
    Error(Error),
}

impl From<Fault> for ChainVerificationError {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

impl From<Error> for ChainVerificationError {
    fn from(error: Error) -> Self {
        Self::Error(error)
    }
}

/// A fault becomes [`Error::Conflict`] for operations that require an intact log.
impl From<ChainVerificationError> for Error {
    fn from(failure: ChainVerificationError) -> Self {
        match failure {
            ChainVerificationError::Fault(fault) => Self::Conflict(t!(audit.changed_so_unsigned, fault)),
            ChainVerificationError::Error(error) => error,
        }
    }
}

/// Whether [`verify_events`] reached the newest event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VerificationStop {
    EndOfLog,
    /// Verification stopped at `max_events`, so more events can follow.
    EventLimit,
}

/// Advances `chain` over up to `max_events` events, verifying them and their checkpoints. On a fault, `chain` stops
/// before the faulty event.
pub async fn verify_events(
    tx: &Tx,
    chain: &mut Chain,
    keys: &TrustedKeys,
    max_events: u64,
) -> Result<VerificationStop, ChainVerificationError> {
    let mut remaining = max_events;
    while remaining > 0 {
        let limit = remaining.min(READ_BATCH_SIZE);
        let after = chain.sequence();
        let rows = rows_after(tx, chain.organization(), after, limit).await?;
        let checkpoints = checkpoints_in_range(tx, chain.organization(), after, after + limit, None).await??;
        let row_count = rows.len() as u64;
        if let Err(fault) = verify_batch(chain, rows, &checkpoints, keys) {
            return Err(diagnose_fault(tx, chain, fault).await?.into());
        }
        if row_count < limit {
            return Ok(VerificationStop::EndOfLog);
        }
        remaining -= limit;
    }
    Ok(VerificationStop::EventLimit)
}

fn verify_batch(
    chain: &mut Chain,
    rows: Vec<Result<Row, Fault>>,
    checkpoints: &[Checkpoint],
    keys: &TrustedKeys,
) -> Result<(), Fault> {
    let (parsed, parse_fault) = split_at_first_fault(rows);
    let mut rest = parsed.as_slice();
    for checkpoint in checkpoints {
        let (covered, later) = rest.split_at(rest.partition_point(|(entry, _)| entry.sequence <= checkpoint.sequence));
        chain.check(covered)?;
        rest = later;
        // A checkpoint beyond the end of the log is handled by `verify_log_length`.
        if chain.sequence() == checkpoint.sequence {
            keys.check(chain, checkpoint)?;
        }
    }
    chain.check(rest)?;
    parsed.iter().try_for_each(|(entry, _)| keys.verify_erasure(entry))?;
    parse_fault.map_or(Ok(()), Err)
}

/// Returns the rows before the first unreadable one, and that row's fault.
fn split_at_first_fault(rows: Vec<Result<Row, Fault>>) -> (Vec<Row>, Option<Fault>) {
    let mut parsed = Vec::with_capacity(rows.len());
    for row in rows {
        match row {
            Ok(row) => parsed.push(row),
            Err(fault) => return (parsed, Some(fault)),
        }
    }
    (parsed, None)
}

/// Diagnoses a fault more precisely by reading ahead from the position of `chain`.
async fn diagnose_fault(tx: &Tx, chain: &mut Chain, fault: Fault) -> Result<Fault, Error> {
    let rows = rows_after(tx, chain.organization(), chain.sequence(), LOOK_AHEAD as u64).await?;
    let (parsed, _) = split_at_first_fault(rows);
    // If these rows verify, the fault was in a checkpoint, so keep the original one.
    Ok(chain.clone().check(&parsed).err().unwrap_or(fault))
}

/// Compares the position of `chain`, at the end of the log, with the organization's counter, the latest checkpoint and
/// the last `verified` sequence. A truncated log is a fault, and so are extra events.
async fn verify_log_length(tx: &Tx, chain: &Chain, verified: u64) -> Result<(), ChainVerificationError> {
    let count = event_count(tx, chain.organization()).await?;
    let signed = latest_checkpoint(tx, chain.organization()).await??.map_or(0, |checkpoint| checkpoint.sequence);
    let min_length = count.max(signed).max(verified);
    if chain.sequence() < min_length {
        chain.check_head(min_length)?;
    }
    Ok(chain.check_head(count)?)
}

/// Verifies the whole log and returns its first fault, if any.
pub async fn first_fault(tx: &Tx, organization: OrganizationId) -> Result<Option<Fault>, Error> {
    let keys = known_keys(tx).await?;
    let mut chain = Chain::start(organization);
    let events_result = verify_events(tx, &mut chain, &keys, u64::MAX).await;
    let result = match events_result {
        Ok(_) => verify_log_length(tx, &chain, 0).await,
        Err(failure) => Err(failure),
    };
    match result {
        Ok(()) => Ok(None),
        Err(ChainVerificationError::Fault(fault)) => Ok(Some(fault)),
        Err(ChainVerificationError::Error(error)) => Err(error),
    }
}

/// Verifies the log from the latest checkpoint to the newest event, and returns the chain, ready to sign. The last
/// event verified earlier must still have the same hash.
pub async fn verified_head(
    tx: &Tx,
    organization: OrganizationId,
    keys: &TrustedKeys,
) -> Result<Chain, ChainVerificationError> {
    let signed = latest_checkpoint(tx, organization).await??;
    let mut chain = match &signed {
        Some(signed) => {
            keys.verify(signed)?;
            if has_stored_hash(tx, organization, signed.sequence, signed.hash).await? {
                Chain::resume(organization, signed.sequence, signed.hash)
            } else {
                // The log was changed at or before the checkpoint. Verify from the start to locate the change.
                Chain::start(organization)
            }
        }
        None => Chain::start(organization),
    };
    verify_events(tx, &mut chain, keys, u64::MAX).await?;
    let progress = load_progress(tx, organization).await?;
    verify_log_length(tx, &chain, progress.sequence).await?;
    // Up to the checkpoint, trust its signature over the stored progress, which anyone with database access can edit.
    let signed_sequence = signed.map_or(0, |signed| signed.sequence);
    if progress.sequence > signed_sequence
        && !has_stored_hash(tx, organization, progress.sequence, progress.hash).await?
    {
        return Err(rewritten_log_fault(signed_sequence + 1, progress.sequence).into());
    }
    Ok(chain)
}

async fn has_stored_hash(tx: &Tx, organization: OrganizationId, sequence: u64, hash: Hash) -> Result<bool, Error> {
    let sequence = i64::try_from(sequence).or_internal()?;
    Ok(stored_hash(tx, organization, sequence).await? == Some(hash))
}

/// Builds the fault for a chain that is consistent in itself, but differs from the one verified earlier.
fn rewritten_log_fault(first: u64, verified: u64) -> Fault {
    let message = t!(audit.rewritten, verified, first);
    Fault { sequence: first, kind: FaultKind::CheckpointMismatch, description: message }
}

/// Like [`verified_head`], but also fails if a fault was found earlier. Pass the result to [`checkpoint_head`].
pub async fn fault_free_head(tx: &Tx, organization: OrganizationId) -> Result<Chain, ChainVerificationError> {
    if let Some((fault, _)) = load_progress(tx, organization).await?.fault {
        return Err(fault.into());
    }
    verified_head(tx, organization, &known_keys(tx).await?).await
}

/// Verifies the events after `chain`, then signs the newest one. A broken log is never signed, so this fails on any
/// fault, including one recorded in the meantime.
///
/// `chain` should be recent: if the transaction has locked the organization, no event can be appended until the
/// remaining events are verified.
pub async fn checkpoint_head(
    tx: &Tx,
    mut chain: Chain,
    key: &SigningKey,
    now: Timestamp,
) -> Result<Checkpoint, ChainVerificationError> {
    let progress = load_progress(tx, chain.organization()).await?;
    if let Some((fault, _)) = progress.fault {
        return Err(fault.into());
    }
    verify_events(tx, &mut chain, &known_keys(tx).await?, u64::MAX).await?;
    verify_log_length(tx, &chain, progress.sequence).await?;
    Ok(sign(tx, &chain, key, now).await?)
}

//! Verifies the audit log's hash chain and compares it with the signed checkpoints.

use super::{event_count, hash_of, known_keys, load_check, newest_signed, rows_after, sign, signed_within};
use crate::store::Tx;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Chain, Checkpoint, Fault, FaultKind, Hash, Keys, LOOK_AHEAD, Row, SigningKey};
use governance::ids::OrganizationId;

const BATCH: u64 = 1000;

/// The reason why a verification failed.
#[derive(Debug)]
pub enum Unsound {
    /// The log differs from what was recorded.
    Fault(Fault),
    /// The log couldn't be read.
    Error(Error),
}

impl From<Fault> for Unsound {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

impl From<Error> for Unsound {
    fn from(error: Error) -> Self {
        Self::Error(error)
    }
}

/// A fault becomes [`Error::Conflict`] for operations that require an intact log.
impl From<Unsound> for Error {
    fn from(unsound: Unsound) -> Self {
        match unsound {
            Unsound::Fault(fault) => Self::Conflict(t!(audit.changed_so_unsigned, fault)),
            Unsound::Error(error) => error,
        }
    }
}

/// Whether [`verify_events`] reached the newest event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Reached,
    /// Verification stopped at `max_events`, so more events can follow.
    Ahead,
}

/// Advances `chain` over up to `max_events` events, verifying them and their checkpoints. On a fault, `chain` stops
/// before the faulty event.
pub async fn walk(tx: &Tx, chain: &mut Chain, keys: &Keys, most: u64) -> Result<End, Unsound> {
    let mut left = most;
    while left > 0 {
        let limit = left.min(BATCH);
        let after = chain.sequence();
        let rows = rows_after(tx, chain.organization(), after, limit).await?;
        let signed = signed_within(tx, chain.organization(), after, after + limit, None).await??;
        let read = rows.len() as u64;
        if let Err(fault) = follow(chain, rows, &signed, keys) {
            return Err(named(tx, chain, fault).await?.into());
        }
        if read < limit {
            return Ok(End::Reached);
        }
        left -= limit;
    }
    Ok(End::Ahead)
}

fn follow(chain: &mut Chain, rows: Vec<Result<Row, Fault>>, signed: &[Checkpoint], keys: &Keys) -> Result<(), Fault> {
    let (sound, bad) = readable(rows);
    let mut rest = sound.as_slice();
    for checkpoint in signed {
        let (now, later) = rest.split_at(rest.partition_point(|(entry, _)| entry.sequence <= checkpoint.sequence));
        chain.check(now)?;
        rest = later;
        // A checkpoint beyond the end of the log is handled by `verify_log_length`.
        if chain.sequence() == checkpoint.sequence {
            keys.check(chain, checkpoint)?;
        }
    }
    chain.check(rest)?;
    sound.iter().try_for_each(|(entry, _)| keys.verify_erasure(entry))?;
    bad.map_or(Ok(()), Err)
}

/// Returns the rows before the first unreadable one, and that row's fault.
fn readable(rows: Vec<Result<Row, Fault>>) -> (Vec<Row>, Option<Fault>) {
    let mut sound = Vec::with_capacity(rows.len());
    for row in rows {
        match row {
            Ok(row) => sound.push(row),
            Err(fault) => return (sound, Some(fault)),
        }
    }
    (sound, None)
}

/// Diagnoses a fault more precisely by reading ahead from the position of `chain`.
async fn named(tx: &Tx, chain: &mut Chain, fault: Fault) -> Result<Fault, Error> {
    let rows = rows_after(tx, chain.organization(), chain.sequence(), LOOK_AHEAD as u64).await?;
    let (sound, _) = readable(rows);
    // If these rows verify, the fault was in a checkpoint.
    Ok(chain.clone().check(&sound).err().unwrap_or(fault))
}

/// Compares the position of `chain`, at the end of the log, with the organization's counter, the latest checkpoint and
/// the last `verified` sequence. A truncated log is a fault, and so are extra events.
async fn look_at_end(tx: &Tx, chain: &Chain, verified: u64) -> Result<(), Unsound> {
    let count = event_count(tx, chain.organization()).await?;
    let signed = newest_signed(tx, chain.organization()).await??.map_or(0, |checkpoint| checkpoint.sequence);
    let least = count.max(signed).max(verified);
    if chain.sequence() < least {
        chain.check_head(least)?;
    }
    Ok(chain.check_head(count)?)
}

/// Verifies the whole log and returns its first fault, if any.
pub async fn first_fault(tx: &Tx, organization: OrganizationId) -> Result<Option<Fault>, Error> {
    let keys = known_keys(tx).await?;
    let mut chain = Chain::start(organization);
    let walked = walk(tx, &mut chain, &keys, u64::MAX).await;
    let ended = match walked {
        Ok(_) => look_at_end(tx, &chain, 0).await,
        Err(unsound) => Err(unsound),
    };
    match ended {
        Ok(()) => Ok(None),
        Err(Unsound::Fault(fault)) => Ok(Some(fault)),
        Err(Unsound::Error(error)) => Err(error),
    }
}

/// Verifies the log from the latest checkpoint to the newest event, and returns the chain, ready to sign. The last
/// event verified earlier must still have the same hash.
pub async fn verified_head(tx: &Tx, organization: OrganizationId, keys: &Keys) -> Result<Chain, Unsound> {
    let signed = newest_signed(tx, organization).await??;
    let mut chain = match &signed {
        Some(signed) => {
            keys.verify(signed)?;
            if stands(tx, organization, signed.sequence, signed.hash).await? {
                Chain::resume(organization, signed.sequence, signed.hash)
            } else {
                // The log was changed at or before the checkpoint. Verify from the start to locate the change.
                Chain::start(organization)
            }
        }
        None => Chain::start(organization),
    };
    walk(tx, &mut chain, keys, u64::MAX).await?;
    let known = load_check(tx, organization).await?;
    look_at_end(tx, &chain, known.sequence).await?;
    // Up to the checkpoint, trust its signature over the stored progress, which anyone with database access can edit.
    let vouched = signed.map_or(0, |signed| signed.sequence);
    if known.sequence > vouched && !stands(tx, organization, known.sequence, known.hash).await? {
        return Err(rewritten(vouched + 1, known.sequence).into());
    }
    Ok(chain)
}

async fn stands(tx: &Tx, organization: OrganizationId, sequence: u64, hash: Hash) -> Result<bool, Error> {
    let sequence = i64::try_from(sequence).or_internal()?;
    Ok(hash_of(tx, organization, sequence).await? == Some(hash))
}

/// Builds the fault for a chain that is consistent in itself, but differs from the one verified earlier.
fn rewritten(first: u64, verified: u64) -> Fault {
    let says = t!(audit.rewritten, verified, first);
    Fault { sequence: first, kind: FaultKind::CheckpointMismatch, says }
}

/// Like [`verified_head`], but also fails if a fault was found earlier. Pass the result to [`checkpoint_head`].
pub async fn proven(tx: &Tx, organization: OrganizationId) -> Result<Chain, Unsound> {
    if let Some((fault, _)) = load_check(tx, organization).await?.fault {
        return Err(fault.into());
    }
    verified_head(tx, organization, &known_keys(tx).await?).await
}

/// Verifies the events after `chain`, then signs the newest one. A broken log is never signed, so this fails on any
/// fault, including one recorded in the meantime.
///
/// `chain` should be recent. If the transaction has locked the organization to keep the head fixed, all appends wait
/// for it.
pub async fn checkpoint(tx: &Tx, mut proven: Chain, key: &SigningKey, now: Timestamp) -> Result<Checkpoint, Unsound> {
    let known = load_check(tx, proven.organization()).await?;
    if let Some((fault, _)) = known.fault {
        return Err(fault.into());
    }
    walk(tx, &mut proven, &known_keys(tx).await?, u64::MAX).await?;
    look_at_end(tx, &proven, known.sequence).await?;
    Ok(sign(tx, &proven, key, now).await?)
}

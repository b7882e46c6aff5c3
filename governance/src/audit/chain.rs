//! Verifies one organization's hash chain, starting from a known position.

use super::checkpoint::Checkpoint;
use super::diagnosis;
use super::entry::SealedEntry;
use super::fault::{Fault, FaultKind, format_range};
use super::hash::{Hash, link};
use super::key::PublicKey;
use crate::ids::OrganizationId;
use std::collections::VecDeque;

/// The maximum number of rows examined to diagnose a fault.
pub const LOOK_AHEAD: usize = 64;

/// The number of recent hashes that are kept to diagnose a fault.
const LOOK_BACK: usize = LOOK_AHEAD;

/// An event and its stored chain hash.
pub type Row = (SealedEntry, Hash);

/// A position in an organization's log, up to which all hashes have been verified.
// INVARIANT: `hash` is the chain hash after event `sequence`, computed over consecutive entries.
#[derive(Clone, Debug)]
pub struct Chain {
    organization: OrganizationId,
    sequence: u64,
    hash: Hash,
    /// The sequence number of the last verified checkpoint, or of the starting position.
    last_trusted_sequence: u64,
    /// The number of events just before this position for which only the digest was available.
    trailing_omitted: u64,
    /// The preceding chain hashes, newest last. Used to detect inserted events.
    recent_hashes: VecDeque<Hash>,
}

impl Chain {
    /// Creates a chain positioned before the first event.
    pub const fn start(organization: OrganizationId) -> Self {
        Self::resume(organization, 0, Hash::GENESIS)
    }

    /// Resumes at a previously verified position: just after event `sequence`, whose chain hash is `hash`.
    pub const fn resume(organization: OrganizationId, sequence: u64, hash: Hash) -> Self {
        Self {
            organization,
            sequence,
            hash,
            last_trusted_sequence: sequence,
            trailing_omitted: 0,
            recent_hashes: VecDeque::new(),
        }
    }

    pub const fn organization(&self) -> OrganizationId {
        self.organization
    }

    /// Returns the sequence number of the last verified event, or 0 before the first.
    pub const fn sequence(&self) -> u64 {
        self.sequence
    }

    pub const fn hash(&self) -> Hash {
        self.hash
    }

    /// Verifies the next rows in order and advances over them. A log can be checked in batches.
    ///
    /// On failure, the chain stays just before the mismatched row. For the most precise diagnosis, call this again with
    /// that row and the [`LOOK_AHEAD`] rows after it.
    pub fn check(&mut self, rows: &[Row]) -> Result<(), Fault> {
        for (at, (entry, hash)) in rows.iter().enumerate() {
            if !self.try_advance(entry, *hash) {
                let end = rows.len().min(at + LOOK_AHEAD);
                return Err(self.diagnose(rows.get(at..end).unwrap_or_default()));
            }
        }
        Ok(())
    }

    /// Verifies a checkpoint's signature, and that it matches this organization, position and hash. On a hash mismatch,
    /// the fault gives the range of events that could have been rewritten.
    pub fn check_checkpoint(&mut self, checkpoint: &Checkpoint, key: &PublicKey) -> Result<(), Fault> {
        checkpoint.verify(key)?;
        self.compare_with_checkpoint(checkpoint)?;
        self.last_trusted_sequence = self.sequence;
        Ok(())
    }

    /// Checks that the chain has exactly `count` events.
    pub fn check_head(&self, count: u64) -> Result<(), Fault> {
        let last = self.sequence;
        if last < count {
            return Err(Fault::truncated(last + 1, t!(audit.cut_early, last, count)));
        }
        if last > count {
            let message = t!(audit.more_than_recorded, last, count);
            return Err(Fault::new(count + 1, FaultKind::Inserted, message));
        }
        Ok(())
    }

    /// Advances over an event if it's the valid next one. Returns whether the chain advanced.
    pub(super) fn try_advance(&mut self, entry: &SealedEntry, hash: Hash) -> bool {
        let is_next = entry.organization == self.organization && entry.sequence == self.sequence + 1;
        let is_valid = is_next && link(self.hash, entry.digest()) == hash;
        if is_valid {
            self.advance(hash);
            self.trailing_omitted = 0;
        }
        is_valid
    }

    /// Advances over an event for which only the digest is available. The next stored hash verifies it.
    pub(super) fn advance_omitted(&mut self, digest: Hash) {
        self.advance(link(self.hash, digest));
        self.trailing_omitted += 1;
    }

    /// Diagnoses why the first of these rows doesn't match at the current position.
    pub(super) fn diagnose(&self, rows: &[Row]) -> Fault {
        diagnosis::diagnose(self, rows)
    }

    pub(super) const fn trailing_omitted(&self) -> u64 {
        self.trailing_omitted
    }

    /// Returns the recent events, newest first, as (sequence number, hash before the event, hash after it).
    pub(super) fn recent_positions(&self) -> impl Iterator<Item = (u64, Hash, Hash)> {
        let after = std::iter::once(self.hash).chain(self.recent_hashes.iter().rev().copied());
        let numbers = (1..=self.sequence).rev();
        numbers
            .zip(self.recent_hashes.iter().rev().copied().zip(after))
            .map(|(at, (before, after))| (at, before, after))
    }

    fn advance(&mut self, hash: Hash) {
        if self.recent_hashes.len() == LOOK_BACK {
            self.recent_hashes.pop_front();
        }
        self.recent_hashes.push_back(self.hash);
        self.hash = hash;
        self.sequence += 1;
    }

    fn compare_with_checkpoint(&self, checkpoint: &Checkpoint) -> Result<(), Fault> {
        let here = self.sequence;
        let signed = checkpoint.sequence;
        if checkpoint.organization != self.organization {
            let message = t!(audit.checkpoint_foreign, event = signed);
            return Err(Fault::new(signed, FaultKind::Foreign, message));
        }
        if signed > here {
            let missing = format_range(here + 1, signed);
            let message = t!(audit.checkpoint_after_gap, event = signed, events = missing);
            return Err(Fault::new(here + 1, FaultKind::Missing, message));
        }
        if signed < here {
            let message = t!(audit.checkpoint_out_of_order, event = signed, here);
            return Err(Fault::new(signed, FaultKind::Reordered, message));
        }
        if checkpoint.hash != self.hash {
            let first = self.last_trusted_sequence.saturating_add(1).min(signed);
            let message = t!(audit.rewritten, event = signed, events = format_range(first, signed));
            return Err(Fault::new(first, FaultKind::CheckpointMismatch, message));
        }
        Ok(())
    }
}

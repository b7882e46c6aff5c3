//! Verifies an export, one line at a time.

use super::chain::{Chain, LOOK_AHEAD, Row};
use super::checkpoint::Checkpoint;
use super::entry::{MAX_SAFE_INTEGER, SealedEntry};
use super::export::Header;
use super::fault::{Fault, FaultKind, format_range};
use super::hash::Hash;
use super::keys::TrustedKeys;
use super::line::{BadLine, Line, OmittedEvents};
use super::seal::Seal;
use crate::ids::OrganizationId;
use serde::Serialize;
use std::collections::VecDeque;

pub(super) type Observer<'a> = &'a mut dyn FnMut(&SealedEntry);

/// Verifies an export in constant memory, from its header to its head (the checkpoint of its newest event).
// INVARIANT: while `mismatched_rows` is empty, all rows so far are valid. After the first mismatch, rows are only
// buffered, and the fault is diagnosed once there are enough.
#[derive(Debug)]
pub struct Verifier {
    keys: TrustedKeys,
    head: Checkpoint,
    chain: Chain,
    /// Externally saved checkpoints that the chain hasn't reached yet, in ascending order.
    witnesses: VecDeque<Checkpoint>,
    /// The first mismatched row and its successors.
    mismatched_rows: Vec<Row>,
    lines_read: u64,
    summary: VerificationSummary,
}

/// The summary of a successful verification.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct VerificationSummary {
    pub organization: OrganizationId,
    /// The sequence number of the first event.
    pub first: u64,
    /// The sequence number of the last event, or `first - 1` if there are no events.
    pub last: u64,
    /// The number of events that the export contains in full.
    pub shown: u64,
    /// The number of events that a filter replaced with their digests.
    pub omitted: u64,
    /// The number of exported events whose content was erased.
    pub erased: u64,
    /// The number of verified checkpoints in the export, including the head.
    pub checkpoints: u64,
    /// The number of externally saved checkpoints that match the chain.
    pub witnesses: u64,
    /// The number of externally saved checkpoints that precede the export, and so couldn't be compared.
    pub out_of_sight: u64,
}

impl VerificationSummary {
    /// Returns the number of verified events, including omitted ones.
    pub const fn events(&self) -> u64 {
        self.shown + self.omitted
    }
}

impl Verifier {
    /// Starts verifying an export. `witnesses` are externally saved checkpoints, in any order. If `keys` is only the
    /// header's own key, verification proves only that the export is self-consistent.
    ///
    /// Fails if the head or a witness has no trusted signature or belongs to another organization, if a witness is
    /// later than the head, or if the header is inconsistent.
    pub fn new(header: &Header, keys: impl Into<TrustedKeys>, mut witnesses: Vec<Checkpoint>) -> Result<Self, Fault> {
        let Header { organization, first, previous, head, .. } = *header;
        let keys = keys.into();
        keys.verify(&head)?;
        for checkpoint in witnesses.iter().chain([&head]) {
            ensure_same_organization(checkpoint, organization)?;
        }
        for witness in &witnesses {
            keys.verify(witness)?;
        }
        validate_range(first, previous, &head)?;
        ensure_witnesses_within_head(&witnesses, &head)?;
        let before = first - 1;
        let witness_count = witnesses.len();
        witnesses.retain(|witness| witness.sequence >= before);
        witnesses.sort_by_key(|witness| witness.sequence);
        let summary = VerificationSummary {
            organization,
            first,
            last: before,
            shown: 0,
            omitted: 0,
            erased: 0,
            checkpoints: 0,
            witnesses: 0,
            out_of_sight: (witness_count - witnesses.len()) as u64,
        };
        let chain = Chain::resume(organization, before, previous);
        let witnesses = witnesses.into();
        let mut verifier = Self { keys, head, chain, witnesses, mismatched_rows: Vec::new(), lines_read: 1, summary };
        verifier.check_known_checkpoints()?;
        Ok(verifier)
    }

    /// Parses and verifies the next line. A fault can be reported up to [`LOOK_AHEAD`] lines late. Don't use the
    /// verifier after a fault.
    pub fn read(&mut self, text: &[u8]) -> Result<(), Fault> {
        self.read_with(text, &mut |_| {})
    }

    pub(super) fn read_with(&mut self, text: &[u8], observe: Observer) -> Result<(), Fault> {
        match Line::read(text) {
            Ok(line) => {
                if let Line::Event(entry, _) = &line {
                    observe(entry);
                }
                self.verify_line(line)
            }
            Err(error) => {
                self.lines_read += 1;
                Err(self.diagnose_mismatch().unwrap_or_else(|| self.unreadable_line_fault(&error)))
            }
        }
    }

    /// Like [`Verifier::read`], for a line that is already parsed.
    pub fn verify_line(&mut self, line: Line) -> Result<(), Fault> {
        self.lines_read += 1;
        match line {
            Line::Event(entry, hash) => self.verify_event((*entry, hash)),
            Line::Omitted(run) => self.diagnose_mismatch().map_or_else(|| self.verify_omitted(&run), Err),
            Line::Checkpoint(checkpoint) if self.mismatched_rows.is_empty() => self.verify_checkpoint(&checkpoint),
            Line::Checkpoint(_) => Ok(()),
        }
    }

    /// Finishes verification. Fails on a pending fault, or if the export ends before its head.
    pub fn finish(self) -> Result<VerificationSummary, Fault> {
        if let Some(fault) = self.diagnose_mismatch() {
            return Err(fault);
        }
        self.chain.check_head(self.head.sequence)?;
        Ok(VerificationSummary { last: self.chain.sequence(), ..self.summary })
    }

    fn verify_event(&mut self, row: Row) -> Result<(), Fault> {
        self.ensure_before_head()?;
        if self.mismatched_rows.is_empty() && self.chain.try_advance(&row.0, row.1) {
            self.keys.verify_erasure(&row.0)?;
            self.summary.shown += 1;
            self.summary.erased += u64::from(matches!(row.0.seal, Seal::Erased(_)));
            return self.check_known_checkpoints();
        }
        self.mismatched_rows.push(row);
        if self.mismatched_rows.len() < LOOK_AHEAD { Ok(()) } else { self.diagnose_mismatch().map_or(Ok(()), Err) }
    }

    fn verify_omitted(&mut self, omitted_events: &OmittedEvents) -> Result<(), Fault> {
        let next = self.chain.sequence() + 1;
        if omitted_events.sequence > next {
            let missing = format_range(next, omitted_events.sequence - 1);
            return Err(Fault::new(next, FaultKind::Missing, t!(audit.export_lacks, events = missing)));
        }
        if omitted_events.sequence < next {
            let message = t!(audit.hashes_out_of_place, event = next, first = omitted_events.sequence);
            return Err(Fault::new(omitted_events.sequence, FaultKind::Inserted, message));
        }
        for digest in &omitted_events.digests {
            self.ensure_before_head()?;
            self.chain.advance_omitted(*digest);
            self.summary.omitted += 1;
            self.check_known_checkpoints()?;
        }
        Ok(())
    }

    fn verify_checkpoint(&mut self, checkpoint: &Checkpoint) -> Result<(), Fault> {
        self.keys.check(&mut self.chain, checkpoint)?;
        // The head is counted separately, when the chain reaches it.
        self.summary.checkpoints += u64::from(checkpoint.sequence < self.head.sequence);
        Ok(())
    }

    /// Compares the current position with any witness or head checkpoint at that position.
    fn check_known_checkpoints(&mut self) -> Result<(), Fault> {
        let here = self.chain.sequence();
        while let Some(witness) = self.witnesses.pop_front_if(|witness| witness.sequence == here) {
            self.keys.check(&mut self.chain, &witness)?;
            self.summary.witnesses += 1;
        }
        if here == self.head.sequence {
            self.keys.check(&mut self.chain, &self.head)?;
            self.summary.checkpoints += 1;
        }
        Ok(())
    }

    /// Fails if the chain has already reached the head, which must be the last event.
    fn ensure_before_head(&self) -> Result<(), Fault> {
        let here = self.chain.sequence();
        let last = self.head.sequence;
        if here < last {
            return Ok(());
        }
        let message = t!(audit.export_goes_on, last);
        Err(Fault::new(last + 1, FaultKind::Inserted, message))
    }

    fn diagnose_mismatch(&self) -> Option<Fault> {
        (!self.mismatched_rows.is_empty()).then(|| self.chain.diagnose(&self.mismatched_rows))
    }

    fn unreadable_line_fault(&self, error: &BadLine) -> Fault {
        let line = self.lines_read;
        let after = self.chain.sequence();
        if error.cut {
            return Fault::truncated(after + 1, t!(audit.cut_line, line, after));
        }
        let message = t!(audit.line_unreadable, line, after, reason = error);
        Fault::new(after + 1, FaultKind::Unreadable, message)
    }
}

fn ensure_same_organization(checkpoint: &Checkpoint, organization: OrganizationId) -> Result<(), Fault> {
    if checkpoint.organization == organization {
        return Ok(());
    }
    let at = checkpoint.sequence;
    let other = checkpoint.organization;
    let message = t!(audit.checkpoint_foreign_to_export, event = at, other, organization);
    Err(Fault::new(at, FaultKind::Foreign, message))
}

/// Checks that `first` is between 1 and the head's sequence number plus 1, that the head's number is a safe integer,
/// and that event 1 follows the genesis hash.
fn validate_range(first: u64, previous: Hash, head: &Checkpoint) -> Result<(), Fault> {
    let is_in_range = |before: &u64| *before <= head.sequence && head.sequence <= MAX_SAFE_INTEGER;
    let Some(before) = first.checked_sub(1).filter(is_in_range) else {
        let message = t!(audit.header_head_differs, first, head = head.sequence);
        return Err(Fault::new(first, FaultKind::Unreadable, message));
    };
    if before == 0 && previous != Hash::GENESIS {
        let message = t!(audit.header_hash_before_first);
        return Err(Fault::new(first, FaultKind::Edited, message));
    }
    Ok(())
}

/// Fails if a witness is later than the head, which means that the log was truncated.
fn ensure_witnesses_within_head(witnesses: &[Checkpoint], head: &Checkpoint) -> Result<(), Fault> {
    let latest = witnesses.iter().map(|witness| witness.sequence).max().unwrap_or_default();
    if latest <= head.sequence {
        return Ok(());
    }
    let last = head.sequence;
    Err(Fault::truncated(last + 1, t!(audit.cut_before_checkpoint, last, latest)))
}

//! Diagnoses how the log was tampered with when a row doesn't match the chain.
//!
//! No one can forge content that produces a given hash. So if an entry, possibly with its sequence number restored,
//! produces a hash that is stored nearby, it's the genuine entry for that position. Any other difference is the
//! tampering. Each rule below tests one such hypothesis, and the first match determines the fault. Sequence numbers are
//! used as evidence only if the hashes prove nothing.

use super::chain::{Chain, LOOK_AHEAD, Row};
use super::entry::SealedEntry;
use super::fault::{Fault, FaultKind, format_range};
use super::hash::{Hash, link};

/// Diagnoses the first of `rows`, which doesn't match the chain. The other rows are its successors.
pub fn diagnose(chain: &Chain, rows: &[Row]) -> Fault {
    let next = chain.sequence() + 1;
    let Some(((entry, hash), rest)) = rows.split_first() else {
        return Fault::truncated(next, t!(audit.cut_before));
    };
    let mismatch = MismatchedRow { chain, next, entry, hash: *hash, following: rest };
    let rules = [
        MismatchedRow::detect_foreign,
        MismatchedRow::detect_renumbered,
        MismatchedRow::detect_copy_or_earlier_insertion,
        MismatchedRow::detect_displaced,
        MismatchedRow::detect_edited_content,
        MismatchedRow::detect_gap,
        MismatchedRow::detect_repeated_sequence,
        MismatchedRow::detect_renumbered_gap,
        MismatchedRow::detect_edited_hash,
    ];
    rules.iter().find_map(|rule| rule(&mismatch)).unwrap_or_else(|| mismatch.edited_fault())
}

/// A row that doesn't match the chain, at the position where event `next` is expected.
struct MismatchedRow<'a> {
    chain: &'a Chain,
    next: u64,
    entry: &'a SealedEntry,
    hash: Hash,
    following: &'a [Row],
}

impl MismatchedRow<'_> {
    fn fault(&self, kind: FaultKind, message: String) -> Option<Fault> {
        Some(Fault::new(self.next, kind, message))
    }

    /// Detects a row that belongs to another organization.
    fn detect_foreign(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let foreign = entry.organization != self.chain.organization();
        let message = || t!(audit.foreign_event, event = next, organization = entry.organization);
        foreign.then(|| Fault::new(*next, FaultKind::Foreign, message()))
    }

    /// Detects a row in which only the sequence number was changed: it matches with the expected number.
    fn detect_renumbered(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let is_match = hash_after(self.chain.hash(), entry, *next) == self.hash;
        is_match
            .then(|| Fault::new(*next, FaultKind::Edited, t!(audit.renumbered, event = next, number = entry.sequence)))
    }

    /// Detects a row that matches an earlier position. Either it's a copy, or the rows from that position on were
    /// inserted.
    fn detect_copy_or_earlier_insertion(&self) -> Option<Fault> {
        let Self { next, .. } = self;
        let is_match = |(at, before, _): &(u64, Hash, Hash)| hash_after(*before, self.entry, *at) == self.hash;
        let (at, _, stored_hash) = self.chain.recent_positions().find(is_match)?;
        if stored_hash == self.hash {
            return self.fault(FaultKind::Inserted, t!(audit.copy, event = next, original = at));
        }
        let message =
            t!(audit.inserted_with_hashes, count = next - at, events = format_range(at, next - 1), original = at);
        Some(Fault::new(at, FaultKind::Inserted, message))
    }

    /// Detects that a later row belongs at this position, so this row was inserted or reordered.
    fn detect_displaced(&self) -> Option<Fault> {
        let Self { next, entry, hash, following: rest, .. } = self;
        let hash_here = |row: &Row| hash_after(self.chain.hash(), &row.0, *next);
        let found = rest.iter().position(|row| [row.1, *hash].contains(&hash_here(row)))?;
        let (genuine, others) = rest.get(found..)?.split_first()?;
        if hash_here(genuine) != genuine.1 {
            let message = t!(audit.swapped, event = next, count = found + 1);
            return self.fault(FaultKind::Reordered, message);
        }
        let claims_later = entry.sequence > *next && genuine.0.sequence == *next;
        if claims_later || self.belongs_after(genuine, others) {
            let message = t!(audit.moved, event = next, count = found + 1);
            return self.fault(FaultKind::Reordered, message);
        }
        let events = format_range(*next, next + found as u64);
        self.fault(FaultKind::Inserted, t!(audit.inserted, count = found + 1, events, original = next))
    }

    /// Whether this row belongs after `genuine` or after one of `others`.
    fn belongs_after(&self, genuine: &Row, others: &[Row]) -> bool {
        let mut later = self.next;
        std::iter::once(genuine).chain(others).any(|(_, before)| {
            later += 1;
            [self.entry.sequence, later].iter().any(|at| hash_after(*before, self.entry, *at) == self.hash)
        })
    }

    /// Detects edited content with an intact hash: the next event still chains from this row's stored hash.
    fn detect_edited_content(&self) -> Option<Fault> {
        let (second, hash) = self.following.first()?;
        let is_match = second.sequence == self.next + 1 && hash_after(self.hash, second, second.sequence) == *hash;
        is_match.then(|| self.edited_fault())
    }

    /// Detects missing events: the row's sequence number is too high.
    fn detect_gap(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let last = entry.sequence.checked_sub(1).filter(|last| last >= next)?;
        self.fault(
            FaultKind::Missing,
            t!(audit.missing, count = entry.sequence - next, events = format_range(*next, last)),
        )
    }

    /// Detects an inserted event: the row's sequence number was already used.
    fn detect_repeated_sequence(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        if entry.sequence >= *next {
            return None;
        }
        self.fault(FaultKind::Inserted, t!(audit.second, event = next, number = entry.sequence))
    }

    /// Detects a deletion that was hidden by renumbering: the next event chains from this row if its number is
    /// increased.
    fn detect_renumbered_gap(&self) -> Option<Fault> {
        let (second, hash) = self.following.first()?;
        let is_match = |shift: &u64| hash_after(self.hash, second, second.sequence.saturating_add(*shift)) == *hash;
        let shift = (1..=LOOK_AHEAD as u64).find(is_match)?;
        let events = format_range(self.next, self.next + shift - 1);
        self.fault(FaultKind::Missing, t!(audit.missing_and_renumbered, count = shift, events))
    }

    /// Detects an edited hash: the next event chains from the hash recomputed from this row's content.
    fn detect_edited_hash(&self) -> Option<Fault> {
        let (second, hash) = self.following.first()?;
        let recomputed = hash_after(self.chain.hash(), self.entry, self.entry.sequence);
        let is_match = hash_after(recomputed, second, second.sequence) == *hash;
        is_match.then(|| {
            let message = t!(audit.hash_changed, event = self.next);
            Fault::new(self.next, FaultKind::Edited, message)
        })
    }

    /// Builds the fault for a row whose content was changed.
    fn edited_fault(&self) -> Fault {
        let next = self.next;
        let message = match self.chain.trailing_omitted() {
            0 => t!(audit.changed, event = next),
            count => t!(audit.changed_or_earlier, event = next, count),
        };
        Fault::new(next, FaultKind::Edited, message)
    }
}

/// Returns the chain hash after `entry`, as if its sequence number were `sequence`.
fn hash_after(before: Hash, entry: &SealedEntry, sequence: u64) -> Hash {
    if entry.sequence == sequence {
        return link(before, entry.digest());
    }
    link(before, SealedEntry { sequence, ..entry.clone() }.digest())
}

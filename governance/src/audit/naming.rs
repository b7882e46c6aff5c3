//! Diagnoses how the log was tampered with when a row doesn't match the chain.
//!
//! No one can forge content that produces a given hash. So if an entry, possibly with its sequence number restored,
//! produces a hash that is stored nearby, it's the genuine entry for that position. Any other difference is the
//! tampering. Each rule below tests one such hypothesis, and the first match determines the fault. Sequence numbers are
//! used as evidence only if the hashes prove nothing.

use super::chain::{Chain, LOOK_AHEAD, Row};
use super::entry::SealedEntry;
use super::fault::{Fault, FaultKind, range};
use super::hash::{Hash, link};

/// Diagnoses the first of `rows`, which doesn't match the chain. The other rows are its successors.
pub fn name(chain: &Chain, rows: &[Row]) -> Fault {
    let next = chain.sequence() + 1;
    let Some(((entry, hash), rest)) = rows.split_first() else {
        return Fault::cut(next, t!(audit.cut_before));
    };
    let misfit = Misfit { chain, next, entry, hash: *hash, rest };
    let rules = [
        Misfit::foreign,
        Misfit::renumbered,
        Misfit::after_inserted,
        Misfit::displaced,
        Misfit::followed,
        Misfit::gap,
        Misfit::repeated,
        Misfit::closed_gap,
        Misfit::wrong_hash,
    ];
    rules.iter().find_map(|rule| rule(&misfit)).unwrap_or_else(|| misfit.edited())
}

/// A row that doesn't match the chain, at the position where event `next` is expected.
struct Misfit<'a> {
    chain: &'a Chain,
    next: u64,
    entry: &'a SealedEntry,
    hash: Hash,
    rest: &'a [Row],
}

impl Misfit<'_> {
    fn fault(&self, kind: FaultKind, says: String) -> Option<Fault> {
        Some(Fault::new(self.next, kind, says))
    }

    /// Detects a row that belongs to another organization.
    fn foreign(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let foreign = entry.organization != self.chain.organization();
        let says = || t!(audit.foreign_event, event = next, organization = entry.organization);
        foreign.then(|| Fault::new(*next, FaultKind::Foreign, says()))
    }

    /// Detects a row in which only the sequence number was changed: it matches with the expected number.
    fn renumbered(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let fits = after(self.chain.hash(), entry, *next) == self.hash;
        fits.then(|| Fault::new(*next, FaultKind::Edited, t!(audit.renumbered, event = next, number = entry.sequence)))
    }

    /// Detects a row that matches an earlier position. Either it's a copy, or the rows from that position on were
    /// inserted.
    fn after_inserted(&self) -> Option<Fault> {
        let Self { next, .. } = self;
        let fits = |(at, before, _): &(u64, Hash, Hash)| after(*before, self.entry, *at) == self.hash;
        let (at, _, stands) = self.chain.places_before().find(fits)?;
        if stands == self.hash {
            return self.fault(FaultKind::Inserted, t!(audit.copy, event = next, original = at));
        }
        let says = t!(audit.inserted_with_hashes, count = next - at, events = range(at, next - 1), original = at);
        Some(Fault::new(at, FaultKind::Inserted, says))
    }

    /// Detects that a later row belongs at this position, so this row was inserted or reordered.
    fn displaced(&self) -> Option<Fault> {
        let Self { next, entry, hash, rest, .. } = self;
        let here = |row: &Row| after(self.chain.hash(), &row.0, *next);
        let found = rest.iter().position(|row| [row.1, *hash].contains(&here(row)))?;
        let (true_one, others) = rest.get(found..)?.split_first()?;
        if here(true_one) != true_one.1 {
            let says = t!(audit.swapped, event = next, count = found + 1);
            return self.fault(FaultKind::Reordered, says);
        }
        let claims_later = entry.sequence > *next && true_one.0.sequence == *next;
        if claims_later || self.fits_after(true_one, others) {
            let says = t!(audit.moved, event = next, count = found + 1);
            return self.fault(FaultKind::Reordered, says);
        }
        let events = range(*next, next + found as u64);
        self.fault(FaultKind::Inserted, t!(audit.inserted, count = found + 1, events, original = next))
    }

    /// Whether this row belongs after `genuine` or after one of `others`.
    fn fits_after(&self, true_one: &Row, others: &[Row]) -> bool {
        let mut later = self.next;
        std::iter::once(true_one).chain(others).any(|(_, before)| {
            later += 1;
            [self.entry.sequence, later].iter().any(|at| after(*before, self.entry, *at) == self.hash)
        })
    }

    /// Detects edited content with an intact hash: the next event still chains from this row's stored hash.
    fn followed(&self) -> Option<Fault> {
        let (second, hash) = self.rest.first()?;
        let fits = second.sequence == self.next + 1 && after(self.hash, second, second.sequence) == *hash;
        fits.then(|| self.edited())
    }

    /// Detects missing events: the row's sequence number is too high.
    fn gap(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        let last = entry.sequence.checked_sub(1).filter(|last| last >= next)?;
        self.fault(FaultKind::Missing, t!(audit.missing, count = entry.sequence - next, events = range(*next, last)))
    }

    /// Detects an inserted event: the row's sequence number was already used.
    fn repeated(&self) -> Option<Fault> {
        let Self { next, entry, .. } = self;
        if entry.sequence >= *next {
            return None;
        }
        self.fault(FaultKind::Inserted, t!(audit.second, event = next, number = entry.sequence))
    }

    /// Detects a deletion that was hidden by renumbering: the next event chains from this row if its number is
    /// increased.
    fn closed_gap(&self) -> Option<Fault> {
        let (second, hash) = self.rest.first()?;
        let fits = |by: &u64| after(self.hash, second, second.sequence.saturating_add(*by)) == *hash;
        let by = (1..=LOOK_AHEAD as u64).find(fits)?;
        let events = range(self.next, self.next + by - 1);
        self.fault(FaultKind::Missing, t!(audit.missing_and_renumbered, count = by, events))
    }

    /// Detects an edited hash: the next event chains from the hash recomputed from this row's content.
    fn wrong_hash(&self) -> Option<Fault> {
        let (second, hash) = self.rest.first()?;
        let own = after(self.chain.hash(), self.entry, self.entry.sequence);
        let fits = after(own, second, second.sequence) == *hash;
        fits.then(|| {
            let says = t!(audit.hash_changed, event = self.next);
            Fault::new(self.next, FaultKind::Edited, says)
        })
    }

    /// Builds the fault for a row whose content was changed.
    fn edited(&self) -> Fault {
        let next = self.next;
        let says = match self.chain.unseen() {
            0 => t!(audit.changed, event = next),
            count => t!(audit.changed_or_earlier, event = next, count),
        };
        Fault::new(next, FaultKind::Edited, says)
    }
}

/// Returns the chain hash after `entry`, as if its sequence number were `sequence`.
fn after(before: Hash, entry: &SealedEntry, sequence: u64) -> Hash {
    if entry.sequence == sequence {
        return link(before, entry.digest());
    }
    link(before, SealedEntry { sequence, ..entry.clone() }.digest())
}

//! Follows a change that weakened a cluster's gate, until each setting that it loosened is back.

use crate::changes::cluster_gate::{Loosening, loosenings};
use crate::evidence::GateChange;
use crate::ids::ClusterId;
use crate::resources::GateSettings;
use std::collections::BTreeSet;

#[derive(Debug, PartialEq)]
pub(super) struct GateLoss {
    pub cluster: ClusterId,
    before: GateSettings,
    current: GateSettings,
    /// The loosened settings that this loss is about. Other changes have losses of their own.
    loosened: BTreeSet<Loosening>,
    /// The settings that reverting the change would loosen.
    reverse: BTreeSet<Loosening>,
}

impl GateLoss {
    pub fn new(GateChange { cluster, before, after }: GateChange) -> Self {
        let (loosened, reverse) = (loosenings(&before, &after), loosenings(&after, &before));
        Self { cluster, before, current: after, loosened, reverse }
    }

    /// Whether a later change loosens `setting` only by giving it back the value from before this loss.
    pub fn is_reverted_by(&self, later: &GateChange, setting: &Loosening) -> bool {
        self.reverse.contains(setting) && !self.lost_in(&later.after).contains(setting)
    }

    /// Reads a later change of the gate.
    pub fn follow(&mut self, later: &GateChange, weakens: bool) {
        let (recorded, found) = (self.lost_in(&self.current), self.lost_in(&later.before));
        // An erasure replaces a user's name in earlier events, although the gate still trusts that user.
        if !self.loosened.intersection(&recorded).all(|setting| found.contains(setting)) {
            self.loosened.extend(loosenings(&self.current, &later.before));
        }
        // Exceptions that come with a stricter mode have no loss of their own.
        if self.loosened.contains(&Loosening::Mode) && self.is_mode_lower() && !weakens {
            let lost = self.lost_in(&later.after);
            self.loosened.extend(lost.into_iter().filter(|setting| !found.contains(setting)));
        }
        self.current.clone_from(&later.after);
    }

    /// Edits the earlier and the current settings, to leave out an erased member or a deleted environment.
    pub fn edit(&mut self, edit: impl Fn(&mut GateSettings)) {
        [&mut self.before, &mut self.current].into_iter().for_each(edit);
    }

    pub fn is_undone(&self) -> bool {
        self.loosened.is_disjoint(&self.lost_in(&self.current))
    }

    /// Whether the gate is in a lower mode than before. An undone loss can then return with the mode.
    pub fn is_mode_lower(&self) -> bool {
        self.current.mode < self.before.mode
    }

    fn lost_in(&self, settings: &GateSettings) -> BTreeSet<Loosening> {
        loosenings(&self.before, settings)
    }
}

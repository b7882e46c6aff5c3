//! Follows a change that weakened a cluster's gate, until each setting that it loosened is back.

use crate::changes::cluster_gate::{Loosening, loosenings};
use crate::evidence::GateChange;
use crate::ids::{ClusterId, MemberId};
use crate::resources::{GateSettings, Target};
use std::collections::BTreeSet;

#[derive(Debug, PartialEq)]
pub(super) struct GateLoss {
    pub cluster: ClusterId,
    before: GateSettings,
    current: GateSettings,
    /// The loosened settings that this loss is about. Other changes have losses of their own.
    loosened: BTreeSet<Loosening>,
    /// The environments to which `before` maps namespaces.
    environments: BTreeSet<Target>,
}

impl GateLoss {
    pub fn new(GateChange { cluster, before, after, environments }: GateChange, loosened: BTreeSet<Loosening>) -> Self {
        Self { cluster, before, current: after, loosened, environments }
    }

    /// Returns the settings to which a later change gives back their values from before this loss. Considers only those
    /// in which any change counts as looser, including the way back.
    pub fn reverted_by(&self, later: &GateChange) -> impl Iterator<Item = Loosening> {
        use Loosening::{ArgoCdNamespace, MappedUser, Namespace, UserPrefix};
        let still_lost = self.lost_in(&later.after);
        self.lost_in(&later.before).into_iter().filter(move |setting| {
            matches!(setting, Namespace(_) | MappedUser(_) | UserPrefix | ArgoCdNamespace)
                && self.loosened.contains(setting)
                && !still_lost.contains(setting)
        })
    }

    /// Stops following settings that are back at their values from before an earlier loss.
    pub fn remove_settings(&mut self, reverted: &BTreeSet<Loosening>) {
        self.loosened.retain(|setting| !reverted.contains(setting));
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

    /// Reads an erasure, which removes the member's mapped users from every gate.
    pub fn remove_member(&mut self, member: MemberId) {
        for settings in [&mut self.before, &mut self.current] {
            settings.users.retain(|_, mapped| *mapped != member);
        }
    }

    /// Reads the deletion of resources. A namespace can't return to a deleted environment.
    pub fn remove_targets(&mut self, is_deleted: impl Fn(&Target) -> bool) {
        for deleted in self.environments.iter().filter(|target| is_deleted(target)) {
            for (name, _) in self.before.namespaces.extract_if(.., |_, id| Some(*id) == deleted.environment) {
                self.loosened.remove(&Loosening::Namespace(name));
            }
        }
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

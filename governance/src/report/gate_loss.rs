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
    /// The settings that the change loosened, and that aren't back yet.
    loosened: BTreeSet<Loosening>,
    /// The settings that earlier changes had left loosened. `before` is no standard for them.
    already_loosened: BTreeSet<Loosening>,
    /// The environments to which the gate mapped namespaces before or after the change.
    environments: BTreeSet<Target>,
}

impl GateLoss {
    /// Applies a change to the gate's open losses, which are sorted oldest first. Returns its own loss, if it has one.
    pub fn read(change: &GateChange, open: Vec<&mut Self>) -> Option<Self> {
        let GateChange { cluster, mut before, after, environments, safe_moves } = change.clone();
        let lowered = open.iter().find(|loss| loss.loosened.contains(&Loosening::Mode));
        // Exceptions that come with a stricter mode than the gate had take nothing away.
        let is_stricter = after.mode > lowered.map_or(before.mode, |loss| loss.before.mode);
        before.mode = before.mode.max(after.mode);
        let mut loosened = loosenings(&before, &after);
        // What was only tried in a lower mode is no loss.
        if let Some(lowered) = lowered {
            let lost = lowered.lost_in(&after);
            loosened.retain(|setting| lost.contains(setting) || lowered.already_loosened.contains(setting));
        }
        let already_loosened = open.iter().flat_map(|loss| &loss.loosened).cloned().collect();
        let mut reverted = BTreeSet::new();
        for loss in open {
            // A setting that is back at its value from before an earlier loss is no loss for later ones.
            loss.loosened.retain(|setting| !reverted.contains(setting));
            reverted.extend(loss.follow(change));
        }
        reverted.extend(safe_moves.into_iter().map(Loosening::Namespace));
        loosened.retain(|setting| !reverted.contains(setting));
        let loss = Self { cluster, before, current: after, loosened, already_loosened, environments };
        (!is_stricter && !loss.is_undone()).then_some(loss)
    }

    /// Reads a later change. Returns the settings that it restores, of those in which the way back counts as looser too.
    fn follow(&mut self, later: &GateChange) -> impl Iterator<Item = Loosening> {
        use Loosening::{ArgoCdNamespace, MappedUser, Namespace, UserPrefix};
        // An erasure replaces a user's name in earlier events, although the gate still trusts that user.
        if !self.loosened.is_subset(&self.lost_in(&later.before)) {
            self.loosened.extend(loosenings(&self.current, &later.before));
        }
        self.current.clone_from(&later.after);
        let restored = self.remove_restored().into_iter();
        restored.filter(|setting| matches!(setting, Namespace(_) | MappedUser(_) | UserPrefix | ArgoCdNamespace))
    }

    fn remove_restored(&mut self) -> Vec<Loosening> {
        let lost = self.lost_in(&self.current);
        self.loosened.extract_if(.., |setting| !lost.contains(setting)).collect()
    }

    /// Reads an erasure, which removes the member's mapped users from every gate.
    pub fn remove_member(&mut self, member: MemberId) {
        for settings in [&mut self.before, &mut self.current] {
            settings.users.retain(|_, mapped| *mapped != member);
        }
        self.remove_restored();
    }

    /// Reads the deletion of resources. A namespace can't return to a deleted environment.
    pub fn remove_targets(&mut self, is_deleted: impl Fn(&Target) -> bool) {
        for deleted in self.environments.iter().filter(|target| is_deleted(target)) {
            for (name, _) in self.before.namespaces.extract_if(.., |_, id| Some(*id) == deleted.environment) {
                self.loosened.remove(&Loosening::Namespace(name));
            }
            self.current.namespaces.retain(|_, id| Some(*id) != deleted.environment);
        }
        self.remove_restored();
    }

    pub fn is_undone(&self) -> bool {
        self.loosened.is_empty()
    }

    fn lost_in(&self, settings: &GateSettings) -> BTreeSet<Loosening> {
        loosenings(&self.before, settings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resources::GateMode;
    use crate::samples::{ANA, BO, EU_1, PRODUCTION, STAGING};
    use proptest::prelude::*;
    use proptest::sample::select;

    fn settings() -> impl Strategy<Value = GateSettings> {
        let mode = select(vec![GateMode::Off, GateMode::Observe, GateMode::Enforce]);
        let environment = select(vec![Some(PRODUCTION), Some(PRODUCTION), Some(STAGING), None]);
        let member = select(vec![None, None, Some(ANA), Some(BO)]);
        let flags = [prop::bool::weighted(0.3), prop::bool::weighted(0.5)];
        (mode, environment, member, flags).prop_map(|(mode, environment, member, [is_trusted, require_token])| {
            GateSettings {
                mode,
                namespaces: environment.into_iter().map(|id| ("shop".into(), id)).collect(),
                users: member.into_iter().map(|id| ("bob".into(), id)).collect(),
                trusted_users: is_trusted.then(|| "eve".into()).into_iter().collect(),
                require_token,
                ..GateSettings::default()
            }
        })
    }

    proptest! {
        #[test]
        fn loss_is_open_exactly_while_less_is_enforced_than_before(saves in prop::collection::vec(settings(), 40)) {
            let namespaces = [("shop".into(), PRODUCTION)].into();
            let mut strictest = GateSettings { mode: GateMode::Enforce, namespaces, ..GateSettings::default() };
            let (mut before, mut open) = (strictest.clone(), Vec::new());
            for after in saves {
                strictest.require_token |= after.require_token && after.mode == GateMode::Enforce;
                let is_safe = before.namespaces.is_empty() || after.namespaces == strictest.namespaces;
                let safe_moves = is_safe.then(|| "shop".into()).into_iter().collect();
                let change = GateChange { cluster: EU_1, before, after, environments: BTreeSet::new(), safe_moves };
                let loss = GateLoss::read(&change, open.iter_mut().collect());
                open.retain(|loss| !loss.is_undone());
                open.extend(loss);
                prop_assert_eq!(open.is_empty(), loosenings(&strictest, &change.after).is_empty());
                before = change.after;
            }
        }
    }
}

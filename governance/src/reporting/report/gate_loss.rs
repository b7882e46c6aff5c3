//! Follows a change that weakened a cluster's gate, until each setting that it loosened is back.

use super::namespaces::{Move, NamespaceTargets};
use crate::Timestamp;
use crate::authoring::changes::cluster_gate::{Loosening, loosenings};
use crate::ids::{ClusterId, MemberId, TemplateId};
use crate::organization::resources::{ClusterGateMode, ClusterGateSettings};
use crate::reporting::evidence::GateChange;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct GateLoss {
    pub cluster: ClusterId,
    before: ClusterGateSettings,
    current: ClusterGateSettings,
    /// The settings that the change loosened, and that aren't back yet.
    loosened: BTreeSet<Loosening>,
    /// The settings that earlier changes had left loosened. `before` is no standard for them.
    already_loosened: BTreeSet<Loosening>,
    /// The moves of namespaces that are a loss, or can still become one.
    moves: BTreeMap<String, Move>,
}

impl GateLoss {
    /// Applies a change to the gate's open losses, which are sorted oldest first. Returns its own loss, if it has one.
    pub fn read(change: &GateChange, mut moves: BTreeMap<String, Move>, open: Vec<&mut Self>) -> Option<Self> {
        let (cluster, mut before, after) = (change.cluster, change.before.clone(), change.after.clone());
        let lowered = open.iter().find(|loss| loss.loosened.contains(&Loosening::Mode));
        // Exceptions take nothing away from a gate that didn't enforce yet.
        let was_enforcing = lowered.map_or(before.mode, |loss| loss.before.mode) == ClusterGateMode::Enforce;
        before.mode = before.mode.max(after.mode);
        let mut loosened = loosenings(&before, &after);
        loosened.retain(|setting| was_enforcing || *setting == Loosening::Mode);
        // What was only tried in a lower mode is no loss.
        if let Some(lowered) = lowered {
            let lost = lowered.lost_in(&after);
            loosened.retain(|setting| lost.contains(setting) || lowered.already_loosened.contains(setting));
        }
        let already_loosened = open.iter().flat_map(|loss| &loss.loosened).cloned().collect();
        let earlier_moves = open.iter().flat_map(|loss| &loss.moves);
        let uncertain = earlier_moves.filter(|(_, one)| one.is_uncertain).map(|(name, _)| name.clone()).collect();
        let mut reverted = BTreeSet::new();
        for loss in open {
            loss.remove_reverted(&reverted, &uncertain);
            reverted.extend(loss.follow(change));
        }
        moves.retain(|name, _| loosened.contains(&Loosening::Namespace(name.clone())));
        let mut loss = Self { cluster, before, current: after, loosened, already_loosened, moves };
        loss.remove_reverted(&reverted, &uncertain);
        (!loss.is_final()).then_some(loss)
    }

    /// A setting that is back at its value from before an earlier loss is no loss for later ones. A namespace's return
    /// still counts if it loses a safeguard, or if the earlier loss is uncertain.
    fn remove_reverted(&mut self, reverted: &BTreeSet<Loosening>, uncertain: &BTreeSet<String>) {
        self.loosened.retain(|setting| !reverted.contains(setting));
        for (name, one) in &mut self.moves {
            if one.is_suspect && reverted.contains(&Loosening::Namespace(name.clone())) {
                one.is_suspect = uncertain.contains(name);
                one.is_uncertain |= one.is_suspect;
            }
        }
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

    pub fn replace_policy_id(&mut self, provisional: TemplateId, id: TemplateId) {
        self.moves.values_mut().for_each(|one| one.replace_policy_id(provisional, id));
    }

    /// Counts a namespace as loosened only while it lacks protection.
    pub fn update_moves(&mut self, targets: &NamespaceTargets, now: Timestamp) {
        self.loosened.retain(|setting| !matches!(setting, Loosening::Namespace(_)));
        self.moves.retain(|name, one| {
            let Some(sides) = targets.sides(self.cluster, name, &self.before, &self.current) else { return false };
            self.loosened.extend(one.follow(sides, targets, now).then(|| Loosening::Namespace(name.clone())));
            true
        });
        if self.is_undone() {
            self.moves.retain(|_, one| one.end_period());
        }
    }

    pub fn is_uncertain(&self) -> bool {
        self.moves.values().any(|one| one.is_uncertain)
    }

    pub fn is_undone(&self) -> bool {
        self.loosened.is_empty()
    }

    /// Whether no later event can make the change a loss.
    pub fn is_final(&self) -> bool {
        self.is_undone() && self.moves.is_empty()
    }

    fn lost_in(&self, settings: &ClusterGateSettings) -> BTreeSet<Loosening> {
        loosenings(&self.before, settings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::authoring::changes::safeguards::{ProtectedTarget, Safeguard};
    use crate::organization::resources::Target;
    use crate::samples::{ANA, BO, EU_1, PRODUCTION, STAGING, noon};
    use proptest::prelude::*;
    use proptest::sample::select;

    fn settings() -> impl Strategy<Value = ClusterGateSettings> {
        let mode = select(vec![ClusterGateMode::Off, ClusterGateMode::Observe, ClusterGateMode::Enforce]);
        let environment = select(vec![Some(PRODUCTION), Some(PRODUCTION), Some(STAGING), None]);
        let member = select(vec![None, None, Some(ANA), Some(BO)]);
        let flags = [prop::bool::weighted(0.3), prop::bool::weighted(0.5)];
        (mode, environment, member, flags).prop_map(|(mode, environment, member, [is_trusted, require_token])| {
            ClusterGateSettings {
                mode,
                namespaces: environment.into_iter().map(|id| ("shop".into(), id)).collect(),
                users: member.into_iter().map(|id| ("bob".into(), id)).collect(),
                trusted_users: is_trusted.then(|| "eve".into()).into_iter().collect(),
                require_token,
                ..ClusterGateSettings::default()
            }
        })
    }

    /// Returns the cluster's targets, of which only production is protected.
    fn targets() -> Vec<ProtectedTarget> {
        let target = |environment| ProtectedTarget {
            target: Target { cluster: Some(EU_1), environment, project: None },
            safeguards: (environment == Some(PRODUCTION)).then_some(Safeguard::Freeze).into_iter().collect(),
            ..ProtectedTarget::default()
        };
        [None, Some(STAGING), Some(PRODUCTION)].map(target).into()
    }

    proptest! {
        #[test]
        fn loss_is_open_exactly_while_less_is_enforced_than_before(saves in prop::collection::vec(settings(), 40)) {
            let namespaces = [("shop".into(), PRODUCTION)].into();
            let mut strictest = ClusterGateSettings { mode: ClusterGateMode::Enforce, namespaces, ..ClusterGateSettings::default() };
            let (mut before, mut open, mut known) = (strictest.clone(), Vec::new(), NamespaceTargets::default());
            for after in saves {
                strictest.require_token |= after.require_token && after.mode == ClusterGateMode::Enforce;
                let change = GateChange { cluster: EU_1, before, after, targets: targets(), schedule_ends: BTreeMap::new() };
                let moves = known.read_moves(&change, |_| Default::default());
                let loss = GateLoss::read(&change, moves, open.iter_mut().collect());
                open.extend(loss);
                open.iter_mut().for_each(|loss| loss.update_moves(&known, noon()));
                open.retain(|loss| !loss.is_final());
                prop_assert_eq!(open.is_empty(), loosenings(&strictest, &change.after).is_empty());
                before = change.after;
            }
        }
    }
}

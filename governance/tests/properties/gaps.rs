//! Property test of the warning that a change opens a gap, compared with a look at every target.

use crate::properties::config;
use crate::properties::world::any_gated_world;
use governance::authoring::analysis::{ProtectionAnalysis, targets_of};
use governance::policy::{Change, ChangeSet};
use governance::samples::noon;
use proptest::prelude::*;
use proptest::sample::Index;

proptest! {
    #![proptest_config(ProptestConfig { cases: config().cases / 4, ..config() })]

    #[test]
    fn unbinding_warns_if_any_target_then_needs_less(world in any_gated_world(), index: Index) {
        let mut before = world.facts;
        before.policies.guards.clear();
        prop_assume!(!before.policies.bindings.is_empty());
        let mut after = before.clone();
        let binding = after.policies.bindings.remove(index.index(before.policies.bindings.len())).id;

        let mut earlier = ProtectionAnalysis::new(&before, noon());
        let mut later = ProtectionAnalysis::new(&after, noon());
        let mut needs_less = |action| {
            let mut targets = targets_of(action, &before.resources).into_iter();
            targets.any(|target| later.need(action, target) < earlier.need(action, target))
        };
        let opens_gap = before.resources.actions().all().any(|definition| needs_less(definition.action));
        let warnings = ChangeSet::from(Change::Unbind { binding }).opened_gaps(&before, noon());
        prop_assert_eq!(!warnings.is_empty(), opens_gap);
    }
}

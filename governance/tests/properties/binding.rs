//! Property tests of binding resolution, stacked policies and the gate, compared with the oracle.

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, World, any_binding, any_world, pick};
use governance::event::Actor;
use governance::gate::GateDecision;
use governance::ids::{BindingId, TemplateId};
use governance::request::Request;
use governance::samples::decide;
use governance::{Gate, Mode};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

fn gate_decision(world: &World, reason: &str) -> GateDecision {
    decide(&world.facts, &Actor::System, world.action, &world.target, reason, world.at)
}

fn enforced_policy_ids(decision: &GateDecision) -> BTreeSet<TemplateId> {
    decision.matched.iter().filter(|matched| matched.enforced()).map(|matched| matched.policy.id).collect()
}

const fn strictness(gate: Gate) -> u8 {
    match gate {
        Gate::Allowed | Gate::Bypassed => 0,
        Gate::Pending => 1,
        Gate::Blocked => 2,
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn resolution_agrees_with_the_oracle(world in any_world()) {
        let found = gate_decision(&world, "because").matched;
        let modes: BTreeMap<_, _> = found.iter().map(|matched| (matched.policy.id, matched.mode)).collect();
        prop_assert_eq!(modes.len(), found.len(), "each policy is listed once");
        prop_assert_eq!(modes, oracle::matched(&world.facts, world.action, &world.target, world.at));
        for matched in found {
            prop_assert!(!matched.bindings.is_empty());
            prop_assert!(matched.bindings.iter().all(|binding| binding.policy == matched.policy.id));
        }
    }

    #[test]
    fn gate_agrees_with_the_oracle(world in any_world(), reason in prop::sample::select(vec!["", " ", "fix"])) {
        let decision = gate_decision(&world, reason);
        let found = (decision.gate, decision.violations.len());
        prop_assert_eq!(found, oracle::gate(&world.facts, world.action, &world.target, reason, world.at));
    }

    #[test]
    fn every_policy_has_a_finding_that_holds_only_if_it_matched(world in any_world()) {
        let decision = gate_decision(&world, "because");
        prop_assert_eq!(decision.findings.len(), world.facts.policies.policies.len());
        let holding = decision.findings.iter().filter(|finding| finding.holds).count();
        prop_assert_eq!(holding, decision.matched.len());
        for finding in decision.findings {
            prop_assert_eq!(finding.holds, finding.because.iter().all(|reason| reason.holds));
        }
    }

    #[test]
    fn adding_a_binding_never_loosens_a_verdict(
        world in any_world(), extra in any_binding(9, 3), by in 0u8..64, reason in prop::sample::select(vec!["", "fix"]),
    ) {
        let mut stricter = world.clone();
        stricter.facts.policies.bindings.push(extra);
        let (before, after) = (gate_decision(&world, reason), gate_decision(&stricter, reason));
        prop_assert!(strictness(before.gate) <= strictness(after.gate));
        prop_assert!(enforced_policy_ids(&before).is_subset(&enforced_policy_ids(&after)));
        prop_assert!(before.violations.iter().all(|violation| after.violations.contains(violation)));
        let holds = |world: &World| {
            let opened = Request::open(world.request_input(), &world.facts, world.at).ok()?.request;
            let by: Vec<_> = pick(by, &MEMBERS).into_iter().collect();
            let verdicts = opened.enforced().map(|matched| {
                governance::evaluation::evaluate(&matched.policy, by.clone(), Some(world.requester), &world.facts.roster)
            });
            Some(verdicts.into_iter().all(|verdict| verdict.satisfied))
        };
        if let (Some(before), Some(after)) = (holds(&world), holds(&stricter)) {
            prop_assert!(before || !after, "what was not satisfied is so through one more policy");
        }
    }

    #[test]
    fn enforcing_observed_bindings_never_loosens_a_verdict(world in any_world()) {
        let mut stricter = world.clone();
        for binding in &mut stricter.facts.policies.bindings {
            binding.mode = Mode::Enforce;
        }
        let (before, after) = (gate_decision(&world, ""), gate_decision(&stricter, ""));
        prop_assert!(strictness(before.gate) <= strictness(after.gate));
        prop_assert!(enforced_policy_ids(&before).is_subset(&enforced_policy_ids(&after)));
        prop_assert_eq!(before.matched.len(), after.matched.len());
    }

    #[test]
    fn observed_bindings_never_change_the_decision(world in any_world()) {
        let mut without = world.clone();
        without.facts.policies.bindings.retain(|binding| binding.mode == Mode::Enforce);
        let (with, without) = (gate_decision(&world, ""), gate_decision(&without, ""));
        prop_assert_eq!(with.gate, without.gate);
        prop_assert_eq!(&with.violations, &without.violations);
        prop_assert_eq!(enforced_policy_ids(&with), enforced_policy_ids(&without));
    }

    #[test]
    fn order_of_policies_and_bindings_does_not_matter(world in any_world()) {
        let mut other = world.clone();
        other.facts.policies.policies.reverse();
        other.facts.policies.bindings.reverse();
        let (one, other) = (gate_decision(&world, ""), gate_decision(&other, ""));
        prop_assert_eq!(one.matched, other.matched);
        prop_assert_eq!(one.violations, other.violations);
        prop_assert_eq!(one.findings, other.findings);
    }

    #[test]
    fn duplicate_binding_matches_its_policy_only_once(world in any_world()) {
        let mut twice = world.clone();
        for mut binding in world.facts.policies.bindings.clone() {
            binding.id = BindingId(Uuid::from_u128(binding.id.0.as_u128() + 100));
            twice.facts.policies.bindings.push(binding);
        }
        let ids = |decision: GateDecision| -> Vec<_> {
            decision.matched.iter().map(|matched| (matched.policy.id, matched.mode)).collect()
        };
        prop_assert_eq!(ids(gate_decision(&world, "")), ids(gate_decision(&twice, "")));
    }
}

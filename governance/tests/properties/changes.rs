//! Property tests of policy changes, and of requests that affect several targets.

use crate::properties::config;
use crate::properties::world::{any_binding, any_policy, any_world};
use governance::gate::Proposed;
use governance::ids::BindingId;
use governance::payloads::danger::Assessment;
use governance::policy::{Change, ChangeSet, ResolveInput};
use governance::{Action, Facts, Mode, Target};
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Generates a policy change. Some of the changes are invalid.
fn any_change() -> impl Strategy<Value = Change> {
    let binding = (70u128..76).prop_map(|id| BindingId(Uuid::from_u128(id)));
    let mode = prop_oneof![Just(Mode::Enforce), Just(Mode::Observe)];
    prop_oneof![
        any_policy(9).prop_map(|policy| Change::Create { policy: policy.id, template: policy.template }),
        (0u128..3).prop_flat_map(any_policy).prop_map(|policy| Change::Save {
            policy: policy.id,
            base: policy.version,
            template: policy.template
        }),
        (0u128..3).prop_flat_map(any_policy).prop_map(|policy| Change::Archive { policy: policy.id }),
        any_binding(20, 3).prop_map(|binding| Change::Bind {
            binding: binding.id,
            policy: binding.policy,
            version: 1,
            place: binding.place,
            mode: binding.mode
        }),
        (binding.clone(), mode).prop_map(|(binding, mode)| Change::SetMode { binding, mode }),
        binding.prop_map(|binding| Change::Unbind { binding }),
    ]
}

/// Gives each policy the scope of its first binding and drops bindings at other scopes, so that saving and binding can
/// succeed.
fn align_scopes_with_bindings(facts: &mut Facts) {
    let set = &mut *facts.policies;
    for policy in &mut set.policies {
        let bound = set.bindings.iter().find(|binding| binding.policy == policy.id);
        policy.template.scope = bound.map_or(policy.template.scope, |binding| binding.place.scope());
        let scope = policy.template.scope;
        set.bindings.retain(|binding| binding.policy != policy.id || binding.place.scope() == scope);
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn change_affects_only_the_targets_that_it_reports(mut world in any_world(), change in any_change()) {
        align_scopes_with_bindings(&mut world.facts);
        let facts = &world.facts;
        let set = ChangeSet::from(match change {
            Change::Save { policy, base, mut template } => {
                template.scope = facts.policies.policy(policy).unwrap().template.scope;
                Change::Save { policy, base, template }
            }
            other => other,
        });
        let Ok(applied) = set.apply(facts) else { return Ok(()) };
        let touched = set.affected_targets(facts);
        for at in facts.resources.environments().map(Target::for_environment).filter(|target| !touched.contains(target)) {
            for action in Action::BUILT_IN {
                let gates = |set: &governance::PolicySet| set.resolve(&ResolveInput::new(&[action], &[at], world.at), &facts.resources, facts.settings.timezone).matched;
                prop_assert_eq!(gates(&facts.policies), gates(&applied.policies));
            }
        }
    }

    #[test]
    fn change_round_trips_through_json(change in any_change()) {
        let set = ChangeSet::from(change);
        let sent = serde_json::to_value(&set).unwrap();
        prop_assert_eq!(serde_json::from_value::<ChangeSet>(sent).unwrap(), set);
    }

    #[test]
    fn request_for_several_environments_matches_the_policies_of_each(world in any_world()) {
        let facts = &world.facts;
        let input = governance::request::RequestInput {
            action: Action::EnvironmentPolicyUpdate,
            target: Target::ORGANIZATION,
            touches: facts.resources.environments().map(Target::for_environment).collect(),
            ..world.request_input()
        };
        let all: Vec<Target> = facts.resources.environments().map(Target::for_environment).collect();
        let (by, action, reason) = (input.actor(), input.action, &input.reason);
        let (assessment, options) = (Assessment::NO_PAYLOAD, &Default::default());
        let proposed = Proposed { by: &by, actions: &[action], targets: &all, assessment, reason: Some(reason), options };
        let decision = proposed.decide(facts, world.at);
        let mut expected: Vec<_> = all
            .iter()
            .flat_map(|at| governance::samples::decide(facts, &by, action, at, reason, world.at).matched)
            .map(|matched| matched.policy.id)
            .collect();
        expected.sort();
        expected.dedup();
        let mut found: Vec<_> = decision.matched.iter().map(|matched| matched.policy.id).collect();
        found.sort();
        prop_assert_eq!(&found, &expected);
        for (matched, finding) in found.iter().zip(decision.findings.iter().filter(|finding| finding.holds)) {
            prop_assert!(finding.description.starts_with(&facts.policies.policy(*matched).unwrap().template.name));
        }
    }

    #[test]
    fn resolving_several_targets_equals_the_union_of_resolving_each(world in any_world()) {
        let facts = &world.facts;
        let all: Vec<Target> = facts.resources.environments().map(|environment| Target {
            project: Some(environment.project),
            environment: Some(environment.id),
            cluster: None,
        }).collect();
        let zone = facts.settings.timezone;
        let resolve_for = |targets: &[Target]| {
            facts.policies.resolve(&ResolveInput::new(&[world.action], targets, world.at), &facts.resources, zone)
        };
        let together = resolve_for(&all);
        let apart: Vec<_> = all.iter().map(|target| resolve_for(std::slice::from_ref(target))).collect();
        for policy in &facts.policies.policies {
            let matched = apart.iter().flat_map(|one| &one.matched).filter(|matched| matched.policy.id == policy.id);
            let causes: BTreeSet<_> = matched.flat_map(|matched| &matched.bindings).map(|binding| binding.id).collect();
            let found = together.matched.iter().find(|matched| matched.policy.id == policy.id);
            let here: Vec<_> = found.iter().flat_map(|matched| &matched.bindings).map(|binding| binding.id).collect();
            prop_assert_eq!(here.len(), causes.len());
            prop_assert_eq!(here.into_iter().collect::<BTreeSet<_>>(), causes);
            if let Some(found) = found {
                prop_assert_eq!(Some(found.mode), found.bindings.iter().map(|binding| binding.mode).max());
            }
        }
        // A policy's finding comes from the first target that it matches.
        for (index, finding) in together.findings.iter().enumerate() {
            let first = apart.iter().find(|one| one.findings[index].holds).or(apart.first());
            prop_assert_eq!(Some(finding), first.map(|one| &one.findings[index]));
            prop_assert_eq!(finding.holds, finding.because.iter().all(|reason| reason.holds));
        }
    }
}

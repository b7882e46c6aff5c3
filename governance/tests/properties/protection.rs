//! The analysis of protection agrees with the gate's real decisions.

use crate::properties::config;
use crate::properties::world::{World, any_world, pick};
use chrono::{DurationRound, TimeDelta};
use governance::authoring::analysis::{ApprovalNeed, ProtectionAnalysis};
use governance::authoring::changes::binding_options;
use governance::evaluation::evaluate;
use governance::event::Actor;
use governance::gate::{GateDecision, Proposed};
use governance::ids::{BindingId, MemberId, ScheduleId};
use governance::organization::resources::{BoundSchedule, ScheduleBinding};
use governance::payloads::danger::{Assessment, Danger, Dangers};
use governance::policy::ChangeSet;
use governance::timing::options::RequestOptions;
use governance::timing::schedule::Schedule;
use governance::{Mode, Place, Timestamp};
use proptest::prelude::*;
use serde_json::json;
use uuid::Uuid;

/// Adds conditions on dangers and on a weekly schedule, which can also be enforced, and more policies that one person satisfies.
fn any_varied_world() -> impl Strategy<Value = World> {
    let extras = (prop_oneof![3 => Just(0u8), 1 => 0u8..16], prop::bool::weighted(0.2), prop::bool::weighted(0.3));
    (any_world(), prop::array::uniform3(extras), 1u32..8, 0u32..24, any::<bool>()).prop_map(
        |(mut world, extras, day, hour, is_enforced)| {
            for (policy, (dangers, during, is_easy)) in world.facts.policies.policies.iter_mut().zip(extras) {
                let template = &mut policy.template;
                template.conditions.changes = pick(dangers, &Danger::ALL).into_iter().collect();
                template.conditions.during = during.then(|| "Weekly".to_owned());
                if is_easy {
                    (template.quorum, template.approvers) = (Default::default(), None);
                }
            }
            let [start, end] = [day, day + 2].map(|day| format!("2001-01-{day:02}T{hour:02}:00"));
            let window = json!({ "kind": "deny", "start": start, "end": end, "repeat": "FREQ=WEEKLY" });
            let schedule: Schedule =
                serde_json::from_value(json!({ "name": "Weekly", "timezone": "UTC", "windows": [window] })).unwrap();
            let bindings = Vec::from_iter(
                is_enforced.then_some(ScheduleBinding { place: Place::Organization, mode: Mode::Enforce }),
            );
            let bound =
                BoundSchedule { id: ScheduleId(Uuid::nil()), version: 1, schedule, bindings, environments: Vec::new() };
            world.facts.resources = world.facts.resources.clone().with_schedules(vec![bound]);
            world
        },
    )
}

fn decide(world: &World, assessment: Assessment, at: Timestamp) -> GateDecision {
    let (actions, targets, options) = (&[world.action], &[world.target], &RequestOptions::default());
    Proposed { by: &Actor::System, actions, targets, assessment, reason: None, options }.decide(&world.facts, at)
}

fn is_closed(decision: &GateDecision) -> bool {
    decision.violations.iter().any(|violation| violation.code == "window-closed")
}

/// Whether a request of this member is approved once they have approved it themselves.
fn is_enough(world: &World, decision: &GateDecision, member: MemberId) -> bool {
    decision.enforced().all(|matched| evaluate(&matched.policy, [member], Some(member), &world.facts.roster).satisfied)
}

fn needs_someone_else(world: &World, decision: &GateDecision) -> bool {
    !world.facts.roster.members().any(|member| is_enough(world, decision, member.id))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: config().cases / 2, ..config() })]

    #[test]
    fn protection_agrees_with_the_gate_at_every_hour_of_a_week_and_for_every_kind_of_change(world in any_varied_world()) {
        let found = ProtectionAnalysis::new(&world.facts, world.at).protection(world.action, world.target);
        let kinds = Danger::ALL.map(Dangers::from).into_iter().chain([Dangers::NONE]).map(Assessment::certain);
        let kinds: Vec<Assessment> = kinds.chain([Assessment::NO_PAYLOAD]).collect();
        let first_gap = found.gap.as_ref().map(|gap| gap.example_at);
        for hour in 0..7 * 24 {
            let at = world.at.duration_trunc(TimeDelta::minutes(1)).unwrap() + TimeDelta::hours(hour);
            for decision in kinds.iter().map(|kind| decide(&world, *kind, at)).filter(|decision| !is_closed(decision)) {
                if needs_someone_else(&world, &decision) {
                    prop_assert_ne!(found.needs_approval, ApprovalNeed::Never, "{}", at);
                    prop_assert!(found.approvals > 0);
                } else {
                    prop_assert_ne!(found.needs_approval, ApprovalNeed::Always, "{}", at);
                    prop_assert!(first_gap.is_some_and(|first| first <= at), "{} {:?}", at, first_gap);
                }
            }
        }
    }

    #[test]
    fn binding_option_predicts_the_protection_after_binding(mut world in any_varied_world()) {
        world.facts.policies.bindings.truncate(1);
        for option in binding_options(&world.facts, &[(world.action, world.target)], world.at) {
            let (mut facts, policy) = (world.facts.clone(), world.facts.policies.policy(option.id).unwrap());
            let set = ChangeSet::for_targets(policy, &[world.target], Mode::Enforce, &world.facts, || BindingId(Uuid::max()));
            facts.policies = set.apply(&world.facts).unwrap().policies.into();
            let need = ProtectionAnalysis::new(&facts, world.at).need(world.action, world.target);
            prop_assert_eq!(option.protected, usize::from(need == ApprovalNeed::Always));
        }
    }

    #[test]
    fn sometimes_has_an_example_of_each_answer(world in any_varied_world()) {
        let found = ProtectionAnalysis::new(&world.facts, world.at).protection(world.action, world.target);
        prop_assert_eq!(found.gap.is_none(), found.needs_approval == ApprovalNeed::Always);
        if let Some(gap) = found.gap {
            let decision = decide(&world, Assessment::certain(Dangers::NONE), gap.example_at);
            let requester = gap.self_approver.map_or(MemberId(Uuid::nil()), |member| MemberId(member.id));
            prop_assert!(!is_closed(&decision) && is_enough(&world, &decision, requester));
        }
        if found.needs_approval == ApprovalNeed::Sometimes {
            let times = (0..366 * 24 * 4).map(|quarter| world.at + TimeDelta::minutes(15 * quarter));
            let mut decisions = times.map(|at| decide(&world, Assessment::NO_PAYLOAD, at));
            prop_assert!(decisions.any(|decision| !is_closed(&decision) && needs_someone_else(&world, &decision)));
        }
    }
}

//! Property tests that a custom action behaves exactly like a built-in action with the same definition.

use crate::properties::config;
use crate::properties::histories::{HistoryRun, StepResult, any_history};
use crate::properties::world::{ROLES, World, any_gated_world, any_policy, any_world, with_changed_member};
use chrono::TimeDelta;
use governance::authoring::analysis::{compare, findings};
use governance::break_glass::{Grant, Session, Sessions};
use governance::delivery::execution::{ExecutorRoute, find_executor};
use governance::event::Actor;
use governance::ids::{BreakGlassSessionId, ExecutorId, RequestId};
use governance::organization::action::{ActionBody, Actions, Definition, Executor};
use governance::organization::people::{OrgRole, Permission};
use governance::request::{Outcome, RequestInput};
use governance::samples::decide;
use governance::{Action, Facts, Place, Request, Roster, Target, Template};
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

const CUSTOM_ACTION_KEY: &str = "own.twin";

/// Returns the built-in actions that callers run. The others are left out, because Countersign never runs a custom
/// action itself.
fn caller_run_actions() -> Vec<Action> {
    Action::BUILT_IN.into_iter().filter(|action| action.executor() == Executor::Caller).collect()
}

/// Builds a custom action with the same definition as the built-in `action`.
fn custom_copy(action: Action) -> (Action, Actions) {
    let body = ActionBody::from(Definition::for_built_in(action).unwrap());
    let own = ActionBody { key: CUSTOM_ACTION_KEY.to_owned(), ..body }.check().unwrap();
    (own.definition.action, Actions::new([own]))
}

fn replace_in_set(actions: &BTreeSet<Action>, from: Action, to: Action) -> BTreeSet<Action> {
    actions.iter().map(|action| if *action == from { to } else { *action }).collect()
}

fn replace_in_template(template: &Template, from: Action, to: Action) -> Template {
    Template {
        actions: replace_in_set(&template.actions, from, to),
        except_actions: replace_in_set(&template.except_actions, from, to),
        ..template.clone()
    }
}

/// Returns the world with its built-in action replaced by a custom copy, in the request and in all policies.
fn with_custom_copy(world: &World) -> World {
    let (own, actions) = custom_copy(world.action);
    let mut later = World { action: own, ..world.clone() };
    for policy in &mut later.facts.policies.policies {
        policy.template = replace_in_template(&policy.template, world.action, own);
    }
    later.facts.resources = later.facts.resources.clone().with_actions(actions);
    later
}

/// Generates a world whose request is for any action that callers run.
fn any_world_and_action() -> impl Strategy<Value = World> {
    let world = prop_oneof![any_world(), any_gated_world()];
    (world, prop::sample::select(caller_run_actions())).prop_map(|(world, action)| World { action, ..world })
}

/// Formats an outcome for comparison, with the custom action's key replaced by the built-in key.
fn summarize(outcome: &Outcome, built_in: Action) -> Vec<String> {
    let request = &outcome.request;
    let events = outcome.events().iter().map(|event| format!("{}: {:?}", event.subject, event.detail));
    let matched = request.matched.iter().map(|matched| format!("{} {:?}", matched.policy.id, matched.mode));
    let told = events.chain(matched).chain([format!("{:?}", request.state)]);
    told.map(|text| text.replace(CUSTOM_ACTION_KEY, built_in.key())).collect()
}

/// Grants the break-glass permission to every member.
fn with_break_glass_permission(roster: &Roster) -> Roster {
    let may = |role: &OrgRole| match role.id == ROLES[1] {
        true => OrgRole { permissions: [Permission::BreakGlassInitiate].into(), ..role.clone() },
        false => role.clone(),
    };
    let roster = Roster::new(roster.members().cloned(), roster.teams().cloned(), roster.roles().map(may));
    let ids: Vec<_> = roster.members().map(|member| member.id).collect();
    ids.into_iter().fold(roster, |roster, id| {
        with_changed_member(&roster, id, |member| {
            member.roles.insert(ROLES[1]);
        })
    })
}

/// Returns the facts with an organization-wide break-glass session for the requester and the action.
fn with_session(world: &World) -> Facts {
    let session = Session {
        id: BreakGlassSessionId(Uuid::nil()),
        holder: world.requester,
        request: RequestId(Uuid::nil()),
        grant: Grant { actions: [world.action].into(), scope: [Place::Organization].into(), tokens: BTreeSet::new() },
        reason: String::new(),
        started_at: world.at - TimeDelta::hours(1),
        ends_at: world.at + TimeDelta::hours(1),
        end: None,
    };
    let roster = with_break_glass_permission(&world.facts.roster);
    Facts { roster, sessions: Sessions::new(vec![session], None), ..world.facts.clone() }
}

/// Returns every combination of project, environment and cluster that a request could target.
fn all_targets(facts: &Facts) -> Vec<Target> {
    let resources = &facts.resources;
    let projects = resources.projects().map(|project| Target { project: Some(project.id), ..Target::ORGANIZATION });
    let clusters = resources.clusters().map(|cluster| Target { cluster: Some(cluster.id), ..Target::ORGANIZATION });
    let environments = resources.environments().map(Target::for_environment);
    let mut all: Vec<Target> = projects.chain(environments).chain([Target::ORGANIZATION]).collect();
    let on: Vec<Target> = all
        .iter()
        .flat_map(|target| clusters.clone().map(move |on| Target { cluster: on.cluster, ..*target }))
        .collect();
    all.extend(on);
    all
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn custom_action_accepts_the_same_targets(world in any_world_and_action()) {
        let own = with_custom_copy(&world);
        for target in all_targets(&world.facts) {
            let fits = |world: &World| world.facts.resources.check(world.action, &target);
            prop_assert_eq!(fits(&own), fits(&world), "{:?}", target);
        }
    }

    #[test]
    fn custom_action_gets_the_same_gate_decision(world in any_world_and_action(), without_reason in any::<bool>(), break_glass in any::<bool>()) {
        let decided = |world: &World| {
            let facts = if break_glass { with_session(world) } else { world.facts.clone() };
            let reason = if without_reason { "" } else { "because" };
            let decision = decide(&facts, &Actor::member(world.requester), world.action, &world.target, reason, world.at);
            let matched: Vec<_> = decision.matched.iter().map(|matched| (matched.policy.id, matched.mode)).collect();
            (decision.gate, matched, decision.violations, decision.bypass.map(|bypass| bypass.skipped))
        };
        prop_assert_eq!(decided(&with_custom_copy(&world)), decided(&world));
    }

    #[test]
    fn custom_action_has_the_same_request_lifecycle((world, steps) in any_history()) {
        let action = world.action;
        let (own, built_in) = (HistoryRun::open(with_custom_copy(&world)), HistoryRun::open(world));
        prop_assert_eq!(own.is_some(), built_in.is_some());
        let (Some((mut own, opened)), Some((mut built_in, expected))) = (own, built_in) else { return Ok(()) };
        prop_assert_eq!(summarize(&opened, action), summarize(&expected, action));
        let told = |result: StepResult| match result {
            StepResult::NoOutcome => (Vec::new(), None),
            StepResult::Refused(refusal) => (Vec::new(), Some(refusal)),
            StepResult::Applied(outcome, refusal) => (summarize(&outcome, action), refusal),
        };
        for step in steps {
            prop_assert_eq!(told(own.apply(step)), told(built_in.apply(step)), "{:?}", step);
        }
    }

    #[test]
    fn custom_action_is_superseded_in_the_same_way(world in any_world_and_action(), other in any_world_and_action()) {
        let replaces = |world: &World| {
            let open = |number: u64, target: Target| {
                let id = RequestId(Uuid::from_u128(number.into()));
                let input = RequestInput { id, number, target, ..world.request_input() };
                Request::open(input, &world.facts, world.at).ok().map(|outcome| outcome.request)
            };
            let (older, same, elsewhere) = (open(1, world.target)?, open(2, world.target)?, open(3, other.target)?);
            let supersedes = [&same, &elsewhere].map(|newer| newer.supersedes(&older, world.at));
            Some((supersedes, older.supersede_key().is_some(), older.outdatable_since()))
        };
        prop_assert_eq!(replaces(&with_custom_copy(&world)), replaces(&world));
    }

    #[test]
    fn custom_action_is_assigned_the_same_executor(world in any_world_and_action(), named in any::<bool>(), on_cluster in any::<bool>()) {
        let runs = |world: &World| {
            let places = world.facts.resources.projects().map(|project| Place::Project(project.id));
            let clusters = world.facts.resources.clusters().map(|cluster| Place::Cluster(cluster.id));
            let places: Vec<Place> = if on_cluster { clusters.collect() } else { places.collect() };
            let charge = |(number, place): (u128, Place)| ExecutorRoute {
                id: ExecutorId(Uuid::from_u128(number)),
                place,
                actions: if named { [world.action].into() } else { BTreeSet::new() },
                enabled: true,
            };
            let executors: Vec<ExecutorRoute> = (0..).zip(places).map(charge).collect();
            find_executor(&executors, world.action, &world.target, &world.facts.resources).map(|charge| charge.id)
        };
        prop_assert_eq!(runs(&with_custom_copy(&world)), runs(&world));
    }

    #[test]
    fn custom_action_gets_the_same_analysis_findings(world in any_world(), other in any_policy(1)) {
        let found = |world: &World, other: &Template| {
            let old = &world.facts.policies.policies[0].template;
            let changed = compare(old, other, &[Place::Organization], &world.facts, world.at).change();
            let found = findings(&world.facts, world.at).into_iter();
            (changed, found.map(|finding| (finding.code, finding.policy, finding.other)).collect::<Vec<_>>())
        };
        let own = with_custom_copy(&world);
        let swapped = replace_in_template(&other.template, world.action, own.action);
        prop_assert_eq!(found(&own, &swapped), found(&world, &other.template));
    }
}

//! Property tests that a custom action behaves exactly like a built-in action with the same definition.

use crate::config;
use crate::lives::{Came, Life, any_course};
use crate::world::{ROLES, World, any_gated_world, any_policy, any_world, changed};
use chrono::TimeDelta;
use governance::action::{ActionBody, Actions, Definition, Executor};
use governance::analysis::{compare, findings};
use governance::break_glass::{Grant, Session, Sessions};
use governance::event::Actor;
use governance::execution::{Charge, in_charge};
use governance::gate::decide;
use governance::ids::{BreakGlassSessionId, ExecutorId, RequestId};
use governance::people::{OrgRole, Permission};
use governance::request::{Outcome, RequestInput};
use governance::{Action, Facts, Place, Request, Roster, Target, Template};
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

const OWN: &str = "own.twin";

/// Returns the built-in actions that callers run. The others are left out, because Countersign never runs a custom
/// action itself.
fn built_in() -> Vec<Action> {
    Action::BUILT_IN.into_iter().filter(|action| action.executor() == Executor::Caller).collect()
}

/// Builds a custom action with the same definition as the built-in `action`.
fn twin(action: Action) -> (Action, Actions) {
    let body = ActionBody::from(Definition::of_built_in(action).unwrap());
    let own = ActionBody { key: OWN.to_owned(), ..body }.check().unwrap();
    (own.definition.action, Actions::new([own]))
}

fn swapped(actions: &BTreeSet<Action>, from: Action, to: Action) -> BTreeSet<Action> {
    actions.iter().map(|action| if *action == from { to } else { *action }).collect()
}

fn renamed(template: &Template, from: Action, to: Action) -> Template {
    Template {
        actions: swapped(&template.actions, from, to),
        except_actions: swapped(&template.except_actions, from, to),
        ..template.clone()
    }
}

/// Returns the world with its built-in action replaced by a custom copy, in the request and in all policies.
fn with_twin(world: &World) -> World {
    let (own, actions) = twin(world.action);
    let mut later = World { action: own, ..world.clone() };
    for policy in &mut later.facts.policies.policies {
        policy.template = renamed(&policy.template, world.action, own);
    }
    later.facts.directory = later.facts.directory.clone().with_actions(actions);
    later
}

/// Generates a world whose request is for any action that callers run.
fn any_errand() -> impl Strategy<Value = World> {
    let world = prop_oneof![any_world(), any_gated_world()];
    (world, prop::sample::select(built_in())).prop_map(|(world, action)| World { action, ..world })
}

/// Formats an outcome for comparison, with the custom action's key replaced by the built-in key.
fn told(outcome: &Outcome, built_in: Action) -> Vec<String> {
    let request = &outcome.request;
    let events = outcome.events().iter().map(|event| format!("{}: {:?}", event.subject, event.happening));
    let matched = request.matched.iter().map(|matched| format!("{} {:?}", matched.policy.id, matched.mode));
    let told = events.chain(matched).chain([format!("{:?}", request.state)]);
    told.map(|text| text.replace(OWN, built_in.key())).collect()
}

/// Grants the break-glass permission to every member.
fn with_holders(roster: &Roster) -> Roster {
    let may = |role: &OrgRole| match role.id == ROLES[1] {
        true => OrgRole { permissions: [Permission::BreakGlassInitiate].into(), ..role.clone() },
        false => role.clone(),
    };
    let roster = Roster::new(roster.members().cloned(), roster.teams().cloned(), roster.roles().map(may));
    let ids: Vec<_> = roster.members().map(|member| member.id).collect();
    ids.into_iter().fold(roster, |roster, id| {
        changed(&roster, id, |member| {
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
    let roster = with_holders(&world.facts.roster);
    Facts { roster, sessions: Sessions::new(vec![session], None), ..world.facts.clone() }
}

/// Returns every combination of project, environment and cluster that a request could target.
fn targets(facts: &Facts) -> Vec<Target> {
    let directory = &facts.directory;
    let projects = directory.projects().map(|project| Target { project: Some(project.id), ..Target::ORGANIZATION });
    let clusters = directory.clusters().map(|cluster| Target { cluster: Some(cluster.id), ..Target::ORGANIZATION });
    let environments = directory.environments().map(Target::of);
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
    fn it_has_the_same_targets(world in any_errand()) {
        let own = with_twin(&world);
        for target in targets(&world.facts) {
            let fits = |world: &World| world.facts.directory.check(world.action, &target);
            prop_assert_eq!(fits(&own), fits(&world), "{:?}", target);
        }
    }

    #[test]
    fn the_gate_decides_the_same(world in any_errand(), silent in any::<bool>(), emergency in any::<bool>()) {
        let decided = |world: &World| {
            let facts = if emergency { with_session(world) } else { world.facts.clone() };
            let reason = if silent { "" } else { "because" };
            let decision = decide(&facts, &Actor::member(world.requester), world.action, &world.target, reason, world.at);
            let matched: Vec<_> = decision.matched.iter().map(|matched| (matched.policy.id, matched.mode)).collect();
            (decision.gate, matched, decision.violations, decision.bypass.map(|bypass| bypass.freezes))
        };
        prop_assert_eq!(decided(&with_twin(&world)), decided(&world));
    }

    #[test]
    fn a_request_for_it_lives_the_same((world, acts) in any_course()) {
        let action = world.action;
        let (own, built_in) = (Life::begin(with_twin(&world)), Life::begin(world));
        prop_assert_eq!(own.is_some(), built_in.is_some());
        let (Some((mut own, opened)), Some((mut built_in, expected))) = (own, built_in) else { return Ok(()) };
        prop_assert_eq!(told(&opened, action), told(&expected, action));
        let told = |came: Came| match came {
            Came::Nothing => (Vec::new(), None),
            Came::Refused(refusal) => (Vec::new(), Some(refusal)),
            Came::Out(outcome, refusal) => (told(&outcome, action), refusal),
        };
        for act in acts {
            prop_assert_eq!(told(own.live(act)), told(built_in.live(act)), "{:?}", act);
        }
    }

    #[test]
    fn newer_requests_replace_older_ones_alike(world in any_errand(), other in any_errand()) {
        let replaces = |world: &World| {
            let open = |number: u64, target: Target| {
                let id = RequestId(Uuid::from_u128(number.into()));
                let input = RequestInput { id, number, target, ..world.request_input() };
                Request::open(input, &world.facts, world.at).ok().map(|outcome| outcome.request)
            };
            let (older, same, elsewhere) = (open(1, world.target)?, open(2, world.target)?, open(3, other.target)?);
            let supersedes = [&same, &elsewhere].map(|newer| newer.supersedes(&older, world.at));
            Some((supersedes, older.aim().is_some(), older.current_since()))
        };
        prop_assert_eq!(replaces(&with_twin(&world)), replaces(&world));
    }

    #[test]
    fn executors_run_it_alike(world in any_errand(), named in any::<bool>(), on_cluster in any::<bool>()) {
        let runs = |world: &World| {
            let places = world.facts.directory.projects().map(|project| Place::Project(project.id));
            let clusters = world.facts.directory.clusters().map(|cluster| Place::Cluster(cluster.id));
            let places: Vec<Place> = if on_cluster { clusters.collect() } else { places.collect() };
            let charge = |(number, place): (u128, Place)| Charge {
                id: ExecutorId(Uuid::from_u128(number)),
                place,
                actions: if named { [world.action].into() } else { BTreeSet::new() },
                enabled: true,
            };
            let executors: Vec<Charge> = (0..).zip(places).map(charge).collect();
            in_charge(&executors, world.action, &world.target, &world.facts.directory).map(|charge| charge.id)
        };
        prop_assert_eq!(runs(&with_twin(&world)), runs(&world));
    }

    #[test]
    fn analysis_finds_the_same(world in any_world(), other in any_policy(1)) {
        let found = |world: &World, other: &Template| {
            let old = &world.facts.policies.policies[0].template;
            let changed = compare(old, other, &[Place::Organization], &world.facts, world.at).change();
            let found = findings(&world.facts, world.at).into_iter();
            (changed, found.map(|finding| (finding.code, finding.policy, finding.other)).collect::<Vec<_>>())
        };
        let own = with_twin(&world);
        let swapped = renamed(&other.template, world.action, own.action);
        prop_assert_eq!(found(&own, &swapped), found(&world, &other.template));
    }
}

//! Property tests of the limits of break-glass sessions (docs/reference/rules.md, section 9).

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{
    MEMBERS, PLACES, World, any_gated_world, any_world, pick, with_changed_member, with_freeze_toggled,
};
use chrono::TimeDelta;
use governance::break_glass::{Grant, Session, Sessions};
use governance::event::Actor;
use governance::gate::GateDecision;
use governance::ids::{BreakGlassSessionId, ClaimId, MemberId, OrgRoleId, RequestId, TokenId};
use governance::payloads::payload;
use governance::request::RequestInput;
use governance::samples::decide;
use governance::{Action, Facts, Gate, OrgRole, Permission, Refusal, Request, Roster, StateName, Timestamp};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use uuid::Uuid;

const TOKENS: [TokenId; 2] = [TokenId(Uuid::from_u128(201)), TokenId(Uuid::from_u128(202))];
const ACTIONS: [Action; 4] =
    [Action::ReleaseDeploy, Action::RollbackExecute, Action::ManifestApply, Action::ClusterScale];

/// A random organization with break-glass sessions, and a request made near their start or end.
#[derive(Clone, Debug)]
struct SessionScenario {
    world: World,
    sessions: Vec<Session>,
    /// The time of the latest recorded event, if any.
    latest_event_at: Option<Timestamp>,
    actor: Actor,
    /// The current time on the system clock, which can be earlier than `latest_event_at`.
    clock: Timestamp,
}

impl SessionScenario {
    /// Returns the facts with the sessions, and the facts without them.
    fn facts_with_and_without_sessions(&self) -> (Facts, Facts) {
        let sessions = Sessions::new(self.sessions.clone(), self.latest_event_at);
        (Facts { sessions, ..self.world.facts.clone() }, self.world.facts.clone())
    }

    fn decide(&self, facts: &Facts) -> GateDecision {
        decide(facts, &self.actor, self.world.action, &self.world.target, "because", self.clock)
    }

    fn request_input(&self) -> RequestInput {
        let Actor::Member { id, token } = self.actor else { panic!("only members open requests") };
        RequestInput { requester: id, token, ..self.world.request_input() }
    }

    /// Returns the time used to check sessions: the later of the clock and the latest event.
    fn effective_now(&self) -> Timestamp {
        self.latest_event_at.into_iter().chain([self.clock]).max().unwrap()
    }

    /// Returns whether the session covers this scenario's request at `instant`. Serves as the oracle.
    fn covers(&self, session: &Session, instant: Timestamp) -> bool {
        let Actor::Member { id, token } = self.actor else { return false };
        let (facts, grant) = (&self.world.facts, &session.grant);
        id == session.holder
            && token.is_none_or(|token| grant.tokens.contains(&token))
            && session.end.is_none()
            && (session.started_at..session.ends_at).contains(&instant)
            && facts.roster.has_permission(id, Permission::BreakGlassInitiate)
            && grant.actions.contains(&self.world.action)
            && oracle::places(&self.world.target, facts).iter().any(|place| grant.scope.contains(place))
    }
}

/// Generates a time within two hours of `instant`, often equal to it or one microsecond off.
fn any_time_near(instant: Timestamp) -> BoxedStrategy<Timestamp> {
    prop_oneof![
        1 => Just(instant),
        1 => prop::sample::select(vec![-1i64, 1]).prop_map(move |by| instant + TimeDelta::microseconds(by)),
        3 => (-7200i64..7200).prop_map(move |seconds| instant + TimeDelta::seconds(seconds)),
    ]
    .boxed()
}

fn any_session(number: u128, at: Timestamp) -> BoxedStrategy<Session> {
    let grant = (prop_oneof![3 => Just(15u8), 1 => 0u8..16], prop_oneof![2 => Just(1u8), 1 => any::<u8>()], 0u8..4);
    let times =
        (any_time_near(at - TimeDelta::hours(1)), any_time_near(at + TimeDelta::hours(1)), prop::bool::weighted(0.1));
    (0usize..6, grant, times)
        .prop_map(move |(holder, (actions, scope, tokens), (started_at, ends_at, ended))| {
            let session = Session {
                id: BreakGlassSessionId(Uuid::from_u128(300 + number)),
                holder: MEMBERS[holder],
                request: RequestId(Uuid::nil()),
                grant: Grant {
                    actions: pick(actions, &ACTIONS),
                    scope: pick(scope, &PLACES),
                    tokens: pick(tokens, &TOKENS),
                },
                reason: "because".to_owned(),
                started_at,
                ends_at,
                end: None,
            };
            let end = governance::break_glass::SessionEnd { at: started_at, revoked: None, review_due: started_at };
            Session { end: ended.then_some(end), ..session }
        })
        .boxed()
}

/// Grants the break-glass permission to the members that the bit mask `holders` selects.
fn with_break_glass_permission(roster: &Roster, holders: u8) -> Roster {
    let role = OrgRole {
        id: OrgRoleId(Uuid::from_u128(24)),
        name: "breaker".to_owned(),
        permissions: [Permission::BreakGlassInitiate].into(),
        built_in: false,
    };
    let roles: Vec<OrgRole> = roster.roles().cloned().chain([role.clone()]).collect();
    let roster = Roster::new(roster.members().cloned().collect::<Vec<_>>(), roster.teams().cloned(), roles);
    pick(holders, &MEMBERS).into_iter().fold(roster, |roster, id| {
        with_changed_member(&roster, id, |member| {
            member.roles.insert(role.id);
        })
    })
}

fn any_scenario() -> BoxedStrategy<SessionScenario> {
    let world = prop_oneof![any_world(), any_gated_world()];
    (world, prop_oneof![2 => Just(63u8), 1 => 0u8..64])
        .prop_flat_map(|(mut world, holders)| {
            world.facts.roster = with_break_glass_permission(&world.facts.roster, holders);
            let at = world.at;
            let sessions = (any_session(0, at), any_session(1, at), any_session(2, at), 0usize..=3);
            let requester = world.requester;
            let by = (
                prop_oneof![3 => Just(requester), 1 => prop::sample::select(&MEMBERS[..])],
                prop::option::weighted(0.3, prop::sample::select(&TOKENS[..])),
            );
            (Just(world), sessions, prop::option::of(any_time_near(at)), by, any_time_near(at))
        })
        .prop_map(|(world, (first, second, third, count), seen, (id, token), clock)| {
            let mut sessions = vec![first, second, third];
            sessions.truncate(count);
            // Give the first session to the requester, so that bypasses are common.
            if let Some(session) = sessions.first_mut() {
                session.holder = world.requester;
            }
            SessionScenario { world, sessions, latest_event_at: seen, actor: Actor::Member { id, token }, clock }
        })
        .boxed()
}

/// Formats a decision for comparison, leaving out its findings.
fn summarize(decision: &GateDecision) -> String {
    format!("{:?} {:?} {:?} {:?}", decision.gate, decision.matched, decision.violations, decision.bypass)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn covered_request_is_bypassed_and_uncovered_request_is_unaffected(scene in any_scenario()) {
        let (with, without) = scene.facts_with_and_without_sessions();
        let (decision, plain) = (scene.decide(&with), scene.decide(&without));
        let covered = scene.sessions.iter().any(|session| scene.covers(session, scene.effective_now()));
        if !covered {
            prop_assert_eq!(summarize(&decision), summarize(&plain));
        } else if plain.gate == Gate::Allowed {
            prop_assert_eq!(decision.gate, Gate::Allowed, "where nothing is in the way, nothing is bypassed");
        } else {
            prop_assert_eq!(decision.gate, Gate::Bypassed, "a reason was given");
            let bypass = decision.bypass.unwrap();
            prop_assert!(scene.covers(&bypass.session, scene.effective_now()));
            prop_assert_eq!(bypass.skipped, plain.violations);
            prop_assert_eq!(decision.matched, plain.matched);
        }
    }

    #[test]
    fn expired_session_bypasses_nothing_even_if_the_clock_goes_back(mut scene in any_scenario(), late in 0i64..100_000, by_clock in any::<bool>()) {
        let last = scene.sessions.iter().map(|session| session.ends_at).max();
        let Some(last) = last else { return Ok(()) };
        let after = last + TimeDelta::microseconds(late);
        if by_clock {
            scene.clock = after;
        } else {
            scene.latest_event_at = Some(after);
        }
        let (with, without) = scene.facts_with_and_without_sessions();
        prop_assert_eq!(summarize(&scene.decide(&with)), summarize(&scene.decide(&without)));
        prop_assert_eq!(with.sessions.active(scene.clock).count(), 0);
    }

    #[test]
    fn no_session_bypasses_anything_for_another_member(mut scene in any_scenario()) {
        let Actor::Member { id, .. } = scene.actor else { panic!() };
        scene.sessions.retain(|session| session.holder != id);
        let (with, _) = scene.facts_with_and_without_sessions();
        prop_assert_ne!(scene.decide(&with).gate, Gate::Bypassed);
    }

    #[test]
    fn session_does_not_bypass_a_required_reason(scene in any_scenario()) {
        let (with, without) = scene.facts_with_and_without_sessions();
        let without_reason = |facts: &Facts| decide(facts, &scene.actor, scene.world.action, &scene.world.target, " ", scene.clock);
        let needs_reason = without_reason(&without).violations.iter().any(|violation| violation.code == "reason-required");
        let decision = without_reason(&with);
        prop_assert_eq!(decision.gate == Gate::Blocked && decision.violations.iter().any(|violation| violation.code == "reason-required"), needs_reason);
    }

    #[test]
    fn bypassed_request_can_be_claimed_only_while_its_session_lasts(
        scene in any_scenario(),
        later in 0i64..10_000,
        back in prop::option::of(0i64..20_000),
        frozen in prop::option::of(0usize..3),
    ) {
        let (mut facts, _) = scene.facts_with_and_without_sessions();
        let Ok(opened) = Request::open(scene.request_input(), &facts, scene.clock) else { return Ok(()) };
        let request = opened.request;
        let Some(session) = request.session else { return Ok(()) };
        let session = scene.sessions.iter().find(|candidate| candidate.id == session).unwrap();
        // Time passes and an event is recorded. The clock might then jump back.
        let newest = scene.effective_now() + TimeDelta::seconds(later);
        let clock = newest - TimeDelta::seconds(back.unwrap_or_default());
        facts.sessions = Sessions::new(scene.sessions.clone(), Some(newest));
        if let Some(which) = frozen {
            facts.resources = with_freeze_toggled(&facts.resources, crate::properties::world::ENVIRONMENTS[which], newest);
        }
        let claim = ClaimId(Uuid::from_u128(1));
        let by = Actor::member(request.requester);
        let decision = request.clone().claim(&facts, by, claim, payload::digest(None), clock);
        if newest < session.ends_at {
            let decision = decision.unwrap();
            prop_assert_eq!(decision.answer, Ok(claim), "neither freeze nor policy stops it");
        } else {
            let decision = decision.unwrap();
            let Err(Refusal::Violations(violations)) = decision.answer else { panic!("claimed after the end") };
            prop_assert_eq!(violations[0].code.as_str(), "break-glass-over");
            let expired = decision.outcome.request;
            prop_assert_eq!(expired.state.name(), StateName::Expired);
            let again = expired.claim(&facts, by, claim, payload::digest(None), clock);
            prop_assert_eq!(again, Err(Refusal::Violations(violations)), "answered alike, and nothing to record");
        }
    }
}

/// Checks the generator, since the properties prove nothing about cases that it never produces.
#[test]
fn random_scenarios_cover_every_kind_of_bypass_decision() {
    let mut runner = TestRunner::deterministic();
    let (mut bypassed, mut by_token, mut freezes, mut revived, mut elsewhere) = (0, 0, 0, 0, 0);
    for _ in 0..2000 {
        let scene = any_scenario().new_tree(&mut runner).unwrap().current();
        let (with, _) = scene.facts_with_and_without_sessions();
        let decision = scene.decide(&with);
        let holds = |id: MemberId| scene.sessions.iter().any(|session| session.holder == id);
        if let Some(bypass) = &decision.bypass {
            bypassed += 1;
            by_token += usize::from(scene.actor.token_id().is_some());
            freezes += usize::from(!bypass.skipped.is_empty());
        } else if scene.sessions.iter().any(|session| scene.covers(session, scene.clock)) {
            // Count the cases in which only a clock that went back makes a session seem to cover the request.
            revived += usize::from(scene.sessions.iter().all(|session| !scene.covers(session, scene.effective_now())));
        } else if scene.actor.member_id().is_some_and(holds) {
            elsewhere += 1;
        }
    }
    for (what, count) in [
        ("bypassed", bypassed),
        ("by a token", by_token),
        ("a freeze", freezes),
        ("would be revived", revived),
        ("holds one that does not cover it", elsewhere),
    ] {
        assert!(count >= 10, "{what}: {count} of 2000");
    }
}

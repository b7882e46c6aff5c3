//! Property tests that the simulator and replay agree with real request handling.

use crate::properties::config;
use crate::properties::world::{MEMBERS, World, any_gated_world, any_policy, any_world, with_changed_member};
use governance::authoring::replay::{Coverage, PastEnforcement, PastRequest, Replay};
use governance::authoring::simulation::{missing_permission, simulate};
use governance::organization::people::Permission;
use governance::payloads::danger::Assessment;
use governance::policy::ResolveInput;
use governance::request::ReviewInput;
use governance::request::Verdict;
use governance::{Confirmation, Factor, Mode, Place, Request};
use proptest::collection::vec;
use proptest::prelude::*;
use std::sync::Arc;

fn any_reviews() -> impl Strategy<Value = Vec<(governance::ids::MemberId, Verdict)>> {
    let verdict = prop_oneof![4 => Just(Verdict::Approve), 1 => Just(Verdict::Reject)];
    vec((prop::sample::select(MEMBERS.to_vec()), verdict), 0..6)
}

fn to_past_request(request: &Request, policy: governance::ids::TemplateId) -> PastRequest {
    PastRequest {
        id: request.id,
        action: request.action,
        target: request.target,
        touches: request.touches.clone(),
        is_at_gate: false,
        requester: request.requester,
        opened_at: request.opened_at,
        gated: request.enforced().next().is_some(),
        then: PastEnforcement::from_matched(policy, &request.matched).map(Arc::new),
    }
}

fn enforced_places(world: &World, policy: governance::ids::TemplateId) -> Vec<Place> {
    let bindings = world.facts.policies.bindings_of(policy);
    bindings.filter(|binding| binding.mode == Mode::Enforce).map(|binding| binding.place).collect()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn simulation_agrees_with_opening_and_reviewing_a_request(
        world in prop_oneof![any_world(), any_gated_world()],
        reviews in any_reviews(),
    ) {
        let (input, facts) = (world.request_input(), &world.facts);
        let simulation = simulate(&input, &reviews, facts, world.at);
        let may_open = facts.roster.has_permission(input.requester, Permission::RequestsOpen);
        prop_assert_eq!(missing_permission(&input, &facts.roster).is_none(), may_open);
        if missing_permission(&input, &facts.roster).is_some() {
            return Ok(());
        }
        let mut actual = Request::open(input, facts, world.at).map(|outcome| outcome.request);
        let mut received = Vec::new();
        for (by, verdict) in reviews {
            let confirmation = Some(Confirmation { by: Factor::Passkey, at: world.at });
            let review = |request: Request| request.review(ReviewInput::new(by, verdict).with_confirmation(confirmation), facts, world.at);
            let next = actual.clone().and_then(review);
            received.push(next.map(|outcome| actual = Ok(outcome.request)));
        }
        prop_assert_eq!(&simulation.played.opened, &actual);
        prop_assert_eq!(&simulation.played.reviews, &received);
        if let Ok(request) = actual {
            let simulated: Vec<_> = simulation.policies.iter().filter(|tried| tried.is_enforced())
                .map(|tried| tried.standing.as_ref().unwrap().verdict.clone()).collect();
            prop_assert_eq!(simulated, request.verdicts(&facts.roster));
        }
    }

    #[test]
    fn approvers_suggested_by_the_simulator_complete_the_quorum(world in any_gated_world(), reviews in any_reviews()) {
        let simulation = simulate(&world.request_input(), &reviews, &world.facts, world.at);
        if let Some(finish) = &simulation.finish {
            let more = finish.members.iter().map(|member| (*member, Verdict::Approve));
            let all: Vec<_> = reviews.iter().copied().chain(more).collect();
            let then = simulate(&world.request_input(), &all, &world.facts, world.at);
            prop_assert_eq!(then.state(), Some(governance::StateName::Approved));
        }
    }

    #[test]
    fn replay_coverage_agrees_with_resolution(world in any_world()) {
        let facts = &world.facts;
        let found = facts.policies.resolve(&ResolveInput::new(&[world.action], &[world.target], world.at), &facts.resources, facts.settings.timezone);
        for policy in &facts.policies.policies {
            let places = enforced_places(&world, policy.id);
            let coverage = Coverage { template: &policy.template, places: &places, facts };
            let past = PastRequest {
                id: world.request_input().id,
                action: world.action,
                target: world.target,
                touches: Default::default(),
                is_at_gate: false,
requester: world.requester,
                opened_at: world.at,
                gated: false,
                then: None,
            };
            let gates = found.enforced().any(|matched| matched.policy.id == policy.id);
            prop_assert_eq!(coverage.applies_to_request(&past), Some(gates));
        }
    }

    #[test]
    fn replaying_the_current_version_changes_nothing(world in prop_oneof![any_world(), any_gated_world()], leaver in 0usize..6) {
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let mut facts = world.facts.clone();
        facts.roster = with_changed_member(&facts.roster, MEMBERS[leaver], |member| member.active = false);
        for policy in &facts.policies.policies {
            let places = enforced_places(&world, policy.id);
            let mut replay = Replay::new(policy, &places, &facts);
            prop_assert_eq!(replay.add_request(&to_past_request(&outcome.request, policy.id), Assessment::NOT_READ), None);
        }
    }

    #[test]
    fn replay_reports_other_approvers_exactly_if_eligibility_or_quorum_differ(world in any_gated_world(), other in any_policy(0)) {
        use governance::policy::approvers::eligible;
        use governance::authoring::replay::Difference;
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let (roster, requester) = (&world.facts.roster, Some(world.requester));
        let old = &world.facts.policies.policies[0];
        let mut new = old.clone();
        new.version += 1;
        new.template.approvers = other.template.approvers;
        new.template.requester_can_approve = other.template.requester_can_approve;
        new.template.quorum = other.template.quorum;
        let ids = |policy| eligible(policy, requester, roster).map(|(member, _)| member.id).collect::<Vec<_>>();
        let differ = ids(old) != ids(&new) || old.template.quorum != new.template.quorum;
        let found = Replay::new(&new, &[Place::Organization], &world.facts).add_request(&to_past_request(&outcome.request, old.id), Assessment::NOT_READ);
        prop_assert_eq!(found, differ.then_some(Difference::AsksOthers));
    }
}

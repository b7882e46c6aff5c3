//! Tests of replay, which shows how a policy version would have treated past requests.

use crate::rules::fixtures::{
    bind, change_environments, custom_policy, deactivate, only_approvers, org_facts, policy_needing, timestamp,
};
use governance::authoring::replay::{
    AffectedRequest, Difference, MAX_LISTED_REQUESTS, PastEnforcement, PastRequest, Replay,
};
use governance::ids::{EnvironmentId, MemberId};
use governance::payloads::danger::Assessment;
use governance::policy::Hours;
use governance::samples::{ANA, API, BO, EL, PRODUCTION, STAGING, facts_with, noon, policy, request_input};
use governance::{Action, Facts, Mode, Place, Policy, Request, Scope, Target};
use std::sync::Arc;

/// Returns El's deployment to production as a past request that was opened under these facts.
fn past_request(facts: &Facts, policy: &Policy) -> PastRequest {
    let request = Request::open(request_input(), facts, noon()).unwrap().request;
    PastRequest {
        id: request.id,
        action: request.action,
        target: request.target,
        touches: request.touches.clone(),
        is_at_gate: false,
        requester: request.requester,
        opened_at: request.opened_at,
        gated: request.enforced().next().is_some(),
        then: PastEnforcement::from_matched(policy.id, &request.matched).map(Arc::new),
    }
}

/// Returns what `version` would have changed for the past request if it had been bound to the organization.
fn replay_difference(version: &Policy, past: &PastRequest, facts: &Facts) -> Option<Difference> {
    Replay::new(version, &[Place::Organization], facts).add_request(past, Assessment::NOT_READ)
}

fn staging_policy(count: u32) -> Policy {
    custom_policy(count, |policy| policy.template.conditions.environments = ["staging".to_owned()].into())
}

fn other_policy() -> Policy {
    policy(8, "Another", Scope::Organization, policy_needing(1).template.quorum)
}

#[test]
fn allowed_request_that_the_version_matches_would_newly_need_approval() {
    let facts = org_facts([]);
    let past = past_request(&facts, &policy_needing(1));
    assert_eq!(replay_difference(&policy_needing(1), &past, &facts), Some(Difference::NewlyGated));
    assert_eq!(replay_difference(&staging_policy(1), &past, &facts), None);
}

#[test]
fn request_that_its_only_policy_would_not_match_no_longer_needs_approval() {
    let facts = org_facts([policy_needing(1)]);
    assert_eq!(
        replay_difference(&staging_policy(1), &past_request(&facts, &policy_needing(1)), &facts),
        Some(Difference::NoLongerGated)
    );
}

#[test]
fn request_under_another_policy_is_reported_as_gaining_or_losing_a_policy() {
    let both = org_facts([policy_needing(1), other_policy()]);
    let other = org_facts([other_policy()]);
    assert_eq!(
        replay_difference(&staging_policy(1), &past_request(&both, &policy_needing(1)), &both),
        Some(Difference::GatedLess)
    );
    assert_eq!(
        replay_difference(&policy_needing(1), &past_request(&other, &policy_needing(1)), &other),
        Some(Difference::GatedAlso)
    );
}

#[test]
fn replaying_the_enforced_version_changes_nothing() {
    let facts = org_facts([policy_needing(2)]);
    let places = [Place::Organization];
    let version = policy_needing(2);
    let mut replay = Replay::new(&version, &places, &facts);
    assert_eq!(replay.add_request(&past_request(&facts, &policy_needing(2)), Assessment::NOT_READ), None);
    assert!(replay.tally.groups.values().all(|group| group.count == 0));
    assert_eq!((replay.tally.seen, replay.tally.gated_then, replay.tally.gated_now), (1, 1, 1));
}

#[test]
fn changed_approvers_or_quorum_are_reported_with_gained_and_lost_members() {
    let facts = org_facts([policy_needing(1)]);
    let past = past_request(&facts, &policy_needing(1));
    let version = custom_policy(1, |policy| {
        policy.version = 2;
        policy.template.approvers = only_approvers(&[ANA, BO]);
    });
    let places = [Place::Organization];
    let mut replay = Replay::new(&version, &places, &facts);
    assert_eq!(replay.add_request(&past, Assessment::NOT_READ), Some(Difference::AsksOthers));
    let listed = &replay.tally.groups[&Difference::AsksOthers].listed[0];
    let lost: Vec<&str> = listed.lost.iter().map(|id| facts.roster.member_name(*id)).collect();
    assert_eq!((listed.gained.as_slice(), lost, listed.quorum), (&[][..], vec!["Cy", "Di"], false));
    assert_eq!(replay_difference(&policy_needing(2), &past, &facts), Some(Difference::AsksOthers), "another quorum");
}

#[test]
fn approvers_are_compared_per_requester() {
    let facts = org_facts([policy_needing(1)]);
    let past = past_request(&facts, &policy_needing(1));
    let own = custom_policy(1, |policy| policy.template.requester_can_approve = true);
    assert_eq!(replay_difference(&own, &past, &facts), Some(Difference::AsksOthers));
    // The approvers differ only in El, who is the requester.
    let version = custom_policy(1, |policy| policy.template.approvers = only_approvers(&everyone_but_el(&facts)));
    assert_eq!(replay_difference(&version, &past, &facts), None);
    assert_eq!(
        replay_difference(&version, &PastRequest { requester: ANA, ..past }, &facts),
        Some(Difference::AsksOthers)
    );
}

#[test]
fn the_requester_is_listed_only_if_their_own_approval_changes() {
    let own = custom_policy(1, |policy| policy.template.requester_can_approve = true);
    let ana = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]));
    let listed = |then: &Policy, version: &Policy| {
        let facts = org_facts([then.clone()]);
        let mut replay = Replay::new(version, &[Place::Organization], &facts);
        replay.add_request(&past_request(&facts, then), Assessment::NOT_READ);
        replay.tally.groups[&Difference::AsksOthers].listed[0].clone()
    };
    assert_eq!(listed(&policy_needing(1), &own).gained, [EL]);
    assert_eq!(listed(&own, &policy_needing(1)).lost, [EL]);
    assert!(!listed(&policy_needing(1), &ana).lost.contains(&EL));
    assert!(!listed(&ana, &policy_needing(1)).gained.contains(&EL));
}

fn everyone_but_el(facts: &Facts) -> Vec<MemberId> {
    facts.roster.members().map(|member| member.id).filter(|id| *id != EL).collect()
}

#[test]
fn deactivated_member_is_ignored_in_both_versions() {
    let mut facts = org_facts([policy_needing(1)]);
    let past = past_request(&facts, &policy_needing(1));
    deactivate(&mut facts, ANA);
    let version = custom_policy(1, |policy| policy.template.approvers = only_approvers(&everyone_but_el(&facts)));
    assert_eq!(replay_difference(&version, &past, &facts), None);
}

#[test]
fn hours_are_evaluated_at_the_time_the_request_was_opened() {
    let facts = org_facts([]);
    let past = past_request(&facts, &policy_needing(1));
    let evening = custom_policy(1, |policy| policy.template.conditions.hours = Some(Hours::new(18, 22).unwrap()));
    assert_eq!(replay_difference(&evening, &past, &facts), None);
    let later = PastRequest { opened_at: timestamp("2026-01-07T18:00:00Z"), ..past };
    assert_eq!(replay_difference(&evening, &later, &facts), Some(Difference::NewlyGated));
}

#[test]
fn observed_match_does_not_count_as_having_needed_approval() {
    let mut facts = org_facts([]);
    bind(&mut facts, 1, &policy_needing(1), Place::Organization, Mode::Observe);
    let past = past_request(&facts, &policy_needing(1));
    assert_eq!(past.then, None);
    assert_eq!(replay_difference(&policy_needing(1), &past, &facts), Some(Difference::NewlyGated));
}

#[test]
fn request_for_a_deleted_target_is_counted_and_skipped() {
    let mut facts = org_facts([policy_needing(1)]);
    let past = past_request(&facts, &policy_needing(1));
    change_environments(&mut facts, |environments| environments.retain(|environment| environment.id != PRODUCTION));
    let version = staging_policy(1);
    let mut replay = Replay::new(&version, &[Place::Organization], &facts);
    assert_eq!(replay.add_request(&past, Assessment::NOT_READ), None);
    assert_eq!((replay.tally.seen, replay.tally.gone), (1, 1));
}

#[test]
fn change_to_several_environments_needs_approval_if_any_of_them_matches() {
    let gate = policy(1, "Gate", Scope::Environment, policy_needing(1).template.quorum);
    let facts = facts_with([]);
    let at = |id| Target { project: Some(API), environment: Some(id), cluster: None };
    let touches = |ids: &[EnvironmentId]| PastRequest {
        action: Action::EnvironmentPolicyUpdate,
        target: Target::enclosing(&ids.iter().copied().map(at).collect()),
        touches: ids.iter().copied().map(at).collect(),
        ..past_request(&facts, &gate)
    };
    let places = [Place::Environment(PRODUCTION)];
    let see = |past: PastRequest| Replay::new(&gate, &places, &facts).add_request(&past, Assessment::NOT_READ);
    assert_eq!(see(touches(&[STAGING, PRODUCTION])), Some(Difference::NewlyGated));
    assert_eq!(see(touches(&[STAGING])), None);
}

#[test]
fn all_differences_are_counted_but_only_the_first_few_are_listed() {
    let facts = org_facts([]);
    let (past, version) = (past_request(&facts, &policy_needing(1)), policy_needing(1));
    let mut replay = Replay::new(&version, &[Place::Organization], &facts);
    for _ in 0..MAX_LISTED_REQUESTS + 5 {
        replay.add_request(&past, Assessment::NOT_READ);
    }
    let group = &replay.tally.groups[&Difference::NewlyGated];
    assert_eq!((group.count, group.listed.len()), (MAX_LISTED_REQUESTS as u64 + 5, MAX_LISTED_REQUESTS));
    assert_eq!(group.listed[0], AffectedRequest { id: past.id, gained: vec![], lost: vec![], quorum: false });
}

#[test]
fn bypassed_request_is_counted_but_never_a_difference() {
    let (version, facts) = (policy_needing(1), org_facts([]));
    let mut replay = Replay::new(&version, &[Place::Organization], &facts);
    replay.add_bypassed(&past_request(&facts, &version), Assessment::NO_PAYLOAD);
    assert!(replay.tally.groups.values().all(|group| group.count == 0));
    assert_eq!((replay.tally.seen, replay.tally.bypassed, replay.tally.gated_now), (1, 1, 0));
}

#[test]
fn group_names_the_extra_approvals_only_if_all_its_requests_share_them() {
    let past = |count| {
        let version = Policy { version: count, ..policy_needing(count) };
        past_request(&org_facts([version.clone()]), &version)
    };
    let (version, facts) = (policy_needing(3), org_facts([]));
    let describe = |earlier: &[u32]| {
        let mut replay = Replay::new(&version, &[Place::Organization], &facts);
        earlier.iter().for_each(|count| _ = replay.add_request(&past(*count), Assessment::NOT_READ));
        replay.tally.groups[&Difference::AsksOthers].describe(Difference::AsksOthers)
    };
    assert_eq!(describe(&[2, 2]), "2 requests would have needed 1 more approval.");
    assert_eq!(describe(&[5]), "1 request would have needed 2 fewer approvals.");
    assert_eq!(describe(&[2, 1, 1]), Difference::AsksOthers.description());
}

//! Property tests of per-requester feasibility and the impact of roster changes, compared with brute force.

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{
    MEMBERS, ROLES, TEAMS, any_gated_world, any_policy, any_roster, pick, with_changed_member,
};
use governance::authoring::impact::{impact, reduces_access};
use governance::evaluation::{blocked_requesters, feasibility};
use governance::{Permission, Request, Roster, StateName};
use proptest::prelude::*;

/// Generates a change to one member: their index, whether they're active, and bit masks of teams and roles.
fn any_member_change() -> impl Strategy<Value = (usize, bool, u8, u8)> {
    (0usize..6, any::<bool>(), 0u8..16, 0u8..8)
}

fn apply_member_change(roster: &Roster, (member, active, teams, roles): (usize, bool, u8, u8)) -> Roster {
    with_changed_member(roster, MEMBERS[member], |member| {
        member.active = active;
        member.teams = pick(teams, &TEAMS);
        member.roles = pick(roles, &ROLES);
    })
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn feasibility_for_all_requesters_equals_checking_each_one(policy in any_policy(0), roster in any_roster()) {
        let found = blocked_requesters(&policy, &roster);
        let openers = roster.members().map(|member| member.id);
        let openers = openers.filter(|id| roster.has_permission(*id, Permission::RequestsOpen));
        let expected: Vec<_> = openers
            .filter(|id| !oracle::can_be_satisfied(&policy, Some(*id), &roster))
            .map(|id| (id, feasibility(&policy, Some(id), &roster).reasons))
            .collect();
        prop_assert_eq!(found, expected);
    }

    #[test]
    fn feasibility_of_one_draft_is_not_reused_for_another(
        first in any_policy(0), second in any_policy(0), roster in any_roster(),
    ) {
        for draft in [&first, &second, &first] {
            let expected = oracle::can_be_satisfied(draft, None, &roster);
            prop_assert_eq!(feasibility(draft, None, &roster).feasible, expected);
        }
    }

    #[test]
    fn impact_lists_the_policies_and_requests_that_become_unsatisfiable(
        world in any_gated_world(), change in any_member_change(),
    ) {
        let before = &world.facts.roster;
        let after = apply_member_change(before, change);
        let requests: Vec<Request> =
            Request::open(world.request_input(), &world.facts, world.at)
                .into_iter()
                .map(|opened| opened.request)
                .collect();
        let found = impact(before, &after, &world.facts.policies, &requests);

        prop_assert!(found.is_empty() || reduces_access(before, &after));

        for policy in &world.facts.policies.policies {
            let possible = |requester, roster: &Roster| oracle::can_be_satisfied(policy, requester, roster);
            let openers = after.members().map(|member| member.id);
            let mut openers = openers.filter(|id| after.has_permission(*id, Permission::RequestsOpen));
            let enforced = world.facts.policies.bindings_of(policy.id).any(|binding| binding.mode.into_str() == "enforce");
            let lost = if possible(None, &after) {
                openers.any(|id| possible(Some(id), before) && !possible(Some(id), &after))
            } else {
                possible(None, before)
            };
            prop_assert_eq!(found.policies.iter().any(|lost| lost.id == policy.id), enforced && lost);
        }
        for request in &requests {
            let possible = |roster: &Roster| {
                request.enforced().all(|one| oracle::can_be_satisfied(&one.policy, Some(request.requester), roster))
            };
            let lost = request.state.name() == StateName::Pending && possible(before) && !possible(&after);
            prop_assert_eq!(found.requests.iter().any(|one| one.id == request.id), lost);
        }
    }
}

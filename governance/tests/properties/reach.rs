//! Property tests that the eligibility shortcuts used for lists agree with the full check for each request.

use crate::config;
use crate::world::{MEMBERS, any_gated_world, any_policy, any_roster};
use governance::policy::approvers::{Reach, eligibility, eligible};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Request, Roster};
use proptest::prelude::*;

proptest! {
    #![proptest_config(config())]

    #[test]
    fn a_member_is_eligible_where_one_enforced_policy_is_within_reach(world in any_gated_world()) {
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let request = outcome.request;
        let roster = &world.facts.roster;
        for member in MEMBERS {
            let alone = Roster::new(roster.member(member).cloned(), [], roster.roles().cloned());
            let within = |roster: &Roster| {
                request.enforced().any(|matched| {
                    let reach = Reach::of(&matched.policy, member, roster);
                    if request.requester == member { reach.own } else { reach.others }
                })
            };
            prop_assert_eq!(within(roster), request.eligibility(member, roster).is_ok());
            prop_assert_eq!(within(&alone), within(roster), "nobody else is looked at");
        }
    }

    #[test]
    fn everyone_who_is_eligible_is_found(policy in any_policy(0), roster in any_roster(), requester in 0usize..6) {
        let requester = Some(MEMBERS[requester]);
        let found: Vec<_> = eligible(&policy, requester, &roster).map(|(member, _)| member.id).collect();
        let all = roster.members().map(|member| member.id);
        let expected: Vec<_> = all.filter(|id| eligibility(&policy, *id, requester, &roster).holds()).collect();
        prop_assert_eq!(found, expected);
    }

    #[test]
    fn a_line_of_a_list_tells_which_policies_have_approvers_in_common(world in any_gated_world()) {
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let viewer = Viewer { member: MEMBERS[0], token: false };
        let full = RequestView::of(&outcome.request, None, &world.facts, viewer, "", world.at);
        let line = RequestView::in_list(&outcome.request, None, &world.facts, viewer, "", world.at);
        let meet = |view: &RequestView, one: usize, other: usize| {
            let others = &view.policies[other].eligible;
            view.policies[one].eligible.iter().any(|member| others.iter().any(|other| other.id == member.id))
        };
        for one in 0..full.policies.len() {
            for other in 0..one {
                prop_assert_eq!(meet(&line, one, other), meet(&full, one, other));
            }
        }
    }
}

//! Property tests that the eligibility shortcuts used for lists agree with the full check for each request.

use crate::properties::config;
use crate::properties::world::{MEMBERS, any_gated_world, any_policy, any_roster};
use governance::policy::approvers::{ApprovalReach, eligibility, eligible};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Request, Roster};
use proptest::prelude::*;

proptest! {
    #![proptest_config(config())]

    #[test]
    fn member_is_eligible_if_they_can_approve_for_any_enforced_policy(world in any_gated_world()) {
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let request = outcome.request;
        let roster = &world.facts.roster;
        for member in MEMBERS {
            let alone = Roster::new(roster.member(member).cloned(), [], roster.roles().cloned());
            let within = |roster: &Roster| {
                request.enforced().any(|matched| {
                    let reach = ApprovalReach::new(&matched.policy, member, roster);
                    if request.requester == member { reach.own } else { reach.others }
                })
            };
            prop_assert_eq!(within(roster), request.eligibility(member, roster).is_ok());
            prop_assert_eq!(within(&alone), within(roster), "nobody else is looked at");
        }
    }

    #[test]
    fn eligible_returns_every_eligible_member(policy in any_policy(0), roster in any_roster(), requester in 0usize..6) {
        let requester = Some(MEMBERS[requester]);
        let found: Vec<_> = eligible(&policy, requester, &roster).map(|(member, _)| member.id).collect();
        let all = roster.members().map(|member| member.id);
        let expected: Vec<_> = all.filter(|id| eligibility(&policy, *id, requester, &roster).is_eligible()).collect();
        prop_assert_eq!(found, expected);
    }

    #[test]
    fn list_view_preserves_which_policies_share_approvers(world in any_gated_world()) {
        let Ok(outcome) = Request::open(world.request_input(), &world.facts, world.at) else { return Ok(()) };
        let viewer = Viewer { member: MEMBERS[0], token: false };
        let full = RequestView::new(&outcome.request, None, &world.facts, viewer, "", world.at);
        let list_view = RequestView::in_list(&outcome.request, None, &world.facts, viewer, "", world.at);
        let share_approver = |view: &RequestView, one: usize, other: usize| {
            let others = &view.policies[other].eligible;
            view.policies[one].eligible.iter().any(|member| others.iter().any(|other| other.id == member.id))
        };
        for one in 0..full.policies.len() {
            for other in 0..one {
                prop_assert_eq!(share_approver(&list_view, one, other), share_approver(&full, one, other));
            }
        }
    }
}

//! Property tests of eligibility, quorum and feasibility, compared with the oracle.

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, any_policy, any_roster, pick, with_changed_member};
use governance::evaluation::{evaluate, feasibility, matching};
use governance::ids::MemberId;
use governance::policy::approvers::eligible;
use governance::{Policy, Roster};
use proptest::prelude::*;

fn approvers_from_mask(mask: u8) -> Vec<MemberId> {
    pick(mask, &MEMBERS).into_iter().collect()
}

fn is_satisfied(policy: &Policy, by: &[MemberId], requester: Option<MemberId>, roster: &Roster) -> bool {
    evaluate(policy, by.iter().copied(), requester, roster).satisfied
}

fn any_requester() -> impl Strategy<Value = Option<MemberId>> {
    prop::option::weighted(0.8, prop::sample::select(&MEMBERS[..]))
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn evaluation_agrees_with_the_oracle(
        policy in any_policy(0), roster in any_roster(), by in 0u8..64, requester in any_requester(),
    ) {
        let by = approvers_from_mask(by);
        let verdict = evaluate(&policy, by.iter().copied(), requester, &roster);
        let counted: Vec<_> = oracle::counted(&policy, &by, requester, &roster).into_iter().collect();
        prop_assert_eq!(&verdict.counted, &counted);
        prop_assert_eq!(verdict.satisfied, oracle::satisfied(&policy, &by, requester, &roster));
        prop_assert_eq!(verdict.satisfied, verdict.missing.is_empty());
        prop_assert_eq!(verdict.satisfied, verdict.finding.holds);
        prop_assert_eq!(verdict.satisfied, verdict.finding.because.iter().all(|reason| reason.holds));
    }

    #[test]
    fn eligible_members_agree_with_the_oracle(
        policy in any_policy(0), roster in any_roster(), requester in any_requester(),
    ) {
        let found: Vec<_> = eligible(&policy, requester, &roster).map(|(member, _)| member.id).collect();
        let expected: Vec<_> = oracle::eligible(&policy, requester, &roster).into_iter().collect();
        prop_assert_eq!(found, expected);
    }

    #[test]
    fn distinct_team_count_equals_the_best_assignment(roster in any_roster()) {
        let members: Vec<_> = roster.members().collect();
        let found = matching::distinct_teams(members.iter().map(|member| &member.teams));
        prop_assert_eq!(found, oracle::max_distinct_teams(&members));
        let found = matching::distinct_teams(members.iter().rev().map(|member| &member.teams));
        prop_assert_eq!(found, oracle::max_distinct_teams(&members), "whatever the order");
    }

    #[test]
    fn more_approvals_never_unsatisfy_a_policy(
        policy in any_policy(0), roster in any_roster(), by in 0u8..64, more in 0u8..64, requester in any_requester(),
    ) {
        let fewer = evaluate(&policy, approvers_from_mask(by), requester, &roster);
        let all = evaluate(&policy, approvers_from_mask(by | more), requester, &roster);
        prop_assert!(!fewer.satisfied || all.satisfied);
        prop_assert!(fewer.missing.len() >= all.missing.len());
    }

    #[test]
    fn neither_order_nor_repetition_of_approvals_matters(
        policy in any_policy(0), roster in any_roster(), by in 0u8..64, requester in any_requester(),
    ) {
        let by = approvers_from_mask(by);
        let twice = by.iter().rev().chain(&by).copied();
        prop_assert_eq!(
            evaluate(&policy, twice, requester, &roster),
            evaluate(&policy, by.iter().copied(), requester, &roster)
        );
    }

    #[test]
    fn requester_never_counts_unless_the_policy_allows_it(
        mut policy in any_policy(0), roster in any_roster(), by in 0u8..64, requester in 0usize..6,
    ) {
        policy.template.requester_can_approve = false;
        let requester = MEMBERS[requester];
        let without: Vec<_> = approvers_from_mask(by).into_iter().filter(|member| *member != requester).collect();
        let with: Vec<_> = without.iter().copied().chain([requester]).collect();
        let verdict = evaluate(&policy, with, Some(requester), &roster);
        prop_assert!(!verdict.counted.contains(&requester));
        prop_assert_eq!(verdict, evaluate(&policy, without, Some(requester), &roster));
    }

    #[test]
    fn deactivating_a_member_never_satisfies_a_policy(
        policy in any_policy(0), roster in any_roster(), by in 0u8..64, gone in 0usize..6, requester in any_requester(),
    ) {
        let later = with_changed_member(&roster, MEMBERS[gone], |member| member.active = false);
        let (before, after) = (
            evaluate(&policy, approvers_from_mask(by), requester, &roster),
            evaluate(&policy, approvers_from_mask(by), requester, &later),
        );
        prop_assert!(before.satisfied || !after.satisfied);
        prop_assert!(after.counted.iter().all(|member| before.counted.contains(member)));
        prop_assert!(feasibility(&policy, requester, &roster).feasible || !feasibility(&policy, requester, &later).feasible);
    }

    #[test]
    fn leaving_a_team_or_losing_a_role_never_satisfies_a_policy(
        policy in any_policy(0), roster in any_roster(), by in 0u8..64, who in 0usize..6, lost in any::<u8>(),
    ) {
        let later = with_changed_member(&roster, MEMBERS[who], |member| {
            let (teams, roles) = (pick(lost & 15, &crate::properties::world::TEAMS), pick(lost >> 4, &crate::properties::world::ROLES));
            member.teams.retain(|team| !teams.contains(team));
            member.roles.retain(|role| !roles.contains(role));
        });
        let by = approvers_from_mask(by);
        prop_assert!(is_satisfied(&policy, &by, None, &roster) || !is_satisfied(&policy, &by, None, &later));
    }

    #[test]
    fn only_an_empty_quorum_is_satisfied_without_approvals(
        policy in any_policy(0), roster in any_roster(), requester in any_requester(),
    ) {
        let nothing = policy.template.quorum.asks_for_nothing();
        prop_assert_eq!(is_satisfied(&policy, &[], requester, &roster), nothing);
    }

    #[test]
    fn policy_is_feasible_exactly_when_some_eligible_members_satisfy_it(
        policy in any_policy(0), roster in any_roster(), requester in any_requester(),
    ) {
        let found = feasibility(&policy, requester, &roster);
        prop_assert_eq!(found.feasible, oracle::can_be_satisfied(&policy, requester, &roster));
        prop_assert_eq!(found.feasible, found.reasons.is_empty());
    }
}

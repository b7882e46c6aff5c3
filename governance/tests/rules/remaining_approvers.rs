//! Tests of finding and describing the smallest set of approvers that would complete a quorum.

use crate::rules::fixtures::{
    approvals, approved_by, change_member, custom_policy, only_approvers, open_request, org_facts, policy_needing,
};
use governance::evaluation::{ApproverSuggestion, smallest, suggest_approvers};
use governance::ids::{MemberId, OrgRoleId, TeamId};
use governance::organization::people::Member;
use governance::policy::{Approval, Quorum};
use governance::samples::{
    ANA, BO, CY, DATA, DI, EL, MEMBER, OWNER, PLATFORM, SECURITY, SRE, TECH_LEAD, policy, production_gate, roster,
};
use governance::{Policy, Roster, Scope};
use std::collections::BTreeSet;
use uuid::Uuid;

fn policy_with_quorum(quorum: Quorum) -> Policy {
    policy(1, "Gate", Scope::Organization, quorum)
}

fn remaining_approvers(policies: &[&Policy], approved: &[MemberId]) -> ApproverSuggestion {
    suggest_approvers(policies, &approved.iter().copied().map(Approval::from).collect(), Some(EL), &roster()).unwrap()
}

fn describe_remaining(policies: &[&Policy], approved: &[MemberId]) -> String {
    remaining_approvers(policies, approved).describe()
}

fn quorum_with_teams(ids: &[TeamId]) -> Quorum {
    Quorum { required_team_ids: ids.iter().copied().collect(), ..approvals(1) }
}

fn quorum_with_roles(ids: &[OrgRoleId]) -> Quorum {
    Quorum { required_org_roles: ids.iter().copied().collect(), ..approvals(1) }
}

fn distinct_teams_quorum(count: u32) -> Quorum {
    Quorum { min_distinct_teams: count, ..approvals(1) }
}

/// Returns the sample roster plus twenty members, assigned in turn to SRE, platform and security.
fn large_roster() -> Roster {
    let small = roster();
    let more = (0..20usize).map(|i| Member {
        id: MemberId(Uuid::from_u128(100 + i as u128)),
        name: format!("Member {i:02}"),
        email: format!("member-{i}@example.com"),
        active: true,
        teams: BTreeSet::from([[SRE, PLATFORM, SECURITY][i % 3]]),
        roles: BTreeSet::from([MEMBER]),
    });
    let members: Vec<Member> = small.members().cloned().chain(more).collect();
    Roster::new(members, small.teams().cloned(), small.roles().cloned())
}

fn describe_for_large_roster(quorum: Quorum) -> String {
    suggest_approvers(&[&policy_with_quorum(quorum)], &BTreeSet::new(), Some(EL), &large_roster()).unwrap().describe()
}

#[test]
fn one_or_two_possible_approvers_are_listed_by_name() {
    let gate = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA, BO]));
    assert_eq!(describe_remaining(&[&gate], &[]), "Ana or Bo");
    assert_eq!(
        describe_remaining(&[&custom_policy(1, |policy| policy.template.approvers = only_approvers(&[CY]))], &[]),
        "Cy"
    );
    assert_eq!(describe_remaining(&[&gate], &[BO]), "", "nothing is open");
}

#[test]
fn interchangeable_approvers_are_grouped() {
    assert_eq!(describe_remaining(&[&policy_needing(2)], &[]), "any 2 of Ana, Bo and 2 others");
    assert_eq!(describe_remaining(&[&policy_needing(2)], &[DI]), "one of Ana, Bo or Cy");
    assert_eq!(describe_remaining(&[&policy_needing(4)], &[]), "Ana, Bo, Cy, and Di");
}

#[test]
fn whole_teams_and_roles_are_described_by_their_name() {
    assert_eq!(describe_for_large_roster(quorum_with_teams(&[SRE])), "one of SRE");
    assert_eq!(describe_for_large_roster(quorum_with_roles(&[MEMBER])), "one member");
    assert_eq!(
        describe_for_large_roster(Quorum {
            required_user_ids: BTreeSet::from([ANA]),
            required_team_ids: BTreeSet::from([PLATFORM]),
            required_org_roles: BTreeSet::from([OWNER]),
            ..approvals(1)
        }),
        "Ana, Di, and one of platform"
    );
}

#[test]
fn description_separates_a_required_team_from_approvals_anyone_can_give() {
    let quorum = Quorum { min_approvals: 2, ..quorum_with_teams(&[SRE]) };
    assert_eq!(describe_for_large_roster(quorum), "2 different people: one of SRE, and one of Bo, Cy or 21 others");
}

#[test]
fn description_says_that_no_one_fills_two_slots() {
    let mut gate = policy_with_quorum(Quorum { min_approvals: 2, ..quorum_with_teams(&[SRE]) });
    gate.template.approvers = only_approvers(&[ANA, BO, DI]);
    assert_eq!(describe_remaining(&[&gate], &[]), "2 different people: Ana or Bo, and Bo or Di");
}

#[test]
fn description_mentions_the_distinct_teams_requirement() {
    assert_eq!(
        describe_for_large_roster(Quorum { min_approvals: 2, ..distinct_teams_quorum(2) }),
        "any 2 of Ana, Bo and 22 others, from different teams"
    );
    let slots = remaining_approvers(&[&policy_with_quorum(distinct_teams_quorum(2))], &[ANA]).slots;
    assert_eq!(slots.len(), 1);
    assert_eq!(slots[0].from, [BO, CY, DI], "Ana stands for SRE, so Bo would have to stand for platform");
}

#[test]
fn one_member_can_satisfy_several_requirements() {
    let gate = policy_with_quorum(Quorum { min_approvals: 0, ..quorum_with_teams(&[SRE, PLATFORM]) });
    assert_eq!(remaining_approvers(&[&gate], &[]).members, [BO]);
    assert_eq!(
        describe_remaining(&[&production_gate()], &[]),
        "Ana, and one of Bo, Cy or Di",
        "Ana is of SRE and the tech-lead"
    );
}

#[test]
fn smallest_set_is_computed_across_all_policies() {
    let sre = policy(2, "SRE gate", Scope::Organization, quorum_with_teams(&[SRE]));
    let platform = policy(3, "Platform gate", Scope::Organization, quorum_with_teams(&[PLATFORM]));
    let found = remaining_approvers(&[&sre, &platform], &[]);
    assert_eq!(found.members, [BO], "whose approval counts for both");
    assert!(found.proven);
}

#[test]
fn approval_counts_only_for_policies_that_the_approver_is_eligible_for() {
    let ana = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]));
    assert_eq!(describe_remaining(&[&ana, &policy_needing(2)], &[]), "Ana, and one of Bo, Cy or Di");
    assert_eq!(describe_remaining(&[&ana, &policy_needing(2)], &[CY]), "Ana");
}

#[test]
fn unsatisfiable_policies_have_no_approver_set() {
    assert_eq!(suggest_approvers(&[&policy_needing(5)], &BTreeSet::new(), Some(EL), &roster()), None);
    assert_eq!(
        suggest_approvers(
            &[&policy_needing(1), &policy_with_quorum(quorum_with_teams(&[DATA]))],
            &BTreeSet::new(),
            None,
            &roster()
        ),
        None
    );
}

#[test]
fn approvers_are_proposed_only_from_the_given_candidates() {
    let smallest_among = |candidates: &[MemberId]| {
        let candidates = candidates.iter().copied().collect();
        smallest(&[&policy_with_quorum(quorum_with_teams(&[SRE]))], &BTreeSet::new(), &candidates, None, &roster())
            .map(|found| found.members)
    };
    assert_eq!(smallest_among(&[BO, CY]), Some(BTreeSet::from([BO])));
    assert_eq!(smallest_among(&[CY, DI]), None);
}

#[test]
fn remaining_approvers_of_a_request_account_for_its_current_approvals() {
    let facts = org_facts([production_gate()]);
    assert_eq!(open_request(&facts).smallest_approver_set(&facts.roster).unwrap().members.len(), 2);
    assert_eq!(approved_by(&facts, &[BO]).smallest_approver_set(&facts.roster).unwrap().describe(), "Ana");
    let mut facts = facts;
    let request = approved_by(&facts, &[BO]);
    change_member(&mut facts, ANA, |ana| assert!(ana.roles.remove(&TECH_LEAD)));
    assert_eq!(request.smallest_approver_set(&facts.roster), None);
}

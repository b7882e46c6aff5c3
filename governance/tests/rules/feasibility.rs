//! Tests of detecting policies that the current members can't satisfy (docs/reference/rules.md, section 5).

use crate::rules::fixtures::{
    approvals, custom_policy, deactivate, leave_team, only_approvers, org_facts, policy_needing,
};
use governance::evaluation::{FeasibilityOutlook, blocked_requesters, feasibility, outlook};
use governance::ids::MemberId;
use governance::policy::Quorum;
use governance::samples::{
    ANA, BO, CY, DATA, DI, EL, PLATFORM, SECURITY, SRE, TECH_LEAD, policy, production_gate, roster,
};
use governance::{Policy, Roster, Scope};
use std::collections::BTreeSet;

fn infeasibility_reasons(policy: &Policy, requester: Option<MemberId>, roster: &Roster) -> Vec<String> {
    let found = feasibility(policy, requester, roster);
    assert_eq!(found.feasible, found.reasons.is_empty());
    found.reasons
}

fn policy_with_quorum(quorum: Quorum) -> Policy {
    policy(1, "Gate", Scope::Organization, quorum)
}

#[test]
fn a_policy_that_the_members_can_satisfy_is_feasible() {
    assert!(infeasibility_reasons(&production_gate(), None, &roster()).is_empty());
    assert!(infeasibility_reasons(&policy_needing(5), None, &roster()).is_empty());
}

#[test]
fn feasible_policy_can_be_infeasible_for_one_requester() {
    assert!(infeasibility_reasons(&policy_needing(5), None, &roster()).is_empty());
    assert_eq!(
        infeasibility_reasons(&policy_needing(5), Some(EL), &roster()),
        ["needs 5 approvers, but only 4 can approve"]
    );
    assert_eq!(
        infeasibility_reasons(&production_gate(), Some(ANA), &roster()),
        ["needs 1 more person with the role tech-lead"]
    );
}

#[test]
fn too_few_eligible_members_is_reported_with_the_count() {
    let gate = custom_policy(2, |policy| policy.template.approvers = only_approvers(&[CY]));
    assert_eq!(infeasibility_reasons(&gate, None, &roster()), ["needs 2 approvers, but only 1 can approve"]);
    assert_eq!(infeasibility_reasons(&gate, Some(CY), &roster()), ["needs 2 approvers, but no one can approve"]);
}

#[test]
fn required_team_or_role_without_members_is_reported() {
    let team = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([DATA]), ..approvals(1) });
    assert_eq!(infeasibility_reasons(&team, None, &roster()), ["needs 1 more member of data"]);
    let mut facts = org_facts([]);
    deactivate(&mut facts, ANA);
    let role = policy_with_quorum(Quorum { required_org_roles: BTreeSet::from([TECH_LEAD]), ..approvals(1) });
    assert_eq!(infeasibility_reasons(&role, None, &facts.roster), ["needs 1 more person with the role tech-lead"]);
}

#[test]
fn required_member_who_is_the_requester_or_inactive_is_reported() {
    let gate = policy_with_quorum(Quorum { required_user_ids: BTreeSet::from([ANA]), ..approvals(1) });
    assert_eq!(
        infeasibility_reasons(&gate, Some(ANA), &roster()),
        ["needs an approval from Ana, who is the requester"]
    );
    let mut facts = org_facts([]);
    deactivate(&mut facts, ANA);
    assert_eq!(infeasibility_reasons(&gate, None, &facts.roster), ["needs an approval from Ana, who is deactivated"]);
}

#[test]
fn too_few_teams_with_eligible_members_is_reported_with_the_count() {
    let mut gate = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(1) });
    let mut facts = org_facts([]);
    leave_team(&mut facts, BO, PLATFORM);
    gate.template.approvers = only_approvers(&[ANA, BO]);
    assert_eq!(
        infeasibility_reasons(&gate, None, &facts.roster),
        ["needs approvers from 2 teams, but only 1 has approvers"]
    );
    gate.template.approvers = only_approvers(&[EL]);
    assert_eq!(
        infeasibility_reasons(&gate, None, &facts.roster),
        ["needs approvers from 2 teams, but none has approvers"]
    );
}

#[test]
fn member_of_several_teams_counts_for_only_one_of_them() {
    let mut gate = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(1) });
    gate.template.approvers = only_approvers(&[BO]);
    assert_eq!(
        infeasibility_reasons(&gate, None, &roster()),
        ["needs approvers from 2 teams, but the approvers count for only 1"]
    );
}

#[test]
fn all_reasons_are_reported_at_once() {
    let gate = policy_with_quorum(Quorum {
        min_approvals: 6,
        min_distinct_teams: 4,
        required_team_ids: BTreeSet::from([DATA, SRE]),
        ..Quorum::default()
    });
    assert_eq!(
        infeasibility_reasons(&gate, None, &roster()),
        [
            "needs 6 approvers, but only 5 can approve",
            "needs approvers from 4 teams, but only 3 have approvers",
            "needs 1 more member of data",
        ]
    );
}

#[test]
fn requesters_whose_requests_cannot_be_approved_are_named() {
    let of_sre = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SRE]), ..approvals(1) });
    assert!(blocked_requesters(&of_sre, &roster()).is_empty());
    assert_eq!(blocked_requesters(&policy_needing(5), &roster()).len(), 5);
    assert_eq!(
        outlook(&production_gate(), &roster()).in_vain,
        ["Requests from Ana can't be approved: needs 1 more person with the role tech-lead"]
    );
    let of_security =
        policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SECURITY]), min_approvals: 4, ..approvals(1) });
    assert_eq!(
        outlook(&of_security, &roster()).in_vain,
        ["Requests from Di can't be approved: needs 1 more member of security"]
    );
    assert_eq!(
        outlook(&policy_needing(5), &roster()).in_vain,
        ["Requests from Ana, Bo or 3 others can't be approved: needs 5 approvers, but only 4 can approve"]
    );
}

#[test]
fn distinct_teams_quorum_blocks_only_a_requester_essential_to_a_team() {
    let gate = policy_with_quorum(Quorum { min_distinct_teams: 3, ..approvals(1) });
    // Without Ana, Bo covers SRE and Cy covers platform. Di is the only member of security.
    let without: Vec<MemberId> = blocked_requesters(&gate, &roster()).into_iter().map(|(id, _)| id).collect();
    assert_eq!(without, [DI]);
}

#[test]
fn policy_infeasible_for_everyone_is_reported_once() {
    let gate = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([DATA]), ..approvals(1) });
    let infeasible = vec!["needs 1 more member of data".to_owned()];
    assert_eq!(outlook(&gate, &roster()), FeasibilityOutlook { infeasible, in_vain: Vec::new() });
    assert_eq!(blocked_requesters(&gate, &roster()).len(), 5);
}

#[test]
fn policy_that_allows_self_approval_blocks_no_requester() {
    let gate = custom_policy(5, |policy| policy.template.requester_can_approve = true);
    assert_eq!(outlook(&gate, &roster()), FeasibilityOutlook::default());
}

//! Tests of which members are eligible to approve (docs/reference/rules.md, section 5).

use crate::rules::fixtures::{
    change_member, custom_policy, deactivate, grant, leave_team, only_approvers, open_request, org_facts,
    policy_needing,
};
use governance::ids::MemberId;
use governance::policy::Approvers;
use governance::policy::approvers::{Eligibility, EligibilityReason, IneligibilityReason, eligibility, eligible};
use governance::samples::{ANA, BO, CY, DATA, DI, EL, MEMBER, OWNER, PLATFORM, SECURITY, SRE, TECH_LEAD, roster};
use governance::{Facts, Permission, Policy, Roster};
use std::collections::BTreeSet;
use uuid::Uuid;

fn eligible_ids(policy: &Policy, requester: Option<MemberId>, roster: &Roster) -> Vec<MemberId> {
    eligible(policy, requester, roster).map(|(member, _)| member.id).collect()
}

fn policy_with_approvers(
    users: &[MemberId],
    teams: &[governance::ids::TeamId],
    roles: &[governance::ids::OrgRoleId],
) -> Policy {
    custom_policy(1, |policy| {
        policy.template.approvers = Some(Approvers {
            users: users.iter().copied().collect(),
            teams: teams.iter().copied().collect(),
            org_roles: roles.iter().copied().collect(),
        });
    })
}

#[test]
fn explicit_approvers_are_members_teams_and_org_roles() {
    assert_eq!(eligible_ids(&policy_with_approvers(&[CY], &[], &[]), None, &roster()), [CY]);
    assert_eq!(eligible_ids(&policy_with_approvers(&[], &[SRE], &[]), None, &roster()), [ANA, BO]);
    assert_eq!(eligible_ids(&policy_with_approvers(&[], &[], &[OWNER]), None, &roster()), [DI]);
    assert_eq!(eligible_ids(&policy_with_approvers(&[EL], &[SECURITY], &[TECH_LEAD]), None, &roster()), [ANA, DI, EL]);
    assert!(eligible_ids(&policy_with_approvers(&[], &[DATA], &[]), None, &roster()).is_empty());
}

#[test]
fn members_required_by_the_quorum_are_eligible_besides_explicit_approvers() {
    let mut policy = policy_with_approvers(&[EL], &[], &[]);
    policy.template.quorum.required_user_ids = BTreeSet::from([CY]);
    assert_eq!(eligible_ids(&policy, None, &roster()), [CY, EL]);
    policy.template.quorum.required_team_ids = BTreeSet::from([SRE]);
    assert_eq!(eligible_ids(&policy, None, &roster()), [ANA, BO, CY, EL]);
    policy.template.quorum.required_org_roles = BTreeSet::from([OWNER]);
    assert_eq!(eligible_ids(&policy, None, &roster()), [ANA, BO, CY, DI, EL]);
}

#[test]
fn without_explicit_approvers_the_review_permission_decides_eligibility() {
    let mut facts = org_facts([]);
    change_member(&mut facts, CY, |member| member.roles.clear());
    assert_eq!(eligible_ids(&policy_needing(1), None, &facts.roster), [ANA, BO, DI, EL]);
}

#[test]
fn members_required_by_the_quorum_need_no_review_permission() {
    let mut facts = org_facts([]);
    change_member(&mut facts, CY, |member| member.roles.clear());
    let policy = custom_policy(1, |policy| policy.template.quorum.required_team_ids = BTreeSet::from([PLATFORM]));
    assert_eq!(eligible_ids(&policy, None, &facts.roster), [ANA, BO, CY, DI, EL]);
}

#[test]
fn explicit_approvers_need_no_permission_to_review() {
    let mut facts = org_facts([]);
    change_member(&mut facts, CY, |member| member.roles.clear());
    assert_eq!(eligible_ids(&policy_with_approvers(&[CY], &[], &[]), None, &facts.roster), [CY]);
}

#[test]
fn empty_approver_list_admits_only_members_required_by_the_quorum() {
    assert!(eligible_ids(&policy_with_approvers(&[], &[], &[]), None, &roster()).is_empty());
    let mut policy = policy_with_approvers(&[], &[], &[]);
    policy.template.quorum.required_user_ids = BTreeSet::from([CY]);
    assert_eq!(eligible_ids(&policy, None, &roster()), [CY]);
}

#[test]
fn requester_is_not_eligible_even_if_the_policy_names_them() {
    let mut named_everywhere = policy_with_approvers(&[ANA], &[SRE], &[TECH_LEAD]);
    let quorum = &mut named_everywhere.template.quorum;
    quorum.required_user_ids = BTreeSet::from([ANA]);
    quorum.required_team_ids = BTreeSet::from([SRE]);
    quorum.required_org_roles = BTreeSet::from([TECH_LEAD]);
    for policy in [policy_needing(1), named_everywhere] {
        assert_eq!(
            eligibility(&policy, ANA, Some(ANA), &roster()),
            Eligibility::NotEligible(IneligibilityReason::Requester)
        );
        assert!(!eligible_ids(&policy, Some(ANA), &roster()).contains(&ANA));
        assert!(eligible_ids(&policy, Some(EL), &roster()).contains(&ANA), "only for her own requests");
    }
}

#[test]
fn owner_cannot_approve_their_own_request() {
    assert_eq!(
        eligibility(&policy_needing(1), DI, Some(DI), &roster()),
        Eligibility::NotEligible(IneligibilityReason::Requester)
    );
}

#[test]
fn self_approval_needs_the_policy_flag_and_eligibility() {
    let open = custom_policy(1, |policy| policy.template.requester_can_approve = true);
    assert_eq!(eligibility(&open, EL, Some(EL), &roster()), Eligibility::Eligible(EligibilityReason::Open));
    let other = custom_policy(1, |policy| {
        policy.template.requester_can_approve = true;
        policy.template.approvers = only_approvers(&[ANA]);
    });
    assert_eq!(eligibility(&other, EL, Some(EL), &roster()), Eligibility::NotEligible(IneligibilityReason::NotNamed));
}

#[test]
fn inactive_or_unknown_member_is_not_eligible() {
    let mut facts = org_facts([]);
    deactivate(&mut facts, ANA);
    for policy in [policy_needing(1), policy_with_approvers(&[ANA], &[SRE], &[TECH_LEAD])] {
        assert_eq!(
            eligibility(&policy, ANA, None, &facts.roster),
            Eligibility::NotEligible(IneligibilityReason::Inactive)
        );
    }
    let stranger = MemberId(Uuid::from_u128(999));
    assert_eq!(
        eligibility(&policy_with_approvers(&[stranger], &[], &[]), stranger, None, &roster()),
        Eligibility::NotEligible(IneligibilityReason::Inactive)
    );
}

#[test]
fn leaving_the_team_or_losing_the_role_ends_eligibility() {
    let mut facts = org_facts([]);
    leave_team(&mut facts, BO, SRE);
    change_member(&mut facts, ANA, |member| assert!(member.roles.remove(&TECH_LEAD)));
    assert_eq!(eligible_ids(&policy_with_approvers(&[], &[SRE], &[]), None, &facts.roster), [ANA]);
    assert!(eligible_ids(&policy_with_approvers(&[], &[], &[TECH_LEAD]), None, &facts.roster).is_empty());
}

#[test]
fn removing_the_review_permission_from_a_role_ends_default_eligibility() {
    let mut facts = org_facts([]);
    let roles: Vec<_> = facts
        .roster
        .roles()
        .cloned()
        .map(|mut role| {
            if role.id == MEMBER {
                role.permissions.remove(&Permission::RequestsReview);
            }
            role
        })
        .collect();
    facts.roster =
        Roster::new(facts.roster.members().cloned().collect::<Vec<_>>(), facts.roster.teams().cloned(), roles);
    assert_eq!(eligible_ids(&policy_needing(1), None, &facts.roster), [DI]);
    assert_eq!(
        eligibility(&policy_needing(1), ANA, None, &facts.roster),
        Eligibility::NotEligible(IneligibilityReason::MayNotReview)
    );
    grant(&mut facts, &[ANA], &[Permission::RequestsReview]);
    assert_eq!(eligible_ids(&policy_needing(1), None, &facts.roster), [ANA, DI]);
}

#[test]
fn eligibility_states_its_reason() {
    let ground = |policy: &Policy, member| match eligibility(policy, member, None, &roster()) {
        Eligibility::Eligible(ground) => ground.describe(&roster()),
        Eligibility::NotEligible(bar) => panic!("{bar:?}"),
    };
    let policy = policy_with_approvers(&[CY], &[SRE], &[OWNER]);
    assert_eq!(ground(&policy, CY), "named by the policy");
    assert_eq!(ground(&policy, BO), "member of SRE");
    assert_eq!(ground(&policy, DI), "has the role owner");
    assert_eq!(ground(&policy_needing(1), EL), "can review requests");
}

#[test]
fn one_policy_makes_a_member_eligible_and_refusals_give_a_specific_reason() {
    let ana_only = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]));
    let facts: Facts = org_facts([
        ana_only,
        governance::samples::policy(2, "Open", governance::Scope::Organization, crate::rules::fixtures::approvals(1)),
    ]);
    let request = open_request(&facts);
    assert_eq!(request.eligibility(ANA, &facts.roster), Ok(()));
    assert_eq!(request.eligibility(BO, &facts.roster), Ok(()), "through the open policy");
    assert_eq!(request.eligibility(EL, &facts.roster), Err(IneligibilityReason::Requester));
    let mut later = facts;
    deactivate(&mut later, BO);
    assert_eq!(request.eligibility(BO, &later.roster), Err(IneligibilityReason::Inactive));
}

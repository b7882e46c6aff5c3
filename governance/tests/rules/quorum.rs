//! Tests of evaluating a policy's quorum against a set of approvals (docs/reference/rules.md, section 5).

use crate::rules::fixtures::{
    approvals, change_member, custom_policy, deactivate, leave_team, only_approvers, org_facts, policy_needing,
};
use governance::evaluation::{PolicyVerdict, evaluate};
use governance::ids::{MemberId, TeamId};
use governance::policy::Quorum;
use governance::samples::{
    ANA, BO, CY, DATA, DI, EL, OWNER, PLATFORM, SECURITY, SRE, TECH_LEAD, production_gate, roster,
};
use governance::{Facts, Policy, Scope};
use std::collections::BTreeSet;

fn policy_with_quorum(quorum: Quorum) -> Policy {
    governance::samples::policy(1, "Gate", Scope::Organization, quorum)
}

fn verdict(policy: &Policy, approvers: &[MemberId]) -> PolicyVerdict {
    evaluate(policy, approvers.iter().copied(), Some(EL), &roster())
}

fn is_satisfied(policy: &Policy, approvers: &[MemberId]) -> bool {
    verdict(policy, approvers).satisfied
}

fn missing_requirements(policy: &Policy, approvers: &[MemberId]) -> Vec<String> {
    verdict(policy, approvers).missing.iter().map(|missing| missing.describe(&roster())).collect()
}

#[test]
fn the_default_quorum_is_one_approval() {
    let default = policy_with_quorum(Quorum::default());
    assert!(!is_satisfied(&default, &[]));
    assert!(is_satisfied(&default, &[CY]));
}

#[test]
fn approvals_count_distinct_members_and_can_exceed_the_minimum() {
    assert!(!is_satisfied(&policy_needing(2), &[CY]));
    assert!(!is_satisfied(&policy_needing(2), &[CY, CY, CY]), "the same member three times");
    assert!(is_satisfied(&policy_needing(2), &[CY, DI]));
    assert!(is_satisfied(&policy_needing(2), &[CY, DI, BO]));
}

#[test]
fn distinct_teams_use_the_best_assignment_not_a_greedy_one() {
    let two = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(0) });
    // Bo is in SRE and platform, so he counts for the team that the other approver isn't in.
    assert!(is_satisfied(&two, &[BO, ANA]));
    assert!(is_satisfied(&two, &[BO, CY]));
    for other in [SRE, PLATFORM] {
        let mut facts = org_facts([]);
        change_member(&mut facts, CY, |member| member.teams = BTreeSet::from([other]));
        assert!(evaluate(&two, [BO, CY], Some(EL), &facts.roster).satisfied, "whichever comes first");
    }
}

#[test]
fn member_of_two_teams_counts_as_one_distinct_team() {
    let two = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(1) });
    assert!(!is_satisfied(&two, &[BO]));
    assert_eq!(missing_requirements(&two, &[BO]), ["approvals from 1 more team"]);
}

#[test]
fn two_members_of_the_same_team_count_as_one_distinct_team() {
    let two = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(1) });
    let mut facts: Facts = org_facts([]);
    leave_team(&mut facts, BO, PLATFORM);
    assert!(!evaluate(&two, [ANA, BO], None, &facts.roster).satisfied);
}

#[test]
fn three_members_of_two_teams_do_not_count_as_three_teams() {
    let three = policy_with_quorum(Quorum { min_distinct_teams: 3, ..approvals(1) });
    assert!(!is_satisfied(&three, &[ANA, BO, CY]), "SRE and platform only");
    assert!(is_satisfied(&three, &[ANA, BO, DI]));
}

#[test]
fn member_without_a_team_counts_as_an_approval_but_not_as_a_team() {
    let one_team = policy_with_quorum(Quorum { min_distinct_teams: 1, ..approvals(1) });
    let verdict = evaluate(&one_team, [EL], None, &roster());
    assert_eq!(verdict.counted, [EL]);
    assert!(!verdict.satisfied);
}

#[test]
fn distinct_teams_include_teams_that_the_policy_does_not_name() {
    let mut policy = policy_with_quorum(Quorum { min_distinct_teams: 2, ..approvals(2) });
    policy.template.approvers = only_approvers(&[CY, DI]);
    assert!(is_satisfied(&policy, &[CY, DI]), "platform and security, neither of them named");
}

#[test]
fn each_required_member_must_have_approved() {
    let both = policy_with_quorum(Quorum { required_user_ids: BTreeSet::from([ANA, CY]), ..approvals(1) });
    assert!(!is_satisfied(&both, &[ANA, BO, DI]));
    assert_eq!(missing_requirements(&both, &[ANA]), ["1 approval from Cy"]);
    assert!(is_satisfied(&both, &[ANA, CY]));
}

#[test]
fn each_required_team_needs_an_approver_and_one_member_can_cover_two() {
    let both = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SRE, PLATFORM]), ..approvals(1) });
    assert!(!is_satisfied(&both, &[ANA]));
    assert!(is_satisfied(&both, &[ANA, CY]));
    assert!(is_satisfied(&both, &[BO]), "Bo is in both");
    let empty = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([DATA]), ..approvals(1) });
    assert!(!is_satisfied(&empty, &[ANA, BO, CY, DI]), "a team without members is satisfied by nobody");
}

#[test]
fn each_required_org_role_needs_a_holder_among_the_approvers() {
    let both = policy_with_quorum(Quorum { required_org_roles: BTreeSet::from([TECH_LEAD, OWNER]), ..approvals(1) });
    assert!(!is_satisfied(&both, &[ANA, BO]));
    assert_eq!(missing_requirements(&both, &[ANA]), ["1 approval from an owner"]);
    assert!(is_satisfied(&both, &[ANA, DI]));
}

#[test]
fn all_quorum_fields_must_be_satisfied() {
    // The policy needs 2 approvals from 2 teams, including one from SRE and one from a tech lead.
    let gate = production_gate();
    assert!(!is_satisfied(&gate, &[ANA]), "one approval");
    assert!(!is_satisfied(&gate, &[BO, CY]), "no tech-lead");
    assert!(!is_satisfied(&gate, &[CY, DI]), "neither SRE nor a tech-lead");
    assert!(is_satisfied(&gate, &[ANA, CY]));
    assert!(is_satisfied(&gate, &[ANA, BO]), "Bo stands for platform");
    let mut alone: Facts = org_facts([]);
    leave_team(&mut alone, BO, PLATFORM);
    assert!(!evaluate(&gate, [ANA, BO], Some(EL), &alone.roster).satisfied, "both from SRE");
}

#[test]
fn each_field_alone_can_keep_a_policy_unsatisfied() {
    let all = Quorum {
        min_approvals: 3,
        min_distinct_teams: 3,
        required_user_ids: BTreeSet::from([CY]),
        required_team_ids: BTreeSet::from([SECURITY]),
        required_org_roles: BTreeSet::from([TECH_LEAD]),
    };
    let by = [ANA, CY, DI];
    assert!(is_satisfied(&policy_with_quorum(all.clone()), &by));
    let stricter = [
        Quorum { min_approvals: 4, ..all.clone() },
        Quorum { min_distinct_teams: 4, ..all.clone() },
        Quorum { required_user_ids: BTreeSet::from([CY, BO]), ..all.clone() },
        Quorum { required_team_ids: BTreeSet::from([SECURITY, DATA]), ..all.clone() },
        Quorum {
            required_org_roles: BTreeSet::from([TECH_LEAD, governance::ids::OrgRoleId(uuid::Uuid::nil())]),
            ..all
        },
    ];
    for quorum in stricter {
        let policy = policy_with_quorum(quorum);
        assert_eq!(verdict(&policy, &by).missing.len(), 1, "{:?}", policy.template.quorum);
    }
}

#[test]
fn approvals_of_ineligible_members_do_not_count() {
    let gate = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA]));
    assert!(verdict(&gate, &[BO, CY, DI]).counted.is_empty());
    assert!(!is_satisfied(&gate, &[BO, CY, DI]));
}

#[test]
fn requesters_own_approval_does_not_count_even_if_the_quorum_requires_it() {
    let gate = policy_with_quorum(Quorum { required_user_ids: BTreeSet::from([EL]), ..approvals(1) });
    assert!(verdict(&gate, &[EL]).counted.is_empty());
    assert_eq!(missing_requirements(&gate, &[EL, ANA]), ["1 approval from El"]);
}

#[test]
fn approval_stops_counting_after_deactivation_or_losing_a_team_or_role() {
    let gate = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SRE]), ..approvals(2) });
    assert!(is_satisfied(&gate, &[ANA, CY]));
    let mut gone: Facts = org_facts([]);
    deactivate(&mut gone, CY);
    assert_eq!(evaluate(&gate, [ANA, CY], Some(EL), &gone.roster).counted, [ANA]);
    let mut left: Facts = org_facts([]);
    leave_team(&mut left, ANA, SRE);
    assert!(!evaluate(&gate, [ANA, CY], Some(EL), &left.roster).satisfied);
    let mut demoted: Facts = org_facts([]);
    change_member(&mut demoted, CY, |member| member.roles.clear());
    assert_eq!(evaluate(&gate, [ANA, CY], Some(EL), &demoted.roster).counted, [ANA], "may not review any more");
}

#[test]
fn missing_requirements_are_described_and_empty_once_satisfied() {
    let gate = production_gate();
    assert_eq!(
        missing_requirements(&gate, &[]),
        ["2 approvals", "approvals from 2 different teams", "1 approval from SRE", "1 approval from a tech-lead"]
    );
    assert_eq!(
        missing_requirements(&gate, &[CY]),
        ["1 approval", "approvals from 1 more team", "1 approval from SRE", "1 approval from a tech-lead"]
    );
    assert!(missing_requirements(&gate, &[ANA, CY]).is_empty());
}

#[test]
fn summary_of_remaining_approvals_does_not_double_count_members() {
    let roster = roster();
    let needs =
        |policy: &Policy, by: &[MemberId]| verdict(policy, by).describe_missing(policy, &roster).unwrap_or_default();
    let gate = production_gate();
    let by_sre = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SRE]), ..approvals(2) });
    let by_teams = policy_with_quorum(Quorum { required_team_ids: BTreeSet::from([SECURITY, SRE]), ..approvals(1) });
    let mut limited = by_sre.clone();
    limited.template.approvers = only_approvers(&[CY]);
    let table: [(&Policy, &[MemberId], &str); 13] = [
        (&gate, &[], "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead"),
        // Ana is in SRE and is a tech lead, so her approval is enough.
        (&gate, &[CY], "approval from SRE and a tech-lead"),
        (&gate, &[BO], "approval from a tech-lead and another team"),
        (&gate, &[BO, DI], "1 approval from a tech-lead"),
        (&gate, &[ANA], "1 approval from another team"),
        (&gate, &[ANA, CY], ""),
        (&by_sre, &[], "2 approvals, including 1 from SRE"),
        (&by_sre, &[CY], "1 approval from SRE"),
        (&by_sre, &[ANA], "1 approval"),
        (&limited, &[], "2 approvals from SRE or Cy, including 1 from SRE"),
        (&limited, &[ANA], "1 approval from SRE or Cy"),
        // One member could be in both teams.
        (&by_teams, &[], "approval from SRE and security"),
        (&by_teams, &[DI], "1 approval from SRE"),
    ];
    for (policy, by, expected) in table {
        assert_eq!(needs(policy, by), expected, "{by:?}");
    }
}

#[test]
fn verdict_explains_each_requirement_in_a_tree_of_findings() {
    let finding = verdict(&production_gate(), &[BO]).finding;
    assert_eq!((finding.holds, finding.description.as_str()), (false, "Production Deploy Gate isn't satisfied yet"));
    let actual: Vec<_> = finding.because.iter().map(|reason| (reason.holds, reason.description.as_str())).collect();
    assert_eq!(
        actual,
        [
            (false, "1 of 2 approvals: needs 1 approval"),
            (false, "approvals from 1 of 2 different teams: needs approvals from 1 more team"),
            (true, "1 of 1 approval from SRE: Bo"),
            (false, "0 of 1 approval from a tech-lead"),
        ]
    );
}

#[test]
fn findings_report_approvals_beyond_the_minimum() {
    let messages = |policy: &Policy| -> Vec<String> {
        verdict(policy, &[ANA, BO]).finding.because.into_iter().map(|reason| reason.description).collect()
    };
    assert_eq!(messages(&policy_needing(1)), ["2 approvals, 1 needed"]);
    assert_eq!(messages(&policy_needing(2)), ["2 of 2 approvals"]);
    let teams = policy_with_quorum(Quorum { min_distinct_teams: 1, ..approvals(1) });
    assert_eq!(messages(&teams)[1], "approvals from 2 different teams, 1 needed");
}

#[test]
fn quorum_renders_as_one_sentence() {
    let roster = roster();
    assert_eq!(
        production_gate().template.quorum.sentence(&roster),
        "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead"
    );
    assert_eq!(approvals(1).sentence(&roster), "1 approval");
    let teams: BTreeSet<TeamId> = BTreeSet::from([SRE]);
    assert_eq!(Quorum { required_team_ids: teams, ..approvals(0) }.sentence(&roster), "1 approval from SRE");
    assert_eq!(
        Quorum { min_distinct_teams: 2, ..approvals(0) }.sentence(&roster),
        "2 approvals from 2 different teams"
    );
    assert_eq!(approvals(0).sentence(&roster), "no approval");
}

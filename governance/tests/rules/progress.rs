//! Tests of the progress of a request across its policies.

use crate::rules::fixtures::{approvals, approved_by, org_facts, policy_needing};
use governance::ids::{MemberId, TeamId};
use governance::policy::Quorum;
use governance::samples::{ANA, BO, CY, DATA, DI, PLATFORM, SECURITY, SRE, facts, policy};
use governance::wire::requests::RequestProgress;
use governance::{Facts, Policy, Scope};

fn needing_team(number: u128, team: TeamId) -> Policy {
    policy(number, "Team", Scope::Organization, Quorum { required_team_ids: [team].into(), ..approvals(1) })
}

/// Returns "1 of 2: SRE ✓, security".
fn progress(facts: &Facts, approvers: &[MemberId]) -> String {
    let found = RequestProgress::new(&approved_by(facts, approvers), None, &facts.roster).unwrap();
    let slots = found.slots.iter().map(|slot| format!("{}{}", slot.name, if slot.met { " ✓" } else { "" }));
    format!("{} of {}: {}", found.received, found.required, Vec::from_iter(slots).join(", "))
}

fn cannot_help(facts: &Facts, approvers: &[MemberId], member: MemberId) -> bool {
    RequestProgress::new(&approved_by(facts, approvers), Some(member), &facts.roster).unwrap().you_cannot_help
}

#[test]
fn teams_without_a_common_member_take_two_people() {
    let facts = org_facts([needing_team(1, SRE), needing_team(2, SECURITY)]);
    assert_eq!(progress(&facts, &[]), "0 of 2: SRE, security");
    assert_eq!(progress(&facts, &[ANA]), "1 of 2: SRE ✓, security");
    assert!(cannot_help(&facts, &[ANA], BO) && !cannot_help(&facts, &[ANA], DI));
}

#[test]
fn teams_with_a_common_member_take_one_person() {
    let facts = org_facts([needing_team(1, SRE), needing_team(2, PLATFORM)]);
    assert_eq!(progress(&facts, &[]), "0 of 1: SRE, platform");
    assert_eq!(progress(&facts, &[ANA]), "1 of 2: SRE ✓, platform");
}

#[test]
fn approval_that_saves_no_one_the_work_is_not_counted() {
    let facts = org_facts([policy_needing(1), needing_team(2, SRE)]);
    assert!(cannot_help(&facts, &[], CY) && !cannot_help(&facts, &[], ANA));
    assert_eq!(progress(&facts, &[]), "0 of 1: SRE");
    assert_eq!(progress(&facts, &[CY]), "0 of 1: SRE");
}

#[test]
fn total_stays_when_approvals_come_from_the_wrong_people() {
    assert_eq!(progress(&facts(), &[]), "0 of 2: SRE, tech-lead");
    assert_eq!(progress(&facts(), &[BO, DI]), "1 of 2: SRE ✓, tech-lead");
}

#[test]
fn request_that_no_one_can_complete_still_misses_an_approval() {
    let facts = org_facts([needing_team(1, DATA)]);
    assert_eq!(progress(&facts, &[ANA]), "1 of 2: data");
}

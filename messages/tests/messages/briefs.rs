//! Tests of the request summaries used in messages.

use governance::evaluation::GroupedNeed;
use governance::ids::TeamId;
use governance::policy::{Approvers, Quorum};
use governance::samples::{SECURITY, SRE, facts_with, noon, policy, request_input};
use governance::{Place, Policy, Request, Scope};
use messages::brief::RequestBrief;

/// Returns an organization-wide policy that only members of `team` can approve.
fn team_only_policy(number: u128, name: &str, team: TeamId) -> (Policy, Place) {
    let mut policy = policy(number, name, Scope::Organization, Quorum { min_approvals: 1, ..Quorum::default() });
    policy.template.approvers = Some(Approvers { teams: [team].into(), ..Approvers::default() });
    (policy, Place::Organization)
}

#[test]
fn missing_approvals_from_different_teams_are_listed_per_policy() {
    let facts = facts_with([team_only_policy(1, "SRE only", SRE), team_only_policy(2, "Security only", SECURITY)]);
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let mut lines = GroupedNeed::format_lines(&RequestBrief::new(&request, None, None, &facts, "", noon()).missing);
    lines.sort_by_key(|line| line.contains("security"));
    assert_eq!(lines, ["1 approval from SRE (SRE only)", "1 approval from security (Security only)"]);
}

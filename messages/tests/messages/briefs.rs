//! Tests of the request summaries used in messages.

use governance::evaluation::GroupedNeed;
use governance::ids::TeamId;
use governance::policy::{Approvers, Quorum};
use governance::samples::{SECURITY, SRE, facts_with, noon, policy, request_input};
use governance::{Payload, Place, Policy, Request, Scope};
use messages::brief::{PayloadBrief, RequestBrief};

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

#[test]
fn payload_changes_are_summarized_without_secrets() {
    let facts = facts_with([]);
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let text = |image: &str, password: &str| format!("image: api:{image}\npassword: {password}\n");
    let payload = Payload::Text {
        media_type: "application/yaml".into(),
        text: text("1.5.1", "hunter3"),
        before: Some(text("1.5.0", "hunter2")),
    };
    let summary = RequestBrief::new(&request, Some(&payload), None, &facts, "", noon()).payload;
    let changes = ["image 1.5.0 → 1.5.1", "password changed"].map(str::to_owned);
    assert_eq!(summary, Some(PayloadBrief::Difference(changes.to_vec())));
}

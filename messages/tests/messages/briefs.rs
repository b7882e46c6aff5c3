//! Tests of the request summaries used in messages.

use governance::evaluation::Need;
use governance::ids::TeamId;
use governance::policy::{Approvers, Quorum};
use governance::samples::{SECURITY, SRE, facts_with, noon, policy, request_input};
use governance::{Payload, Place, Policy, Request, Scope};
use messages::brief::{Brief, PayloadBrief};

/// Returns an organization-wide policy that only members of `team` can approve.
fn only_by(number: u128, name: &str, team: TeamId) -> (Policy, Place) {
    let mut policy = policy(number, name, Scope::Organization, Quorum { min_approvals: 1, ..Quorum::default() });
    policy.template.approvers = Some(Approvers { teams: [team].into(), ..Approvers::default() });
    (policy, Place::Organization)
}

#[test]
fn what_two_policies_need_from_different_people_is_told_apart() {
    let facts = facts_with([only_by(1, "SRE only", SRE), only_by(2, "Security only", SECURITY)]);
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let mut told = Need::in_words(&Brief::of(&request, None, None, &facts, "", noon()).missing);
    told.sort_by_key(|line| line.contains("security"));
    assert_eq!(told, ["1 approval from SRE (SRE only)", "1 approval from security (Security only)"]);
}

#[test]
fn what_is_different_from_the_current_version_is_told_without_secrets() {
    let facts = facts_with([]);
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let text = |image: &str, password: &str| format!("image: api:{image}\npassword: {password}\n");
    let payload = Payload::Text {
        media_type: "application/yaml".into(),
        text: text("1.5.1", "hunter3"),
        before: Some(text("1.5.0", "hunter2")),
    };
    let told = Brief::of(&request, Some(&payload), None, &facts, "", noon()).payload;
    let changes = ["image 1.5.0 → 1.5.1", "password changed"].map(str::to_owned);
    assert_eq!(told, Some(PayloadBrief::Difference(changes.to_vec())));
}

//! Tests of which policies and requests a membership change makes impossible to approve.

use crate::rules::fixtures::{
    approvals, approved_by, change_member, deactivate, leave_team, open_request, org_facts, policy_needing,
};
use governance::authoring::impact::{Impact, impact, reopened_requests};
use governance::policy::Quorum;
use governance::samples::{ANA, BO, CY, DATA, DI, EL, SECURITY, SRE, TECH_LEAD, policy, production_gate};
use governance::{Facts, Mode, Policy, Request, Scope};
use std::collections::BTreeSet;

fn impact_between(before: &Facts, after: &Facts, requests: &[Request]) -> Impact {
    impact(&before.roster, &after.roster, &before.policies, requests)
}

fn changed_facts(before: &Facts, change: impl FnOnce(&mut Facts)) -> Facts {
    let mut after = before.clone();
    change(&mut after);
    after
}

fn impact_reasons(impact: &Impact) -> (Vec<&str>, Vec<&str>) {
    let policies = impact.policies.iter().flat_map(|policy| &policy.reasons);
    let requests = impact.requests.iter().flat_map(|request| &request.reasons);
    (policies.map(String::as_str).collect(), requests.map(String::as_str).collect())
}

#[test]
fn removing_a_required_role_from_its_last_holder_is_reported() {
    let before = org_facts([production_gate()]);
    let after = changed_facts(&before, |facts| change_member(facts, ANA, |ana| assert!(ana.roles.remove(&TECH_LEAD))));
    let found = impact_between(&before, &after, &[open_request(&before)]);
    assert_eq!(
        impact_reasons(&found),
        (
            vec!["needs 1 more person with the role tech-lead"],
            vec!["Production Deploy Gate needs 1 more person with the role tech-lead"]
        )
    );
    assert_eq!(found.policies[0].name, "Production Deploy Gate");
    assert_eq!(found.requests[0].subject, "#42 release.deploy to api / production");
}

#[test]
fn change_that_leaves_enough_approvers_has_no_impact() {
    let before = org_facts([policy_needing(2)]);
    let after = changed_facts(&before, |facts| deactivate(facts, CY));
    assert!(impact_between(&before, &after, &[open_request(&before)]).is_empty());
}

#[test]
fn already_infeasible_policy_is_not_attributed_to_the_change() {
    let before = org_facts([policy(
        1,
        "Gate",
        Scope::Organization,
        Quorum { required_team_ids: BTreeSet::from([DATA]), ..approvals(1) },
    )]);
    let after = changed_facts(&before, |facts| deactivate(facts, BO));
    assert!(impact_between(&before, &after, &[open_request(&before)]).is_empty());
}

#[test]
fn impact_names_requesters_whose_requests_could_not_be_approved() {
    let gate =
        policy(1, "Gate", Scope::Organization, Quorum { required_team_ids: BTreeSet::from([SRE]), ..approvals(1) });
    let before = org_facts([gate]);
    let after = changed_facts(&before, |facts| leave_team(facts, BO, SRE));
    assert_eq!(
        impact_reasons(&impact_between(&before, &after, &[open_request(&before)])),
        (vec!["Requests from Ana can't be approved: needs 1 more member of SRE"], vec![])
    );
}

#[test]
fn deactivated_members_approval_no_longer_counts() {
    let before = org_facts([policy_needing(4)]);
    let request = approved_by(&before, &[ANA]);
    let after = changed_facts(&before, |facts| deactivate(facts, ANA));
    assert_eq!(
        impact_reasons(&impact_between(&before, &after, &[request])).1,
        ["Gate needs 4 approvers, but only 3 can approve"]
    );
}

#[test]
fn unenforced_policies_and_decided_requests_are_ignored() {
    let gate = policy(
        1,
        "Gate",
        Scope::Organization,
        Quorum { required_team_ids: BTreeSet::from([SECURITY]), ..approvals(1) },
    );
    let mut before = org_facts([gate]);
    let decided = approved_by(&before, &[DI]);
    before.policies.bindings[0].mode = Mode::Observe;
    let after = changed_facts(&before, |facts| deactivate(facts, DI));
    assert!(impact_between(&before, &after, &[decided]).is_empty());
}

#[test]
fn request_is_evaluated_against_the_policy_versions_it_was_opened_under() {
    let before = org_facts([policy_needing(4)]);
    let request = open_request(&before);
    let mut newer = before.clone();
    let Policy { version, template, .. } = &mut newer.policies.policies[0];
    (*version, template.quorum) = (2, approvals(1));
    let after = changed_facts(&newer, |facts| deactivate(facts, CY));
    let found = impact_between(&newer, &after, &[request]);
    assert!(found.policies.is_empty());
    assert_eq!(found.requests.len(), 1);
}

#[test]
fn requests_under_the_same_version_are_evaluated_per_requester() {
    let before = org_facts([production_gate()]);
    let number = |number: u64, requester| {
        let mut request = open_request(&before);
        (request.number, request.requester) = (number, requester);
        request
    };
    let requests = [number(1, EL), number(2, ANA), number(3, DI), number(4, EL)];
    let after = changed_facts(&before, |facts| deactivate(facts, ANA));
    let found = impact_between(&before, &after, &requests);
    // Ana's own request was already infeasible, because she's the only tech lead.
    assert_eq!(found.requests.iter().map(|request| request.number).collect::<Vec<_>>(), [1, 3, 4]);
}

#[test]
fn impact_digest_covers_all_affected_policies_and_requests() {
    let before = org_facts([production_gate()]);
    let after = changed_facts(&before, |facts| deactivate(facts, ANA));
    let request = open_request(&before);
    let digest = |requests: &[Request]| impact_between(&before, &after, requests).digest();
    assert_eq!(digest(std::slice::from_ref(&request)), digest(std::slice::from_ref(&request)));
    assert_ne!(digest(&[]), digest(&[request]));
    let mut other = impact_between(&before, &after, &[]);
    let original = other.digest();
    other.policies[0].reasons = vec!["needs 1 more member of SRE".to_owned()];
    assert_ne!(original, other.digest());
    assert_ne!(original, Impact::default().digest());
}

#[test]
fn an_approved_request_is_reopened_only_if_it_loses_an_approval_that_it_needs() {
    let before = org_facts([policy_needing(2)]);
    let requests = [approved_by(&before, &[ANA]), approved_by(&before, &[ANA, BO])];
    let without = |member| changed_facts(&before, |facts| deactivate(facts, member)).roster;
    let found = reopened_requests(&before.roster, &without(ANA), &requests);
    assert_eq!(found.len(), 1, "the first one is still pending");
    assert_eq!(found[0].subject, "#42 release.deploy to api / production");
    assert_eq!(found[0].needs, ["Gate would need 1 approval"]);
    assert!(reopened_requests(&before.roster, &without(CY), &requests).is_empty());
    assert!(reopened_requests(&without(ANA), &without(ANA), &requests).is_empty(), "it was lost before");
}

#[test]
fn reopened_request_reports_if_it_cannot_be_approved_again() {
    let before = org_facts([policy_needing(4)]);
    let after = changed_facts(&before, |facts| deactivate(facts, ANA));
    let found = reopened_requests(&before.roster, &after.roster, &[approved_by(&before, &[ANA, BO, CY, DI])]);
    assert_eq!(found[0].needs, ["Gate would need 1 approval, but not enough people could approve"]);
}

//! Timed access, roles, and the title of a request from a cluster's gate.

use super::fixtures::{approve, custom_policy, only_approvers, open_request, org_facts, policy_needing};
use chrono::TimeDelta;
use governance::Action;
use governance::event::Actor;
use governance::ids::{ClaimId, OrganizationId};
use governance::request::{Access, Admission, CredentialDemand, RequestInput};
use governance::samples::{self, ANA, BO, CY, DI, EL, TO_PRODUCTION, noon};
use uuid::Uuid;

#[test]
fn role_can_have_the_actions_of_a_cluster_but_no_release() {
    let audiences = ["sts.amazonaws.com".to_owned()];
    assert!(Access::with_audiences([Action::CommandExecute], 30, &audiences).unwrap().is_role());

    let errors = Access::with_audiences([Action::ReleaseDeploy], 30, &audiences).unwrap_err();
    assert_eq!(errors.0[0].field, "access.actions");
}

#[test]
fn role_can_have_one_custom_action_but_not_two() {
    let audiences = ["vault".to_owned()];
    let [read, write] = ["database.read", "database.write"].map(|key| key.parse::<Action>().unwrap());
    assert!(Access::with_audiences([read], 30, &audiences).is_ok());

    let errors = Access::with_audiences([read, write], 30, &audiences).unwrap_err();
    assert_eq!(errors.0[0].field, "access.actions");
}

#[test]
fn role_needs_no_gate_and_other_access_does() {
    let role = Access::with_audiences([Action::CommandExecute], 30, &["vault".to_owned()]).unwrap();
    assert_eq!(role.place(TO_PRODUCTION, &samples::resources()), Ok(TO_PRODUCTION));

    let access = Access::new([Action::CommandExecute], 30).unwrap();
    assert!(access.place(TO_PRODUCTION, &samples::resources()).is_err());
}

#[test]
fn role_gives_tokens_only_for_its_approved_audiences() {
    let facts = org_facts([policy_needing(1)]);
    let input = RequestInput { action: Action::CommandExecute, ..samples::request_input() };
    let role = Access::with_audiences([Action::CommandExecute], 30, &["vault".to_owned()]).unwrap();
    let pending = role.open(input, &facts, noon()).unwrap().request;
    let approved = approve(pending, &facts, ANA).unwrap().request;

    for (audience, is_issued) in [("vault", true), ("sts.amazonaws.com", false)] {
        let mut demand = CredentialDemand::new(OrganizationId(Uuid::nil()), approved.opener(), vec![audience.into()]);
        demand.signing = Some(("key".into(), TimeDelta::minutes(5)));
        let decision =
            approved.clone().claim_role(&facts, &role, &demand, ClaimId(Uuid::nil()), approved.digest, noon());
        assert_eq!(decision.unwrap().outcome.credentials().is_some(), is_issued, "{audience}");
    }
}

#[test]
fn access_cannot_be_ended_before_it_runs() {
    let facts = org_facts([policy_needing(1)]);
    let input = RequestInput { action: Action::CommandExecute, ..samples::request_input() };
    let access = Access::new([Action::CommandExecute], 30).unwrap();
    let pending = access.open(input, &facts, noon()).unwrap().request;
    assert!(pending.is_access());
    assert!(!pending.can_end_access(EL, &facts));
}

#[test]
fn running_access_can_be_ended_by_its_requester_an_approver_or_a_manager() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.approvers = only_approvers(&[ANA, BO]))]);
    let input = RequestInput { action: Action::CommandExecute, ..samples::request_input() };
    let access = Access::new([Action::CommandExecute], 30).unwrap();
    let pending = access.open(input, &facts, noon()).unwrap().request;
    let approved = approve(pending, &facts, ANA).unwrap().request;
    let digest = approved.digest;
    let running = approved.claim(&facts, Actor::System, ClaimId(Uuid::nil()), digest, noon()).unwrap().outcome.request;

    for (member, can_end) in [(EL, true), (ANA, true), (BO, true), (DI, true), (CY, false)] {
        assert_eq!(running.can_end_access(member, &facts), can_end, "{member}");
    }
}

#[test]
fn rollback_from_a_gate_names_its_application() {
    let facts = org_facts([]);
    let mut summary = Access::new([Action::ClusterRollback], 30).unwrap().summary(&facts.resources);
    summary.headline = "Roll back Application argocd/shop".into();
    let mut request = open_request(&facts);
    request.action = Action::ClusterRollback;
    request.admission = Some(Admission { other_actions: Vec::new() });
    assert_eq!(request.verb(Some(&summary)), "Roll back shop on");
}

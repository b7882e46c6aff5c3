//! Tests of requests from pipelines (docs/reference/rules.md, sections 4, 5 and 6, and docs/guides/service-accounts.md).

use crate::rules::fixtures::{
    approve, bind, custom_policy, only_approvers, open_request, org_facts, policy_needing, state, violation_codes,
    violations,
};
use governance::event::{Actor, TriggerRef};
use governance::ids::{MemberId, TokenId};
use governance::policy::UnknownTrigger;
use governance::policy::approvers::{Eligibility, IneligibilityReason, eligibility, eligible};
use governance::request::RequestInput;
use governance::samples::{ANA, BO, CY, DI, EL, noon, request_input};
use governance::{
    CodeHost, Facts, Member, Mode, Permission, Place, Policy, Refusal, Request, Requesters, Roster, ServiceAccount,
    StateName,
};
use uuid::Uuid;

/// The service account "Deployments".
pub const DEPLOYMENTS: MemberId = MemberId(Uuid::from_u128(9));
const TOKEN: Option<TokenId> = Some(TokenId(Uuid::from_u128(71)));

/// Returns facts with the service account, and with Bo's and Cy's GitHub and GitLab usernames.
fn facts(policies: impl IntoIterator<Item = Policy>) -> Facts {
    let mut facts = org_facts(policies);
    facts.roster = with_service_account(facts.roster, true);
    facts
}

pub fn with_service_account(roster: Roster, active: bool) -> Roster {
    let permissions = [Permission::RequestsOpen].into();
    let account = ServiceAccount { id: DEPLOYMENTS, name: "Deployments".into(), active, permissions };
    let names = [(CodeHost::GitHub, "Octocat", CY), (CodeHost::GitHub, "sam", BO), (CodeHost::GitLab, "sam", CY)];
    roster.with_pipelines([account], names.map(|(host, name, member)| (host, name.to_owned(), member)))
}

/// Returns the request of a job that uses `owner`'s API token. `started_by` is `None` if the starter is unknown.
pub fn job_input(owner: MemberId, started_by: Option<MemberId>) -> RequestInput {
    let triggered_by = started_by.map(|id| TriggerRef { id: Some(id), name: "Cy".into(), verified: false });
    RequestInput {
        requester: started_by.unwrap_or(owner),
        token: TOKEN,
        opened_by: started_by.map(|_| owner),
        triggered_by,
        ..request_input()
    }
}

#[test]
fn job_starter_is_the_requester_and_cannot_approve() {
    let facts = facts([policy_needing(1)]);
    let outcome = Request::open(job_input(DEPLOYMENTS, Some(CY)), &facts, noon()).unwrap();
    assert_eq!(outcome.events()[0].actor, Actor::Member { id: DEPLOYMENTS, token: TOKEN });
    assert_eq!(outcome.events()[0].detail.sentence(), "requested approval for a job that Cy started");
    let request = outcome.request;
    assert_eq!((request.requester, request.eligibility(CY, &facts.roster)), (CY, Err(IneligibilityReason::Requester)));
    assert_eq!(approve(request.clone(), &facts, CY), Err(Refusal::NotEligible));
    assert_eq!(state(&approve(request, &facts, BO).unwrap().request), StateName::Approved);
}

#[test]
fn owner_of_the_jobs_token_cannot_approve() {
    let facts = facts([policy_needing(1)]);
    let request = Request::open(job_input(EL, Some(CY)), &facts, noon()).unwrap().request;
    for barred in [CY, EL] {
        assert_eq!(approve(request.clone(), &facts, barred), Err(Refusal::NotEligible));
        assert!(
            !request.needs_member(barred, &facts.roster)
                && !request.remaining_approvers(&facts.roster).contains(&barred)
        );
    }
    assert!(request.needs_member(BO, &facts.roster) && request.remaining_approvers(&facts.roster).contains(&BO));
    // A token owner who also started the job counts as one requester.
    let own = Request::open(job_input(EL, Some(EL)), &facts, noon()).unwrap().request;
    assert_eq!(own.requesters().iter().collect::<Vec<_>>(), [EL]);
}

#[test]
fn policy_is_infeasible_if_only_starter_and_token_owner_could_approve() {
    let policy = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[CY, EL]));
    let eligible_ids = |requesters: Requesters| {
        let roster = governance::samples::roster();
        eligible(&policy, requesters, &roster).map(|(member, _): (&Member, _)| member.id).collect::<Vec<_>>()
    };
    assert_eq!(eligible_ids(CY.into()), [EL]);
    assert!(eligible_ids(Requesters::from(CY).and(Some(EL))).is_empty());
    let facts = facts([policy.clone()]);
    let request = Request::open(job_input(EL, Some(CY)), &facts, noon()).unwrap().request;
    assert!(request.smallest_approver_set(&facts.roster).is_none());
}

#[test]
fn starter_and_token_owner_can_approve_if_self_approval_is_allowed() {
    let facts = facts([custom_policy(2, |policy| policy.template.requester_can_approve = true)]);
    let request = Request::open(job_input(EL, Some(CY)), &facts, noon()).unwrap().request;
    let request = approve(request, &facts, CY).unwrap().request;
    assert_eq!(state(&approve(request, &facts, EL).unwrap().request), StateName::Approved);
}

#[test]
fn unknown_starter_is_blocked_by_default_only_for_service_accounts() {
    use UnknownTrigger::{Allow, Block};
    let table = [
        (DEPLOYMENTS, None, false),
        (DEPLOYMENTS, Some(Block), false),
        (DEPLOYMENTS, Some(Allow), true),
        (EL, None, true),
        (EL, Some(Block), false),
        (EL, Some(Allow), true),
    ];
    for (owner, unknown_trigger, passes) in table {
        let facts = facts([custom_policy(1, |policy| policy.template.conditions.unknown_trigger = unknown_trigger)]);
        let outcome = Request::open(job_input(owner, None), &facts, noon());
        match outcome {
            Ok(outcome) => assert!(passes && outcome.request.requester == owner, "{owner} {unknown_trigger:?}"),
            Err(refusal) => {
                assert!(!passes, "{owner} {unknown_trigger:?}");
                assert_eq!(violation_codes(&violations(refusal)), ["unknown-trigger"]);
            }
        }
        // The setting doesn't affect requests made in person, or jobs with a known starter.
        assert!(Request::open(request_input(), &facts, noon()).is_ok());
        assert!(Request::open(job_input(owner, Some(CY)), &facts, noon()).is_ok());
    }
    // Without a policy there is nothing to approve.
    assert!(Request::open(job_input(DEPLOYMENTS, None), &facts([]), noon()).is_ok());
}

#[test]
fn a_policy_can_demand_an_id_token_that_proves_who_started_the_job() {
    let demands = |policy: &mut Policy| {
        policy.template.conditions.unknown_trigger = Some(UnknownTrigger::BlockUnproved);
    };
    let mut facts = facts([custom_policy(1, demands)]);
    let proved = |id: Option<MemberId>| {
        let reported = TriggerRef { id, name: "github:octocat".into(), verified: true };
        RequestInput { triggered_by: Some(reported), ..job_input(DEPLOYMENTS, id) }
    };
    let request = Request::open(proved(Some(CY)), &facts, noon()).unwrap().request;
    assert_eq!(request.requester, CY);
    assert!(Request::open(request_input(), &facts, noon()).is_ok(), "people are asked nothing");
    let refused = |input| violations(Request::open(input, &facts, noon()).unwrap_err());
    for input in [
        job_input(DEPLOYMENTS, Some(CY)),
        job_input(DEPLOYMENTS, None),
        job_input(EL, Some(CY)),
        job_input(EL, Some(EL)),
        job_input(EL, None),
    ] {
        let found = refused(input);
        assert_eq!(violation_codes(&found), ["unknown-trigger"]);
        assert!(found[0].message.contains("requires an ID token"), "{}", found[0].message);
    }
    assert!(refused(proved(None))[0].message.contains("`github:octocat`"), "proved, but no member's name");

    facts.policies.policies[0].template.conditions.unknown_trigger = None;
    let reported = Request::open(job_input(EL, Some(CY)), &facts, noon()).unwrap().request;
    facts.policies.policies[0].version = 2;
    demands(&mut facts.policies.policies[0]);
    let refused = reported.reevaluate(&facts, Actor::Member { id: DI, token: None }, noon()).unwrap_err();
    assert_eq!(violation_codes(&violations(refused)), ["unknown-trigger"]);
}

#[test]
fn test_mode_predicts_the_refusal_of_an_unknown_starter_only_for_jobs() {
    let mut facts = facts([]);
    let policy = custom_policy(1, |policy| policy.template.conditions.unknown_trigger = Some(UnknownTrigger::Block));
    bind(&mut facts, 1, &policy, Place::Organization, Mode::Observe);

    for (input, expected) in [
        (job_input(EL, None), &["unknown-trigger"][..]),
        (job_input(DEPLOYMENTS, None), &["unknown-trigger"]),
        (job_input(EL, Some(CY)), &[]),
        (request_input(), &[]),
    ] {
        let starter = input.triggered_by.clone();
        let request = Request::open(input, &facts, noon()).unwrap().request;
        assert_eq!(violation_codes(&request.refusals_if_enforced(starter.as_ref(), &facts.roster)), expected);
    }
}

#[test]
fn violation_includes_the_unknown_starter_name() {
    let facts = facts([policy_needing(1)]);
    let trigger = TriggerRef { id: None, name: "github:stranger".into(), verified: false };
    let input = RequestInput { triggered_by: Some(trigger), ..job_input(DEPLOYMENTS, None) };
    let found = violations(Request::open(input, &facts, noon()).unwrap_err());
    assert!(found[0].message.contains("`github:stranger`"), "{}", found[0].message);
}

#[test]
fn reevaluation_is_refused_if_the_new_version_blocks_unknown_starters() {
    let mut facts = facts([policy_needing(1)]);
    let request = Request::open(job_input(EL, None), &facts, noon()).unwrap().request;
    facts.policies.policies[0].version = 2;
    facts.policies.policies[0].template.conditions.unknown_trigger = Some(UnknownTrigger::Block);
    let by = Actor::Member { id: DI, token: None };
    let refused = request.reevaluate(&facts, by, noon()).unwrap_err();
    assert_eq!(violation_codes(&violations(refused)), ["unknown-trigger"]);
    assert!(open_request(&facts).eligibility(ANA, &facts.roster).is_ok(), "people are asked nothing");
}

#[test]
fn service_account_cannot_approve_even_if_a_policy_names_it() {
    let facts = facts([policy_needing(1)]);
    let named = custom_policy(1, |policy| policy.template.approvers = only_approvers(&[DEPLOYMENTS, ANA]));
    for policy in [policy_needing(1), named] {
        assert_eq!(
            eligibility(&policy, DEPLOYMENTS, None, &facts.roster),
            Eligibility::NotEligible(IneligibilityReason::Inactive)
        );
        assert!(eligible(&policy, None, &facts.roster).all(|(member, _)| member.id != DEPLOYMENTS));
    }
    assert!(facts.roster.members().all(|member| member.id != DEPLOYMENTS));
    assert_eq!(approve(open_request(&facts), &facts, DEPLOYMENTS), Err(Refusal::NotEligible));
}

#[test]
fn service_account_can_act_only_on_requests_it_opened() {
    let mut facts = facts([]);
    let own = Request::open(job_input(DEPLOYMENTS, Some(CY)), &facts, noon()).unwrap().request;
    assert!(own.check_can_manage(DEPLOYMENTS, &facts).is_ok() && own.check_can_manage(CY, &facts).is_ok());
    assert!(
        own.check_can_manage(BO, &facts).is_err()
            && open_request(&facts).check_can_manage(DEPLOYMENTS, &facts).is_err()
    );
    facts.roster = with_service_account(facts.roster, false);
    assert!(own.check_can_manage(DEPLOYMENTS, &facts).is_err(), "it's inactive");
}

#[test]
fn job_starter_is_resolved_by_email_id_or_code_host_username() {
    let roster = facts([]).roster;
    let id = CY.to_string();
    let table = [
        ("cy@example.com", Some(CY)),
        (" CY@example.com ", Some(CY)),
        (id.as_str(), Some(CY)),
        ("github:octocat", Some(CY)),
        ("octocat", Some(CY)),
        ("gitlab:octocat", None),
        ("github:sam", Some(BO)),
        ("gitlab:sam", Some(CY)),
        // Two people have this username, on different code hosts.
        ("sam", None),
        ("stranger@example.com,gitlab:sam", Some(CY)),
        ("Deployments", None),
        ("", None),
    ];
    for (text, expected) in table {
        assert_eq!(roster.find_job_starter(text).map(|member| member.id), expected, "{text}");
    }
    assert!(
        roster.find_by_identity("gitlab:sam").is_some()
            && roster.find_by_identity("stranger@example.com,gitlab:sam").is_none()
    );
}

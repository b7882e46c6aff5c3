//! Tests of requests from pipelines (docs/rules.md, sections 4, 5 and 6, and docs/service-accounts.md).

use crate::cast::{approve, codes, everywhere, needs, needs_with, only, opened, state, violations};
use governance::event::{Actor, TriggerRef};
use governance::ids::{MemberId, TokenId};
use governance::policy::UnknownTrigger;
use governance::policy::approvers::{Bar, Eligibility, eligibility, eligible};
use governance::request::RequestInput;
use governance::samples::{ANA, BO, CY, DI, EL, noon, request_input};
use governance::{
    CodeHost, Facts, Member, Permission, Policy, Refusal, Request, Requesters, Roster, ServiceAccount, StateName,
};
use uuid::Uuid;

/// The service account "Deployments".
pub const DEPLOYMENTS: MemberId = MemberId(Uuid::from_u128(9));
const TOKEN: Option<TokenId> = Some(TokenId(Uuid::from_u128(71)));

/// Returns facts with the service account, and with Bo's and Cy's GitHub and GitLab usernames.
fn facts(policies: impl IntoIterator<Item = Policy>) -> Facts {
    let mut facts = everywhere(policies);
    facts.roster = with_account(facts.roster, true);
    facts
}

pub fn with_account(roster: Roster, active: bool) -> Roster {
    let permissions = [Permission::RequestsOpen].into();
    let account = ServiceAccount { id: DEPLOYMENTS, name: "Deployments".into(), active, permissions };
    let names = [(CodeHost::GitHub, "Octocat", CY), (CodeHost::GitHub, "sam", BO), (CodeHost::GitLab, "sam", CY)];
    roster.with_pipelines([account], names.map(|(host, name, member)| (host, name.to_owned(), member)))
}

/// Returns the request of a job that uses `owner`'s API token. `started_by` is `None` if the starter is unknown.
pub fn job(owner: MemberId, started_by: Option<MemberId>) -> RequestInput {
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
fn whoever_started_the_job_is_the_requester_and_does_not_approve_it() {
    let facts = facts([needs(1)]);
    let outcome = Request::open(job(DEPLOYMENTS, Some(CY)), &facts, noon()).unwrap();
    assert_eq!(outcome.events()[0].actor, Actor::Member { id: DEPLOYMENTS, token: TOKEN });
    assert_eq!(outcome.events()[0].happening.sentence(), "requested approval for a job that Cy started");
    let request = outcome.request;
    assert_eq!((request.requester, request.eligibility(CY, &facts.roster)), (CY, Err(Bar::Requester)));
    assert_eq!(approve(request.clone(), &facts, CY), Err(Refusal::NotEligible));
    assert_eq!(state(&approve(request, &facts, BO).unwrap().request), StateName::Approved);
}

#[test]
fn neither_does_the_person_whose_token_the_job_has() {
    let facts = facts([needs(1)]);
    let request = Request::open(job(EL, Some(CY)), &facts, noon()).unwrap().request;
    for barred in [CY, EL] {
        assert_eq!(approve(request.clone(), &facts, barred), Err(Refusal::NotEligible));
        assert!(!request.needs(barred, &facts.roster) && !request.finishers(&facts.roster).contains(&barred));
    }
    assert!(request.needs(BO, &facts.roster) && request.finishers(&facts.roster).contains(&BO));
    // A token owner who also started the job counts as one requester.
    let own = Request::open(job(EL, Some(EL)), &facts, noon()).unwrap().request;
    assert_eq!(own.requesters().iter().collect::<Vec<_>>(), [EL]);
}

#[test]
fn a_policy_that_only_the_two_could_satisfy_is_impossible_for_this_job() {
    let policy = needs_with(1, |policy| policy.template.approvers = only(&[CY, EL]));
    let who = |requesters: Requesters| {
        let roster = governance::samples::roster();
        eligible(&policy, requesters, &roster).map(|(member, _): (&Member, _)| member.id).collect::<Vec<_>>()
    };
    assert_eq!(who(CY.into()), [EL]);
    assert!(who(Requesters::from(CY).and(Some(EL))).is_empty());
    let facts = facts([policy.clone()]);
    let request = Request::open(job(EL, Some(CY)), &facts, noon()).unwrap().request;
    assert!(request.finish(&facts.roster).is_none());
}

#[test]
fn both_may_approve_where_the_policy_lets_requesters() {
    let facts = facts([needs_with(2, |policy| policy.template.requester_can_approve = true)]);
    let request = Request::open(job(EL, Some(CY)), &facts, noon()).unwrap().request;
    let request = approve(request, &facts, CY).unwrap().request;
    assert_eq!(state(&approve(request, &facts, EL).unwrap().request), StateName::Approved);
}

#[test]
fn a_job_that_no_known_member_started_is_blocked_for_service_accounts_unless_the_policy_says_otherwise() {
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
        let facts = facts([needs_with(1, |policy| policy.template.conditions.unknown_trigger = unknown_trigger)]);
        let outcome = Request::open(job(owner, None), &facts, noon());
        match outcome {
            Ok(outcome) => assert!(passes && outcome.request.requester == owner, "{owner} {unknown_trigger:?}"),
            Err(refusal) => {
                assert!(!passes, "{owner} {unknown_trigger:?}");
                assert_eq!(codes(&violations(refusal)), ["unknown-trigger"]);
            }
        }
        // The setting doesn't affect requests made in person, or jobs with a known starter.
        assert!(Request::open(request_input(), &facts, noon()).is_ok());
        assert!(Request::open(job(owner, Some(CY)), &facts, noon()).is_ok());
    }
    // Without a policy there is nothing to approve.
    assert!(Request::open(job(DEPLOYMENTS, None), &facts([]), noon()).is_ok());
}

#[test]
fn a_policy_can_demand_an_id_token_that_proves_who_started_the_job() {
    let demands = |policy: &mut Policy| {
        policy.template.conditions.unknown_trigger = Some(UnknownTrigger::BlockUnproved);
    };
    let mut facts = facts([needs_with(1, demands)]);
    let proved = |id: Option<MemberId>| {
        let told = TriggerRef { id, name: "github:octocat".into(), verified: true };
        RequestInput { triggered_by: Some(told), ..job(DEPLOYMENTS, id) }
    };
    let request = Request::open(proved(Some(CY)), &facts, noon()).unwrap().request;
    assert_eq!(request.requester, CY);
    assert!(Request::open(request_input(), &facts, noon()).is_ok(), "people are asked nothing");
    let refused = |input| violations(Request::open(input, &facts, noon()).unwrap_err());
    for input in
        [job(DEPLOYMENTS, Some(CY)), job(DEPLOYMENTS, None), job(EL, Some(CY)), job(EL, Some(EL)), job(EL, None)]
    {
        let found = refused(input);
        assert_eq!(codes(&found), ["unknown-trigger"]);
        assert!(found[0].message.contains("requires an ID token"), "{}", found[0].message);
    }
    assert!(refused(proved(None))[0].message.contains("`github:octocat`"), "proved, but no member's name");

    facts.policies.policies[0].template.conditions.unknown_trigger = None;
    let told = Request::open(job(EL, Some(CY)), &facts, noon()).unwrap().request;
    facts.policies.policies[0].version = 2;
    demands(&mut facts.policies.policies[0]);
    let refused = told.reevaluate(&facts, Actor::Member { id: DI, token: None }, noon()).unwrap_err();
    assert_eq!(codes(&violations(refused)), ["unknown-trigger"]);
}

#[test]
fn the_violation_repeats_the_name_that_no_one_has() {
    let facts = facts([needs(1)]);
    let told = TriggerRef { id: None, name: "github:stranger".into(), verified: false };
    let input = RequestInput { triggered_by: Some(told), ..job(DEPLOYMENTS, None) };
    let found = violations(Request::open(input, &facts, noon()).unwrap_err());
    assert!(found[0].message.contains("`github:stranger`"), "{}", found[0].message);
}

#[test]
fn a_new_version_that_blocks_unknown_jobs_does_not_take_one_over() {
    let mut facts = facts([needs(1)]);
    let request = Request::open(job(EL, None), &facts, noon()).unwrap().request;
    facts.policies.policies[0].version = 2;
    facts.policies.policies[0].template.conditions.unknown_trigger = Some(UnknownTrigger::Block);
    let by = Actor::Member { id: DI, token: None };
    let refused = request.reevaluate(&facts, by, noon()).unwrap_err();
    assert_eq!(codes(&violations(refused)), ["unknown-trigger"]);
    assert!(opened(&facts).eligibility(ANA, &facts.roster).is_ok(), "people are asked nothing");
}

#[test]
fn a_service_account_is_no_approver_whatever_names_it() {
    let facts = facts([needs(1)]);
    let named = needs_with(1, |policy| policy.template.approvers = only(&[DEPLOYMENTS, ANA]));
    for policy in [needs(1), named] {
        assert_eq!(eligibility(&policy, DEPLOYMENTS, None, &facts.roster), Eligibility::NotEligible(Bar::Inactive));
        assert!(eligible(&policy, None, &facts.roster).all(|(member, _)| member.id != DEPLOYMENTS));
    }
    assert!(facts.roster.members().all(|member| member.id != DEPLOYMENTS));
    assert_eq!(approve(opened(&facts), &facts, DEPLOYMENTS), Err(Refusal::NotEligible));
}

#[test]
fn a_service_account_runs_what_it_opened_and_nothing_else() {
    let mut facts = facts([]);
    let own = Request::open(job(DEPLOYMENTS, Some(CY)), &facts, noon()).unwrap().request;
    assert!(own.acts_for(DEPLOYMENTS, &facts).is_ok() && own.acts_for(CY, &facts).is_ok());
    assert!(own.acts_for(BO, &facts).is_err() && opened(&facts).acts_for(DEPLOYMENTS, &facts).is_err());
    facts.roster = with_account(facts.roster, false);
    assert!(own.acts_for(DEPLOYMENTS, &facts).is_err(), "it's inactive");
}

#[test]
fn people_are_known_by_email_address_id_and_their_names_where_pipelines_run() {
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
        assert_eq!(roster.who_started(text).map(|member| member.id), expected, "{text}");
    }
    assert!(roster.who_is("gitlab:sam").is_some() && roster.who_is("stranger@example.com,gitlab:sam").is_none());
}

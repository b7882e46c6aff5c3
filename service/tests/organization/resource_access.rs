//! Restricted projects and clusters. Ana and Bo are in SRE, Bo and Cy in platform, and the owner Di in security.

use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, field_error, world_with_cast};
use governance::authoring::analysis::ApprovalNeed;
use governance::authoring::impact::Impact;
use governance::ids::RequestId;
use governance::organization::grants::Resource;
use governance::wire::requests::RequestView;
use governance::{Refusal, StateName};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::directory::{environments, teams};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::requests::RequestQuery;
use service::{
    Caller, Error, System, bindings, break_glass, delegations, policies, requests, resource_access, simulations,
};

pub fn body<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

pub fn restricted_to(teams: &[&str]) -> Value {
    let grants = Vec::from_iter(teams.iter().map(|team| json!({ "team": team, "level": "request" })));
    json!({ "mode": "restricted", "grants": grants })
}

/// Sets the access, and returns the impact that had to be confirmed.
pub async fn set(system: &System, admin: &Caller, resource: impl Into<Resource>, access: Value) -> Impact {
    let (resource, access) = (resource.into(), &body(access));
    match resource_access::set(system, admin, resource, access, &Default::default()).approved(system, admin).await {
        Err(Error::Unconfirmed(impact)) => {
            resource_access::set(
                system,
                admin,
                resource,
                access,
                &service::policies::ChangeReason::new("", Some(impact.digest())),
            )
            .approved(system, admin)
            .await
            .unwrap();
            impact
        }
        result => result.map(|_| Impact::default()).unwrap(),
    }
}

/// Creates a world in which deploying to production has this policy.
pub async fn world_with(mut policy: Value) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    (policy["name"], policy["scope"], policy["actions"]) =
        (json!("Gate"), json!("environment"), json!(["release.deploy"]));
    policies::create(&world.system, &cast.di, &body(policy), None).await.unwrap();
    let binding = body(json!({ "policy": "Gate", "environment": "api/production" }));
    bindings::bind(&world.system, &over_rest(&cast.di), &binding, "", None).await.unwrap();
    (world, cast)
}

pub fn approvals(count: u32) -> Value {
    json!({ "quorum": { "minApprovals": count } })
}

pub async fn open(system: &System, caller: &Caller, action: &str, target: Value) -> Result<RequestView, Error> {
    let payload = json!({ "mediaType": "application/yaml", "text": "password: made-up-1" });
    let request = json!({ "action": action, "target": target, "payload": payload });
    Ok(requests::open(system, caller, requests::Submission::new(body(request)), None).await?.request.view)
}

pub async fn deploy(system: &System, caller: &Caller, environment: &str) -> Result<RequestView, Error> {
    open(system, caller, "release.deploy", json!({ "project": "api", "environment": environment })).await
}

pub async fn approve(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    requests::review(system, caller, id, body(json!({ "verdict": "approve" }))).await
}

async fn claim(system: &System, caller: &Caller, request: &RequestView) -> Result<(), Error> {
    let claim = body(json!({ "payloadDigest": request.payload.digest }));
    requests::claim(system, caller, request.id, requests::ClaimCall::new(claim, None), None).await.map(drop)
}

async fn start_session_for_commands(system: &System, holder: &Caller) {
    let mut session = crate::break_glass::one_hour_session();
    session.actions = vec!["command.execute".into()];
    break_glass::start(system, holder, &session, None).await.unwrap();
}

pub fn violation<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    match result {
        Err(Error::Refused(Refusal::Violations(all))) => {
            Vec::from_iter(all.iter().map(|one| format!("{}: {}", one.code, one.message))).join("; ")
        }
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn only_granted_teams_request_and_the_refusal_says_whom_to_ask() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let mut access = restricted_to(&["SRE", "platform"]);
    access["grants"][1]["environments"] = json!(["staging"]);
    set(system, &cast.di, cast.api, access).await;
    let pending = deploy(system, &cast.ana, "production").await.unwrap();
    for outsider in [&cast.cy, &cast.di, &world.token(&cast.di, &["requests.open"]).await] {
        let expected =
            "has no access to environment api / production. Ask someone in SRE to request this, or an admin for access";
        assert_eq!(
            violation(deploy(system, outsider, "production").await),
            format!("no-access: {} {expected}", outsider.name)
        );
    }
    assert!(requests::show(system, &cast.ana, pending.id).await.unwrap().superseded_by.is_none());
    deploy(system, &cast.cy, "staging").await.unwrap();
    assert!(violation(deploy(system, &cast.el, "staging").await).contains("in platform or SRE to"));
    // An action that Countersign runs needs its permission instead.
    open(system, &cast.di, "environment.freeze", json!({ "environment": "api/staging" })).await.unwrap();
}

#[tokio::test]
async fn an_open_project_is_no_way_into_a_restricted_cluster() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    set(system, &cast.di, cast.eu_1, restricted_to(&["platform"])).await;
    for target in [json!({ "cluster": "eu-1" }), json!({ "environment": "api/production" })] {
        assert!(violation(open(system, &cast.ana, "command.execute", target.clone()).await).contains("cluster eu-1"));
        open(system, &cast.cy, "command.execute", target).await.unwrap();
    }
    deploy(system, &cast.ana, "production").await.unwrap();
}

#[tokio::test]
async fn a_policy_without_approvers_means_the_projects_people_everywhere() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    let listed = async |caller: &Caller, filter: RequestQuery| {
        requests::list(system, caller, &filter, &PageRequest::first())
            .await
            .unwrap()
            .items
            .iter()
            .filter(|one| one.id == id)
            .count()
    };
    let seen_by = async |caller: &Caller| {
        let can_approve = |expected| RequestQuery { can_approve: Some(expected), ..RequestQuery::default() };
        let needs_me = RequestQuery { needs_me: Some(true), ..RequestQuery::default() };
        let is_eligible = requests::show(system, caller, id).await.unwrap().can_approve.eligible;
        (
            is_eligible,
            listed(caller, needs_me).await,
            listed(caller, can_approve(true)).await,
            listed(caller, can_approve(false)).await,
        )
    };
    assert_eq!(seen_by(&cast.cy).await, (true, 1, 1, 0));
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    assert_eq!([seen_by(&cast.cy).await, seen_by(&cast.bo).await], [(false, 0, 0, 1), (true, 1, 1, 0)]);
    let shown = requests::show(system, &cast.cy, id).await.unwrap();
    assert!(shown.can_approve.reason.unwrap().starts_with("The target is restricted"));
    assert_eq!(shown.policies[0].missing, ["1 approval from SRE"]);
    assert_eq!(Vec::from_iter(shown.policies[0].eligible.iter().map(|one| one.id)), [cast.bo.member.0]);
    assert!(matches!(approve(system, &cast.cy, id).await, Err(Error::Refused(Refusal::NotEligible))));
    assert_eq!(approve(system, &cast.bo, id).await.unwrap().state, StateName::Approved);

    let simulate = async |actor: &str| {
        let reviews = json!([{ "by": "Cy", "verdict": "approve" }]);
        let target = json!({ "environment": "api/production" });
        let scenario = json!({ "actor": actor, "action": "release.deploy", "target": target, "reviews": reviews });
        simulations::simulate(system, &cast.di, body(scenario), None).await.unwrap()
    };
    assert_eq!(simulate("Ana").await.reviews[0].received, "not-eligible");
    assert_eq!(simulate("El").await.violations[0].code, "no-access");
}

#[tokio::test]
async fn approvals_of_one_target_count_in_a_restricted_one_only_if_its_people_gave_them() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    approve(system, &cast.cy, id).await.unwrap();
    for (team, counts) in [("SRE", false), ("platform", true)] {
        set(system, &cast.di, cast.eu_1, restricted_to(&[team])).await;
        let tx = system.store.read().await.unwrap();
        let facts = service::store::organization::facts::load(&tx, cast.organization).await.unwrap();
        let request =
            service::store::requests::read(&tx, service::store::Reader::system(cast.organization), id, system.now())
                .await
                .unwrap();
        let scope = governance::gate::current_access_scope(
            governance::Action::ManifestApply,
            &[request.target],
            &facts.resources,
        );
        assert_eq!(request.has_policy_within(request.matched[0].policy.id, &scope, &facts.roster), counts);
    }
}

#[tokio::test]
async fn approvals_do_not_follow_an_environment_to_a_restricted_cluster() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let policy = json!({ "name": "Commands", "scope": "environment", "actions": ["command.execute"], "quorum": { "minApprovals": 1 } });
    policies::create(system, &cast.di, &body(policy), None).await.unwrap();
    let binding = body(json!({ "policy": "Commands", "environment": "api/production" }));
    bindings::bind(system, &cast.di, &binding, "", None).await.unwrap();
    let open_command =
        async || open(system, &cast.ana, "command.execute", json!({ "environment": "api/production" })).await.unwrap();
    let (approved, pending) = (open_command().await, open_command().await);
    approve(system, &cast.cy, approved.id).await.unwrap();

    let eu_2 = world.create_cluster(&cast.di, "eu-2", None).await;
    let moved = body(json!({ "project": "api", "name": "production", "cluster": "eu-2" }));
    environments::update(system, &over_rest(&cast.di), cast.production, moved, &ChangeReason::default())
        .approved(system, &cast.di)
        .await
        .unwrap();
    assert!(requests::show_with_context(system, &cast.bo, pending.id).await.unwrap().context.warnings.is_empty());

    set(system, &cast.di, eu_2, restricted_to(&["SRE"])).await;
    let refusal = violation(claim(system, &cast.ana, &approved).await);
    assert!(refusal.starts_with("access-lost: This request would now reach cluster eu-2"), "{refusal}");
    assert!(
        requests::show_with_context(system, &cast.bo, pending.id).await.unwrap().context.warnings[0]
            .contains("cluster eu-2")
    );
    let again = open_command().await;
    assert!(approve(system, &cast.cy, again.id).await.is_err());
    approve(system, &cast.bo, again.id).await.unwrap();
    claim(system, &cast.ana, &again).await.unwrap();

    start_session_for_commands(system, &cast.di).await;
    let statement = body(json!({}));
    let bypassed = break_glass::let_through(system, &cast.di, pending.id, statement, None).await.unwrap();
    assert!(json!(bypassed.bypass).to_string().contains("cluster eu-2 is restricted"), "{:?}", bypassed.bypass);
}

#[tokio::test]
async fn named_approvers_need_no_grant() {
    let (world, cast) = world_with(json!({ "quorum": { "minApprovals": 2, "requiredTeamIds": ["security"] } })).await;
    let system = &world.system;
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    approve(system, &cast.di, id).await.unwrap();
    assert_eq!(approve(system, &cast.bo, id).await.unwrap().state, StateName::Approved);
}

#[tokio::test]
async fn a_claim_checks_the_opener_and_the_approvers_again() {
    let (world, cast) = world_with(approvals(1)).await;
    let system = &world.system;
    let request = deploy(system, &cast.ana, "production").await.unwrap();
    set(system, &cast.di, cast.api, restricted_to(&["platform"])).await;
    assert!(
        requests::show_with_context(system, &cast.cy, request.id).await.unwrap().context.warnings[0]
            .contains("can't run")
    );
    approve(system, &cast.cy, request.id).await.unwrap();
    assert!(violation(claim(system, &cast.ana, &request).await).starts_with("access-lost: "));
    assert_eq!(requests::show(system, &cast.ana, request.id).await.unwrap().state, StateName::Approved);
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    assert!(violation(claim(system, &cast.ana, &request).await).starts_with("quorum-lost: "));
    approve(system, &cast.bo, request.id).await.unwrap();
    claim(system, &cast.ana, &request).await.unwrap();
    // From its claim on, a request shows the approvals that counted then.
    set(system, &cast.di, cast.api, restricted_to(&["security"])).await;
    assert_eq!(
        requests::overview(system, &cast.di, request.id).await.unwrap().approvers,
        ["Bo (SRE, platform at the time)"]
    );
}

#[tokio::test]
async fn a_change_names_who_is_refused_and_what_no_one_could_approve() {
    let (world, cast) = world_with(approvals(2)).await;
    let system = &world.system;
    deploy(system, &cast.cy, "staging").await.unwrap();
    deploy(system, &cast.ana, "production").await.unwrap();
    let impact = set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    assert_eq!(Vec::from_iter(impact.members.iter().map(|member| member.id)), [cast.cy.member]);
    assert!(impact.policies[0].reasons[0].starts_with("in api / production, "), "{impact:?}");
    assert_eq!(impact.requests.len(), 1);
    let log = world.audit_lines(&cast.di).await;
    assert!(log.iter().any(|line| line.contains("Before: open. Now: restricted to team SRE")), "{log:?}");

    // Leaving a granted team counts, too.
    assert!(set(system, &cast.di, cast.api, restricted_to(&["SRE", "platform"])).await.is_empty());
    let emptied = teams::update(system, &cast.di, cast.platform, body(json!({ "name": "platform" })), None).await;
    assert!(
        matches!(emptied, Err(Error::Unconfirmed(impact)) if impact.policies.len() == 1 && impact.requests.len() == 1)
    );
}

#[tokio::test]
async fn coverage_knows_when_the_granted_teams_are_too_small() {
    let (world, cast) = world_with(approvals(2)).await;
    let protection = async || {
        let tx = world.system.store.read().await.unwrap();
        let facts = service::store::organization::facts::load(&tx, cast.organization).await.unwrap();
        let target = governance::Place::Environment(cast.production).target(&facts.resources);
        governance::authoring::analysis::ProtectionAnalysis::new(&facts, world.system.now())
            .protection(governance::Action::ReleaseDeploy, target)
    };
    assert!(protection().await.unsatisfiable.is_empty());
    set(&world.system, &cast.di, cast.api, restricted_to(&["security"])).await;
    let found = protection().await;
    assert_eq!((found.needs_approval, found.unsatisfiable.len()), (ApprovalNeed::Always, 1));
}

#[tokio::test]
async fn deleting_opens_nothing() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let mut access = restricted_to(&["SRE", "platform"]);
    access["grants"][1]["environments"] = json!(["staging"]);
    set(system, &cast.di, cast.api, access).await;
    environments::delete(system, &cast.di, cast.staging, "").await.unwrap();
    teams::delete(system, &cast.di, cast.sre, None).await.unwrap();
    assert_eq!(resource_access::show(system, &cast.el, cast.api.into()).await.unwrap(), body(restricted_to(&[])));
    assert!(violation(deploy(system, &cast.bo, "production").await).contains("no team can request"));
}

#[tokio::test]
async fn break_glass_supplies_the_grant_and_records_that() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    break_glass::start(system, &cast.di, &crate::break_glass::one_hour_session(), None).await.unwrap();
    let request = deploy(system, &cast.di, "production").await.unwrap();
    assert!(json!(request.bypass).to_string().contains("api / production is restricted"), "{:?}", request.bypass);
    claim(system, &cast.di, &request).await.unwrap();
}

#[tokio::test]
async fn break_glass_records_a_restricted_cluster_that_the_environment_moved_to() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let eu_2 = world.create_cluster(&cast.di, "eu-2", None).await;
    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    set(system, &cast.di, eu_2, restricted_to(&["SRE"])).await;
    start_session_for_commands(system, &cast.di).await;
    let request = open(system, &cast.di, "command.execute", json!({ "environment": "api/production" })).await.unwrap();
    let moved = body(json!({ "project": "api", "name": "production", "cluster": "eu-2" }));
    environments::update(system, &cast.di, cast.production, moved, &ChangeReason::default()).await.unwrap();
    claim(system, &cast.di, &request).await.unwrap();
    let bypass = requests::show(system, &cast.di, request.id).await.unwrap().bypass;
    assert!(json!(bypass).to_string().contains("cluster eu-2 is restricted"), "{bypass:?}");
}

#[tokio::test]
async fn only_those_involved_get_the_secrets() {
    let (world, cast) = world_with(json!({ "approvers": { "teams": ["SRE"] } })).await;
    let system = &world.system;
    let id = deploy(system, &cast.ana, "production").await.unwrap().id;
    let account = body(json!({ "name": "Merge requests", "scopes": ["requests.read"] }));
    let account = service::service_accounts::create(system, &cast.di, account, &[], None).await.unwrap().id.into();
    let issued = service::service_accounts::issue(system, &cast.di, account, body(json!({ "name": "ci" })), None).await;
    let reader = service::tokens::authenticate(system, &issued.unwrap().secret).await.unwrap();
    for is_restricted in [false, true] {
        if is_restricted {
            set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
        }
        for (caller, is_involved) in
            [(&cast.ana, true), (&cast.bo, true), (&cast.di, true), (&cast.el, false), (&reader, false)]
        {
            assert_eq!(requests::overview(system, caller, id).await.unwrap().can_reveal_secrets, is_involved);
            assert_eq!(requests::payload(system, caller, id).await.is_ok(), is_involved);
        }
    }
}

#[tokio::test]
async fn bad_grants_name_their_field() {
    let (world, cast) = world_with_cast().await;
    for (grant, field, says) in [
        (json!({}), "grants[1]", "either"),
        (json!({ "team": "sre" }), "grants[1]", "already"),
        (json!({ "team": "nobody" }), "grants[1].team", "nobody"),
        (json!({ "serviceAccount": "Ana" }), "grants[1].serviceAccount", "no service account"),
        (json!({ "team": "platform", "environments": [] }), "grants[1].environments", "at least one"),
        (json!({ "team": "platform", "environments": ["qa"] }), "grants[1].environments", "qa"),
    ] {
        let mut access = restricted_to(&["SRE", "SRE"]);
        access["grants"][1] = grant;
        access["grants"][1]["level"] = json!("request");
        let result =
            resource_access::set(&world.system, &cast.di, cast.api.into(), &body(access), &Default::default()).await;
        assert!(field_error(result, field).contains(says), "{field}");
    }
    let by_member =
        resource_access::set(&world.system, &cast.ana, cast.api.into(), &body(restricted_to(&[])), &Default::default())
            .await;
    assert!(matches!(by_member, Err(Error::Forbidden(_))));
}

#[tokio::test]
async fn setup_and_delegations_count_only_the_projects_people() {
    let (world, cast) = world_with(json!({ "quorum": { "minApprovals": 2 }, "allowDelegates": true })).await;
    let system = &world.system;
    let today = system.now().date_naive();
    let absence = body(json!({ "delegate": cast.el.member, "firstDay": today, "lastDay": today }));
    let delegation = [delegations::create(system, &cast.cy, absence, None).await.unwrap()];
    let state = async || {
        let shortage = service::home::setup_progress(system, &cast.di).await.unwrap().unwrap().shortage;
        let effective = delegations::effective_delegators(system, &cast.cy, &delegation).await.unwrap();
        (shortage.map(|shortage| (shortage.missing, shortage.is_open)), effective.len())
    };
    assert_eq!(state().await, (None, 1));
    set(system, &cast.di, cast.api, restricted_to(&["security"])).await;
    assert_eq!(state().await, (Some((2, false)), 0));
}

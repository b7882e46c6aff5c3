//! Service accounts, pipeline jobs, and which member counts as the requester of a job's request.

use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::delivery::pipelines::RunClaims;
use governance::delivery::pipelines::{JobClaims, TrustedPipelineBody};
use governance::policy::PolicyBody;
use governance::policy::draft::QuorumBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::policies::BindBody;
use governance::wire::privacy::ErasureBody;
use governance::wire::requests::{ClaimBody, OpenBody, ResultBody, ResultStatus, ReviewBody, TargetBody};
use governance::wire::service_accounts::{AccountTokenBody, CodeHostNames, PipelineSession, ServiceAccountBody};
use governance::{CodeHost, Digest, Refusal};
use service::accounts::code_hosts;
use service::page::PageRequest;
use service::service_accounts::job::RequestedServiceAccount;
use service::service_accounts::{self, job};
use service::{Caller, Error, audit, bindings, directory, policies, requests, tokens};

const SCOPES: [&str; 3] = ["requests.open", "requests.read", "requests.claim"];

fn account_body(name: &str, scopes: &[&str]) -> ServiceAccountBody {
    let scopes = scopes.iter().map(|scope| (*scope).to_owned()).collect();
    ServiceAccountBody { name: name.into(), scopes, ..ServiceAccountBody::default() }
}

fn deployment_body(triggered_by: Option<&str>) -> OpenBody {
    OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        triggered_by: triggered_by.map(str::to_owned),
        ..OpenBody::default()
    }
}

fn approval_body() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "")
}

/// Creates a world in which production requires one approval.
async fn world_with_policy() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let body = PolicyBody { quorum: QuorumBody::default(), ..production_gate_body() };
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let environment = Some("api/production".to_owned());
    let bind = BindBody { policy: policy.id.to_string(), environment, ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    (world, cast)
}

/// Creates a service account with an API token, and returns the token's `Caller`.
async fn service_account_caller(world: &World, creator: &Caller) -> Caller {
    let account = service_accounts::create(&world.system, creator, account_body("Deployments", &SCOPES), &[], None)
        .await
        .unwrap();
    let token = AccountTokenBody { name: "runner".into(), expires_in_days: None };
    let issued = service_accounts::issue(&world.system, creator, account.id.into(), token, None).await.unwrap();
    tokens::authenticate(&world.system, &issued.secret).await.unwrap()
}

#[tokio::test]
async fn job_requests_on_behalf_of_its_starter_and_claims_after_approval() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let deployments = service_account_caller(&world, &cast.di).await;
    let opened =
        requests::open(system, &deployments, requests::Submission::new(deployment_body(Some("cy@example.com"))), None)
            .await
            .unwrap()
            .request
            .view;
    assert_eq!((opened.requester.name.as_str(), opened.opened_by.unwrap().name.as_str()), ("Cy", "Deployments"));
    let refused = requests::review(system, &cast.cy, opened.id, approval_body()).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::NotEligible))), "{refused:?}");
    let approved = requests::review(system, &cast.ana, opened.id, approval_body()).await.unwrap();
    assert_eq!(approved.state, StateName::Approved);
    let claim = ClaimBody::new(governance::payloads::payload::digest(None));
    let claim_id = requests::claim(system, &deployments, opened.id, requests::ClaimCall::new(claim, None), None)
        .await
        .unwrap()
        .claim_id;
    let result = ResultBody { claim_id, status: ResultStatus::Succeeded, detail: String::new() };
    requests::report(system, &deployments, opened.id, result).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert!(told.iter().any(|line| line.contains("requested approval for a job that Cy started")), "{told:#?}");
}

#[tokio::test]
async fn unknown_job_starter_is_refused_only_for_service_account_tokens() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let deployments = service_account_caller(&world, &cast.di).await;
    for told in [None, Some("stranger@example.com"), Some("Deployments")] {
        let refused =
            requests::open(system, &deployments, requests::Submission::new(deployment_body(told)), None).await;
        match refused {
            Err(Error::Refused(Refusal::Violations(found))) => assert_eq!(found[0].code, "unknown-trigger"),
            other => panic!("{told:?}: {other:?}"),
        }
        let token = world.token(&cast.di, &SCOPES).await;
        let opened = requests::open(system, &token, requests::Submission::new(deployment_body(told)), None)
            .await
            .unwrap()
            .request
            .view;
        assert_eq!((opened.requester.name.as_str(), opened.opened_by), ("Di", None));
    }
}

#[tokio::test]
async fn token_owner_and_job_starter_cannot_approve() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let token = world.token(&cast.di, &SCOPES).await;
    let opened =
        requests::open(system, &token, requests::Submission::new(deployment_body(Some("cy@example.com"))), None)
            .await
            .unwrap()
            .request
            .view;
    for barred in [&cast.di, &cast.cy] {
        let refused = requests::review(system, barred, opened.id, approval_body()).await;
        assert!(matches!(refused, Err(Error::Refused(Refusal::NotEligible))), "{refused:?}");
    }
    requests::review(system, &cast.bo, opened.id, approval_body()).await.unwrap();
    let in_person =
        requests::open(system, &cast.el, requests::Submission::new(deployment_body(Some("cy@example.com"))), None)
            .await;
    assert_eq!(field_error(in_person, "triggeredBy"), "is only for API tokens: you are the requester");
}

#[tokio::test]
async fn service_account_is_not_a_member_and_cannot_review() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let deployments = service_account_caller(&world, &cast.di).await;
    let members =
        directory::members::list(system, &cast.di, &Default::default(), &PageRequest::default()).await.unwrap();
    assert!(members.items.iter().all(|member| member.name != "Deployments"));
    let request = requests::open(system, &cast.el, requests::Submission::new(deployment_body(None)), None)
        .await
        .unwrap()
        .request
        .view;
    assert!(requests::review(system, &deployments, request.id, approval_body()).await.is_err());
    let claim = ClaimBody::new(Digest::compute("anything"));
    assert!(
        requests::claim(system, &deployments, request.id, requests::ClaimCall::new(claim, None), None).await.is_err(),
        "someone else's request"
    );
}

#[tokio::test]
async fn service_account_activity_can_be_filtered_by_name_or_id() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let deployments = service_account_caller(&world, &cast.di).await;
    requests::open(system, &deployments, requests::Submission::new(deployment_body(None)), None).await.unwrap();
    for name in ["deployments".to_owned(), deployments.member.to_string()] {
        let filter = audit::AuditFilter { actor: Some(name.clone()), ..audit::AuditFilter::default() };
        let events = audit::list(system, &cast.di, &filter, &PageRequest::default()).await.unwrap().items;
        assert!(!events.is_empty(), "{name}");
        let by_requester = requests::RequestQuery { requester: Some(name), ..requests::RequestQuery::default() };
        let by_text = requests::RequestQuery { text: Some("deployments".into()), ..requests::RequestQuery::default() };
        for filter in [by_requester, by_text] {
            let found = requests::list(system, &cast.di, &filter, &PageRequest::default()).await.unwrap().items;
            assert_eq!(found.len(), 1, "{filter:?}");
        }
    }
}

#[tokio::test]
async fn tokens_outlive_their_creator_and_follow_the_accounts_scopes_and_status() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let account =
        service_accounts::create(system, &admin, account_body("Deployments", &SCOPES), &[], None).await.unwrap();
    let id = account.id.into();
    let token = AccountTokenBody { name: "runner".into(), expires_in_days: None };
    let issued = service_accounts::issue(system, &admin, id, token, None).await.unwrap();
    world.deactivate(&cast.di, admin.member).await;
    let scopes = async || {
        let caller = tokens::authenticate(system, &issued.secret).await?;
        Ok::<_, Error>(caller.token.unwrap().scopes.into_iter().map(|scope| scope.key()).collect::<Vec<_>>())
    };
    assert_eq!(scopes().await.unwrap(), SCOPES);
    let change = async |body: ServiceAccountBody| service_accounts::change(system, &cast.di, id, &body).await.unwrap();
    change(account_body("Deployments", &["requests.read"])).await;
    assert_eq!(scopes().await.unwrap(), ["requests.read"]);
    change(ServiceAccountBody { active: false, ..account_body("Deployments", &SCOPES) }).await;
    assert!(matches!(scopes().await, Err(Error::Unauthenticated)));
    change(account_body("Deployments", &SCOPES)).await;
    assert_eq!(scopes().await.unwrap(), SCOPES);
}

#[tokio::test]
async fn creating_a_service_account_needs_permission_and_cannot_widen_scopes() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let create =
        async |by: &Caller, body: ServiceAccountBody| service_accounts::create(system, by, body, &[], None).await;
    assert!(matches!(create(&cast.bo, account_body("Deployments", &SCOPES)).await, Err(Error::Forbidden(_))));
    assert!(matches!(service_accounts::list(system, &cast.bo).await, Err(Error::Forbidden(_))));
    let says = "can't have tokens.manage: only people manage tokens";
    assert_eq!(field_error(create(&cast.di, account_body("Deployments", &["tokens.manage"])).await, "scopes"), says);
    assert_eq!(
        field_error(create(&cast.di, account_body("Deployments", &[])).await, "scopes"),
        "needs at least one scope"
    );
    assert_eq!(field_error(create(&cast.di, account_body("Bo", &SCOPES)).await, "name"), "is the name of a member");
    let token = world.token(&cast.di, &["tokens.manage", "directory.manage", "requests.open"]).await;
    let says = "a token can't give a service account more scopes than its own";
    assert_eq!(error_text(create(&token, account_body("Deployments", &["audit.read"])).await), says);
    create(&token, account_body("Deployments", &["requests.open"])).await.unwrap();
    let other = world.other_owner().await;
    assert!(service_accounts::list(system, &other).await.unwrap().is_empty());
}

fn github_pipeline_body(repository: &str, branch: Option<&str>) -> TrustedPipelineBody {
    let branch = Some(branch.unwrap_or_default().to_owned());
    TrustedPipelineBody {
        host: CodeHost::GitHub,
        issuer: None,
        repository: repository.into(),
        branch,
        environment: None,
        allow_outside_events: None,
        allow_merge_queue: false,
        bots: Vec::new(),
    }
}

/// Builds the claims of a GitHub ID token for a job on the `main` branch.
fn github_claims(token_id: &str) -> JobClaims {
    JobClaims {
        iss: "https://token.actions.githubusercontent.com".into(),
        jti: token_id.into(),
        repository: Some("acme/shop".into()),
        git_ref: Some("refs/heads/main".into()),
        actor: Some("octocat".into()),
        ..JobClaims::default()
    }
}

/// Creates a service account that trusts a pipeline, and signs in a job with an ID token that is valid for ten minutes.
async fn sign_in_trusted_job(world: &World, cast: &SampleOrganization) -> (governance::ids::MemberId, PipelineSession) {
    let system = &world.system;
    let account =
        service_accounts::create(system, &cast.di, account_body("Deployments", &SCOPES), &[], None).await.unwrap();
    let id = account.id.into();
    service_accounts::trust(system, &cast.di, id, github_pipeline_body("acme/*", Some("main")), None).await.unwrap();
    let names = CodeHostNames { github: Some("Octocat".into()), gitlab: None };
    code_hosts::set(system, &cast.cy, &names).await.unwrap();
    let until = system.now() + TimeDelta::minutes(10);
    (
        id,
        job::sign_in(system, &github_claims("first"), &RunClaims::default(), until, RequestedServiceAccount::default())
            .await
            .unwrap(),
    )
}

#[tokio::test]
async fn id_token_determines_the_requester_and_cannot_be_overridden() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let (_, session) = sign_in_trusted_job(&world, &cast).await;
    assert_eq!(session.triggered_by.unwrap().name, "Cy");
    let job = tokens::authenticate(system, &session.token).await.unwrap();
    let overruled =
        requests::open(system, &job, requests::Submission::new(deployment_body(Some("bo@example.com"))), None).await;
    assert_eq!(field_error(overruled, "triggeredBy"), "differs from the job's ID token. Leave it out");
    for told in [None, Some("cy@example.com"), Some("github:octocat")] {
        let opened = requests::open(system, &job, requests::Submission::new(deployment_body(told)), None)
            .await
            .unwrap()
            .request
            .view;
        assert_eq!(opened.requester.name, "Cy");
    }
}

#[tokio::test]
async fn email_claim_with_a_comma_cannot_impersonate_a_member() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let (id, _) = sign_in_trusted_job(&world, &cast).await;
    let at_gitlab = TrustedPipelineBody { host: CodeHost::GitLab, ..github_pipeline_body("acme/shop", None) };
    service_accounts::trust(system, &cast.di, id, at_gitlab, None).await.unwrap();
    let claims = JobClaims {
        iss: "https://gitlab.com".into(),
        jti: "second".into(),
        project_path: Some("acme/shop".into()),
        user_email: Some("octocat,ana@example.org".into()),
        ..JobClaims::default()
    };
    let session = job::sign_in(
        system,
        &claims,
        &RunClaims::default(),
        system.now() + TimeDelta::minutes(10),
        RequestedServiceAccount::default(),
    )
    .await
    .unwrap();
    assert!(session.triggered_by.is_none());
    let job = tokens::authenticate(system, &session.token).await.unwrap();
    let refused = requests::open(system, &job, requests::Submission::new(deployment_body(None)), None).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::Violations(_)))), "{refused:?}");
}

#[tokio::test]
async fn erasure_anonymizes_the_starter_of_a_job() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let (_, session) = sign_in_trusted_job(&world, &cast).await;
    world.deactivate(&cast.di, cast.cy.member).await;
    let body = ErasureBody { member_name: "Cy".into(), reason: "They asked for it".into(), texts: false };
    directory::erasure::erase(system, &cast.di, cast.cy.member, &body).await.unwrap();
    let job = tokens::authenticate(system, &session.token).await.unwrap();
    assert_eq!(job.token.unwrap().started_by, Some(vec!["Erased person 1".to_owned()]));
}

#[tokio::test]
async fn id_token_works_once_and_its_session_lasts_an_hour() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let (_, session) = sign_in_trusted_job(&world, &cast).await;
    let until = system.now() + TimeDelta::minutes(10);
    let again =
        job::sign_in(system, &github_claims("first"), &RunClaims::default(), until, RequestedServiceAccount::default())
            .await;
    assert_eq!(error_text(again), "this ID token was already used. Each works once");
    world.clock.advance(TimeDelta::minutes(59));
    tokens::authenticate(system, &session.token).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    assert!(matches!(tokens::authenticate(system, &session.token).await, Err(Error::Unauthenticated)));
}

#[tokio::test]
async fn only_trusted_jobs_get_a_token_and_only_as_long_as_they_are_trusted() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let (id, session) = sign_in_trusted_job(&world, &cast).await;
    let until = system.now() + TimeDelta::minutes(10);
    let sign_in = async |claims: JobClaims| {
        job::sign_in(system, &claims, &RunClaims::default(), until, RequestedServiceAccount::default()).await
    };
    let elsewhere = JobClaims { repository: Some("evil/shop".into()), ..github_claims("second") };
    assert_eq!(error_text(sign_in(elsewhere).await), "no service account trusts this job: evil/shop refs/heads/main");
    let branch = JobClaims { git_ref: Some("refs/heads/feature".into()), ..github_claims("second") };
    assert!(matches!(sign_in(branch).await, Err(Error::IdToken(_))));
    let issuer = JobClaims { iss: "https://gitlab.example.com".into(), ..github_claims("second") };
    assert!(matches!(sign_in(issuer).await, Err(Error::IdToken(_))));

    // Two service accounts trust the job, so it must name one.
    let other = service_accounts::create(system, &cast.di, account_body("Previews", &SCOPES), &[], None).await.unwrap();
    service_accounts::trust(system, &cast.di, other.id.into(), github_pipeline_body("acme/shop", None), None)
        .await
        .unwrap();
    let says = "is required: several service accounts trust this job. Name one";
    assert_eq!(field_error(sign_in(github_claims("second")).await, "serviceAccount"), says);
    let previews = RequestedServiceAccount { service_account: Some("previews"), ..RequestedServiceAccount::default() };
    let named = job::sign_in(system, &github_claims("second"), &RunClaims::default(), until, previews).await.unwrap();
    assert_eq!(named.service_account.name, "Previews");

    // Revoking the trust also ends the sessions of the pipeline's jobs.
    let token = service_accounts::show(system, &cast.di, id).await.unwrap().tokens.remove(0);
    tokens::revoke(system, &cast.di, token.id.into()).await.unwrap();
    assert!(matches!(tokens::authenticate(system, &session.token).await, Err(Error::Unauthenticated)));
    assert_eq!(sign_in(github_claims("third")).await.unwrap().service_account.name, "Previews");
}

#[tokio::test]
async fn job_trusted_by_two_organizations_must_name_one() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    sign_in_trusted_job(&world, &cast).await;
    let zoe = world.other_owner().await;
    let other = service_accounts::create(system, &zoe, account_body("Deployments", &SCOPES), &[], None).await.unwrap();
    service_accounts::trust(system, &zoe, other.id.into(), github_pipeline_body("acme/shop", None), None)
        .await
        .unwrap();
    let until = system.now() + TimeDelta::minutes(10);
    let sign_in = async |id_token: &str, organization, service_account| {
        job::sign_in(
            system,
            &github_claims(id_token),
            &RunClaims::default(),
            until,
            RequestedServiceAccount { organization, service_account },
        )
        .await
    };
    let says = "is required: several organizations trust this job. Name yours by its slug";
    for service_account in [None, Some("Deployments"), Some("Nothing")] {
        assert_eq!(field_error(sign_in("second", None, service_account).await, "organization"), says);
    }
    for (id_token, organization, owner) in [("second", "Acme", &cast.di), ("third", "other", &zoe)] {
        let session = sign_in(id_token, Some(organization), None).await.unwrap();
        let job = tokens::authenticate(system, &session.token).await.unwrap();
        assert_eq!(job.organization, owner.organization, "{organization}");
    }
    let nowhere = sign_in("fourth", Some("nowhere"), None).await;
    assert_eq!(error_text(nowhere), "no service account trusts this job: acme/shop refs/heads/main");
}

#[tokio::test]
async fn trusted_pipeline_needs_a_repository_owner_and_a_valid_issuer_url() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let account =
        service_accounts::create(system, &cast.di, account_body("Deployments", &SCOPES), &[], None).await.unwrap();
    let trust = async |body: TrustedPipelineBody| {
        service_accounts::trust(system, &cast.di, account.id.into(), body, None).await
    };
    let says = "must name the owner, such as acme/shop or acme/*";
    for repository in ["shop", "*", "*/shop", "a*/shop"] {
        assert_eq!(
            field_error(trust(github_pipeline_body(repository, None)).await, "repository"),
            says,
            "{repository}"
        );
    }
    let issuer = Some("gitlab.example.com".to_owned());
    field_error(trust(TrustedPipelineBody { issuer, ..github_pipeline_body("acme/shop", None) }).await, "issuer");
}

#[tokio::test]
async fn github_username_belongs_to_one_active_member() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let set = async |who: &Caller, github: &str| {
        let names = CodeHostNames { github: Some(github.into()), gitlab: None };
        code_hosts::set(system, who, &names).await
    };
    assert_eq!(set(&cast.cy, "@Octocat").await.unwrap().github.as_deref(), Some("octocat"));
    assert_eq!(field_error(set(&cast.bo, "octocat").await, "github"), "is the name of Cy here. Ask them to remove it");
    assert_eq!(set(&cast.cy, "").await.unwrap(), CodeHostNames::default());
    set(&cast.bo, "octocat").await.unwrap();
    world.deactivate(&cast.di, cast.bo.member).await;
    set(&cast.cy, "octocat").await.unwrap();
}

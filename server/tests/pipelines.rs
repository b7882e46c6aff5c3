//! CI jobs that exchange an ID token for an API token, tested against a local mock issuer.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use crate::site::{PASSWORD, Site, sign_in, site_with, value};
use axum::http::{StatusCode, header};
use axum::routing::get;
use axum::{Json, Router};
use axum_test::{TestResponse, TestServer};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::TrustedPipelineBody;
use governance::wire::directory::ClusterBody;
use governance::wire::service_accounts::{CodeHostNames, ServiceAccountBody};
use openidconnect::core::{CoreJsonWebKeySet, CoreJwsSigningAlgorithm, CoreRsaPrivateSigningKey};
use openidconnect::{JsonWebKeyId, PrivateSigningKey};
use serde_json::{Value, json};
use service::accounts::code_hosts;
use service::{directory, service_accounts};
use tokio::net::TcpListener;

/// A mock issuer of ID tokens, like GitHub's.
pub struct MockIssuer {
    pub url: String,
    /// The initial key ID, followed by one entry per key fetch or rotation. The last entry is the current ID.
    key_ids: Arc<Mutex<Vec<&'static str>>>,
    /// Whether the key endpoint responds with an error.
    is_down: Arc<AtomicBool>,
}

/// Returns the signing key under the given ID. The key material is always the same.
fn signing_key(kid: &str) -> CoreRsaPrivateSigningKey {
    CoreRsaPrivateSigningKey::from_pem(include_str!("issuer.pem"), Some(JsonWebKeyId::new(kid.to_owned()))).unwrap()
}

fn current_key_id(kids: &Mutex<Vec<&'static str>>) -> &'static str {
    kids.lock().unwrap().last().copied().unwrap()
}

pub async fn start_mock_issuer() -> MockIssuer {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let kids = Arc::new(Mutex::new(vec!["first"]));
    let about = json!({ "issuer": url, "jwks_uri": format!("{url}/keys") });
    let (known, away) = (kids.clone(), Arc::new(AtomicBool::new(false)));
    let is_away = away.clone();
    let keys = move || async move {
        let kid = current_key_id(&known);
        known.lock().unwrap().push(kid);
        if is_away.load(Ordering::SeqCst) {
            return Err(StatusCode::SERVICE_UNAVAILABLE);
        }
        Ok(Json(CoreJsonWebKeySet::new(vec![signing_key(kid).as_verification_key()])))
    };
    let router = Router::new()
        .route("/.well-known/openid-configuration", get(move || async move { Json(about) }))
        .route("/keys", get(keys));
    tokio::spawn(axum::serve(listener, router).into_future());
    MockIssuer { url, key_ids: kids, is_down: away }
}

impl MockIssuer {
    fn key_fetch_count(&self) -> usize {
        self.key_ids.lock().unwrap().len() - 1
    }

    /// Returns an ID token for a job that Bo started on the `main` branch of acme/shop. `claims` override the defaults.
    pub fn id_token(&self, site: &Site, id: &str, claims: &Value) -> String {
        let now = site.system.now().timestamp();
        let mut all = json!({
            "iss": self.url, "aud": site.system.base_url(), "sub": "repo:acme/shop:ref:refs/heads/main", "jti": id,
            "iat": now, "exp": now + 300, "repository": "acme/shop", "ref": "refs/heads/main", "actor": "octocat",
        });
        all.as_object_mut().unwrap().extend(claims.as_object().unwrap().clone());
        let kid = current_key_id(&self.key_ids);
        let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
        let text = format!("{}.{}", part(&json!({ "alg": "RS256", "typ": "JWT", "kid": kid })), part(&all));
        let signature = signing_key(kid).sign(&CoreJwsSigningAlgorithm::RsaSsaPkcs1V15Sha256, text.as_bytes()).unwrap();
        format!("{text}.{}", URL_SAFE_NO_PAD.encode(signature))
    }
}

/// Creates an organization with a service account that trusts `issuer`.
async fn site_trusting_issuer(issuer: &str) -> Site {
    let site = site_with(&["--webhook-networks", "127.0.0.0/8"]).await;
    let owner = site.owner().await;
    let bo = site.join(&owner, "bo@example.com").await;
    let body =
        ClusterBody { slug: "eu-1".into(), name: "Europe".into(), environment: None, aliases: None, labels: None };
    directory::clusters::create(&site.system, &owner, body, None).await.unwrap();
    let names = CodeHostNames { github: Some("octocat".into()), gitlab: None };
    code_hosts::set(&site.system, &bo, &names).await.unwrap();
    let scopes = vec!["requests.open".to_owned(), "requests.claim".to_owned()];
    let body = ServiceAccountBody { name: "Deployments".into(), scopes, ..ServiceAccountBody::default() };
    let account = service_accounts::create(&site.system, &owner, body, &[], None).await.unwrap();
    let pipeline = TrustedPipelineBody {
        host: CodeHost::GitHub,
        issuer: Some(issuer.to_owned()),
        repository: "acme/shop".into(),
        branch: Some("main".into()),
        environment: None,
        allow_outside_events: None,
        allow_merge_queue: false,
        bots: Vec::new(),
    };
    service_accounts::trust(&site.system, &owner, account.id.into(), pipeline, None).await.unwrap();
    site
}

async fn exchange_id_token(job: &TestServer, id_token: &str) -> TestResponse {
    job.post("/api/v1/session/pipeline").json(&json!({ "idToken": id_token })).await
}

#[tokio::test]
async fn job_gets_an_api_token_and_opens_requests_for_the_member_who_started_it() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    let answer = exchange_id_token(&job, &issuer.id_token(&site, "1", &json!({}))).await;
    answer.assert_status(StatusCode::CREATED);
    let session: Value = answer.json();
    assert_eq!(
        (&session["serviceAccount"]["name"], &session["triggeredBy"]["name"]),
        (&json!("Deployments"), &json!("Bo"))
    );
    let bearer = value(&format!("Bearer {}", session["token"].as_str().unwrap()));
    let me: Value = job.get("/api/v1/session").add_header(header::AUTHORIZATION, bearer.clone()).await.json();
    assert_eq!(
        (&me["member"]["name"], &me["scopes"]),
        (&json!("Deployments"), &json!(["requests.open", "requests.claim"]))
    );

    let open = async |triggered_by: Option<&str>| {
        let body = json!({ "action": "cluster.sync", "target": { "cluster": "eu-1" }, "triggeredBy": triggered_by });
        let answer = job.post("/api/v1/requests").add_header(header::AUTHORIZATION, bearer.clone()).json(&body).await;
        answer.json::<Value>()
    };
    let opened = open(None).await;
    assert_eq!((&opened["requester"]["name"], &opened["openedBy"]["name"]), (&json!("Bo"), &json!("Deployments")));
    // A job can't claim that someone else started it.
    assert_eq!(open(Some("di@example.com")).await["errors"][0]["field"], "triggeredBy");
}

#[tokio::test]
async fn invalid_untrusted_or_reused_id_token_is_refused() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    let id_token = |claims: Value| issuer.id_token(&site, "1", &claims);
    let genuine = id_token(json!({}));
    let (signed, signature) = genuine.rsplit_once('.').unwrap();
    let (header, _) = signed.split_once('.').unwrap();
    let other = id_token(json!({ "repository": "evil/shop" }));
    let forged = format!("{header}.{}.{signature}", other.split('.').nth(1).unwrap());
    let earlier = site.system.now().timestamp() - 1;
    let elsewhere = json!({ "iss": "http://127.0.0.1:1" });
    let table = [
        ("nonsense".to_owned(), "isn't an ID token"),
        (forged, "its signature isn't the issuer's"),
        (id_token(json!({ "aud": "https://other.example.com" })), "this ID token is for https://other.example.com"),
        (id_token(json!({ "exp": earlier })), "it has expired"),
        (id_token(elsewhere), "no service account trusts ID tokens from http://127.0.0.1:1"),
        (id_token(json!({ "nbf": earlier + 3600 })), "it isn't valid yet"),
        (id_token(json!({ "aud": [site.system.base_url(), "vault"] })), "must be for this server alone"),
        (other, "no service account trusts this job: evil/shop"),
        (id_token(json!({ "ref": "refs/heads/feature" })), "no service account trusts this job"),
        (id_token(json!({ "ref": "refs/tags/main" })), "no service account trusts this job"),
    ];
    for (id_token, says) in table {
        let answer = exchange_id_token(&job, &id_token).await;
        answer.assert_status(StatusCode::UNAUTHORIZED);
        let problem: Value = answer.json();
        assert!(problem["type"].as_str().unwrap().ends_with("#problem-id-token-refused"), "{problem}");
        assert!(problem["detail"].as_str().unwrap().contains(says), "{says}: {problem}");
    }
    // The failed attempts didn't consume the valid token, which works exactly once.
    exchange_id_token(&job, &genuine).await.assert_status(StatusCode::CREATED);
    let again: Value = exchange_id_token(&job, &genuine).await.json();
    assert!(again["detail"].as_str().unwrap().contains("already used"), "{again}");
}

#[tokio::test]
async fn issuer_keys_are_cached_and_refetched_for_an_unknown_key_id() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    for id in ["1", "2"] {
        exchange_id_token(&job, &issuer.id_token(&site, id, &json!({}))).await.assert_status(StatusCode::CREATED);
    }
    assert_eq!(issuer.key_fetch_count(), 1);
    issuer.key_ids.lock().unwrap().push("second");
    let before = issuer.key_fetch_count();
    // Refetching is throttled, so no one can force a fetch on every call.
    exchange_id_token(&job, &issuer.id_token(&site, "3", &json!({}))).await.assert_status(StatusCode::UNAUTHORIZED);
    assert_eq!(issuer.key_fetch_count(), before);
    site.clock.advance(TimeDelta::seconds(10));
    exchange_id_token(&job, &issuer.id_token(&site, "3", &json!({}))).await.assert_status(StatusCode::CREATED);
    assert_eq!(issuer.key_fetch_count(), before + 1);
}

#[tokio::test]
async fn cached_keys_stay_valid_for_a_day_while_the_issuer_is_down() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    let present = async |id: &str| exchange_id_token(&job, &issuer.id_token(&site, id, &json!({}))).await.status_code();
    assert_eq!((present("1").await, issuer.key_fetch_count()), (StatusCode::CREATED, 1));
    issuer.is_down.store(true, Ordering::SeqCst);
    site.clock.advance(TimeDelta::hours(2));
    assert_eq!((present("2").await, issuer.key_fetch_count()), (StatusCode::CREATED, 2));
    assert_eq!(
        (present("3").await, issuer.key_fetch_count()),
        (StatusCode::CREATED, 2),
        "it isn't asked again at once"
    );
    site.clock.advance(TimeDelta::minutes(1));
    assert_eq!((present("4").await, issuer.key_fetch_count()), (StatusCode::CREATED, 3));
    site.clock.advance(TimeDelta::hours(22));
    assert_eq!(present("5").await, StatusCode::BAD_GATEWAY);
    issuer.is_down.store(false, Ordering::SeqCst);
    assert_eq!(present("5").await, StatusCode::CREATED);
}

#[tokio::test]
async fn token_exchange_is_rate_limited_per_ip() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    for _ in 0..60 {
        exchange_id_token(&job, "nonsense").await.assert_status(StatusCode::UNAUTHORIZED);
    }
    exchange_id_token(&job, "nonsense").await.assert_status(StatusCode::TOO_MANY_REQUESTS);
    site.clock.advance(TimeDelta::seconds(2));
    exchange_id_token(&job, &issuer.id_token(&site, "1", &json!({}))).await.assert_status(StatusCode::CREATED);
}

#[tokio::test]
async fn error_names_the_unavailable_issuer() {
    let issuer = start_mock_issuer().await;
    // The mock issuer serves nothing at this path.
    let site = site_trusting_issuer(&format!("{}/none", issuer.url)).await;
    let claims = json!({ "iss": format!("{}/none", issuer.url) });
    let answer = exchange_id_token(&site.browser(), &issuer.id_token(&site, "1", &claims)).await;
    answer.assert_status(StatusCode::BAD_GATEWAY);
    assert!(answer.json::<Value>()["detail"].as_str().unwrap().contains(&issuer.url), "{}", answer.text());
}

#[tokio::test]
async fn job_rerun_by_someone_else_has_no_triggered_by() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    for (id, told, starter) in [("1", "github:octocat", Some("Bo")), ("2", "github:hubot", None)] {
        let body =
            json!({ "idToken": issuer.id_token(&site, id, &json!({ "run_attempt": "2" })), "triggeredBy": told });
        let answer = site.browser().post("/api/v1/session/pipeline").json(&body).await;
        answer.assert_status(StatusCode::CREATED);
        assert_eq!(answer.json::<Value>()["triggeredBy"]["name"].as_str(), starter);
    }
}

/// Exchanges an ID token with these claims. Returns the error detail if it's refused.
async fn exchange_error(site: &Site, issuer: &MockIssuer, claims: Value) -> Option<String> {
    let id_token = issuer.id_token(site, &uuid::Uuid::now_v7().to_string(), &claims);
    exchange_id_token(&site.browser(), &id_token).await.json::<Value>()["detail"].as_str().map(str::to_owned)
}

/// Adds a trusted pipeline from this issuer to the service account. Returns the owner's browser.
async fn trust_pipeline(site: &Site, issuer: &MockIssuer, mut pipeline: Value) -> TestServer {
    let di = site.signed_in("di@example.com").await;
    let account = di.get("/api/v1/service-accounts").await.json::<Value>()["items"][0]["id"].clone();
    pipeline["issuer"] = json!(issuer.url);
    let path = format!("/api/v1/service-accounts/{}/pipelines", account.as_str().unwrap());
    di.post(&path).json(&pipeline).await.assert_status(StatusCode::CREATED);
    di
}

#[tokio::test]
async fn pull_request_job_does_not_match_a_branch_restriction() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let refused = exchange_error(&site, &issuer, json!({ "event_name": "pull_request_target" })).await;
    assert!(refused.is_some_and(|why| why.contains("for a pull request")));
    trust_pipeline(
        &site,
        &issuer,
        json!({ "host": "github", "branch": "", "repository": "acme/shop", "allowOutsideEvents": true }),
    )
    .await;
    assert_eq!(exchange_error(&site, &issuer, json!({ "event_name": "pull_request_target" })).await, None);
}

#[tokio::test]
async fn other_branches_and_events_that_outsiders_can_trigger_are_refused_by_default() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    trust_pipeline(&site, &issuer, json!({ "host": "github", "repository": "acme/old", "allowOutsideEvents": true }))
        .await;
    trust_pipeline(&site, &issuer, json!({ "host": "github", "repository": "acme/new" })).await;
    let on_branch = json!({ "repository": "acme/new", "ref": "refs/heads/try" });
    assert!(exchange_error(&site, &issuer, on_branch).await.is_some());

    for (repository, event, is_trusted) in [
        ("acme/old", "issue_comment", true),
        ("acme/new", "workflow_run", false),
        ("acme/new", "issue_comment", false),
        ("acme/new", "pull_request_target", false),
        ("acme/new", "push", true),
    ] {
        let refused = exchange_error(&site, &issuer, json!({ "repository": repository, "event_name": event })).await;
        assert_eq!(refused.is_none(), is_trusted, "{repository} {event}");
        assert!(refused.is_none_or(|why| why.contains(event) || why.contains("for a pull request")));
    }
}

#[tokio::test]
async fn code_host_name_with_a_new_id_is_refused_until_an_admin_resets_it() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let di = trust_pipeline(&site, &issuer, json!({ "host": "gitlab", "branch": "", "repository": "shop/*" })).await;
    let github = |owner: &str, actor: &str| json!({ "repository_owner_id": owner, "actor_id": actor });
    let gitlab = |project: &str, namespace: u32| json!({ "repository": null, "project_path": project, "namespace_id": namespace.to_string() });
    for (claims, changed) in [
        (github("100", "7"), None),
        (github("100", "7"), None),
        (github("901", "7"), Some("acme")),
        (json!({ "repository": "ACME/shop", "repository_owner_id": "901", "actor_id": "7" }), Some("acme")),
        (json!({ "actor_id": "7" }), Some("acme")),
        (github("100", "902"), Some("octocat")),
        (gitlab("shop/web", 72), None),
        (gitlab("shop/team/api", 73), None),
        (gitlab("shop/api", 901), Some("shop")),
    ] {
        let refused = exchange_error(&site, &issuer, claims.clone()).await;
        let named = |why: &String| changed.is_some_and(|name| why.starts_with(&format!("{name} has another ID")));
        assert!(refused.as_ref().map_or(changed.is_none(), named), "{claims}: {refused:?}");
    }

    let ids: Value = di.get("/api/v1/code-host-ids").await.json();
    let acme = ids["items"].as_array().unwrap().iter().find(|pinned| pinned["name"] == "acme").unwrap();
    assert_eq!((&acme["kind"], &acme["hostId"]), (&json!("owner"), &json!("100")));
    let path = format!("/api/v1/code-host-ids/{}", acme["id"].as_str().unwrap());
    site.signed_in("bo@example.com").await.delete(&path).await.assert_status_forbidden();
    di.delete(&path).await.assert_status(StatusCode::NO_CONTENT);
    assert_eq!(exchange_error(&site, &issuer, github("901", "7")).await, None);
    assert!(exchange_error(&site, &issuer, github("100", "7")).await.is_some());
    let page = di.get("/settings/service-accounts/ids?q=Octo").await.text();
    assert!(page.contains("Reset the ID of octocat") && !page.contains("Reset the ID of acme"), "{page}");
    di.get("/audit").await.assert_text_contains("reset the ID of github:acme, which was 100");
}

#[tokio::test]
async fn github_ignores_the_case_of_environments() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    trust_pipeline(
        &site,
        &issuer,
        json!({ "host": "github", "branch": "", "repository": "acme/web", "environment": "Production" }),
    )
    .await;
    let claims = json!({ "repository": "acme/web", "environment": "production" });
    assert_eq!(exchange_error(&site, &issuer, claims).await, None);
}

#[tokio::test]
async fn failed_exchanges_do_not_block_valid_jobs_or_logins_from_the_same_ip() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let job = site.browser();
    for _ in 0..70 {
        exchange_id_token(&job, "nonsense").await;
    }
    assert_eq!(exchange_error(&site, &issuer, json!({})).await, None);
    sign_in(&site.browser(), "di@example.com", PASSWORD).await.assert_status(StatusCode::CREATED);
}

#[tokio::test]
async fn concurrent_jobs_share_one_key_fetch() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let (job, id_token) = (site.browser(), issuer.id_token(&site, "1", &json!({})));
    futures::future::join_all((0..20).map(|_| exchange_id_token(&job, &id_token))).await;
    assert_eq!(issuer.key_fetch_count(), 1);
}

#[tokio::test]
async fn job_changes_a_policy_once_someone_other_than_its_starter_approves() {
    let issuer = start_mock_issuer().await;
    let site = site_trusting_issuer(&issuer.url).await;
    let di = site.signed_in("di@example.com").await;
    let account = json!({ "name": "Policies", "scopes": ["requests.open", "requests.read", "policies.manage"] });
    let account = di.post("/api/v1/service-accounts").json(&account).await.json::<Value>();
    let pipeline = json!({ "host": "github", "issuer": issuer.url, "repository": "acme/policies", "branch": "main" });
    let path = format!("/api/v1/service-accounts/{}/pipelines", account["id"].as_str().unwrap());
    di.post(&path).json(&pipeline).await.assert_status(StatusCode::CREATED);

    let job = site.browser();
    let id_token = issuer.id_token(&site, "1", &json!({ "repository": "acme/policies" }));
    let session = exchange_id_token(&job, &id_token).await.json::<Value>();
    let apply = async |approvals: u32| {
        let policy = json!({ "name": "All", "scope": "organization", "quorum": { "minApprovals": approvals } });
        let file = json!({ "policies": [policy], "bindings": [{ "policy": "All", "organization": true }] });
        let call = job.put("/api/v1/policy-set").authorization_bearer(session["token"].as_str().unwrap());
        call.json(&file).await.json::<Value>()
    };
    assert_eq!(apply(1).await["outcome"], "done");

    let reviews = format!("/api/v1/requests/{}/reviews", apply(2).await["request"].as_str().unwrap());
    let approval = json!({ "verdict": "approve" });
    site.signed_in("bo@example.com").await.post(&reviews).json(&approval).await.assert_status_forbidden();
    assert_eq!(di.post(&reviews).json(&approval).await.json::<Value>()["state"], "succeeded");
}

//! Entering a token that re-runs jobs, the calls that it makes to a mock of each host, and what the request's page says.

use std::sync::{Arc, Mutex};

use axum::Json;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use chrono::TimeDelta;
use serde_json::{Value, json};
use service::outbox::{Outbox, Reruns};
use service::service_accounts::job;
use tokio::net::TcpListener;

use super::acme::{Installation, OWNER_EMAIL, acme_with, deployment, one_approval};
use super::steps::open_request;
use crate::driver::Rest;

const TOKEN: &str = "the-token-of-a-machine";
const PAGE: &str = "/settings/service-accounts/reruns";

#[derive(Default)]
struct MockHost {
    /// The method and the path of each call.
    calls: Vec<String>,
    is_token_expired: bool,
    redirects: bool,
    /// The re-runs that have ended at GitHub.
    ended_reruns: u64,
}

/// The run's first page has 100 other jobs. Job 7 has failed, and is on the second.
fn answer(host: &mut MockHost, request: &Request) -> Response {
    let call = format!("{} {}", request.method(), request.uri());
    host.calls.push(call.clone());
    let token = request.headers()[header::AUTHORIZATION].to_str().unwrap().trim_start_matches("Bearer ");
    if token != TOKEN || host.is_token_expired {
        return (StatusCode::UNAUTHORIZED, Json(json!({ "message": format!("Bad credentials: {token}") })))
            .into_response();
    }
    if host.redirects {
        return Redirect::temporary("/elsewhere").into_response();
    }
    let ids = if call.ends_with("&page=1") { 100..200 } else { 7..8 };
    let job = |id: u64| {
        let check_run_url = format!("https://code.example/check-runs/{id}");
        json!({ "id": id, "name": id.to_string(), "status": "failed", "conclusion": "failure", "check_run_url": check_run_url })
    };
    let jobs: Value = ids.map(job).collect();
    let body = match request.uri().path() {
        "/api/v3/user" => json!({ "id": 99, "login": "robot", "email": null }),
        "/api/v4/user" => json!({ "id": 99, "username": "robot" }),
        "/api/v3/repos/acme/api/actions/runs/5" => {
            json!({ "status": "completed", "run_attempt": 1 + host.ended_reruns })
        }
        "/api/v3/repos/acme/api/actions/runs/5/jobs" => json!({ "jobs": jobs }),
        "/api/v4/projects/acme%2Fapi/pipelines/5/jobs" => jobs,
        _ => return StatusCode::CREATED.into_response(),
    };
    Json(body).into_response()
}

struct Scene {
    acme: Installation,
    host: Arc<Mutex<MockHost>>,
    issuer: String,
    recipe_page: String,
}

impl Scene {
    async fn new(code_host: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let host = Arc::<Mutex<MockHost>>::default();
        let served = host.clone();
        let handler = move |request: Request| std::future::ready(answer(&mut served.lock().unwrap(), &request));
        tokio::spawn(axum::serve(listener, axum::Router::new().fallback(handler)).into_future());

        let acme = acme_with(&["--webhook-networks", "127.0.0.0/8"]).await;
        acme.protect_production(one_approval()).await;
        let scopes = ["requests.open", "requests.read", "requests.claim"];
        let account = acme.create("/service-accounts", json!({ "name": "Deployments", "scopes": scopes })).await;
        let pipelines = format!("/service-accounts/{account}/pipelines");
        let trust = acme
            .create(&pipelines, json!({ "host": code_host, "branch": "", "issuer": issuer, "repository": "acme/api" }))
            .await;
        acme.owner().await.rest().put("/code-host-names", json!({ "github": "octocat" })).await;
        Self { acme, host, issuer, recipe_page: format!("/settings{pipelines}/{trust}") }
    }

    async fn save_token(&self) {
        let saved = self.acme.rest.put("/code-host-tokens", json!({ "issuer": self.issuer, "secret": TOKEN })).await;
        assert_eq!(saved["account"], "robot");
        assert!(!self.acme.rest.get("/code-host-tokens").await.to_string().contains(TOKEN));
    }

    async fn start_job(&self) -> Rest {
        let claims = json!({
            "iss": self.issuer, "jti": "1", "ref": "main",
            "repository": "acme/api", "actor": "octocat", "run_id": "5", "check_run_id": "7",
            "project_path": "acme/api", "user_email": OWNER_EMAIL, "pipeline_id": "5", "job_id": "7",
        });
        let run = serde_json::from_value(claims.clone()).unwrap();
        let claims = serde_json::from_value(claims).unwrap();
        let system = &self.acme.site.system;
        let session = job::sign_in(system, &claims, &run, system.now(), Default::default()).await.unwrap();
        self.acme.rest_with(&session.token)
    }

    /// Approves a new request, lets the outbox make one attempt, and returns the request's page.
    async fn approve_and_rerun(&self) -> String {
        let request = open_request(&self.start_job().await, deployment()).await;
        let approver = self.acme.join("Bo").await;
        approver.rest().post(&format!("/requests/{}/reviews", request.id), json!({ "verdict": "approve" })).await;
        self.acme.site.clock.advance(TimeDelta::seconds(15));
        self.look().await;
        request.page
    }

    async fn look(&self) {
        let system = &self.acme.site.state.system;
        let rerun = Reruns.lease_due(system, &[]).await.unwrap().remove(0);
        Reruns.settle(system, &rerun, &rerun.attempt(system).await).await.unwrap();
    }

    fn calls(&self) -> Vec<String> {
        self.host.lock().unwrap().calls.clone()
    }
}

#[tokio::test]
async fn token_changes_the_recipe_and_what_the_request_says_about_its_job() {
    let scene = Scene::new("github").await;
    let owner = scene.acme.owner().await;
    let request = open_request(&scene.start_job().await, deployment()).await;
    owner.open(&request.page).await;
    owner.find("#check-start").assert_shows("The job is waiting");
    scene.acme.site.clock.advance(TimeDelta::minutes(2));
    owner.reload().await;
    owner.find("#check-job").assert_shows("someone must re-run the job");

    owner.open(&scene.recipe_page).await;
    owner.main().find("pre").assert_contains("--timeout 2h");
    owner.follow("turn on re-runs").await;
    owner.fill("Access token", "a-wrong-token");
    owner.press("Save token").await;
    owner.field("Access token").assert_described("401 Bad credentials");
    owner.main().assert_lacks("a-wrong-token");
    owner.fill("Access token", TOKEN);
    owner.press("Save token").await;
    owner.main().assert_shows("On, with a token of robot");
    owner.save_for_axe();

    owner.open(&scene.recipe_page).await;
    owner.main().find("pre").assert_contains("--timeout 5m");
    owner.open(&request.page).await;
    owner.main().assert_lacks("Starts when it's approved");
    scene.look().await;
    owner.reload().await;
    owner.find("#check-start").assert_shows("Starts when it's approved");

    owner.open(PAGE).await;
    owner.press("Remove token").await;
    owner.main().assert_shows("Off. People re-run jobs themselves.");
}

#[tokio::test]
async fn job_on_a_later_page_is_rerun_at_both_hosts() {
    for (host, post, link) in [
        ("github", "POST /api/v3/repos/acme/api/actions/jobs/7/rerun", "/acme/api/actions/runs/5/job/7"),
        ("gitlab", "POST /api/v4/projects/acme%2Fapi/jobs/7/retry", "/acme/api/-/jobs/7"),
    ] {
        let scene = Scene::new(host).await;
        scene.save_token().await;
        let owner = scene.acme.owner().await;
        owner.open(&scene.approve_and_rerun().await).await;
        assert_eq!(scene.calls().last().unwrap(), post);
        assert_eq!(owner.find("#check-job").link("Open the job").attribute("href"), format!("{}{link}", scene.issuer));
        owner.main().assert_lacks("No job is waiting");
    }
}

#[tokio::test]
async fn page_does_not_advise_to_repeat_a_rerun_that_ended_without_a_claim() {
    let scene = Scene::new("github").await;
    scene.save_token().await;
    let page = scene.approve_and_rerun().await;
    scene.host.lock().unwrap().ended_reruns = 1;
    scene.acme.site.clock.advance(TimeDelta::seconds(30));
    scene.look().await;
    let owner = scene.acme.owner().await;
    owner.open(&page).await;
    owner.find("#check-job").assert_shows("Read its log");
    owner.find("#outcome").assert_shows("The job was re-run, but hasn't run this request");
    owner.save_for_axe();
}

#[tokio::test]
async fn token_follows_no_redirect() {
    let scene = Scene::new("github").await;
    scene.save_token().await;
    scene.host.lock().unwrap().redirects = true;
    let owner = scene.acme.owner().await;
    owner.open(&scene.approve_and_rerun().await).await;
    assert_eq!(scene.calls(), ["GET /api/v3/user", "GET /api/v3/repos/acme/api/actions/runs/5"]);
    owner.find("#check-job").assert_shows("307 Temporary Redirect");
    owner.find("#outcome").assert_shows("Re-run the job");
}

#[tokio::test]
async fn expired_token_shows_in_settings_without_its_text() {
    let scene = Scene::new("gitlab").await;
    scene.save_token().await;
    scene.host.lock().unwrap().is_token_expired = true;
    let page = scene.approve_and_rerun().await;
    let owner = scene.acme.owner().await;
    for path in [&page, PAGE, "/notifications/alerts", "/audit"] {
        owner.open(path).await;
        owner.main().assert_shows("401 Bad credentials");
        owner.main().assert_lacks(TOKEN);
    }
    owner.open("/settings/service-accounts").await;
    owner.main().assert_shows("GitLab refused the token that re-runs jobs");
}

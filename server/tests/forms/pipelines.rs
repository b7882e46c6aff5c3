//! Connecting a pipeline, and what its requests show.

use chrono::TimeDelta;
use serde_json::json;
use service::service_accounts::job;

use super::acme::{Installation, OWNER_EMAIL, acme, acme_with, deployment, merged, one_approval};
use super::steps::open_request;
use crate::driver::Rest;

const RUN_URL: &str = "https://github.com/acme/api/actions/runs/7";

/// Protects production, and returns the ID of a new service account.
async fn create_account(acme: &Installation) -> String {
    acme.protect_production(one_approval()).await;
    let scopes = ["requests.open", "requests.read", "requests.claim"];
    acme.create("/service-accounts", json!({ "name": "Deployments", "scopes": scopes })).await
}

/// Returns the client of a job that the owner has started at GitHub.
async fn start_job(acme: &Installation) -> Rest {
    let owner = acme.owner().await;
    owner.open("/account").await;
    owner.find("#code-hosts").fill("GitHub", "octocat");
    owner.find("#code-hosts").press("Save").await;
    let claims = json!({
        "iss": "https://token.actions.githubusercontent.com", "jti": "1", "actor": "octocat",
        "repository": "acme/api", "ref": "refs/heads/trunk", "run_id": "7",
    });
    let (claims, run) = (serde_json::from_value(claims.clone()).unwrap(), serde_json::from_value(claims).unwrap());
    let system = &acme.site.system;
    acme.rest_with(&job::sign_in(system, &claims, &run, system.now(), Default::default()).await.unwrap().token)
}

#[tokio::test]
async fn trusting_a_pipeline_shows_its_recipe_and_then_its_first_request() {
    let acme = acme().await;
    let (account, owner) = (create_account(&acme).await, acme.owner().await);
    owner.open(&format!("/settings/service-accounts/{account}")).await;
    owner.expand("On GitHub Actions or GitLab");
    owner.fill("Repository", "acme/api");
    owner.fill("Branch", "trunk");
    owner.check("Let the merge queue name the requester");
    owner.fill("Bots", "renovate[bot], *");
    owner.press("Trust pipeline").await;
    owner.field("Bots").assert_described("isn't an account name");
    owner.fill("Bots", "renovate[bot], @Renovate[bot], mergify[bot]");
    owner.press("Trust pipeline").await;
    owner.assert_notice("with the merge queue, also started by renovate[bot], mergify[bot].");
    for part in [r#"branches: ["trunk"]"#, "--project api --environment production", acme.site.system.base_url()] {
        owner.main().find("pre").assert_contains(part);
    }
    ["cargo install", "Enter your GitHub name", "No request with this pipeline's ID token yet"]
        .into_iter()
        .for_each(|part| owner.main().assert_shows(part));
    owner.select("Deploys to", "api / staging");
    owner.press("Update recipe").await;
    owner.main().find("pre").assert_contains("--environment staging");

    owner.select("Runs", "Terraform");
    owner.press("Update recipe").await;
    owner.main().find("pre").assert_contains("--action terraform.apply --project api --environment staging");
    owner.main().assert_shows("Turn on the action");
    acme.rest.post("/actions", json!({ "key": "terraform.apply" })).await;
    owner.reload().await;
    owner.main().assert_lacks("Turn on the action");

    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
    acme.rest.patch("/clusters/eu-1/gate", json!({ "mode": "enforce" })).await;
    owner.select("Runs", "An Argo CD sync");
    owner.press("Update recipe").await;
    owner.main().find("pre").assert_contains(r#"app sync "$APP" --revision "$GITHUB_SHA" --prune"#);
    let recipe_page = format!("/settings/service-accounts/{account}");
    owner.follow("Open the gate").await;
    owner.expand("More settings");
    owner.fill("Service accounts that sync", "no one");
    owner.press("Save gate").await;
    owner.field("Service accounts that sync").assert_described("service account is \"no one\"");
    owner.fill("Service accounts that sync", &account.clone());
    owner.press("Save gate").await;
    assert_eq!(acme.rest.get("/clusters/eu-1/gate").await["syncAccounts"].as_array().unwrap().len(), 1);
    owner.open(&recipe_page).await;
    owner.follow("Show recipe").await;
    owner.select("Runs", "An Argo CD sync");
    owner.press("Update recipe").await;
    owner.main().assert_lacks("Open the gate");

    let request = open_request(&start_job(&acme).await, deployment()).await;
    owner.reload().await;
    owner.find("#first-request").assert_shows(&format!("#{}", request.number));
    owner.main().assert_lacks("Enter your GitHub name");
    owner.save_for_axe();
}

#[tokio::test]
async fn page_links_the_matrix_says_to_rerun_and_ends_a_run_whose_job_stopped() {
    let acme = acme().await;
    let account = create_account(&acme).await;
    acme.create(
        &format!("/service-accounts/{account}/pipelines"),
        json!({ "host": "github", "repository": "acme/api", "branch": "trunk" }),
    )
    .await;
    let (job, bo, owner) = (start_job(&acme).await, acme.join("Bo").await, acme.owner().await);
    let (request, other) = (open_request(&job, deployment()).await, open_request(&job, deployment()).await);
    let path = format!("/requests/{}", request.id);
    let approved = bo.rest().post(&format!("{path}/reviews"), json!({ "verdict": "approve" })).await;
    bo.open(&request.page).await;
    assert_eq!(bo.find("#check-same-run").link(&format!("#{}", other.number)).attribute("href"), other.page);
    bo.main().assert_lacks("No job is waiting");

    acme.site.clock.advance(TimeDelta::seconds(20));
    owner.open("/notifications").await;
    owner.main().assert_shows("No job is waiting. Re-run the job");
    owner.open(&request.page).await;
    assert_eq!(owner.find("#outcome").link("Re-run the job").attribute("href"), RUN_URL);

    job.post(&format!("{path}/claim"), json!({ "payloadDigest": approved["payload"]["digest"] })).await;
    bo.reload().await;
    bo.main().assert_lacks("Did the job stop");
    owner.reload().await;
    owner.expand("Did the job stop");
    owner.find("#outcome").press("Failed").await;
    assert_eq!(job.get(&path).await["state"], "executing");
    owner.main().assert_shows("why you end this run");
    owner.fill("What happened", "The runner was killed before it deployed");
    owner.find("#outcome").press("Failed").await;
    assert_eq!(job.get(&path).await["state"], "failed");
}

#[tokio::test]
async fn secrets_of_a_bound_command_are_hidden_and_only_those_involved_reveal_them() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let bound = json!({ "bound": { "command": ["deploy", "--password", "x7Kq-91"] } });
    let request = open_request(&acme.rest, merged(deployment(), bound)).await;
    bo.open(&request.page).await;
    bo.main().assert_lacks("x7Kq");
    bo.find("#bound").follow("Show secrets").await;
    bo.find("#bound").assert_shows("--password x7Kq-91");

    acme.create("/teams", json!({ "name": "Search", "members": [OWNER_EMAIL] })).await;
    let access = json!({ "mode": "restricted", "grants": [{ "team": "Search", "level": "request" }] });
    let (_, asked) = acme.rest.call(axum::http::Method::PUT, "/projects/api/access", Some(access.clone())).await;
    acme.rest.put(&format!("/projects/api/access?confirm={}", asked["confirm"].as_str().unwrap()), access).await;
    bo.reload().await;
    bo.main().assert_lacks("x7Kq");
    let path = format!("/requests/{}/bound", request.id);
    assert_eq!(acme.rest.get(&path).await["command"][2], "x7Kq-91");
    let hidden = acme.rest.get(&format!("{path}?hideSecrets=true")).await;
    assert_ne!(hidden["command"][2], "x7Kq-91");
    assert_eq!(bo.rest().get(&path).await, hidden);
}

#[tokio::test]
async fn anyone_can_download_the_command_and_no_other_file() {
    let folder = tempfile::tempdir().unwrap();
    for name in ["countersign-linux-x86_64", "countersign.env"] {
        std::fs::write(folder.path().join(name), "content").unwrap();
    }
    let acme = acme_with(&["--downloads", folder.path().to_str().unwrap()]).await;
    let visitor = acme.site.browser();
    visitor.get("/download/countersign-linux-x86_64").await.assert_text("content");
    for name in ["countersign-linux-aarch64", "countersign.env", "countersign-linux-%2F..%2Fcountersign.env"] {
        let answer = visitor.get(&format!("/download/{name}")).await;
        answer.assert_status_not_found();
        answer.assert_text_contains("cargo install");
    }
}

#[tokio::test]
async fn token_that_only_reads_finds_by_slug_and_plans_but_cannot_apply() {
    let acme = acme().await;
    let project = acme.create_api_project().await.project;
    let cluster = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    let issued = acme.rest.post("/tokens", json!({ "name": "plan", "scopes": ["requests.read"] })).await;
    let reader = acme.rest_with(issued["secret"].as_str().unwrap());
    assert_eq!(reader.get("/projects/api").await["id"], project);
    assert_eq!(reader.get("/clusters/eu-1").await["id"], cluster);
    let file = json!({ "policies": [one_approval()], "bindings": [] });
    assert_eq!(reader.post("/policy-set/plan", file.clone()).await["changes"][0]["policy"], "One approval");
    assert_eq!(reader.call(axum::http::Method::PUT, "/policy-set", Some(file)).await.0, 403);
}

//! Pipelines that act as a service account, and the people who start them.

use axum::http::Method;
use governance::CodeHost;
use governance::delivery::pipelines::JobClaims;
use governance::delivery::pipelines::RunClaims;
use serde_json::json;
use service::service_accounts::job::{self, RequestedServiceAccount};

use super::acme::{Installation, OWNER_EMAIL, acme, deployment, merged, one_approval};

/// Returns whether a job of acme/shop gets a token, if GitHub gives this ID for the name acme.
async fn is_job_accepted(acme: &Installation, owner_id: &str) -> bool {
    let claims = JobClaims {
        iss: CodeHost::GitHub.issuer().into(),
        jti: format!("job-of-{owner_id}"),
        repository: Some("acme/shop".into()),
        git_ref: Some("refs/heads/main".into()),
        repository_owner_id: Some(owner_id.into()),
        ..JobClaims::default()
    };
    let system = &acme.site.system;
    let any_account = RequestedServiceAccount { organization: None, service_account: None };
    job::sign_in(system, &claims, &RunClaims::default(), system.now(), any_account).await.is_ok()
}

#[tokio::test]
async fn a_pipelines_request_belongs_to_the_member_who_triggered_it_who_cannot_approve_it() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    acme.protect_production(one_approval()).await;
    let ana = acme.join("Ana").await;
    let bo = acme.join("Bo").await;

    let owner = acme.owner().await;
    owner.open("/settings/service-accounts").await;
    owner.follow("New service account").await;
    owner.fill("Name", "Deployments");
    owner.select("Team in charge", "SRE");
    owner.save_for_axe();
    owner.press("Create service account").await;
    owner.assert_notice("The service account Deployments was created.");

    // A trusted pipeline needs no secret.
    let trust = owner.card("Where does your pipeline run?");
    trust.expand("On GitHub Actions or GitLab");
    trust.fill("Repository", "shop");
    trust.press("Trust pipeline").await;
    assert_eq!(trust.field("Repository").attribute("aria-invalid"), "true");
    trust.fill("Repository", "acme/shop");
    trust.fill("Branch", "main");
    trust.press("Trust pipeline").await;
    owner.assert_notice("Deployments now trusts jobs of acme/shop, branch main.");
    owner.main().follow("Deployments").await;
    owner.card("Trusted pipelines").assert_shows("Jobs at GitHub");
    owner.card("Trusted pipelines").find("table").assert_lacks("outsiders");

    // Another pipeline uses a token.
    let tokens = owner.card("API tokens");
    tokens.expand("New token");
    tokens.fill("Name", "old runner");
    tokens.press("Create token").await;
    owner.assert_notice("The token old runner was created.");
    owner.main().assert_shows(&format!("--triggered-by {OWNER_EMAIL}"));
    owner.save_for_axe();
    let pipeline = acme.rest_with(&owner.find(".secret").text());

    let (status, problem) = pipeline.call(Method::POST, "/requests", Some(deployment())).await;
    assert_eq!(status, 422);
    assert_eq!(problem["violations"][0]["code"], "unknown-trigger");

    let request = pipeline.post("/requests", merged(deployment(), json!({ "triggeredBy": "ana@acme.example" }))).await;
    assert_eq!(request["requester"]["name"], "Ana");
    assert_eq!(request["openedBy"]["name"], "Deployments");
    let request_page = format!("/approvals/{}", request["id"].as_str().unwrap());
    ana.open(&request_page).await;
    ana.main().assert_contains("Deployments");
    ana.button("Approve #").assert_absent();
    bo.open(&request_page).await;
    bo.fill("Comment", "Fine.");
    bo.press("Approve #").await;
    bo.main().assert_contains("Bo approved");

    // Members can also be identified by their GitHub or GitLab user name.
    ana.open("/account").await;
    ana.fill("GitHub user name", "octocat");
    ana.press("Save names").await;
    ana.assert_notice("GitHub and GitLab user names saved.");
    let second = pipeline.post("/requests", merged(deployment(), json!({ "triggeredBy": "github:octocat" }))).await;
    assert_eq!(second["requester"]["name"], "Ana");

    // Deactivating the service account disables its tokens.
    owner.open("/settings/service-accounts").await;
    owner.save_for_axe();
    owner.follow("Deployments").await;
    owner.uncheck("Active");
    owner.press("Save service account").await;
    owner.assert_notice("The service account Deployments was saved.");
    assert_eq!(pipeline.call(Method::GET, "/requests", None).await.0, 401);
}

#[tokio::test]
async fn a_name_keeps_the_id_from_its_first_job_until_an_admin_resets_it() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let body = json!({ "name": "Deployments", "scopes": ["requests.open"] });
    let account = owner.rest().post("/service-accounts", body).await;
    let pipelines = format!("/service-accounts/{}/pipelines", account["id"].as_str().unwrap());
    owner.rest().post(&pipelines, json!({ "host": "github", "repository": "acme/shop" })).await;
    owner.open("/settings/service-accounts").await;
    owner.follow("IDs at GitHub and GitLab").await;
    owner.main().assert_shows("A name appears here after its first job");

    assert!(is_job_accepted(&acme, "100").await);
    assert!(!is_job_accepted(&acme, "901").await);
    owner.reload().await;
    owner.open_dialog("Reset the ID of acme", "Reset the ID of acme?").press("Reset ID").await;
    owner.assert_notice("You reset the ID of acme.");
    assert!(is_job_accepted(&acme, "901").await);
}

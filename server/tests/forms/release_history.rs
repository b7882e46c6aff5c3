//! The pages of requests from verified jobs: a slow build, an empty plan, and a release after a rejection.

use serde_json::json;
use service::service_accounts::job;

use super::acme::{Installation, OWNER_EMAIL, acme, deployment, one_approval};
use super::releases::release;
use super::steps::{open_request, reject};
use crate::driver::Rest;

async fn acme_with_pipeline() -> Installation {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let account = json!({ "name": "Deployments", "scopes": ["requests.open", "requests.read"] });
    let account = acme.create("/service-accounts", account).await;
    let trust = json!({ "host": "gitlab", "repository": "acme/api" });
    acme.owner().await.rest().post(&format!("/service-accounts/{account}/pipelines"), trust).await;
    acme
}

async fn job_of_run(acme: &Installation, run: &str) -> Rest {
    let claims = json!({
        "iss": "https://gitlab.com", "jti": run, "project_path": "acme/api", "ref": "main", "pipeline_id": run,
        "user_email": OWNER_EMAIL,
    });
    let run = serde_json::from_value(claims.clone()).unwrap();
    let claims = serde_json::from_value(claims).unwrap();
    let system = &acme.site.system;
    acme.rest_with(&job::sign_in_with_run(system, &claims, &run, system.now(), Default::default()).await.unwrap().token)
}

#[tokio::test]
async fn release_after_a_rejection_names_it_and_asks_once_more() {
    let acme = acme_with_pipeline().await;
    let bo = acme.join("Bo").await;
    let bad = open_request(&job_of_run(&acme, "3").await, release("1.0")).await;
    bo.open(&bad.page).await;
    reject(&bo, "This must not ship").await;

    let typo = open_request(&job_of_run(&acme, "4").await, release("1.1")).await;
    bo.open(&typo.page).await;
    let warning = format!("Can include #{} by olivia, which Bo rejected.", bad.number);
    bo.find("#checks").assert_shows(&warning);
    bo.find("#checks").assert_shows("This must not ship");
    bo.find("#confirm-approval").assert_contains(&warning);
    bo.save_for_axe();

    let shown = acme.rest.get(&format!("/requests/{}", typo.id)).await;
    assert_eq!(shown["includedRejection"]["request"]["number"], bad.number);
    assert_eq!(shown.get("earlierRejection"), None);
}

#[tokio::test]
async fn slow_build_links_to_the_empty_plan_that_supersedes_it() {
    let acme = acme_with_pipeline().await;
    let bo = acme.join("Bo").await;
    let empty = json!({ "action": "release.deploy", "target": deployment()["target"] });
    let recorded = job_of_run(&acme, "42").await.post("/empty-plans", empty).await;
    let number = format!("#{}", recorded["request"]["number"]);

    bo.open(&open_request(&job_of_run(&acme, "41").await, release("1.0")).await.page).await;
    bo.find("#checks").assert_shows(&format!("Superseded by {number}"));
    bo.main().assert_shows(&format!("Superseded by request {number}, which is from a later run."));
    bo.find("#checks").follow(&number).await;
    bo.main().assert_shows("The plan has no changes, so there is nothing to run");
    bo.main().assert_shows("Cancelled by Countersign.");
    bo.find("#checks").assert_shows("An empty plan needs no approval.");
}

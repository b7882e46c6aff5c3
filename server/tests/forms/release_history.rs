//! The pages of requests from verified jobs: their order, plans, rollbacks, and a release after a rejection.

use serde_json::json;
use service::service_accounts::job;

use super::acme::{Installation, OWNER_EMAIL, acme, deployment, merged, one_approval};
use super::releases::{release, ship};
use super::steps::{open_request, reject};
use crate::driver::Rest;

async fn acme_with_pipeline() -> Installation {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let account = json!({ "name": "Deployments", "scopes": ["requests.open", "requests.read"] });
    let account = acme.create("/service-accounts", account).await;
    let trust = json!({ "host": "gitlab", "branch": "", "repository": "acme/api" });
    acme.owner().await.rest().post(&format!("/service-accounts/{account}/pipelines"), trust).await;
    acme
}

async fn job_of_run(acme: &Installation, run: &str) -> Rest {
    let claims = json!({
        "iss": "https://gitlab.com", "jti": uuid::Uuid::now_v7(), "project_path": "acme/api", "ref": "main", "pipeline_id": run,
        "user_email": OWNER_EMAIL,
    });
    let run = serde_json::from_value(claims.clone()).unwrap();
    let claims = serde_json::from_value(claims).unwrap();
    let system = &acme.site.system;
    acme.rest_with(&job::sign_in(system, &claims, &run, system.now(), Default::default()).await.unwrap().token)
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
    bo.main().assert_shows("Cancelled by Countersign · just now");
    bo.find("#checks").assert_shows("An empty plan needs no approval.");
}

#[tokio::test]
async fn approved_release_links_to_the_newer_pending_one() {
    let acme = acme_with_pipeline().await;
    let bo = acme.join("Bo").await;
    let approved = open_request(&job_of_run(&acme, "1").await, release("1.0")).await;
    bo.rest().post(&format!("/requests/{}/reviews", approved.id), json!({ "verdict": "approve" })).await;
    let newer = open_request(&job_of_run(&acme, "2").await, release("1.1")).await;

    bo.open(&approved.page).await;
    bo.find("#checks").assert_shows(&format!("A newer request, #{}, is also waiting.", newer.number));
    assert_eq!(bo.find("#check-newer").link(&format!("#{}", newer.number)).attribute("href"), newer.page);
}

#[tokio::test]
async fn rollback_by_a_rerun_says_so_and_the_next_release_names_it() {
    let acme = acme_with_pipeline().await;
    let bo = acme.join("Bo").await;
    let push = async |run, version| open_request(&job_of_run(&acme, run).await, release(version)).await;
    let good = ship(&acme, &bo, push("1", "2.0").await).await;
    ship(&acme, &bo, push("2", "2.1").await).await;
    let rollback = push("1", "2.0").await;
    let next = push("3", "2.2").await;

    bo.open(&rollback.page).await;
    bo.find("#checks").assert_shows(&format!("Rolls back to #{}", good.number));
    assert_eq!(bo.find("#check-rollback").link(&format!("#{}", good.number)).attribute("href"), good.page);
    bo.main().assert_lacks("Superseded");
    bo.save_for_axe();
    bo.open(&next.page).await;
    bo.find("#checks").assert_shows("A rollback is also waiting");
}

#[tokio::test]
async fn service_that_another_one_supersedes_is_told_to_name_its_leg() {
    let acme = acme_with_pipeline().await;
    let bo = acme.join("Bo").await;
    let queue = open_request(&job_of_run(&acme, "57").await, release("1.0")).await;
    let manifest = "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: worker }\n";
    let worker = merged(deployment(), json!({ "payload": { "mediaType": "application/yaml", "text": manifest } }));

    bo.open(&open_request(&job_of_run(&acme, "56").await, worker).await.page).await;
    bo.find("#checks").assert_shows(&format!("#{} deploys something else", queue.number));
    bo.find("#checks").assert_shows("Give each service's job its own --ci=NAME");
    bo.save_for_axe();
}

#[tokio::test]
async fn plan_that_a_rejected_revert_holds_promises_no_start_and_links_to_the_revert() {
    let acme = acme_with_pipeline().await;
    let action = json!({ "key": "terraform.apply", "replacesOlder": true, "targets": ["environment"] });
    acme.rest.post("/actions", action).await;
    let policy = merged(one_approval(), json!({ "name": "Plans", "actions": ["terraform.apply"] }));
    acme.bind(policy, json!({ "environment": "api/production" })).await;
    let bo = acme.join("Bo").await;
    let plan = |text: &str| {
        let payload = json!({ "mediaType": "text/plain", "text": text });
        json!({ "action": "terraform.apply", "target": deployment()["target"], "payload": payload })
    };
    let removal = open_request(&job_of_run(&acme, "1").await, plan("Destroy the database")).await;
    let revert = open_request(&job_of_run(&acme, "2").await, plan("Keep the database")).await;
    bo.open(&revert.page).await;
    reject(&bo, "Not now").await;

    bo.open(&removal.page).await;
    bo.find("#check-start").assert_shows("Can't start yet, even if it's approved.");

    bo.rest().post(&format!("/requests/{}/reviews", removal.id), json!({ "verdict": "approve" })).await;
    bo.open(&removal.page).await;
    assert_eq!(bo.find("#checks").link(&format!("Open #{}", revert.number)).attribute("href"), revert.page);
    bo.save_for_axe();
}

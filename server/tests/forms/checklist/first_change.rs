//! Getting started, from an empty server to the first change and its report.

use serde_json::{Value, json};

use super::{add_project_and_cluster, countersign, deployment, follow_checklist};
use crate::forms::acme::{Installation, OWNER_TOKEN, acme, merged};
use crate::forms::steps::open_request;
use crate::site::PASSWORD;

/// Creates a service account, and returns its token.
async fn create_pipeline(acme: &Installation) -> String {
    let scopes = ["requests.open", "requests.read", "requests.claim"];
    let account = acme.create("/service-accounts", json!({ "name": "Deployments", "scopes": scopes })).await;
    let issued = acme.rest.post(&format!("/service-accounts/{account}/tokens"), json!({ "name": "ci" })).await;
    issued["secret"].as_str().unwrap().to_owned()
}

fn started_by_owner() -> Value {
    merged(deployment(), json!({ "triggeredBy": "olivia@acme.example" }))
}

async fn approve_twice(acme: &Installation, request: &str) {
    for name in ["mel", "sam"] {
        let approver = acme.logged_in(&format!("{name}@acme.example"), PASSWORD).await.rest();
        approver.post(&format!("/requests/{request}/reviews"), json!({ "verdict": "approve" })).await;
    }
}

#[tokio::test]
async fn first_approved_change_gives_a_clean_report() {
    let acme = follow_checklist().await;
    let public_key = service::audit::installation_key(&acme.site.system).await.unwrap();
    let pipeline = acme.rest_with(&create_pipeline(&acme).await);
    let request = pipeline.post("/requests", started_by_owner()).await;
    let id = request["id"].as_str().unwrap();
    approve_twice(&acme, id).await;
    let claim = json!({ "payloadDigest": request["payload"]["digest"] });
    let claim = pipeline.post(&format!("/requests/{id}/claim"), claim).await;
    let result = json!({ "claimId": claim["claimId"], "status": "succeeded" });
    pipeline.post(&format!("/requests/{id}/result"), result).await;

    let report = acme.rest.get("/audit-events/report").await;
    assert_eq!(report["verdict"], "1 change ran in production, and someone else approved it.");
    assert_eq!((&report["counts"]["changes"]["approved"], &report["exceptions"]), (&json!(1), &json!([])));

    let (url, folder) = (acme.listen().await, tempfile::tempdir().unwrap());
    let [export, key] = ["export.jsonl", "key.pem"].map(|name| folder.path().join(name).display().to_string());
    std::fs::write(&export, countersign(&["audit", "export", "--url", &url, "--token", OWNER_TOKEN]).await.1).unwrap();
    std::fs::write(&key, public_key.to_string()).unwrap();
    let (status, out) = countersign(&["audit", "report", &export, "--public-key", &key, "--fail-on-exceptions"]).await;
    assert_eq!(status, 0, "{out}");
}

#[tokio::test]
async fn approver_cancels_what_they_approved_by_mistake() {
    let acme = follow_checklist().await;
    let request = open_request(&acme.rest, deployment()).await;
    approve_twice(&acme, &request.id).await;

    let sam = acme.logged_in("sam@acme.example", PASSWORD).await;
    sam.open(&request.page).await;
    sam.main().assert_lacks("Start deployment");
    sam.press("More actions").await;
    sam.open_dialog("Cancel request…", "Cancel request #").press("Cancel request #").await;
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["state"], "cancelled");
}

#[tokio::test]
async fn test_mode_predicts_each_refusal_in_its_own_words() {
    let acme = acme().await;
    let owner = acme.owner().await;
    add_project_and_cluster(&owner.main()).await;
    let conditions = json!({ "requireTicket": { "prefixes": ["OPS-"] } });
    let policy =
        json!({ "name": "Trial", "scope": "project", "actions": ["release.deploy"], "conditions": conditions });
    let bound = acme.bind(policy, json!({ "project": "till", "mode": "observe" })).await;
    let pipeline = acme.rest_with(&create_pipeline(&acme).await);

    owner.open("/").await;
    let step = owner.main().find("li").containing("Enforce Trial");
    step.find("[role=img]").named("To do").assert_shown();

    let complete = merged(started_by_owner(), json!({ "reason": "OPS-7" }));
    owner.open(&open_request(&pipeline, complete).await.page).await;
    owner.main().assert_contains("Would have required approval.");
    owner.main().assert_lacks("Would have refused");

    let incomplete = [deployment(), merged(deployment(), json!({ "triggeredBy": "github:no-one" }))];
    let mut pages = Vec::new();
    for body in &incomplete {
        pages.push(open_request(&pipeline, body.clone()).await.page);
    }
    acme.rest.patch(&format!("/policy-bindings/{}", bound.binding), json!({ "mode": "enforce" })).await;
    for (body, page) in incomplete.into_iter().zip(pages) {
        let (status, refusal) = pipeline.call(axum::http::Method::POST, "/requests", Some(body)).await;
        let violations = refusal["violations"].as_array().unwrap();
        assert_eq!((status, violations.len()), (422, 2), "{refusal}");

        owner.open(&page).await;
        owner.main().assert_contains("Would have refused this request.");
        owner.main().assert_lacks("Would have required approval");
        for violation in violations {
            // Pages put quotation marks around a field's name.
            violation["message"].as_str().unwrap().split('`').for_each(|part| owner.main().assert_contains(part));
        }
    }
}

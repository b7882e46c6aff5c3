//! What an approver sees of the next release, and what the requester can do about it.

use axum::http::Method;
use serde_json::{Value, json};

use super::acme::{Installation, OWNER_TOKEN, acme, deployment, merged, one_approval};
use super::steps::{OpenedRequest, open_request, reject};
use crate::driver::Page;
use crate::rest::command::countersign;

pub(super) fn release(version: &str) -> Value {
    let text = format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{ name: queue }}
spec: {{ template: {{ spec: {{ containers: [{{ name: queue, image: \"queue:{version}\" }}] }} }} }}
---
apiVersion: v1
kind: Service
metadata: {{ name: queue }}
spec: {{ type: LoadBalancer }}
"
    );
    merged(deployment(), json!({ "payload": { "mediaType": "application/yaml", "text": text } }))
}

pub(super) async fn deploy(acme: &Installation, approver: &Page, release: Value) -> OpenedRequest {
    ship(acme, approver, open_request(&acme.rest, release).await).await
}

/// Approves a request, and runs it.
pub(super) async fn ship(acme: &Installation, approver: &Page, request: OpenedRequest) -> OpenedRequest {
    let path = format!("/requests/{}", request.id);
    let approved = approver.rest().post(&format!("{path}/reviews"), json!({ "verdict": "approve" })).await;
    let claim = json!({ "payloadDigest": approved["payload"]["digest"] });
    let claim = acme.rest.post(&format!("{path}/claim"), claim).await;
    acme.rest.post(&format!("{path}/result"), json!({ "claimId": claim["claimId"], "status": "succeeded" })).await;
    request
}

#[tokio::test]
async fn row_page_and_rest_name_the_new_image_and_fold_the_old_danger() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let base = deploy(&acme, &bo, release("1.0")).await;
    let next = open_request(&acme.rest, release("1.1")).await;

    bo.open("/approvals").await;
    let row = bo.main().find("li").containing(&format!("#{}", next.number));
    assert_eq!(row.find(".row-changes").text(), "1.0 → 1.1");
    ["Exposure", "Unclear", "High risk"].into_iter().for_each(|mark| row.assert_lacks(mark));

    bo.open(&next.page).await;
    let summary = bo.find("#summary");
    summary.assert_shows(&format!("Since #{}, deployed just now", base.number));
    summary.assert_shows("1.0 → 1.1. No other setting changed.");
    summary.assert_lacks("image 1.0 → 1.1");
    bo.find(".reader").shown().assert_absent();
    summary.assert_lacks("danger");
    assert_eq!(summary.link(&format!("#{}", base.number)).attribute("href"), base.page);
    bo.save_for_axe();
    bo.expand("What will change");
    bo.find("#payload").assert_shows("1 danger remains from the last deployment");

    let shown = acme.rest.get(&format!("/requests/{}", next.id)).await;
    assert_eq!(shown["comparison"]["image"], json!({ "from": "queue:1.0", "to": "queue:1.1", "count": 1 }));
    assert_eq!(acme.rest.get("/requests").await["items"][0]["comparison"], shown["comparison"]);
    assert_eq!(shown["payload"]["dangers"], json!(["exposure"]));
}

#[tokio::test]
async fn overtaken_release_leaves_needs_you_and_says_why() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let older = open_request(&acme.rest, release("1.0")).await;
    let newer = deploy(&acme, &bo, release("1.1")).await;
    bo.open("/approvals?tab=needs-you").await;
    bo.main().assert_lacks(&format!("#{}", older.number));
    bo.open(&older.page).await;
    bo.main().assert_shows(&format!("Superseded by #{}, so this request no longer waits", newer.number));
    bo.find(".seat").assert_absent();
    bo.find("#check-start").assert_absent();
    assert_eq!(acme.rest.get(&format!("/requests/{}", older.id)).await["overtakenBy"]["number"], newer.number);
}

#[tokio::test]
async fn approver_sees_the_description_with_its_link_and_an_earlier_rejection() {
    let acme = acme().await;
    let description = "Follow [the checklist](https://wiki.example/release).";
    acme.protect_production(merged(one_approval(), json!({ "description": description }))).await;
    let bo = acme.join("Bo").await;
    let first = open_request(&acme.rest, release("1.0")).await;
    bo.open(&first.page).await;
    bo.find("#checks").expand("1 policy One approval Follow the checklist");
    assert_eq!(bo.find("#checks").link("the checklist").attribute("href"), "https://wiki.example/release");
    reject(&bo, "Not before the sale.").await;

    bo.open(&open_request(&acme.rest, release("1.0")).await.page).await;
    bo.find("#checks").assert_shows(&format!("Bo rejected the same payload in #{}.", first.number));
    bo.find("#checks").assert_shows("Not before the sale.");
}

#[tokio::test]
async fn progress_names_the_teams_and_says_whose_approval_is_not_needed() {
    let acme = acme().await;
    acme.create_teams_and_role().await;
    let quorum = json!({ "minApprovals": 1, "requiredTeamIds": ["SRE", "platform"] });
    acme.protect_production(merged(one_approval(), json!({ "quorum": quorum }))).await;
    let (bo, cy) = (acme.join_as("Bo", &["member"], &["SRE"]).await, acme.join("Cy").await);
    acme.join_as("Di", &["member"], &["platform"]).await;
    let request = open_request(&acme.rest, deployment()).await;
    cy.open(&request.page).await;
    cy.find("#check-approvals").assert_contains("0 of 2 approvals");
    cy.main().assert_shows("Your approval isn't needed");

    bo.open(&request.page).await;
    bo.main().assert_lacks("Your approval isn't needed");
    assert_eq!(bo.find(".seat bdi").texts(), ["You, for SRE", "platform"]);
    bo.press("Approve #").await;
    cy.reload().await;
    cy.find("#check-approvals").assert_contains("1 of 2 approvals");
    assert_eq!(cy.find(".seat bdi").texts(), ["Bo", "platform"]);
}

#[tokio::test]
async fn requester_asks_one_approver_and_cannot_ask_them_again_at_once() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let (bo, _cy) = (acme.join("Bo").await, acme.join("Cy").await);
    let request = open_request(&acme.rest, deployment()).await;
    bo.open(&request.page).await;
    bo.main().assert_lacks("Ask an approver");

    let olivia = acme.owner().await;
    let ask = async || {
        olivia.open(&request.page).await;
        olivia.expand("Ask an approver");
        olivia.select("Approver", "Cy");
        olivia.save_for_axe();
        olivia.press("Ask for approval").await;
    };
    ask().await;
    olivia.assert_notice(&format!("You asked Cy to review #{}.", request.number));
    ask().await;
    olivia.find("[role=alert]").assert_shows("You can ask them in 4 hours");
}

#[tokio::test]
async fn page_rest_and_command_give_the_same_warning_and_comparison() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let (bo, cy) = (acme.join("Bo").await, acme.join("Cy").await);
    let base = deploy(&acme, &bo, release("1.0")).await;
    let request = open_request(&cy.rest(), release("1.1")).await;
    acme.create("/teams", json!({ "name": "Search", "members": ["bo@acme.example"] })).await;
    let access = json!({ "mode": "restricted", "grants": [{ "team": "Search", "level": "request" }] });
    let (_, impact) = acme.rest.call(Method::PUT, "/projects/api/access", Some(access.clone())).await;
    acme.rest.put(&format!("/projects/api/access?confirm={}", impact["confirm"].as_str().unwrap()), access).await;

    let shown = acme.rest.get(&format!("/requests/{}", request.id)).await;
    let warning = shown["warnings"][0].as_str().unwrap();
    assert!(warning.contains("Cy"), "{warning}");
    bo.open(&request.page).await;
    bo.find("#checks").assert_shows(warning);
    let printed =
        countersign(&acme.listen().await, OWNER_TOKEN, &["request", "show", &request.id]).await.unwrap().expect(0);
    for part in [warning, &format!("Since #{}", base.number), "image 1.0 → 1.1"] {
        assert!(printed.contains(part), "{part}: {printed}");
    }
}

#[tokio::test]
async fn self_approval_stays_visible_after_the_run() {
    let acme = acme().await;
    acme.protect_production(merged(one_approval(), json!({ "requesterCanApprove": true }))).await;
    let request = deploy(&acme, &acme.owner().await, release("1.0")).await;
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["approvalBasis"], "self_approved");
}

#[tokio::test]
async fn second_region_shows_what_the_first_one_changed() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let before = deploy(&acme, &bo, release("1.0")).await;
    let first = deploy(&acme, &bo, release("1.1")).await;
    let second = open_request(&acme.rest, release("1.1")).await;

    bo.open(&second.page).await;
    let summary = bo.find("#summary");
    summary.assert_shows("1.0 → 1.1");
    summary.assert_shows(&format!("Since #{}", before.number));
    summary.assert_shows(&format!("#{} has deployed the same payload", first.number));
    bo.save_for_axe();
}

#[tokio::test]
async fn large_object_starts_folded_unless_it_has_a_danger_and_its_line_opens_it() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let object = |kind: &str, name: &str, value: u32| {
        let entries: String = (0..30).map(|key| format!("  key-{key}: value-{value}\n")).collect();
        format!("---\napiVersion: v1\nkind: {kind}\nmetadata: {{ name: {name} }}\ndata:\n{entries}")
    };
    let [before, text] = [1, 2].map(|value| object("ConfigMap", "settings", value) + &object("Secret", "keys", value));
    let payload = json!({ "mediaType": "application/yaml", "text": text, "before": before });
    let request = open_request(&acme.rest, merged(deployment(), json!({ "payload": payload }))).await;

    let bo = acme.join("Bo").await;
    bo.open(&format!("{}#payload", request.page)).await;
    let is_open = |name: &str| bo.find("details.object").containing(name).has_attribute("open");
    assert_eq!((is_open("ConfigMap settings"), is_open("Secret keys")), (false, true));
    bo.save_for_axe();
    let line = bo.find("#summary a").containing("ConfigMap settings: key-0 ").attribute("href");
    bo.open(&format!("{}{line}", request.page)).await;
    assert!(is_open("ConfigMap settings"));
}

#[tokio::test]
async fn page_compares_a_renamed_hook_job_as_the_row_does() {
    let with_migration = |version: &str| {
        let mut request = release(version);
        let metadata = format!("{{ name: migrate-{version}, annotations: {{ helm.sh/hook: pre-upgrade }} }}");
        let text = request["payload"]["text"].as_str().unwrap();
        request["payload"]["text"] = format!("{text}---\nkind: Job\nmetadata: {metadata}\n").into();
        request
    };
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    deploy(&acme, &bo, with_migration("1.0")).await;
    let next = open_request(&acme.rest, with_migration("1.1")).await;

    bo.open("/approvals").await;
    bo.main().find("li").containing(&format!("#{}", next.number)).assert_contains("1.0 → 1.1, metadata.name");
    bo.open(&next.page).await;
    bo.find("#summary").assert_shows("1.0 → 1.1, metadata.name migrate-1.0 → migrate-1.1");
    bo.find(".reader").shown().assert_absent();
}

//! User input is escaped on every page that shows it.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};
use super::steps::open_request;

/// Returns text that tries to break out of its surrounding HTML.
fn markup(label: &str) -> String {
    format!(r#"{label} </title></textarea></option>"'><u data-sneaked>&amp;</u>"#)
}

#[tokio::test]
async fn no_name_reason_payload_or_comment_becomes_markup() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let project = acme.create("/projects", json!({ "slug": "api", "name": markup("project") })).await;
    let environment = acme.create("/environments", json!({ "project": "api", "name": "production" })).await;
    let cluster = json!({ "slug": "eu-1", "name": markup("cluster"), "environment": "production" });
    let cluster = acme.create("/clusters", cluster).await;
    let team = acme.create("/teams", json!({ "name": markup("team"), "members": [] })).await;
    let role = acme.create("/org-roles", json!({ "name": markup("role"), "permissions": ["requests.review"] })).await;
    acme.rest.post("/tokens", json!({ "name": markup("token"), "scopes": ["requests.read"] })).await;
    let action = json!({
        "key": "dns.change",
        "name": "</option><u data-sneaked>",
        "verb": "</title><u data-sneaked>",
        "description": markup("action"),
    });
    acme.rest.post("/actions", action).await;
    let account = json!({ "name": markup("account"), "scopes": ["requests.open"] });
    let account = acme.create("/service-accounts", account).await;

    let version = |label| merged(one_approval(), json!({ "name": markup("policy"), "description": markup(label) }));
    let policy = acme.bind(version("description"), json!({ "environment": "api/production" })).await.policy;
    let payload = json!({ "mediaType": "text/plain", "text": markup("payload"), "before": markup("before") });
    let request = merged(deployment(), json!({ "reason": markup("reason"), "payload": payload }));
    let request = open_request(&acme.rest, request).await.id;
    owner.rest().post(&format!("/requests/{request}/comments"), json!({ "comment": markup("comment") })).await;
    acme.rest.post(&format!("/approval-policies/{policy}/versions"), json!({ "policy": version("second") })).await;

    let bo = acme.join("Bo").await;
    let members = acme.rest.get("/members").await;
    let member = members["items"].as_array().unwrap().iter().find(|member| member["name"] == "Bo").unwrap();
    let member = member["id"].as_str().unwrap();
    acme.rest.patch(&format!("/members/{member}"), json!({ "name": markup("member") })).await;

    for path in [
        "/approvals?view=pending",
        &format!("/approvals/{request}"),
        &format!("/approvals/{request}?diff=split"),
        "/requests/new",
        &format!("/requests/new?from={request}"),
        "/audit",
        "/approval-policies",
        "/approval-policies/new",
        &format!("/approval-policies/{policy}"),
        &format!("/approval-policies/{policy}/edit"),
        &format!("/approval-policies/{policy}/versions"),
        &format!("/approval-policies/{policy}/versions?from=1&to=2"),
        &format!("/approval-policies/{policy}/replay"),
        &format!("/simulator?action=release.deploy&environment={environment}&by=Bo&verdict=approve"),
        &format!("/resources/project/{project}"),
        &format!("/resources/environment/{environment}"),
        &format!("/resources/cluster/{cluster}"),
        &format!("/settings/members/{member}"),
        "/settings/members?invite=people",
        &format!("/settings/teams/{team}"),
        &format!("/settings/org-roles/{role}"),
        &format!("/settings/projects/{project}"),
        &format!("/settings/clusters/{cluster}"),
        &format!("/settings/environments/{environment}"),
        "/settings/tokens",
        "/settings/actions",
        "/settings/actions/dns.change",
        "/search?q=dns",
        "/settings/service-accounts",
        &format!("/settings/service-accounts/{account}"),
    ] {
        owner.open(path).await;
        owner.find("[data-sneaked]").assert_absent();
    }
    owner.open(&format!("/approval-policies/{policy}")).await;
    assert_eq!(owner.find("head > title").text(), format!("{} · Countersign", markup("policy")));
    owner.open(&format!("/requests/new?from={request}")).await;
    assert_eq!(owner.field("Payload").value(), markup("payload"));
    bo.open("/approvals").await;
    bo.find("[data-sneaked]").assert_absent();
}

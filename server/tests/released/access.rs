//! The private project, the limited webhook and the request for timed access that release 4 stored.

use chrono::TimeDelta;
use serde_json::json;

use super::data::{RELEASES, get, list_all, log_in_as, open_release};
use super::integrations::post_admission_review;

const PRIVATE_REQUEST: &str = "01a2cb3b-cbfd-73b1-b4b8-e6c01e519a58";
const ACCESS_REQUEST: &str = "01a2cb3c-30e2-73d2-a166-653a4f616631";
pub(super) const LIMITED_WEBHOOK: &str = "01a2cb3c-2f8f-7454-9217-de0ea320a049";

#[tokio::test]
async fn a_private_project_stays_private_and_keeps_its_grants() {
    let (site, ..) = open_release(&RELEASES[3]).await;
    let target = json!({ "project": "data-pipeline", "environment": "staging" });
    let deployment = json!({ "action": "release.deploy", "target": target, "reason": "Check" });
    // Daniel is in platform, Priya is in SRE, and Sofia is in neither.
    for (name, can_read, can_request) in [("daniel", true, true), ("priya", true, false), ("sofia", false, false)] {
        let member = log_in_as(&site, name).await;
        let listed = list_all(&member, "/requests").await;
        assert_eq!(listed.iter().any(|request| request["id"] == PRIVATE_REQUEST), can_read, "{name}");
        let page = member.get(&format!("/approvals/{PRIVATE_REQUEST}")).await;
        assert_eq!(page.status_code(), if can_read { 200 } else { 404 }, "{name}");
        let opened = member.post("/api/v1/requests").json(&deployment).await;
        assert_eq!(opened.status_code(), if can_request { 201 } else { 403 }, "{name}: {}", opened.text());
    }
}

#[tokio::test]
async fn a_webhook_stays_limited_to_its_project() {
    let (_site, owner, _) = open_release(&RELEASES[3]).await;
    let webhook = get(&owner, &format!("/webhooks/{LIMITED_WEBHOOK}")).await;
    assert_eq!((&webhook["projects"], &webhook["clusters"]), (&json!(["api"]), &json!([])));
}

#[tokio::test]
async fn requested_access_opens_the_gate_for_its_30_minutes() {
    let release = &RELEASES[3];
    let (site, owner, _) = open_release(release).await;
    let path = format!("/requests/{ACCESS_REQUEST}");
    let claim = json!({ "payloadDigest": get(&owner, &path).await["payload"]["digest"] });
    owner.post(&format!("/api/v1{path}/reviews")).json(&json!({ "verdict": "approve" })).await.assert_status_success();
    let ethan = log_in_as(&site, "ethan").await;
    ethan.post(&format!("/api/v1{path}/claim")).json(&claim).await.assert_status_success();

    site.clock.advance(TimeDelta::minutes(29));
    assert_eq!(post_admission_review(&site, release).await["allowed"], true);
    site.clock.advance(TimeDelta::minutes(2));
    assert_eq!(post_admission_review(&site, release).await["allowed"], false);
}

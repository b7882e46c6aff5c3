//! The `/requests/{id}/gate` endpoint, which tools poll to learn whether they can proceed.

use axum::http::Method;
use serde_json::json;

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

#[tokio::test]
async fn gate_is_open_only_while_the_request_is_approved_and_unclaimed() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let opened = api.deploy(&el).await;
    let request = id(&opened);
    let path = format!("/requests/{request}/gate");
    let waits = json!({ "state": "pending", "data": { "ok": false, "final": false } });
    assert_eq!(api.get(&el, &path).await.expect(409), waits);
    assert_eq!(api.send(&el, Method::POST, &path, Some(json!({ "name": "podinfo" })), &[]).await.expect(409), waits);
    api.approve(&ana, &request).await;
    let goes = json!({ "state": "approved", "data": { "ok": true, "final": false } });
    assert_eq!(api.get(&el, &path).await.expect(200), goes);
    assert_eq!(api.send(&el, Method::POST, &path, None, &[]).await.expect(200), goes);
    let claim = json!({ "payloadDigest": opened["payload"]["digest"] });
    api.post(&el, &format!("/requests/{request}/claim"), claim).await.expect(200);
    let claimed = json!({ "state": "executing", "data": { "ok": false, "final": true } });
    assert_eq!(api.get(&el, &path).await.expect(409), claimed);
}

#[tokio::test]
async fn gate_reports_a_rejection_as_final() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    api.post(&ana, &format!("/requests/{request}/reviews"), json!({ "verdict": "reject" })).await.expect(201);
    let told = api.get(&el, &format!("/requests/{request}/gate")).await.expect(409);
    assert_eq!(told, json!({ "state": "rejected", "data": { "ok": false, "final": true } }));
}

#[tokio::test]
async fn gate_reports_the_violations_that_would_block_a_claim() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    api.approve(&ana, &request).await;
    let freeze = format!("/environments/{}/freeze", api.cast.production);
    api.post(&di, &freeze, json!({ "reason": "Incident" })).await.expect(200);
    let told = api.get(&el, &format!("/requests/{request}/gate")).await.expect(409);
    let frozen = json!([{ "code": "environment-frozen", "message": "production is frozen: Incident" }]);
    assert_eq!(told, json!({ "state": "approved", "data": { "ok": false, "final": false }, "violations": frozen }));
    assert_eq!(api.get(&el, &format!("/requests/{request}")).await.expect(200)["blockedBy"], frozen);
    api.delete(&di, &freeze).await.expect(200);
    api.get(&el, &format!("/requests/{request}/gate")).await.expect(200);
}

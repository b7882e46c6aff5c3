//! Safe retries with the `Idempotency-Key` header.

use axum::http::{HeaderName, Method};
use futures::future::join_all;
use serde_json::{Value, json};

use crate::rest::api::{Api, ApiResponse, TestAuth, api, id};
use crate::rest::examples::{deployment, simple_policy};

const IDEMPOTENCY_KEY_HEADER: HeaderName = HeaderName::from_static("idempotency-key");

async fn post_with_key(api: &Api, auth: &TestAuth, path: &str, body: Value, key: &str) -> ApiResponse {
    api.send(auth, Method::POST, path, Some(body), &[(IDEMPOTENCY_KEY_HEADER, key)]).await
}

#[tokio::test]
async fn repeated_open_returns_the_first_request() {
    let api = api().await;
    let el = api.person("el").await;
    let first = post_with_key(&api, &el, "/requests", deployment(), "run-7").await.expect(201);
    let second = post_with_key(&api, &el, "/requests", deployment(), "run-7").await.expect(200);
    assert_eq!(id(&first), id(&second));
    let third = post_with_key(&api, &el, "/requests", deployment(), "run-8").await.expect(201);
    assert_ne!(id(&first), id(&third));
}

#[tokio::test]
async fn key_reused_for_a_different_call_is_refused() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    post_with_key(&api, &el, "/requests", deployment(), "run-7").await.expect(201);
    let mut other = deployment();
    other["reason"] = json!("Something else");
    let refused = post_with_key(&api, &el, "/requests", other.clone(), "run-7").await.expect(409);
    assert_eq!(refused["detail"], "this Idempotency-Key was used for a different request");
    // Keys are scoped to the member.
    post_with_key(&api, &di, "/requests", other, "run-7").await.expect(201);
    post_with_key(&api, &di, "/teams", json!({ "name": "new" }), "run-7").await.expect(409);
}

#[tokio::test]
async fn concurrent_retries_open_one_request() {
    let api = api().await;
    let el = api.person("el").await;
    let answers = join_all((0..8).map(|_| post_with_key(&api, &el, "/requests", deployment(), "run-7"))).await;
    let mut statuses: Vec<u16> = answers.iter().map(|answer| answer.status).collect();
    statuses.sort_unstable();
    assert_eq!(statuses, [200, 200, 200, 200, 200, 200, 200, 201]);
    assert!(answers.iter().all(|answer| id(&answer.body) == id(&answers[0].body)));
}

#[tokio::test]
async fn other_create_endpoints_are_idempotent() {
    let api = api().await;
    let di = api.person("di").await;
    let policy = id(&post_with_key(&api, &di, "/approval-policies", simple_policy("Light"), "a").await.expect(201));
    let cases = [
        ("/approval-policies", simple_policy("Light")),
        ("/policy-bindings", json!({ "policy": policy, "environment": "api/production" })),
        ("/projects", json!({ "slug": "web", "name": "Web" })),
        ("/environments", json!({ "project": "api", "name": "qa" })),
        ("/clusters", json!({ "slug": "us-1", "name": "US" })),
        ("/teams", json!({ "name": "payments", "members": ["Ana"] })),
        ("/org-roles", json!({ "name": "release-manager", "permissions": ["requests.manage"] })),
        ("/delegations", json!({ "delegate": "Bo", "firstDay": "2026-01-07", "lastDay": "2026-01-09" })),
    ];
    for (path, body) in cases {
        let key = if path == "/approval-policies" { "a" } else { path };
        let first = post_with_key(&api, &di, path, body.clone(), key).await.expect(201);
        let second = post_with_key(&api, &di, path, body, key).await.expect(201);
        assert_eq!(id(&first), id(&second), "{path}");
    }
    let invitation = json!({ "email": "fi@example.com" });
    let first = post_with_key(&api, &di, "/invitations", invitation.clone(), "i").await.expect(201);
    let second = post_with_key(&api, &di, "/invitations", invitation, "i").await.expect(201);
    assert_eq!(id(&first["invitation"]), id(&second["invitation"]));
}

#[tokio::test]
async fn a_token_is_issued_once_and_its_secret_never_shown_again() {
    let api = api().await;
    let di = api.person("di").await;
    let body = json!({ "name": "ci", "scopes": ["requests.open"] });
    let issued = post_with_key(&api, &di, "/tokens", body.clone(), "set-up").await.expect(201);
    let again = post_with_key(&api, &di, "/tokens", body, "set-up").await.expect(409);
    let says = format!(
        "this Idempotency-Key already created the token {}. Its secret was shown only once. If it's lost, revoke that \
         token and issue another with a new key",
        id(&issued["token"])
    );
    assert_eq!(again["detail"], says);
    let other = json!({ "name": "ci", "scopes": ["requests.read"] });
    let refused = post_with_key(&api, &di, "/tokens", other, "set-up").await.expect(409);
    assert_eq!(refused["detail"], "this Idempotency-Key was used for a different request");
    let tokens = api.get(&di, "/tokens").await.expect(200);
    assert_eq!(tokens["items"].as_array().map(Vec::len), Some(1));
}

#[tokio::test]
async fn repeated_comment_is_recorded_once() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    let request = id(&api.post(&el, "/requests", deployment()).await.expect(201));
    let path = format!("/requests/{request}/comments");
    let body = json!({ "comment": "Why now?" });
    for _ in 0..2 {
        assert_eq!(id(&post_with_key(&api, &el, &path, body.clone(), "c-1").await.expect(201)), request);
    }
    let comments = async || {
        let events = api.get(&di, "/audit-events?kind=request.commented").await.expect(200);
        events["items"].as_array().map_or(0, Vec::len)
    };
    assert_eq!(comments().await, 1);
    post_with_key(&api, &el, &path, body.clone(), "c-2").await.expect(201);
    assert_eq!(comments().await, 2);
    let other = id(&api.post(&el, "/requests", deployment()).await.expect(201));
    post_with_key(&api, &el, &format!("/requests/{other}/comments"), body, "c-1").await.expect(409);
}

#[tokio::test]
async fn empty_or_overlong_key_is_refused() {
    let api = api().await;
    let el = api.person("el").await;
    for key in ["", &"k".repeat(256)] {
        let refused = post_with_key(&api, &el, "/requests", deployment(), key).await.expect(422);
        assert_eq!(refused["errors"][0]["field"], "Idempotency-Key");
    }
}

#[tokio::test]
async fn repeated_claim_returns_the_first_only_for_the_same_caller_and_key() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    let opened = api.deploy(&el).await;
    let path = format!("/requests/{}/claim", id(&opened));
    let body = json!({ "payloadDigest": opened["payload"]["digest"] });
    let first = post_with_key(&api, &el, &path, body.clone(), "run-7").await.expect(200);
    assert_eq!(post_with_key(&api, &el, &path, body.clone(), "run-7").await.expect(200), first);
    post_with_key(&api, &el, &path, body.clone(), "run-8").await.expect(409);
    post_with_key(&api, &di, &path, body.clone(), "run-7").await.expect(409);
    let other = format!("/requests/{}/claim", id(&api.deploy(&el).await));
    let mixed = post_with_key(&api, &el, &other, body, "run-7").await.expect(409);
    assert_eq!(mixed["detail"], "this Idempotency-Key was used for a different request");
}

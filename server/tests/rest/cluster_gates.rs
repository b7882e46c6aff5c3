//! The endpoint for admission reviews, and `countersign cluster connect`.

use axum::http::StatusCode;
use serde_json::{Value, json};

use crate::rest::api::{TestAuth, api};
use crate::rest::command::{countersign, listen};

const REVIEW: &str = include_str!("../../../admission/tests/captures/scale.try1-denied.json");

#[tokio::test]
async fn connected_cluster_gets_answers_and_anything_else_an_error() {
    let api = api().await;
    let owner = api.token(&api.cast.di, &["requests.read", "policies.manage"]).await;
    let TestAuth::Token(token) = &owner else { panic!("not a token") };
    let url = listen(&api).await;
    let connect = |args: &[&str]| countersign(&url, token, &[&["cluster", "connect"], args].concat());

    let unknown = connect(&["eu-2"]).await.unwrap();
    assert!(unknown.err.contains("Choose one of: eu-1"), "{}", unknown.err);
    let plain = connect(&["eu-1", "--gate-url", "http://gate.example"]).await.unwrap();
    assert!(plain.out.is_empty() && plain.err.contains("--gate-url: must be the https URL"), "{}", plain.err);

    let connected = connect(&["eu-1", "--gate-url", "https://gate.example/", "--enforce"]).await.unwrap();
    assert!(connected.err.contains("enforces once you apply"), "{}", connected.err);
    let yaml = connected.expect(0);
    let path = yaml.lines().find_map(|line| line.split_once("url: https://gate.example")).unwrap().1;
    let policy = json!({ "name": "Scaling", "scope": "cluster", "actions": ["cluster.scale", "environment.policy_update"], "quorum": { "minApprovals": 1 } });
    let policy = api.post(&owner, "/approval-policies", policy).await.expect(201);
    api.post(&owner, "/policy-bindings", json!({ "policy": policy["id"], "cluster": "eu-1" })).await.expect(201);

    let server = &api.server;
    // The API server adds its time limit.
    let denied: Value = server.post(&format!("{path}?timeout=10s")).text(REVIEW).await.json();
    assert_eq!((&denied["response"]["allowed"], &denied["response"]["status"]["code"]), (&json!(false), &json!(403)));
    server.post("/api/admission/unknown/0").text(REVIEW).await.assert_status(StatusCode::NOT_FOUND);
    for body in [REVIEW.replace("\"UPDATE\"", "\"hunter2\""), " ".repeat(16 << 20) + REVIEW] {
        let refused = server.post(path).text(body).await;
        refused.assert_status(StatusCode::UNPROCESSABLE_ENTITY);
        assert!(!refused.text().contains("hunter2"));
    }
    server.post(path).text(" ".repeat(15 << 20) + REVIEW).await.assert_status_ok();
}

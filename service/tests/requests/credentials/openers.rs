//! Only the job that opened a request gets its tokens.

use super::{Job, Scene};
use crate::organization::resource_access::{approve, body, violation};
use crate::support::field_error;
use governance::event::EventKind;
use governance::{Digest, StateName};
use serde_json::json;
use service::{System, requests, service_accounts};
use std::sync::Arc;

#[tokio::test]
async fn other_callers_are_refused_and_the_opener_can_still_claim() {
    let scene = Scene::new().await;
    let (_, id) = scene.approved().await;
    let person = |caller: &service::Caller| Job { caller: caller.clone(), secret: String::new() };
    let without_secret = person(&scene.job(json!({})).await.caller);
    let others = [
        (scene.job(json!({ "sha": "def456" })).await, "only the run that opened"),
        (scene.job(json!({ "run_id": 2 })).await, "only the run that opened"),
        (scene.job(json!({ "repository": "acme/blog" })).await, "only the run that opened"),
        (scene.job(json!({ "sha": null })).await, "the job's ID token names no commit"),
        (without_secret, "the job's ID token names no commit"),
        (scene.api_token("other").await, "only the API token or trusted pipeline"),
        (person(&scene.cast.cy), "only the service account"),
        (person(&scene.cast.di), "only the service account"),
    ];
    for (other, says) in &others {
        let refusal = violation(scene.claim(other, id).await);
        assert!(refusal.starts_with(&format!("not-the-opener: {says}")), "{refusal}");
    }
    let detail = requests::detail(scene.system(), &scene.cast.di, id).await.unwrap();
    let refusals = detail.timeline.iter().filter(|event| event.kind == Some(EventKind::ClaimRefused));
    assert_eq!((detail.request.state, refusals.count()), (StateName::Approved, others.len()));

    let second_attempt = scene.job(json!({ "run_attempt": "2" })).await;
    assert_eq!(scene.token(&second_attempt, id).await["review"], "approved");
}

#[tokio::test]
async fn jobs_that_name_no_run_cannot_share_a_request() {
    let scene = Scene::new().await;
    let job = scene.job(json!({ "run_id": null })).await;
    let id = scene.open(&job, "staging").await;
    assert!(violation(scene.claim(&job, id).await).starts_with("not-the-opener"));
}

#[tokio::test]
async fn request_of_an_api_token_is_for_that_token_alone() {
    let scene = Scene::new().await;
    let token = scene.api_token("ci").await;
    let id = scene.open(&token, "production").await;
    approve(scene.system(), &scene.cast.ana, id).await.unwrap();
    for other in [scene.api_token("other").await, scene.job(json!({})).await] {
        assert!(violation(scene.claim(&other, id).await).starts_with("not-the-opener"));
    }
    let claims = scene.token(&token, id).await;
    assert_eq!((&claims["review"], &claims["starter_verified"]), (&json!("approved"), &json!("false")));
    assert!(["repository", "ref", "sha", "run_id"].iter().all(|name| claims.get(name).is_none()), "{claims}");
}

#[tokio::test]
async fn api_token_of_a_person_gets_no_token() {
    let scene = Scene::new().await;
    let caller = scene.world.token(&scene.cast.di, &["requests.open", "requests.claim"]).await;
    let job = Job { caller, secret: String::new() };
    let id = scene.open(&job, "staging").await;
    assert!(violation(scene.claim(&job, id).await).starts_with("not-the-opener: only the service account"));
}

#[tokio::test]
async fn access_to_a_cluster_gets_no_token() {
    let gate = crate::cluster_gates::open_gate().await;
    let scene = Scene::in_world(gate.world, gate.cast).await;
    let job = scene.job(json!({})).await;
    let text = json!({ "actions": ["manifest.apply"], "minutes": 30 }).to_string();
    let payload = json!({ "mediaType": governance::request::ACCESS_MEDIA_TYPE, "text": text });
    let request = json!({ "action": "manifest.apply", "target": { "cluster": "eu-1" }, "payload": payload });
    let id = scene.open_with(&job, request).await.unwrap();
    let claim = body(json!({ "payloadDigest": scene.view(id).await.payload.digest, "audiences": ["vault"] }));
    let call = requests::ClaimCall::new(claim, Some(&job.secret));
    let claimed = requests::claim(scene.system(), &job.caller, id, call, None).await;
    assert!(violation(claimed).starts_with("not-the-opener: only a request that a job runs"));
}

#[tokio::test]
async fn freeze_and_a_missing_approval_withhold_tokens() {
    let scene = Scene::new().await;
    let job = scene.job(json!({})).await;
    let id = scene.open(&job, "production").await;
    assert!(scene.claim(&job, id).await.unwrap_err().to_string().contains("isn't approved"));
    approve(scene.system(), &scene.cast.ana, id).await.unwrap();
    requests::gated::freeze(scene.system(), &scene.cast.di, scene.cast.production, "Incident").await.unwrap();
    assert!(violation(scene.claim(&job, id).await).contains("frozen"));
}

#[tokio::test]
async fn server_without_a_key_refuses_only_claims_with_audiences() {
    let mut scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    let clock = Arc::new(scene.world.clock.clone());
    scene.world.system = System::new(scene.system().store.clone(), clock, "https://countersign.example");
    assert!(violation(scene.claim(&job, id).await).starts_with("no-issuer"));
    let trust = service::credentials::trust(scene.system(), &scene.cast.di, scene.account, None, None).await;
    assert_eq!(trust.unwrap_err().to_string(), "issuer not found");
    assert!(service_accounts::show(scene.system(), &scene.cast.di, scene.account).await.is_ok());

    let claim = body(json!({ "payloadDigest": Digest::compute("") }));
    requests::claim(scene.system(), &scene.cast.di, id, requests::ClaimCall::new(claim, None), None).await.unwrap();
}

#[tokio::test]
async fn audiences_are_limited_and_each_gets_one_token() {
    let scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    for audiences in [
        json!(["1", "2", "3", "4", "5", "6"]),
        json!(["a".repeat(256)]),
        json!([""]),
        json!(["vault\n"]),
        json!(["va\u{202e}ult"]),
    ] {
        field_error(scene.claim_for(&job, id, audiences).await, "audiences");
    }
    let longest = "é".repeat(255);
    let claimed = scene.claim_for(&job, id, json!([longest, "2", "3", "2", "4", "5"])).await.unwrap();
    let tokens = Vec::from_iter(claimed.credentials.iter().map(|credential| scene.verify(credential)));
    assert_eq!(Vec::from_iter(tokens.iter().map(|token| &token["aud"])), [&longest, "2", "3", "4", "5"]);
    assert_ne!(tokens[0]["jti"], tokens[1]["jti"]);
}

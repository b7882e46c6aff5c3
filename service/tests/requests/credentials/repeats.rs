//! A claim that is repeated with its idempotency key, because its response was lost.

use super::{FIRST_KEY, SECOND_KEY, Scene};
use crate::organization::resource_access::{body, violation};
use serde_json::json;
use service::{break_glass, requests, restores};

#[tokio::test]
async fn repeat_gets_the_same_token_until_the_result() {
    let scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    let first = scene.claim(&job, id).await.unwrap();
    scene.pass(5);
    assert_eq!(scene.claim(&job, id).await.unwrap(), first);

    // All jobs of the pipeline share its idempotency keys.
    let other_commit = scene.job(json!({ "sha": "def456" })).await;
    assert!(violation(scene.claim(&other_commit, id).await).starts_with("not-the-opener"));

    let result = body(json!({ "claimId": first.claim_id, "status": "succeeded" }));
    requests::report(scene.system(), &job.caller, id, result).await.unwrap();
    let repeat = scene.claim(&job, id).await.unwrap();
    assert_eq!((repeat.claim_id, repeat.credentials), (first.claim_id, Vec::new()));
}

#[tokio::test]
async fn repeat_gets_no_token_after_its_expiry_or_a_restore() {
    for is_restored in [false, true] {
        let scene = Scene::new().await;
        let (job, id) = scene.approved().await;
        scene.claim(&job, id).await.unwrap();
        scene.pass(if is_restored { 1 } else { 60 });
        if is_restored {
            restores::record(scene.system()).await.unwrap();
        }
        assert_eq!(scene.claim(&job, id).await.unwrap().credentials, [], "{is_restored}");
    }
}

#[tokio::test]
async fn approval_from_before_a_restore_gets_no_token() {
    let scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    restores::record(scene.system()).await.unwrap();
    assert!(violation(scene.claim(&job, id).await).starts_with("restored"));
}

#[tokio::test]
async fn break_glass_token_ends_with_its_session() {
    let scene = Scene::new().await;
    let job = scene.job(json!({})).await;
    let id = scene.open(&job, "production").await;
    scene.let_through(id).await;
    let end = scene.system().now().timestamp() + 30 * 60;
    scene.pass(10);
    let claims = scene.token(&job, id).await;
    assert_eq!(
        [&claims["review"], &claims["approvals"], &claims["exp"]],
        [&json!("break_glass"), &json!("0"), &json!(end)]
    );

    let sessions = break_glass::list(scene.system(), &scene.cast.di, &Default::default(), &Default::default()).await;
    let session = sessions.unwrap().items[0].id;
    break_glass::revoke(scene.system(), &scene.cast.di, session, &body(json!({ "reason": "Fixed" }))).await.unwrap();
    assert_eq!(scene.claim(&job, id).await.unwrap().credentials, []);
}

#[tokio::test]
async fn repeat_keeps_its_key_during_a_rotation() {
    let mut scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    let first = scene.claim(&job, id).await.unwrap();
    scene.use_keys(&[SECOND_KEY, FIRST_KEY]);
    assert_eq!(scene.claim(&job, id).await.unwrap(), first);
    let (later_job, later) = scene.approved().await;
    let with_second = scene.claim(&later_job, later).await.unwrap();
    scene.use_keys(&[SECOND_KEY]);
    scene.verify(&with_second.credentials[0]);
    assert_eq!(scene.claim(&job, id).await.unwrap().credentials, []);
}

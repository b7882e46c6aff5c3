//! Long polling for a request's state with the `wait` parameter.

use std::time::Duration;

use serde_json::json;
use tokio::time::{Instant, timeout};

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

#[tokio::test]
async fn poll_returns_as_soon_as_the_request_is_approved() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    let path = format!("/requests/{request}?wait=30");
    let (waited, ()) = tokio::join!(api.get(&el, &path), async {
        api.wait_for_polls(1).await;
        api.approve(&ana, &request).await;
    });
    assert_eq!(waited.expect(200)["state"], "approved");
}

#[tokio::test]
async fn poll_returns_the_unchanged_state_after_its_timeout() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    let started = Instant::now();
    let waited = api.get(&el, &format!("/requests/{request}?wait=1")).await.expect(200);
    assert_eq!(waited["state"], "pending");
    assert!(started.elapsed() >= Duration::from_secs(1));
    api.get(&el, &format!("/requests/{request}?wait=61")).await.expect(422);
}

#[tokio::test]
async fn poll_returns_on_shutdown() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    let path = format!("/requests/{request}?wait=30");
    let mut poll = std::pin::pin!(api.get(&el, &path));
    tokio::select! {
        _ = &mut poll => panic!("the poll returned before the shutdown"),
        () = api.wait_for_polls(1) => api.state.shutdown.cancel(),
    }
    let waited = timeout(Duration::from_secs(5), poll).await;
    assert_eq!(waited.expect("the poll didn't return on shutdown").expect(200)["state"], "pending");
}

#[tokio::test]
async fn poll_returns_immediately_for_an_ended_request() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    let comment = json!({ "comment": "Wrong branch" });
    api.post(&el, &format!("/requests/{request}/cancellation"), comment).await.expect(200);
    let path = format!("/requests/{request}?wait=30");
    let waited = timeout(Duration::from_secs(5), api.get(&el, &path)).await;
    let shown = waited.expect("the poll didn't return immediately").expect(200);
    let told = (&shown["state"], &shown["cancellation"]["by"]["name"], &shown["cancellation"]["comment"]);
    assert_eq!(told, (&json!("cancelled"), &json!("El"), &json!("Wrong branch")));
}

#[tokio::test]
async fn poll_returns_immediately_if_the_state_changed_between_calls() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    api.approve(&ana, &request).await;
    let path = format!("/requests/{request}?wait=30&while=pending");
    let waited = timeout(Duration::from_secs(5), api.get(&el, &path)).await;
    assert_eq!(waited.expect("the poll didn't return immediately").expect(200)["state"], "approved");
    api.get(&el, &format!("/requests/{request}?wait=1&while=waiting")).await.expect(422);
}

#[tokio::test]
async fn waiting_pipelines_do_not_each_read_the_database() {
    const POLLS: u64 = 40;
    let api = api().await;
    let (di, el, pipeline) = (api.person("di").await, api.person("el").await, api.pipeline().await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let path = format!("/requests/{}?wait=60", id(&api.deploy(&pipeline).await));
    let store = &api.world.system.store;
    let polls = futures::future::join_all((0..POLLS).map(|_| api.get(&pipeline, &path)));
    let (answers, statements) = tokio::join!(polls, async {
        // Each poll reads its request at its own start and when the shared watcher starts, so retry until a period
        // without those reads is measured.
        let mut statements = u64::MAX;
        for _ in 0..10 {
            let before = store.statement_count();
            let other = json!({ "action": "cluster.restart", "target": { "cluster": "eu-1" } });
            api.post(&el, "/requests", other).await.expect(201);
            for _ in 0..3 {
                api.wait_for_polls(POLLS as usize).await;
            }
            statements = store.statement_count() - before;
            if statements < 2 * POLLS {
                break;
            }
        }
        api.state.shutdown.cancel();
        statements
    });
    assert!(statements < 2 * POLLS, "{statements} statements, with one other request");
    assert!(answers.into_iter().all(|answer| answer.expect(200)["state"] == "pending"));
}

#[tokio::test]
async fn a_revoked_token_and_a_deadline_end_a_wait() {
    let api = api().await;
    let (di, el, pipeline) = (api.person("di").await, api.person("el").await, api.pipeline().await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let path = format!("/requests/{}?wait=60", id(&api.deploy(&pipeline).await));
    let token = format!("/tokens/{}", id(&api.get(&el, "/tokens").await.expect(200)["items"][0]));
    let (waited, ()) = tokio::join!(timeout(Duration::from_secs(20), api.get(&pipeline, &path)), async {
        api.wait_for_polls(1).await;
        assert!(api.delete(&el, &token).await.status < 300);
    });
    waited.expect("the poll didn't return in time").expect(401);

    let (waited, ()) = tokio::join!(timeout(Duration::from_secs(20), api.get(&el, &path)), async {
        api.wait_for_polls(1).await;
        api.world.clock.advance(chrono::TimeDelta::days(7));
    });
    assert_eq!(waited.expect("the poll didn't return in time").expect(200)["state"], "expired");
}

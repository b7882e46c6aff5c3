//! A release can undo what the gate has passed since the last deployment, so its headline promises nothing then.

use super::access::production_gate;
use super::gitops::gate_for;
use super::{GateFixture, capture, edited};
use crate::organization::resource_access::body;
use crate::requests::releases::{manifests, run};
use governance::ids::RequestId;
use serde_json::json;
use service::Caller;
use service::page::PageRequest;
use service::requests::{self, RequestQuery};

const HOTFIX: &str = "patch.try1-denied";
const PROMISE: &str = "1.2.1 → 1.2.2. No other setting changed.";
const DOUBT: &str = "1.2.1 → 1.2.2, and maybe more";

async fn open_release(gate: &GateFixture, version: &str) -> RequestId {
    let target = json!({ "environment": "api/production" });
    let release = json!({ "action": "release.deploy", "target": target, "payload": manifests(version) });
    let mut submission = requests::Submission::new(body(release));
    submission.leg = Some("eu".into());
    requests::open(gate.system(), &gate.cast.el, submission, None).await.unwrap().request.id
}

async fn with_deployment(gate: GateFixture) -> GateFixture {
    run(gate.system(), &gate.cast.el, open_release(&gate, "1.2.1").await, "succeeded").await;
    gate
}

async fn assert_shows(gate: &GateFixture, release: RequestId, headline: &str, passed: &[RequestId]) {
    let context = requests::show_with_context(gate.system(), &gate.cast.bo, release).await.unwrap().context;
    assert_eq!(context.comparison.unwrap().summary.headline, headline);
    assert_eq!(Vec::from_iter(context.later_runs.iter().map(|run| run.id)), passed);
    assert!(context.later_runs.iter().all(|run| run.describe_as_later().ends_with("This release could undo it.")));

    let on_page = Caller { on_page: true, ..gate.cast.bo.clone() };
    let query = RequestQuery::default();
    let rows = requests::list_with_context(gate.system(), &on_page, &query, &PageRequest::first()).await.unwrap();
    let row = rows.items.into_iter().find(|row| row.id == release).unwrap();
    assert_eq!(row.context.comparison.unwrap().summary.headline, headline);
}

#[tokio::test]
async fn hotfix_ends_the_promise_until_the_next_deployment() {
    let gate = with_deployment(production_gate().await).await;
    let hotfix = gate.get_approved(&capture(HOTFIX)).await.id;
    let release = open_release(&gate, "1.2.2").await;
    assert_shows(&gate, release, PROMISE, &[]).await;

    gate.replay(HOTFIX).await.expect_allowed();
    assert_shows(&gate, release, DOUBT, &[hotfix]).await;
    assert_shows(&gate, open_release(&gate, "1.2.1").await, "No known changes", &[hotfix]).await;
    gate.world.migrate_again_since("m0077_gate_passes").await;
    assert_shows(&gate, release, DOUBT, &[hotfix]).await;

    run(gate.system(), &gate.cast.el, release, "succeeded").await;
    assert_shows(&gate, release, DOUBT, &[]).await;
    assert_shows(&gate, open_release(&gate, "1.2.3").await, "1.2.2 → 1.2.3. No other setting changed.", &[]).await;
}

#[tokio::test]
async fn rollback_in_argo_cd_ends_the_promise() {
    let gate = with_deployment(gate_for("shop").await).await;
    let review = capture("argocd-real-rollback");
    let rollback = gate.get_approved(&review).await;
    assert_eq!(rollback.action, governance::Action::ClusterRollback);
    gate.send(&review).await.expect_allowed();
    assert_shows(&gate, open_release(&gate, "1.2.2").await, DOUBT, &[rollback.id]).await;
}

#[tokio::test]
async fn access_counts_once_it_is_used_and_another_namespace_never() {
    let gate = with_deployment(production_gate().await).await;
    let elsewhere = edited(HOTFIX, |request| request["namespace"] = "tools".into());
    gate.get_approved(&elsewhere).await;
    gate.send(&elsewhere).await.expect_allowed();
    let access = gate.start_access(&["cluster.scale"]).await;
    let release = open_release(&gate, "1.2.2").await;
    assert_shows(&gate, release, PROMISE, &[]).await;

    gate.replay("scale.try1-denied").await.expect_allowed();
    assert_shows(&gate, release, DOUBT, &[access]).await;
}

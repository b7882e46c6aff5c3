//! Selecting requests by environment, basis and the day on which they ran, in lists and in the report.

use super::{body, row};
use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::changes::Approved;
use chrono::TimeDelta;
use governance::ids::RequestId;
use governance::reporting::evidence::{ApprovalBasis, environment_name_id};
use governance::samples::noon;
use serde_json::json;
use service::page::PageRequest;
use service::requests::{self, Order, RequestDate, RequestQuery};

/// Lists El's requests, oldest first.
async fn list(scene: &BreakGlassFixture, select: impl FnOnce(&mut RequestQuery)) -> Vec<RequestId> {
    let mut query = RequestQuery::default();
    (query.requester, query.order) = (Some("me".into()), Order::Oldest);
    select(&mut query);
    let page = requests::list(&scene.world.system, &scene.cast.el, &query, &PageRequest::first()).await;
    page.unwrap().items.iter().map(|request| request.id).collect()
}

#[tokio::test]
async fn production_includes_its_clusters_and_deleted_environments() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    scene.world.create_environment(&cast.di, "api", "preview", Some("eu-1")).await;
    let expected =
        [scene.run_approved().await, scene.open(&cast.el, "cluster.restart", json!({ "cluster": "eu-1" })).await];
    scene
        .open(&cast.el, "cluster.restart", json!({ "project": "api", "environment": "preview", "cluster": "eu-1" }))
        .await;
    requests::gated::delete_project(system, &cast.di, cast.api, "").approved(system, &cast.di).await.unwrap();

    let report = scene.report_on(|selection| selection.environment = Some("Production".into())).await;
    let reported = report.rows().filter(|row| row.requester.as_deref() == Some("El")).map(|row| row.id);
    assert_eq!(Vec::from_iter(reported), expected);
    assert_eq!(report.weaker_periods().len(), 1, "the binding ended with its project");
    assert_eq!(list(&scene, |query| query.environment = Some("Production".into())).await, expected);
    scene.world.migrate_again_since("m0054_evidence").await;
    assert_eq!(list(&scene, |query| query.environment = Some("Production".into())).await, expected);

    let typo = "Can't find the environment “prodution”. Did you mean production?";
    for (name, message) in [("preview", None), ("production", None), ("prodution", Some(typo))] {
        let filter = RequestQuery { environment: Some(name.into()), ..Default::default() };
        assert_eq!(
            requests::unknown_names(system, &cast.el, &filter).await.unwrap().message_for("environment"),
            message
        );
    }
    let report = scene.report_on(|selection| selection.environment = Some("prodution".into())).await;
    assert!(report.warnings()[0].ends_with("Did you mean production?"));
}

#[test]
fn stored_id_of_an_environment_name_never_changes() {
    assert_eq!(
        environment_name_id(uuid::Uuid::nil().into(), "Production").to_string(),
        "94f8f312-c0d7-c6fd-cae0-47cd7fa407c3"
    );
}

#[tokio::test]
async fn list_report_and_migration_agree_on_each_basis() {
    let scene = break_glass_fixture().await;
    let (system, el) = (&scene.world.system, &scene.cast.el);
    let own =
        body(json!({ "name": "Own", "scope": "cluster", "actions": ["cluster.scale"], "requesterCanApprove": true }));
    scene.bind(&own, body(json!({ "policy": "", "cluster": "eu-1" }))).await;
    let on_cluster = async |action| scene.open(el, action, json!({ "cluster": "eu-1" })).await;
    let (approved, self_approved) =
        (scene.run_approved().await, scene.approve(el, on_cluster("cluster.scale").await).await.id);
    for id in [self_approved, on_cluster("cluster.scale").await] {
        requests::cancel(system, el, id, "").await.unwrap();
    }
    let unprotected = on_cluster("cluster.restart").await;
    scene.set_roles(el, &["member", "breaker"]).await;
    scene.start(el).await;
    let bypassed = scene.deploy(el).await.id;
    let report = scene.report().await;
    for is_migrated in [false, true] {
        if is_migrated {
            scene.world.migrate_again_since("m0054_evidence").await;
        }
        for (basis, id) in ApprovalBasis::ALL.iter().zip([approved, self_approved, unprotected, bypassed]) {
            let listed = list(&scene, |query| query.basis = Some(*basis)).await;
            // The start of the session needed no approval, either.
            assert_eq!((listed[0], listed.len()), (id, if id == unprotected { 2 } else { 1 }), "{basis:?}");
            assert_eq!(row(&report, id).basis, Some(*basis));
        }
    }
}

#[tokio::test]
async fn period_can_select_by_the_run() {
    let scene = break_glass_fixture().await;
    let restart = async || scene.open(&scene.cast.el, "cluster.restart", json!({ "cluster": "eu-1" })).await;
    let (ran, later) = (restart().await, Some(noon() + TimeDelta::hours(13)));
    scene.advance_minutes(13 * 60);
    scene.claim(&scene.cast.el, ran).await.unwrap();
    let waiting = restart().await;
    assert_eq!(list(&scene, |query| query.period.from = later).await, [waiting]);
    assert_eq!(list(&scene, |query| (query.period.from, query.date) = (later, RequestDate::Ran)).await, [ran]);
    assert_eq!(list(&scene, |query| (query.period.until, query.date) = (later, RequestDate::Ran)).await, []);
    let report = scene.report_on(|selection| selection.from = later).await;
    assert_eq!(Vec::from_iter(report.rows().map(|row| row.id)), [ran, waiting]);
    assert!(scene.report_on(|selection| selection.until = later).await.rows().all(|row| row.id != ran));
}

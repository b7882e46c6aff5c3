//! An empty plan is its stack's newest result.

use super::Releases;
use super::stacks::{plan, production, show, with_terraform};
use crate::organization::resource_access::{approve, body, restricted_to, set, violation};
use crate::support::field_error;
use governance::StateName;
use governance::reporting::report::Selection;
use governance::wire::requests::EmptyPlanView;
use serde_json::json;
use service::page::PageRequest;
use service::requests::{self, Submission, gated};
use service::{audit, notifications};

fn app() -> Submission {
    plan(&production(), Some("app"))
}

async fn find_nothing_to_change(scene: &Releases, run_id: u32) -> EmptyPlanView {
    scene.start_job(json!({ "run_id": run_id })).await.record_empty_plan(app()).await.unwrap()
}

#[tokio::test]
async fn revert_cancels_the_approved_and_the_pending_plan_also_in_a_freeze() {
    let scene = with_terraform().await;
    let system = scene.system();
    let approved = scene.submit_in_run(1, app()).await;
    approve(system, &scene.cast.ana, approved.id).await.unwrap();
    let pending = scene.submit_in_run(2, app()).await;
    gated::freeze(system, &scene.cast.di, scene.cast.production, "Stop").await.unwrap();

    let revert = find_nothing_to_change(&scene, 3).await;
    assert_eq!(Vec::from_iter(revert.cancelled.iter().map(|one| one.id)), [approved.id, pending.id]);
    gated::unfreeze(system, &scene.cast.di, scene.cast.production, "").await.unwrap();
    assert_eq!(show(&scene, &approved).await.state, StateName::Cancelled);
    assert!(scene.context(&approved).await.cancelled_automatically);
    let log = scene.world.audit_lines(&scene.cast.di).await;
    let cancellations = Vec::from_iter(log.iter().filter(|line| line.contains("cancelled the request")));
    assert!(cancellations.len() == 3 && cancellations.iter().all(|line| line.starts_with("Countersign")), "{log:?}");
    assert!(scene.try_claim(&approved, true).await.is_err());
    assert_eq!(find_nothing_to_change(&scene, 3).await.request, revert.request, "a repeat records nothing new");
}

#[tokio::test]
async fn empty_plan_notifies_no_one_cannot_run_and_is_no_change_in_the_report() {
    let scene = with_terraform().await;
    let system = scene.system();
    let id = find_nothing_to_change(&scene, 1).await.request.unwrap().id;
    for member in [&scene.cast.ana, &scene.cast.cy] {
        assert_eq!(notifications::list(system, member, false, &PageRequest::first()).await.unwrap().items, []);
    }
    let record = requests::show(system, &scene.cast.ana, id).await.unwrap();
    assert!(scene.try_claim(&record, true).await.is_err());
    let report = audit::report(system, &scene.cast.di, Selection::default()).await.unwrap().report;
    assert!(report.is_ok() && report.rows().all(|row| row.id != id));
}

#[tokio::test]
async fn earlier_run_that_asks_afterwards_opens_as_superseded() {
    let scene = with_terraform().await;
    let revert = find_nothing_to_change(&scene, 2).await.request;
    let slow = scene.submit_in_run(1, app()).await;
    assert_eq!(slow.superseded_by, revert);
    assert_eq!(scene.context(&slow).await.overtaken_by, revert);
    assert_eq!(scene.submit_in_run(3, app()).await.superseded_by, None);
}

#[tokio::test]
async fn plan_from_before_the_upgrade_is_cancelled_too() {
    let scene = with_terraform().await;
    scene.submit_in_run(1, app()).await;
    scene.world.execute_sql("UPDATE requests SET branch = NULL, run_id = NULL").await;
    assert_eq!(find_nothing_to_change(&scene, 2).await.cancelled.len(), 1);
}

#[tokio::test]
async fn other_stacks_targets_refs_and_callers_and_later_runs_keep_their_requests() {
    let scene = with_terraform().await;
    scene.submit_in_run(1, plan(&production(), Some("network"))).await;
    scene.submit_in_run(1, plan(&production(), None)).await;
    scene.submit_in_run(1, plan(&json!({ "environment": "api/staging" }), Some("app"))).await;
    scene.start_job(json!({ "run_id": 2, "ref": "refs/heads/next" })).await.submit(app()).await.unwrap();
    requests::open(scene.system(), &scene.cast.el, app(), None).await.unwrap();
    scene.submit_in_run(3, app()).await;
    let later = scene.submit_in_run(4, app()).await;
    assert_eq!(find_nothing_to_change(&scene, 3).await.cancelled, []);
    assert_eq!(scene.superseded_by(&later).await, None);
}

#[tokio::test]
async fn only_a_verified_job_with_access_cancels_the_plans_of_others() {
    let scene = with_terraform().await;
    let system = scene.system();
    let pending = scene.submit_in_run(1, app()).await;
    let token = scene.world.token(&scene.cast.di, &["requests.open"]).await;
    let empty = |action| body(json!({ "action": action, "target": production(), "leg": "app" }));
    for caller in [&scene.cast.di, &token] {
        let recorded = requests::record_empty_plan(system, caller, empty("terraform.apply"), None).await;
        assert_eq!(recorded.unwrap(), EmptyPlanView::default());
    }
    let refused = requests::record_empty_plan(system, &token, empty("environment.freeze"), None).await;
    assert!(field_error(refused, "action").contains("has no plan"));

    set(system, &scene.cast.di, scene.cast.api, restricted_to(&["SRE"])).await;
    let outsider = scene.start_job(json!({ "run_id": 2 })).await;
    assert!(violation(outsider.record_empty_plan(app()).await).starts_with("no-access"));
    assert_eq!(show(&scene, &pending).await.state, StateName::Pending);
}

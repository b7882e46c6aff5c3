//! A rejection is remembered until the next deployment. Cy pushes a bad commit, Ana rejects it, and Bo pushes on top.

use super::jobs::{release, release_of_leg};
use super::{Releases, run};
use crate::organization::resource_access::{approve, body};
use governance::reporting::report::Selection;
use governance::wire::requests::RequestView;
use serde_json::json;
use service::requests::Submission;
use service::{audit, requests};

async fn reject(scene: &Releases, request: &RequestView) {
    let review = body(json!({ "verdict": "reject", "comment": "This must not ship" }));
    requests::review(scene.system(), &scene.cast.ana, request.id, review).await.unwrap();
}

async fn push_as_bo(scene: &Releases, run_id: u32, submission: Submission) -> RequestView {
    scene.start_job(json!({ "run_id": run_id, "actor": "hubot" })).await.submit(submission).await.unwrap()
}

async fn included(scene: &Releases, request: &RequestView) -> Option<u64> {
    scene.context(request).await.included_rejection.map(|rejection| rejection.request.number)
}

async fn exceptions(scene: &Releases) -> Vec<String> {
    let report = audit::report(scene.system(), &scene.cast.di, Selection::default()).await.unwrap().report;
    report.rows().flat_map(|row| row.exceptions).collect()
}

#[tokio::test]
async fn next_release_names_the_rejection_and_the_report_lists_its_authors_approval() {
    for is_approved_by_author in [true, false] {
        let scene = Releases::new().await.at_github().await;
        let bad = scene.submit_in_run(3, release("skip-the-fraud-check")).await;
        reject(&scene, &bad).await;
        let typo = push_as_bo(&scene, 4, release("fix-a-typo")).await;
        let context = scene.context(&typo).await;
        assert_eq!(context.earlier_rejection, None);
        assert_eq!(context.objections, [format!("Can include #{} by Cy, which Ana rejected.", bad.number)]);
        assert_eq!(context.included_rejection.unwrap().review.comment, "This must not ship");

        let approver = if is_approved_by_author { &scene.cast.cy } else { &scene.cast.ana };
        approve(scene.system(), approver, typo.id).await.unwrap();
        run(scene.system(), &scene.cast.di, typo.id, "succeeded").await;
        let next = push_as_bo(&scene, 5, release("next")).await;
        assert_eq!(included(&scene, &next).await, None);
        approve(scene.system(), &scene.cast.cy, next.id).await.unwrap();
        run(scene.system(), &scene.cast.di, next.id, "succeeded").await;

        let entry = format!("This release can include #{} by Cy, which Ana rejected. Only Cy approved it.", bad.number);
        assert_eq!(exceptions(&scene).await, Vec::from_iter(is_approved_by_author.then_some(entry)));
    }
}

#[tokio::test]
async fn earlier_runs_other_legs_and_failures_neither_include_the_rejection_nor_end_it() {
    let scene = Releases::new().await.at_github().await;
    let bad = scene.submit_in_run(3, release_of_leg("3", Some("web"))).await;
    reject(&scene, &bad).await;
    for (run_id, leg) in [(2, "web"), (4, "worker")] {
        let other = push_as_bo(&scene, run_id, release_of_leg(leg, Some(leg))).await;
        assert_eq!(included(&scene, &other).await, None, "{leg}");
        scene.ship(&other).await;
    }
    let failed = push_as_bo(&scene, 5, release_of_leg("5", Some("web"))).await;
    approve(scene.system(), &scene.cast.ana, failed.id).await.unwrap();
    run(scene.system(), &scene.cast.di, failed.id, "failed").await;
    assert_eq!(
        included(&scene, &push_as_bo(&scene, 6, release_of_leg("6", Some("web"))).await).await,
        Some(bad.number)
    );
}

#[tokio::test]
async fn after_a_hotfix_only_the_rejected_branch_names_the_rejection() {
    for is_upgraded in [false, true] {
        let scene = Releases::new().await.at_github().await;
        let push_hotfix = async |run_id: u32| {
            let job = scene.start_job(json!({ "run_id": run_id, "ref": "refs/heads/release/4.0" })).await;
            job.submit(release(&format!("4.0.{run_id}"))).await.unwrap()
        };
        let bad = scene.submit_in_run(3, release("skip-the-fraud-check")).await;
        reject(&scene, &bad).await;
        let hotfix = push_hotfix(4).await;
        assert_eq!(included(&scene, &hotfix).await, Some(bad.number));
        scene.ship(&hotfix).await;
        if is_upgraded {
            scene.world.migrate_again_since("m0085_rejections_by_branch").await;
        }
        assert_eq!(included(&scene, &push_hotfix(5).await).await, None);

        let next = push_as_bo(&scene, 6, release("next")).await;
        assert_eq!(included(&scene, &next).await, Some(bad.number));
        approve(scene.system(), &scene.cast.cy, next.id).await.unwrap();
        run(scene.system(), &scene.cast.di, next.id, "succeeded").await;
        let entry = format!("This release can include #{} by Cy, which Ana rejected. Only Cy approved it.", bad.number);
        assert_eq!(exceptions(&scene).await, [entry]);
        assert_eq!(included(&scene, &push_as_bo(&scene, 7, release("last")).await).await, None);
    }
}

#[tokio::test]
async fn next_tag_includes_a_rejected_one_and_ends_the_rejection() {
    let scene = Releases::new().await.at_github().await;
    let bad = scene.submit_for_tag(3, release("3")).await;
    reject(&scene, &bad).await;
    assert_eq!(included(&scene, &scene.submit_for_tag(2, release("2")).await).await, None);
    let next = scene.submit_for_tag(4, release("4")).await;
    assert_eq!(included(&scene, &next).await, Some(bad.number));
    scene.ship(&next).await;
    assert_eq!(included(&scene, &scene.submit_for_tag(5, release("5")).await).await, None);
}

#[tokio::test]
async fn rejection_reaches_an_open_release_is_named_once_and_survives_the_upgrade() {
    let scene = Releases::new().await.at_github().await;
    let bad = scene.submit_in_run(3, release("3")).await;
    let typo = push_as_bo(&scene, 4, release("4")).await;
    reject(&scene, &bad).await;
    assert_eq!(included(&scene, &typo).await, Some(bad.number));
    let same = scene.context(&push_as_bo(&scene, 5, release("3")).await).await;
    assert!(same.earlier_rejection.is_some() && same.included_rejection.is_none());

    scene.world.migrate_again_since("m0076_remembered_rejections").await;
    assert_eq!(included(&scene, &typo).await, Some(bad.number));
}

#[tokio::test]
async fn upgrade_forgets_a_rejection_only_after_a_deployment_of_its_repository() {
    let scene = Releases::new().await.at_github().await;
    let bad = scene.submit_in_run(3, release("3")).await;
    reject(&scene, &bad).await;
    scene.ship(&push_as_bo(&scene, 4, release("4")).await).await;
    let next = push_as_bo(&scene, 5, release("5")).await;
    scene.world.migrate_again_since("m0076_remembered_rejections").await;
    assert_eq!(included(&scene, &next).await, None);

    scene
        .world
        .execute_sql("UPDATE requests SET run = 'https://github.com/acme/other/actions/runs/4' WHERE run_id = 4")
        .await;
    scene.world.migrate_again_since("m0076_remembered_rejections").await;
    assert_eq!(included(&scene, &next).await, Some(bad.number));
}

//! A re-run is a rollback only if its job has succeeded, and a later run has started.

use super::jobs::{release, release_of_leg};
use super::stacks::{plan_to, show, with_terraform};
use super::{Releases, run};
use crate::organization::resource_access::{approve, body, violation};
use crate::requests::superseding::enable_auto_cancel;
use governance::wire::requests::RequestView;
use governance::{Action, StateName};
use serde_json::json;
use service::requests::{self, Submission};

/// Ships `first` in run 1 and `second` in run 2, and re-runs the first job. Returns the number of its success, and its
/// new request.
async fn roll_back(scene: &Releases, first: Submission, second: Submission) -> (u64, RequestView) {
    let submit = async |run_id: u32, submission| {
        let job = scene.start_job(json!({ "run_id": run_id, "sha": format!("c{run_id}") })).await;
        job.submit(submission).await.unwrap()
    };
    let success = submit(1, first.clone()).await;
    scene.ship(&success).await;
    scene.ship(&submit(2, second).await).await;
    (success.number, submit(1, first).await)
}

#[tokio::test]
async fn next_push_names_the_rollback_and_supersedes_it_only_by_running() {
    for cancels in [false, true] {
        let scene = Releases::new().await.at_github().await;
        if cancels {
            enable_auto_cancel(&scene.world, &scene.cast).await;
        }
        let (success, rollback) = roll_back(&scene, release("2.0"), release("2.1")).await;
        assert_eq!((rollback.action, rollback.state), (Action::ReleaseDeploy, StateName::Pending));
        let context = scene.context(&rollback).await;
        assert_eq!(context.rolls_back_to, Some(success));
        assert!(context.comparison.unwrap().compare_url.unwrap().ends_with("/c1...c2"));

        let typo = scene.submit_in_run(3, release("2.2")).await;
        assert_eq!(show(&scene, &rollback).await.state, StateName::Pending);
        assert_eq!(scene.superseded_by(&rollback).await, None);
        assert_eq!(requests::counts(scene.system(), &scene.cast.ana).await.unwrap().waiting_for_me, 2);
        let unfinished = scene.context(&typo).await.unfinished;
        assert!(unfinished[0].id == rollback.id && unfinished[0].is_rollback, "{unfinished:?}");

        scene.ship(&typo).await;
        assert_eq!(scene.superseded_by(&rollback).await, Some(typo.number));
        assert_eq!(scene.context(&rollback).await.overtaken_by, None, "approvers are still asked");
    }
}

#[tokio::test]
async fn later_plans_leave_a_rollback_alone() {
    let scene = with_terraform().await;
    let (_, rollback) = roll_back(&scene, plan_to(&["+db"]), plan_to(&["+cache"])).await;
    let nightly = scene.start_job(json!({ "run_id": 3 })).await;
    assert_eq!(nightly.record_empty_plan(plan_to(&[])).await.unwrap().cancelled, []);
    assert_eq!(scene.superseded_by(&rollback).await, None);

    approve(scene.system(), &scene.cast.ana, rollback.id).await.unwrap();
    scene.submit_in_run(4, plan_to(&["+queue"])).await;
    scene.try_claim(&rollback, false).await.unwrap();
}

#[tokio::test]
async fn retry_of_a_flaky_test_does_not_supersede_the_next_release() {
    let scene = Releases::new().await.at_github().await;
    scene.ship(&scene.submit_in_run(81, release("8.1")).await).await;
    let next = scene.submit_in_run(82, release("8.2")).await;
    let retry = scene.submit_in_run(81, release("8.1")).await;
    assert_eq!(scene.context(&retry).await.rolls_back_to, None);
    assert_eq!(scene.superseded_by(&retry).await, Some(next.number));
    assert_eq!(scene.superseded_by(&next).await, None);
    scene.ship(&next).await;
}

#[tokio::test]
async fn retry_gives_way_to_a_rollback_once_the_next_release_has_started() {
    for cancels in [false, true] {
        let scene = Releases::new().await.at_github().await;
        if cancels {
            enable_auto_cancel(&scene.world, &scene.cast).await;
        }
        let rerun = async || {
            let job = scene.start_job(json!({ "run_id": 81 })).await;
            job.submit_for_context(release("8.1"), Some("retry")).await.unwrap().context.resubmit_to_roll_back
        };
        scene.ship(&scene.submit_in_run(81, release("8.1")).await).await;
        let next = scene.submit_in_run(82, release("8.2")).await;
        assert!(!rerun().await && !rerun().await);

        scene.ship(&next).await;
        scene.submit_in_run(83, release("8.3")).await;
        assert!(rerun().await, "{cancels}");
    }
}

#[tokio::test]
async fn rerun_after_a_hotfix_from_another_branch_is_a_rollback() {
    let scene = Releases::new().await.at_github().await;
    let good = scene.submit_in_run(1, release("4.0")).await;
    scene.ship(&good).await;
    let hotfix = scene.start_job(json!({ "run_id": 2, "ref": "refs/heads/hotfix" })).await;
    scene.ship(&hotfix.submit(release("4.0.1")).await.unwrap()).await;

    let mut again = release("4.0");
    again.body.resubmission_of = Some(good.id);
    let rollback = scene.submit_in_run(1, again).await;
    scene.submit_in_run(3, release("4.1")).await;
    assert_eq!(scene.context(&rollback).await.rolls_back_to, Some(good.number));
    assert_eq!(scene.superseded_by(&rollback).await, None);
}

#[tokio::test]
async fn rejected_rollback_is_no_rejected_commit() {
    let scene = Releases::new().await.at_github().await;
    let system = scene.system();
    let (_, rollback) = roll_back(&scene, release("2.0"), release("2.1")).await;
    requests::review(system, &scene.cast.ana, rollback.id, body(json!({ "verdict": "reject" }))).await.unwrap();
    let job = scene.start_job(json!({ "run_id": 3, "actor": "hubot" })).await;
    let fix = job.submit(release("2.2")).await.unwrap();
    assert_eq!(scene.context(&fix).await.included_rejection, None);

    approve(system, &scene.cast.cy, fix.id).await.unwrap();
    run(system, &scene.cast.di, fix.id, "succeeded").await;
    let report = service::audit::report(system, &scene.cast.di, Default::default()).await.unwrap().report;
    assert!(report.rows().all(|row| row.exceptions.is_empty()));
}

#[tokio::test]
async fn later_run_must_have_started_on_the_same_leg() {
    for (leg, status, is_rollback) in
        [("web", "running", true), ("web", "failed", true), ("worker", "succeeded", false)]
    {
        let scene = Releases::new().await.at_github().await;
        scene.ship(&scene.submit_in_run(1, release_of_leg("1", Some("web"))).await).await;
        let later = scene.submit_in_run(2, release_of_leg("2", Some(leg))).await;
        approve(scene.system(), &scene.cast.ana, later.id).await.unwrap();
        run(scene.system(), &scene.cast.di, later.id, status).await;
        let rerun = scene.submit_in_run(1, release_of_leg("1", Some("web"))).await;
        assert_eq!(scene.context(&rerun).await.rolls_back_to.is_some(), is_rollback, "{leg} {status}");
    }
}

#[tokio::test]
async fn release_that_runs_after_the_approval_holds_the_rollback() {
    let scene = Releases::new().await.at_github().await;
    let (_, rollback) = roll_back(&scene, release("2.0"), release("2.1")).await;
    approve(scene.system(), &scene.cast.ana, rollback.id).await.unwrap();
    scene.ship(&scene.submit_in_run(3, release("2.2")).await).await;
    assert!(violation(scene.try_claim(&rollback, false).await).starts_with("newer-released"));
}

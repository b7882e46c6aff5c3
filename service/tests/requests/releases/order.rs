//! The later run is the newer request, and verified legs stay apart.

use super::jobs::{release, release_of_leg};
use super::stacks::show;
use super::{Releases, run};
use crate::organization::resource_access::{approve, body, violation};
use governance::event::EventKind;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use governance::{Refusal, StateName};
use serde_json::json;
use service::page::PageRequest;
use service::requests::{self, Submission, gated};
use service::{Error, audit, notifications};

/// No policy protects staging.
fn to_staging(version: &str) -> Submission {
    let mut submission = release(version);
    submission.body.target.environment = Some("staging".into());
    submission
}

impl Releases {
    pub(super) async fn superseded_by(&self, request: &RequestView) -> Option<u64> {
        show(self, request).await.superseded_by.as_ref().map(|newer| newer.number)
    }

    pub(super) async fn ship(&self, request: &RequestView) {
        approve(self.system(), &self.cast.ana, request.id).await.unwrap();
        run(self.system(), &self.cast.di, request.id, "succeeded").await;
    }

    pub(super) async fn approve_despite(&self, request: &RequestView, newer: u64) {
        let review = body(json!({ "verdict": "approve", "supersededBy": newer }));
        requests::review(self.system(), &self.cast.ana, request.id, review).await.unwrap();
    }

    pub(super) async fn try_claim(&self, request: &RequestView, allow_older: bool) -> Result<(), Error> {
        let claim = body(json!({ "payloadDigest": request.payload.digest, "allowOlder": allow_older }));
        requests::claim(self.system(), &self.cast.di, request.id, requests::ClaimCall::new(claim, None), None)
            .await
            .map(drop)
    }
}

#[tokio::test]
async fn slow_build_opens_as_superseded_and_supersedes_nothing() {
    let scene = Releases::new().await.at_github().await;
    let newer = scene.submit_in_run(42, release("42")).await;
    let slow = scene.submit_in_run(41, release("41")).await;
    assert_eq!(slow.superseded_by.as_ref().unwrap().id, newer.id);
    assert_eq!(scene.superseded_by(&newer).await, None);
    assert_eq!(requests::counts(scene.system(), &scene.cast.ana).await.unwrap().waiting_for_me, 1);
    let refused = approve(scene.system(), &scene.cast.ana, slow.id).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::Superseded { .. }))), "{refused:?}");

    scene.approve_despite(&slow, newer.number).await;
    run(scene.system(), &scene.cast.di, slow.id, "succeeded").await;
    assert_eq!(scene.context(&newer).await.overtaken_by, None);
    scene.ship(&newer).await;
}

#[tokio::test]
async fn slow_build_after_the_newer_deployment_asks_no_one() {
    let scene = Releases::new().await.at_github().await;
    let newer = scene.submit_in_run(42, release("42")).await;
    scene.ship(&newer).await;
    let slow = scene.submit_in_run(41, release("41")).await;
    assert_eq!(scene.context(&slow).await.overtaken_by.unwrap().id, newer.id);
    let told = notifications::list(scene.system(), &scene.cast.bo, false, &PageRequest::first()).await.unwrap().items;
    assert!(told.iter().all(|one| one.request.number != slow.number), "{told:?}");

    scene.approve_despite(&slow, newer.number).await;
    scene.try_claim(&slow, false).await.unwrap();
}

#[tokio::test]
async fn slow_build_does_not_start_by_itself_where_no_policy_applies() {
    for status in [None, Some("running"), Some("succeeded"), Some("failed")] {
        let scene = Releases::new().await.at_github().await;
        let newer = scene.submit_in_run(42, to_staging("42")).await;
        if let Some(status) = status {
            run(scene.system(), &scene.cast.di, newer.id, status).await;
        }
        let slow = scene.submit_in_run(41, to_staging("41")).await;
        assert_eq!(slow.blocked_by, show(&scene, &slow).await.blocked_by);
        let expected = format!("newer-released: superseded by #{}. This request is from an earlier run", newer.number);
        assert!(violation(scene.try_claim(&slow, false).await).starts_with(&expected), "{status:?}");
        scene.try_claim(&slow, true).await.unwrap();
    }
}

#[tokio::test]
async fn earlier_run_that_asked_first_does_not_start_second() {
    let scene = Releases::new().await.at_github().await;
    let earlier = scene.submit_in_run(41, to_staging("41")).await;
    let later = scene.submit_in_run(42, to_staging("42")).await;
    assert!(scene.world.can_run(&scene.cast.di, earlier.id).await);
    scene.try_claim(&later, false).await.unwrap();
    assert!(violation(scene.try_claim(&earlier, false).await).starts_with("newer-released"));
}

#[tokio::test]
async fn of_two_runs_that_waited_for_a_freeze_the_later_one_runs() {
    let scene = Releases::new().await.at_github().await;
    let newer = scene.submit_in_run(42, release("42")).await;
    let slow = scene.submit_in_run(41, release("41")).await;
    gated::freeze(scene.system(), &scene.cast.di, scene.cast.production, "Stop").await.unwrap();
    scene.approve_despite(&slow, newer.number).await;
    approve(scene.system(), &scene.cast.ana, newer.id).await.unwrap();
    gated::unfreeze(scene.system(), &scene.cast.di, scene.cast.production, "").await.unwrap();
    requests::upkeep::run(scene.system()).await.unwrap();
    assert!(violation(scene.try_claim(&slow, false).await).starts_with("newer-released"));
    scene.try_claim(&newer, false).await.unwrap();
}

#[tokio::test]
async fn rerun_is_a_rollback_only_if_its_run_has_deployed() {
    for (status, is_rollback) in [("succeeded", true), ("failed", false)] {
        let scene = Releases::new().await.at_github().await;
        let first = scene.submit_in_run(41, release("41")).await;
        approve(scene.system(), &scene.cast.ana, first.id).await.unwrap();
        run(scene.system(), &scene.cast.di, first.id, status).await;
        scene.ship(&scene.submit_in_run(42, release("42")).await).await;
        let pending = scene.submit_in_run(43, release("43")).await;

        let mut again = release("41-built-again");
        again.body.resubmission_of = Some(first.id);
        let rerun = scene.submit_in_run(41, again).await;
        assert_eq!(rerun.superseded_by.is_none(), is_rollback);
        assert_eq!(scene.superseded_by(&pending).await, is_rollback.then_some(rerun.number));
    }
}

#[tokio::test]
async fn further_part_of_a_run_that_has_deployed_is_no_rollback() {
    let scene = Releases::new().await.at_github().await;
    scene.ship(&scene.submit_in_run(41, release("41-eu")).await).await;
    scene.submit_in_run(42, release("42")).await;
    assert!(scene.submit_in_run(41, release("41-us")).await.superseded_by.is_some());
    assert!(scene.submit_in_run(41, release_of_leg("41-eu", Some("asia"))).await.superseded_by.is_some());
}

#[tokio::test]
async fn another_ref_a_rollback_and_a_request_from_before_the_upgrade_rank_by_their_opening() {
    for case in ["ref", "rollback", "upgrade"] {
        let scene = Releases::new().await.at_github().await;
        let first = scene.submit_in_run(42, release("42")).await;
        let mut claims = json!({ "run_id": 41 });
        let mut submission = release("41");
        match case {
            "ref" => claims["ref"] = "refs/heads/hotfix".into(),
            "rollback" => submission.body.action = "rollback.execute".into(),
            _ => scene.world.execute_sql("UPDATE requests SET branch = NULL, run_id = NULL").await,
        }
        let second = scene.start_job(claims).await.submit(submission).await.unwrap();
        assert_eq!(scene.superseded_by(&first).await, Some(second.number), "{case}");
        assert!(second.superseded_by.is_none() && second.blocked_by.is_empty(), "{case}");
    }
}

#[tokio::test]
async fn slow_tag_does_not_supersede_the_later_one() {
    let scene = Releases::new().await.at_github().await;
    let newer = scene.submit_for_tag(32, release("3.2")).await;
    let slow = scene.submit_for_tag(31, release("3.1")).await;
    assert_eq!(scene.superseded_by(&newer).await, None);
    assert_eq!(scene.superseded_by(&slow).await, Some(newer.number));

    let staged = scene.submit_for_tag(32, to_staging("3.2")).await;
    run(scene.system(), &scene.cast.di, staged.id, "succeeded").await;
    let slow = scene.submit_for_tag(31, to_staging("3.1")).await;
    assert!(violation(scene.try_claim(&slow, false).await).starts_with("newer-released"));
}

#[tokio::test]
async fn upgrade_puts_the_requests_of_tags_in_order() {
    let scene = Releases::new().await.at_github().await;
    let newer = scene.submit_for_tag(32, release("3.2")).await;
    let slow = scene.submit_for_tag(31, release("3.1")).await;
    scene.world.execute_sql("UPDATE requests SET branch = branch || '/v' || run_id, late_behind = NULL").await;
    assert_eq!(scene.superseded_by(&newer).await, Some(slow.number));
    let mistake = format!(
        "UPDATE requests SET overtaken_by_number = {0}, overtaken_by_id = (SELECT id FROM requests WHERE number = {0}) \
         WHERE run_id = 32",
        slow.number
    );
    scene.world.execute_sql(&mistake).await;

    scene.world.migrate_again_since("m0083_order_of_tags").await;
    assert_eq!(scene.context(&newer).await.overtaken_by, None);
    assert_eq!(scene.superseded_by(&newer).await, None);
    assert_eq!(scene.superseded_by(&slow).await, Some(newer.number));
    assert!(scene.submit_for_tag(30, release("3.0")).await.superseded_by.is_some());
}

#[tokio::test]
async fn setting_that_cancels_older_requests_leaves_the_slow_build_to_its_approvers() {
    let scene = Releases::new().await.at_github().await;
    crate::requests::superseding::enable_auto_cancel(&scene.world, &scene.cast).await;
    let newer = scene.submit_in_run(42, release("42")).await;
    let slow = scene.submit_in_run(41, release("41")).await;
    assert_eq!(slow.state, StateName::Pending);
    scene.ship(&newer).await;
    scene.world.clock.advance(chrono::TimeDelta::minutes(1));
    scene.approve_despite(&slow, newer.number).await;
    scene.try_claim(&slow, false).await.unwrap();
}

#[tokio::test]
async fn log_says_once_of_each_request_that_it_was_superseded() {
    let scene = Releases::new().await.at_github().await;
    let mut older = Vec::new();
    for (run_id, leg) in [(42, "web"), (42, "worker"), (41, "web")] {
        older.push(scene.submit_in_run(run_id, release_of_leg(leg, Some(leg))).await);
    }
    scene.submit_in_run(43, release("all")).await;
    let log =
        audit::list(scene.system(), &scene.cast.di, &Default::default(), &PageRequest::first()).await.unwrap().items;
    for request in older {
        let is_own = |event: &&EventView| event.request.as_ref().is_some_and(|subject| subject.id == request.id);
        let count = log.iter().filter(is_own).filter(|event| event.kind == Some(EventKind::RequestSuperseded)).count();
        assert_eq!(count, 1, "#{}", request.number);
    }
}

#[tokio::test]
async fn services_of_a_monorepo_stay_apart_until_a_release_names_no_leg() {
    let scene = Releases::new().await.at_github().await;
    let web = scene.submit_in_run(1, release_of_leg("web", Some("web"))).await;
    scene.ship(&scene.submit_in_run(2, release_of_leg("worker", Some("worker"))).await).await;
    let mut rollback = release_of_leg("worker", Some("worker"));
    rollback.body.action = "rollback.execute".into();
    scene.submit_in_run(3, rollback).await;
    assert_eq!(scene.superseded_by(&web).await, None);
    assert_eq!(scene.context(&web).await.overtaken_by, None);

    let all = scene.submit_in_run(4, release("all")).await;
    assert_eq!(scene.superseded_by(&web).await, Some(all.number));
}

#[tokio::test]
async fn release_that_another_service_supersedes_names_it_unless_one_has_a_leg() {
    let worker = |leg: Option<&str>| {
        let manifest = "apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: worker }\n";
        let mut submission = to_staging("1");
        submission.body.payload = Some(body(json!({ "mediaType": "application/yaml", "text": manifest })));
        submission.leg = leg.map(str::to_owned);
        submission
    };
    for (slow, needs_leg) in [(worker(None), true), (worker(Some("worker")), false), (to_staging("0"), false)] {
        let scene = Releases::new().await.at_github().await;
        let newer = scene.submit_in_run(57, to_staging("1")).await;
        run(scene.system(), &scene.cast.di, newer.id, "succeeded").await;
        let slow = scene.submit_in_run(56, slow).await;
        assert!(violation(scene.try_claim(&slow, false).await).starts_with("newer-released"));
        let named = scene.context(&slow).await.other_part.map(|other| other.id);
        assert_eq!(named, needs_leg.then_some(newer.id));
    }
}

#[tokio::test]
async fn verified_run_costs_no_statement_when_a_request_is_read() {
    let scene = Releases::new().await.at_github().await;
    let system = scene.system();
    let mut counts = Vec::new();
    for is_ranked in [true, false] {
        let request = scene.submit_in_run(41, to_staging("41")).await;
        if !is_ranked {
            scene.world.execute_sql("UPDATE requests SET branch = NULL, run_id = NULL").await;
        }
        requests::show(system, &scene.cast.ana, request.id).await.unwrap();
        let before = system.store.statement_count();
        requests::show(system, &scene.cast.ana, request.id).await.unwrap();
        counts.push(system.store.statement_count() - before);
    }
    assert_eq!(counts[0], counts[1]);
}

//! The order of requests that waited, and what they must not undo.

use super::{
    approve, artifact, create_executor, january, open_in, policy, protect, run, show_at, violations, weekend_freeze,
};
use crate::break_glass::one_hour_session;
use crate::support::{SampleOrganization, World, link_secret, world_with_cast};
use governance::StateName;
use governance::delivery::execution::Report;
use governance::timing::options::OptionsBody;
use governance::wire::executors::CallbackBody;
use governance::wire::requests::ResultStatus::{Failed, Succeeded};
use governance::wire::requests::{ClaimBody, RequestView, ResultBody};
use serde_json::{Value, json};
use service::outbox::{Executions, Outbox};
use service::page::PageRequest;
use service::{break_glass, executors, notifications, requests};

/// An action that a freeze blocks, and whose requests don't replace one another.
pub(super) const MIGRATE: &str = "manifest.apply";

/// Opens a request on Friday evening, for the next window.
async fn open_for_monday(world: &World, cast: &SampleOrganization, action: &str, name: &str) -> RequestView {
    world.clock.set(world.system.now().max(january("09T19:00")));
    let options = OptionsBody { not_before: Some("next-window".into()), ..artifact(name) };
    open_in(world, &cast.el, action, "production", options).await.unwrap()
}

async fn frozen_world() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[], &[weekend_freeze()]).await;
    (world, cast)
}

async fn run_by_break_glass(world: &World, cast: &SampleOrganization, action: &str) {
    world.clock.set(january("10T12:00"));
    let mut session = one_hour_session();
    session.actions = vec![action.into()];
    break_glass::start(&world.system, &cast.di, &session, None).await.unwrap();
    let fix = open_in(world, &cast.di, action, "production", artifact("fix")).await.unwrap();
    run(world, &cast.di, &fix, Succeeded).await.unwrap();
}

/// Reports a result for everything that the executor gets now, and returns the artifacts.
pub(super) async fn execute(world: &World, status: Report) -> Vec<String> {
    requests::upkeep::run(&world.system).await.unwrap();
    let mut artifacts = Vec::new();
    for sent in Executions.lease_due(&world.system, &[]).await.unwrap() {
        let data = serde_json::from_str::<Value>(&sent.body).unwrap()["data"].take();
        let secret = link_secret(data["callback"]["url"].as_str().unwrap());
        executors::callback::report(&world.system, secret, &CallbackBody { status, detail: String::new() })
            .await
            .unwrap();
        artifacts.push(data["artifact"].as_str().unwrap().to_owned());
    }
    artifacts
}

#[tokio::test]
async fn executor_gets_requests_that_waited_one_by_one_and_a_failure_holds_the_rest() {
    let (world, cast) = frozen_world().await;
    create_executor(&world, &cast).await;
    let mut all = Vec::new();
    for (action, name) in [(MIGRATE, "m1"), (MIGRATE, "m2"), (MIGRATE, "m3"), ("release.deploy", "v1")] {
        all.push(open_for_monday(&world, &cast, action, name).await.id);
    }
    world.clock.set(january("12T08:00"));
    assert_eq!(execute(&world, Report::Succeeded).await, ["m1"]);
    assert_eq!(execute(&world, Report::Failed).await, ["m2"]);
    assert!(execute(&world, Report::Succeeded).await.is_empty());
    let held = show_at(&world, &cast, all[2], "14T08:00").await;
    assert_eq!(held.state, StateName::Approved, "its approval's time is paused");
    assert!(held.blocked_by[0].message.contains("failed"), "{:?}", held.blocked_by);
    let told = notifications::list(&world.system, &cast.el, true, &PageRequest::first()).await.unwrap();
    assert!(format!("{:?}", told.items).contains(&held.blocked_by[0].message));

    assert!(requests::resume(&world.system, &cast.bo, all[2]).await.is_err(), "Bo can't run it");
    requests::resume(&world.system, &cast.el, all[2]).await.unwrap();
    assert_eq!(execute(&world, Report::Succeeded).await, ["m3"]);
    assert_eq!(execute(&world, Report::Succeeded).await, ["v1"]);
}

#[tokio::test]
async fn rollback_after_a_failed_migration_does_not_free_the_next_one() {
    let (world, cast) = frozen_world().await;
    let first = open_for_monday(&world, &cast, MIGRATE, "m1").await;
    let second = open_for_monday(&world, &cast, MIGRATE, "m2").await;
    let rollback = open_for_monday(&world, &cast, "rollback.execute", "v4").await;
    show_at(&world, &cast, first.id, "12T08:00").await;
    run(&world, &cast.el, &first, Failed).await.unwrap();
    world.clock.set(january("12T08:05"));
    requests::resume(&world.system, &cast.el, rollback.id).await.unwrap();
    run(&world, &cast.el, &rollback, Succeeded).await.unwrap();
    assert_eq!(violations(run(&world, &cast.el, &second, Succeeded).await), [("too-early".to_owned(), None)]);
}

#[tokio::test]
async fn skipping_a_turn_before_a_failure_does_not_lift_its_hold() {
    let (world, cast) = frozen_world().await;
    let mut all = Vec::new();
    for name in ["m1", "m2", "m3"] {
        all.push(open_for_monday(&world, &cast, MIGRATE, name).await);
    }
    show_at(&world, &cast, all[0].id, "12T08:00").await;
    let claim = ClaimBody::new(all[0].payload.digest);
    let claim_id = requests::claim(&world.system, &cast.el, all[0].id, requests::ClaimCall::new(claim, None), None)
        .await
        .unwrap()
        .claim_id;
    requests::resume(&world.system, &cast.el, all[1].id).await.unwrap();
    run(&world, &cast.el, &all[1], Succeeded).await.unwrap();
    world.clock.set(january("12T08:10"));
    let result = ResultBody { claim_id, status: Failed, detail: String::new() };
    requests::report(&world.system, &cast.el, all[0].id, result).await.unwrap();
    assert_eq!(violations(run(&world, &cast.el, &all[2], Succeeded).await), [("too-early".to_owned(), None)]);
}

#[tokio::test]
async fn failure_holds_requests_that_skipped_their_turn_or_joined_the_queue_during_the_run() {
    let (world, cast) = frozen_world().await;
    let first = open_for_monday(&world, &cast, MIGRATE, "m1").await;
    let second = open_for_monday(&world, &cast, MIGRATE, "m2").await;
    show_at(&world, &cast, first.id, "12T08:00").await;
    let claim = ClaimBody::new(first.payload.digest);
    let claim_id = requests::claim(&world.system, &cast.el, first.id, requests::ClaimCall::new(claim, None), None)
        .await
        .unwrap()
        .claim_id;
    world.clock.set(january("12T08:05"));
    let third = open_in(&world, &cast.el, MIGRATE, "production", artifact("m3")).await.unwrap();
    requests::resume(&world.system, &cast.el, second.id).await.unwrap();
    world.clock.set(january("12T08:10"));
    let result = ResultBody { claim_id, status: Failed, detail: String::new() };
    requests::report(&world.system, &cast.el, first.id, result).await.unwrap();
    world.clock.set(january("12T08:15"));
    assert_eq!(violations(run(&world, &cast.el, &second, Succeeded).await), [("too-early".to_owned(), None)]);
    requests::cancel(&world.system, &cast.el, second.id, "").await.unwrap();
    assert_eq!(violations(run(&world, &cast.el, &third, Succeeded).await), [("too-early".to_owned(), None)]);
    requests::resume(&world.system, &cast.el, third.id).await.unwrap();
    run(&world, &cast.el, &third, Succeeded).await.unwrap();
}

#[tokio::test]
async fn request_that_a_new_policy_blocks_is_not_announced_as_ready() {
    let (world, cast) = frozen_world().await;
    let request = open_for_monday(&world, &cast, "release.deploy", "v1").await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    assert_eq!(show_at(&world, &cast, request.id, "12T08:00").await.blocked_by[0].code, "policy-added");
    let told = notifications::list(&world.system, &cast.el, true, &PageRequest::first()).await.unwrap();
    let told = format!("{:?}", told.items);
    assert!(told.contains("Gate") && !told.contains("can run now"), "{told}");
}

#[tokio::test]
async fn requester_hears_once_that_the_queue_has_stalled() {
    let (world, cast) = frozen_world().await;
    let abandoned = open_for_monday(&world, &cast, MIGRATE, "m1").await;
    let second = open_for_monday(&world, &cast, MIGRATE, "m2").await;
    let notice = format!("#{} has held this target's queue", abandoned.number);
    for (time, expected) in [("12T08:00", 0), ("12T08:50", 0), ("12T09:10", 1), ("12T11:00", 1)] {
        show_at(&world, &cast, second.id, time).await;
        let told = notifications::list(&world.system, &cast.el, true, &PageRequest::first()).await.unwrap();
        assert_eq!(format!("{:?}", told.items).matches(&notice).count(), expected, "{time}");
    }
}

#[tokio::test]
async fn pipelines_that_waited_claim_in_the_order_of_their_opening() {
    let (world, cast) = frozen_world().await;
    let first = open_for_monday(&world, &cast, MIGRATE, "m1").await;
    let second = open_for_monday(&world, &cast, MIGRATE, "m2").await;
    world.clock.set(january("12T08:00"));
    assert_eq!(violations(run(&world, &cast.el, &second, Succeeded).await), [("too-early".to_owned(), None)]);
    assert!(!world.can_run(&cast.el, second.id).await);
    run(&world, &cast.el, &first, Succeeded).await.unwrap();
    run(&world, &cast.el, &second, Succeeded).await.unwrap();
}

#[tokio::test]
async fn request_that_waited_needs_permission_to_run_over_any_kind_of_release() {
    for (waiting, fix) in [
        ("rollback.execute", "release.deploy"),
        ("release.deploy", "rollback.execute"),
        ("release.deploy", "release.deploy"),
    ] {
        let (world, cast) = frozen_world().await;
        world.clock.set(january("09T17:00"));
        let older = open_in(&world, &cast.el, waiting, "production", artifact("v4")).await.unwrap();
        show_at(&world, &cast, older.id, "09T18:00").await;
        run_by_break_glass(&world, &cast, fix).await;
        show_at(&world, &cast, older.id, "12T08:00").await;
        let log = world.audit_lines(&cast.di).await.join("\n");
        assert!(!log.contains("can run now"), "{log}");
        assert_eq!(violations(run(&world, &cast.el, &older, Succeeded).await), [("newer-released".to_owned(), None)]);
        let claim = ClaimBody { allow_older: true, ..ClaimBody::new(older.payload.digest) };
        requests::claim(&world.system, &cast.el, older.id, requests::ClaimCall::new(claim, None), None).await.unwrap();
    }
}

#[tokio::test]
async fn executor_gets_an_allowed_older_release_at_its_turn() {
    for is_retried_first in [false, true] {
        let (world, cast) = frozen_world().await;
        create_executor(&world, &cast).await;
        let older = open_for_monday(&world, &cast, "release.deploy", "v1").await;
        open_for_monday(&world, &cast, "release.deploy", "v2").await;
        world.clock.set(january("12T08:00"));
        requests::upkeep::run(&world.system).await.unwrap();
        let sent = Executions.lease_due(&world.system, &[]).await.unwrap();
        if is_retried_first {
            requests::resume(&world.system, &cast.el, older.id).await.unwrap();
            assert!(execute(&world, Report::Succeeded).await.is_empty(), "a retry doesn't allow it");
        }
        let allowed = requests::allow_older(&world.system, &cast.el, older.id).await.unwrap();
        if allowed.execution.unwrap().can_resume {
            requests::resume(&world.system, &cast.el, older.id).await.unwrap();
        }
        assert!(execute(&world, Report::Succeeded).await.is_empty(), "v2 still runs");
        let data = serde_json::from_str::<Value>(&sent[0].body).unwrap()["data"].take();
        let done = CallbackBody { status: Report::Succeeded, detail: String::new() };
        let secret = link_secret(data["callback"]["url"].as_str().unwrap());
        executors::callback::report(&world.system, secret, &done).await.unwrap();
        assert_eq!(execute(&world, Report::Succeeded).await, ["v1"]);
    }
}

#[tokio::test]
async fn only_the_newest_pipeline_that_waited_runs_even_if_it_fails() {
    let (world, cast) = frozen_world().await;
    let release = open_for_monday(&world, &cast, "release.deploy", "v6").await;
    let rollback = open_for_monday(&world, &cast, "rollback.execute", "v4").await;
    world.clock.set(january("12T08:00"));
    assert_eq!(violations(run(&world, &cast.el, &release, Succeeded).await), [("newer-released".to_owned(), None)]);
    run(&world, &cast.el, &rollback, Failed).await.unwrap();
    assert_eq!(violations(run(&world, &cast.el, &release, Succeeded).await), [("too-early".to_owned(), None)]);
}

#[tokio::test]
async fn newer_release_that_still_waits_holds_no_older_one_back() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({ "waitMinutes": 30 }))], &[]).await;
    let mut all = Vec::new();
    for time in ["07T12:00", "07T12:20"] {
        world.clock.set(january(time));
        all.push(approve(&world, &cast.ana, super::deploy(&world, &cast.el, artifact(time)).await.id).await);
    }
    for (request, time) in all.iter().zip(["07T12:30", "07T12:50"]) {
        world.clock.set(january(time));
        run(&world, &cast.el, request, Succeeded).await.unwrap();
    }
}

#[tokio::test]
async fn requests_that_need_no_approval_and_never_waited_run_in_any_order() {
    let (world, cast) = world_with_cast().await;
    let older = super::deploy(&world, &cast.el, artifact("v1")).await;
    run(&world, &cast.el, &super::deploy(&world, &cast.el, artifact("v2")).await, Succeeded).await.unwrap();
    run(&world, &cast.el, &older, Succeeded).await.unwrap();
}

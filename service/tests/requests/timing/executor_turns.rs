//! An executor gets one request at a time for an environment, also without any other wait.

use super::order::{MIGRATE, execute};
use super::{approve, artifact, create_executor, open_in, policy, protect};
use crate::break_glass::one_hour_session;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::delivery::execution::Report::{Failed, Succeeded};
use governance::wire::requests::RequestView;
use serde_json::json;
use service::outbox::{Executions, Outbox};
use service::requests::gated;
use service::{break_glass, requests};

async fn world_with_executor() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    create_executor(&world, &cast).await;
    (world, cast)
}

async fn open(world: &World, cast: &SampleOrganization, action: &str, name: &str) -> RequestView {
    world.clock.advance(chrono::TimeDelta::seconds(1));
    open_in(world, &cast.el, action, "production", artifact(name)).await.unwrap()
}

#[tokio::test]
async fn lowest_approved_number_goes_first_and_any_result_frees_the_next() {
    let (world, cast) = world_with_executor().await;
    protect(&world, &cast, &[policy("Gate", json!({ "actions": [MIGRATE, "release.deploy"] }))], &[]).await;
    let mut all = Vec::new();
    for (action, name) in
        [(MIGRATE, "unapproved"), (MIGRATE, "m1"), (MIGRATE, "m2"), ("release.deploy", "v1"), (MIGRATE, "m3")]
    {
        all.push(open(&world, &cast, action, name).await);
    }
    for request in all[1..].iter().rev() {
        approve(&world, &cast.ana, request.id).await;
    }
    let last = requests::show_with_context(&world.system, &cast.el, all[4].id).await.unwrap();
    assert!(last.blocked_by[0].message.contains("one request at a time"), "{:?}", last.blocked_by);
    assert_eq!(last.context.unfinished.len(), 4);
    for (name, result) in [("m1", Failed), ("m2", Failed), ("v1", Succeeded), ("m3", Succeeded)] {
        assert_eq!(execute(&world, result).await, [name]);
    }
}

#[tokio::test]
async fn rollback_goes_first_and_no_older_release_undoes_it() {
    let (world, cast) = world_with_executor().await;
    open(&world, &cast, MIGRATE, "m1").await;
    let release = open(&world, &cast, "release.deploy", "v2").await;
    open(&world, &cast, "rollback.execute", "v1").await;
    assert_eq!(execute(&world, Succeeded).await, ["v1"]);
    assert_eq!(execute(&world, Succeeded).await, ["m1"]);
    assert!(execute(&world, Succeeded).await.is_empty());
    let outdated = requests::show(&world.system, &cast.el, release.id).await.unwrap();
    assert!(outdated.blocked_by[0].is_newer_released(), "{:?}", outdated.blocked_by);
}

#[tokio::test]
async fn break_glass_and_a_skipped_turn_do_not_wait_for_a_run() {
    let (world, cast) = world_with_executor().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[]).await;
    open(&world, &cast, MIGRATE, "m1").await;
    assert_eq!(Executions.lease_due(&world.system, &[]).await.unwrap().len(), 1);
    let second = open(&world, &cast, MIGRATE, "m2").await;
    assert!(execute(&world, Succeeded).await.is_empty());
    requests::resume(&world.system, &cast.el, second.id).await.unwrap();
    assert_eq!(execute(&world, Succeeded).await, ["m2"]);
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    open_in(&world, &cast.di, "release.deploy", "production", artifact("fix")).await.unwrap();
    assert_eq!(execute(&world, Succeeded).await, ["fix"]);
}

#[tokio::test]
async fn holder_does_not_wait_where_no_policy_applies() {
    let (world, cast) = world_with_executor().await;
    open(&world, &cast, MIGRATE, "m1").await;
    assert_eq!(Executions.lease_due(&world.system, &[]).await.unwrap().len(), 1);
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    open_in(&world, &cast.di, "release.deploy", "production", artifact("fix")).await.unwrap();
    assert_eq!(execute(&world, Succeeded).await, ["fix"]);
}

#[tokio::test]
async fn failure_holds_those_that_a_freeze_queued_but_no_later_release() {
    let (world, cast) = world_with_executor().await;
    for name in ["m1", "m2", "m3"] {
        open(&world, &cast, MIGRATE, name).await;
    }
    gated::freeze(&world.system, &cast.di, cast.production, "Incident").await.unwrap();
    assert!(execute(&world, Succeeded).await.is_empty());
    gated::unfreeze(&world.system, &cast.di, cast.production, "").await.unwrap();
    assert_eq!(execute(&world, Succeeded).await, ["m1"]);
    assert_eq!(execute(&world, Failed).await, ["m2"]);
    open(&world, &cast, "release.deploy", "v1").await;
    assert_eq!(execute(&world, Succeeded).await, ["v1"]);
    assert!(execute(&world, Succeeded).await.is_empty());
}

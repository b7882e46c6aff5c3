//! Approved requests that wait, and go on by themselves.

use super::{
    approve, create_executor, deploy, january, open_in, policy, protect, run, show_at, violations, weekend_freeze,
};
use crate::break_glass::one_hour_session;
use crate::support::{World, world_with_cast};
use governance::StateName;
use governance::timing::options::OptionsBody;
use governance::wire::requests::ResultStatus::Succeeded;
use governance::wire::requests::TargetBody;
use serde_json::json;
use service::outbox::{Executions, Outbox};
use service::store::Store;
use service::{System, break_glass, requests, schedules};
use std::sync::Arc;

async fn leased_count(world: &World) -> usize {
    Executions.lease_due(&world.system, &[]).await.unwrap().len()
}

fn planned(not_before: &str, not_after: &str) -> OptionsBody {
    OptionsBody { not_before: Some(not_before.into()), not_after: Some(not_after.into()), ..OptionsBody::default() }
}

#[tokio::test]
async fn approval_on_friday_evening_survives_a_restart_and_runs_once_on_monday() {
    let (mut world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    create_executor(&world, &cast).await;
    world.clock.set(january("09T17:30"));
    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    world.clock.set(january("09T19:00"));
    let approved = approve(&world, &cast.ana, id).await;
    let start = approved.start.unwrap();
    assert_eq!((approved.state, start.at), (StateName::Approved, Some(january("12T08:00"))));
    assert!(start.reasons[0].message.starts_with("frozen (Weekend freeze) until "), "{start:?}");
    assert_eq!(leased_count(&world).await, 0);

    let store = Store::connect(&world.database.url).await.unwrap();
    world.system = System::new(store, Arc::new(world.clock.clone()), "https://countersign.example/");
    for time in ["11T12:00", "12T07:59"] {
        assert_eq!(show_at(&world, &cast, id, time).await.state, StateName::Approved, "{time}");
        assert_eq!(leased_count(&world).await, 0, "{time}");
    }
    assert!(show_at(&world, &cast, id, "12T08:00").await.start.is_none());
    assert_eq!((leased_count(&world).await, leased_count(&world).await), (1, 0));
    assert_eq!(show_at(&world, &cast, id, "12T08:00").await.state, StateName::Executing);
}

#[tokio::test]
async fn approval_keeps_the_time_that_it_had_left() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    world.clock.set(january("09T17:00"));
    let request = approve(&world, &cast.ana, deploy(&world, &cast.el, OptionsBody::default()).await.id).await;
    let freeze = january("12T08:00") - january("09T18:00");
    assert_eq!(
        show_at(&world, &cast, request.id, "09T18:00").await.expires_at,
        Some(request.expires_at.unwrap() + freeze)
    );
    let closed = [("window-closed".to_owned(), Some(january("12T08:00")))];
    assert_eq!(violations(run(&world, &cast.el, &request, Succeeded).await), closed);
    assert_eq!(
        violations(open_in(&world, &cast.el, "release.deploy", "production", OptionsBody::default()).await),
        closed
    );
    assert_eq!(
        show_at(&world, &cast, request.id, "12T09:00").await.expires_at,
        Some(request.expires_at.unwrap() + freeze)
    );
    run(&world, &cast.el, &request, Succeeded).await.unwrap();
}

#[tokio::test]
async fn wait_that_ends_in_the_hours_of_another_policy_lasts_until_they_are_over() {
    let (world, cast) = world_with_cast().await;
    let nights = policy("Nights", json!({ "conditions": { "startHour": 18, "endHour": 9, "timezone": "UTC" } }));
    protect(&world, &cast, &[policy("Gate", json!({})), nights], &[weekend_freeze()]).await;
    world.clock.set(january("09T17:00"));
    let id = deploy(&world, &cast.el, OptionsBody::default()).await.id;
    world.clock.set(january("09T19:00"));
    let request = approve(&world, &cast.ana, id).await;
    assert_eq!(request.start.as_ref().unwrap().at, Some(january("12T09:00")));
    show_at(&world, &cast, id, "12T08:30").await;
    let refused = violations(run(&world, &cast.el, &request, Succeeded).await);
    assert_eq!(refused, [("too-early".to_owned(), Some(january("12T09:00")))]);
    show_at(&world, &cast, id, "12T09:00").await;
    run(&world, &cast.el, &request, Succeeded).await.unwrap();
}

#[tokio::test]
async fn break_glass_runs_at_once_and_the_log_says_what_it_skipped() {
    let (world, cast) = world_with_cast().await;
    let gate = policy("Gate", json!({ "waitMinutes": 30, "requireSuccessIn": { "environments": ["staging"] } }));
    protect(&world, &cast, &[gate], &[weekend_freeze()]).await;
    world.clock.set(january("10T12:00"));
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    let target = serde_json::from_value(json!({ "environment": "api/production" })).unwrap();
    let preview =
        requests::preview(&world.system, &cast.di, "release.deploy", &target, "Outage", &OptionsBody::default())
            .await
            .unwrap();
    assert_eq!(preview.freezes, ["the schedule Weekend freeze"]);
    let request = deploy(&world, &cast.di, OptionsBody::default()).await;
    run(&world, &cast.di, &request, Succeeded).await.unwrap();
    let log = world.audit_lines(&cast.di).await;
    let skipped = ["the schedule Weekend freeze", "the earlier success that Gate requires", "the cool-off of Gate"];
    assert!(log.iter().any(|line| skipped.iter().all(|part| line.contains(part))), "{log:#?}");
}

#[tokio::test]
async fn planned_request_is_in_the_calendar_and_runs_only_in_its_period() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    let id = deploy(&world, &cast.el, planned("2026-01-20T22:00Z", "2026-01-20T23:00Z")).await.id;
    let request = approve(&world, &cast.ana, id).await;
    let target = TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None };
    let calendar = schedules::calendar(&world.system, &cast.el, &target, None, 2).await.unwrap();
    assert_eq!((calendar.requests[0].starts_at, calendar.schedules[0].closed.len()), (january("20T22:00"), 2));
    assert_eq!(show_at(&world, &cast, id, "20T21:59").await.state, StateName::Approved);
    let refused = violations(run(&world, &cast.el, &request, Succeeded).await);
    assert_eq!(refused, [("too-early".to_owned(), Some(january("20T22:00")))]);
    assert!(show_at(&world, &cast, id, "20T22:59").await.blocked_by.is_empty());
    assert_eq!(show_at(&world, &cast, id, "20T23:00").await.state, StateName::Expired);
}

#[tokio::test]
async fn newer_run_stops_a_planned_request_even_without_a_policy() {
    let (world, cast) = world_with_cast().await;
    let older = deploy(&world, &cast.el, planned("2026-01-08T22:00Z", "")).await;
    world.clock.set(january("07T13:00"));
    run(&world, &cast.bo, &deploy(&world, &cast.bo, OptionsBody::default()).await, Succeeded).await.unwrap();
    show_at(&world, &cast, older.id, "07T13:01").await;
    let log = world.audit_lines(&cast.di).await;
    assert!(log.last().unwrap().contains("superseded by #2"), "{log:#?}");
    show_at(&world, &cast, older.id, "08T22:00").await;
    assert_eq!(violations(run(&world, &cast.el, &older, Succeeded).await), [("newer-released".to_owned(), None)]);
}

#[tokio::test]
async fn approvers_can_cancel_during_and_after_the_cool_off() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({ "waitMinutes": 30 }))], &[]).await;
    let first = approve(&world, &cast.ana, deploy(&world, &cast.el, OptionsBody::default()).await.id).await;
    let second = approve(&world, &cast.ana, deploy(&world, &cast.el, OptionsBody::default()).await.id).await;
    requests::cancel(&world.system, &cast.cy, first.id, "Wrong image").await.unwrap();
    show_at(&world, &cast, second.id, "07T12:30").await;
    requests::cancel(&world.system, &cast.cy, second.id, "").await.unwrap();
    assert!(run(&world, &cast.el, &second, Succeeded).await.is_err());
}

#[tokio::test]
async fn approval_outlasts_a_freeze_during_which_no_server_ran() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    world.clock.set(january("09T17:00"));
    let request = approve(&world, &cast.ana, deploy(&world, &cast.el, OptionsBody::default()).await.id).await;
    let paused = request.expires_at.unwrap() + (january("12T08:00") - january("09T18:00"));
    assert_eq!(show_at(&world, &cast, request.id, "12T09:00").await.expires_at, Some(paused));
    run(&world, &cast.el, &request, Succeeded).await.unwrap();
}

#[tokio::test]
async fn executor_gets_only_the_newest_of_the_releases_that_waited() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Gate", json!({}))], &[weekend_freeze()]).await;
    create_executor(&world, &cast).await;
    for (artifact, time) in [("api:1", "09T19:00"), ("api:2", "09T19:10")] {
        world.clock.set(january(time));
        let options = OptionsBody { artifact: Some(artifact.into()), ..planned("next-window", "") };
        approve(&world, &cast.ana, deploy(&world, &cast.el, options).await.id).await;
        assert_eq!(leased_count(&world).await, 0);
    }
    world.clock.set(january("12T08:00"));
    requests::upkeep::run(&world.system).await.unwrap();
    let sent = Executions.lease_due(&world.system, &[]).await.unwrap();
    assert!(sent.len() == 1 && sent[0].body.contains(r#""artifact":"api:2""#), "{sent:?}");
}

//! The periods in which a gate or a schedule was weaker.

use super::body;
use crate::cluster_gates::open_gate;
use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::samples::noon;
use serde_json::{Value, json};
use service::{audit, schedules};

/// Returns the minutes after noon at which each period began and ended.
async fn periods(world: &World, cast: &SampleOrganization) -> Vec<(i64, Option<i64>)> {
    let report = audit::report(&world.system, &cast.di, Default::default()).await.unwrap().report;
    let minutes = |at: governance::Timestamp| (at - noon()).num_minutes();
    report.weaker_periods().iter().map(|period| (minutes(period.from), period.until.map(minutes))).collect()
}

/// Changes an enforcing gate once a minute, from minute 1.
async fn gate_periods(changes: &[Value]) -> Vec<(i64, Option<i64>)> {
    let gate = open_gate().await;
    for change in changes {
        gate.world.clock.advance(TimeDelta::minutes(1));
        gate.change(change.clone()).await.unwrap();
    }
    periods(&gate.world, &gate.cast).await
}

#[tokio::test]
async fn exception_of_a_gate_lasts_until_it_is_removed() {
    let trust = |users: &[&str]| json!({ "trustedUsers": users });
    let (observe, enforce) = (json!({ "mode": "observe" }), json!({ "mode": "enforce" }));
    let changes = [trust(&["bob"]), trust(&["eve"]), observe, enforce, trust(&[]), trust(&["eve"])];
    assert_eq!(gate_periods(&changes).await, [(1, Some(2)), (2, Some(5)), (3, Some(4)), (6, None)]);
}

#[tokio::test]
async fn lowered_gate_is_restored_by_a_mode_as_strict_without_new_exceptions() {
    let changes = [
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "enforce", "trustedGroups": ["ops"] }),
        json!({ "trustedGroups": [] }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe" }),
        json!({ "mode": "enforce" }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, Some(4)), (2, Some(4)), (5, Some(7))]);
}

#[tokio::test]
async fn gate_that_observes_again_is_restored_only_if_it_observed_before() {
    let changes = [
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe", "trustedUsers": ["eve"] }),
        json!({ "mode": "enforce" }),
        json!({ "trustedUsers": [] }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, Some(7)), (2, Some(3)), (4, Some(7))]);
}

#[tokio::test]
async fn mapped_user_lasts_through_other_changes() {
    let changes = [
        json!({ "users": { "bob": "ana@example.com" } }),
        json!({ "trustedUsers": ["eve"] }),
        json!({ "trustedUsers": [] }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, None), (2, Some(3))]);
}

/// Saves one version of a schedule a minute, from minute 0, and then archives it. Each has a name, its binding's mode,
/// and the days of February that it freezes.
async fn schedule_periods(versions: &[(&str, &str, &[u32])]) -> Vec<(i64, Option<i64>)> {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let window =
        |day| json!({ "kind": "deny", "start": format!("2026-02-{day}T08:00"), "end": format!("2026-02-{day}T18:00") });
    let mut versions = versions.iter().map(|(name, mode, days)| {
        let schedule = json!({ "name": name, "timezone": "UTC", "windows": Vec::from_iter(days.iter().map(window)) });
        body(json!({ "schedule": schedule, "bindings": [{ "environment": "api/production", "mode": mode }] }))
    });
    schedules::create(system, di, &versions.next().unwrap()).await.unwrap();
    let id = schedules::list(system, di).await.unwrap()[0].id;
    for version in versions {
        world.clock.advance(TimeDelta::minutes(1));
        schedules::save(system, di, id, &version).await.unwrap();
    }
    schedules::archive(system, di, id, "").await.unwrap();
    let report = audit::report(system, di, Default::default()).await.unwrap().report;
    assert_eq!(report.rows().next().unwrap().changes, ["schedule Freeze: created the schedule"]);
    periods(&world, &cast).await
}

#[tokio::test]
async fn removed_window_lasts_until_it_is_back_although_another_is_added() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[10, 11]),
        ("Freeze", "enforce", &[10]),
        ("Launch", "enforce", &[10, 12]),
        ("Launch", "enforce", &[10, 11, 12]),
    ]);
    assert_eq!(found.await, [(1, Some(3)), (3, None)]);
}

#[tokio::test]
async fn window_that_is_removed_in_test_mode_must_come_back_too() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[10, 11]),
        ("Freeze", "observe", &[10, 11]),
        ("Freeze", "observe", &[10, 12]),
        ("Freeze", "enforce", &[10, 12]),
        ("Freeze", "enforce", &[10, 11, 12]),
    ]);
    assert_eq!(found.await, [(1, Some(4)), (4, None)]);
}

#[tokio::test]
async fn moved_window_is_restored_by_moving_it_back() {
    let found =
        schedule_periods(&[("Freeze", "enforce", &[10]), ("Freeze", "enforce", &[11]), ("Freeze", "enforce", &[10])]);
    // Moving it back opens the 11th, and archiving opens the 10th.
    assert_eq!(found.await, [(1, Some(2)), (2, None), (2, None)]);
}

#[tokio::test]
async fn window_that_is_only_tried_in_test_mode_is_no_loss() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[11]),
        ("Freeze", "observe", &[11]),
        ("Freeze", "observe", &[12]),
        ("Freeze", "enforce", &[11]),
    ]);
    assert_eq!(found.await, [(1, Some(3)), (3, None)]);
}

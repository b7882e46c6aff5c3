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
async fn removed_window_lasts_until_it_is_back_although_another_is_added() {
    let (world, cast) = world_with_cast().await;
    let schedule = |name: &str, days: &[u32]| {
        let window = |day| json!({ "kind": "deny", "start": format!("2026-02-{day}T08:00"), "end": format!("2026-02-{day}T18:00") });
        let schedule = json!({ "name": name, "timezone": "UTC", "windows": Vec::from_iter(days.iter().map(window)) });
        body(json!({ "schedule": schedule, "bindings": [{ "environment": "api/production" }] }))
    };
    schedules::create(&world.system, &cast.di, &schedule("Freeze", &[10, 11])).await.unwrap();
    let id = schedules::list(&world.system, &cast.di).await.unwrap()[0].id;
    for (name, days) in [("Freeze", &[10][..]), ("Launch", &[10, 12]), ("Launch", &[10, 11, 12])] {
        world.clock.advance(TimeDelta::minutes(1));
        schedules::save(&world.system, &cast.di, id, &schedule(name, days)).await.unwrap();
    }
    schedules::archive(&world.system, &cast.di, id, "").await.unwrap();
    assert_eq!(periods(&world, &cast).await, [(1, Some(3)), (3, None)]);
}

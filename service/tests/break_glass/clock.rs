//! Clock jumps must never revive or extend a break-glass session.

use crate::break_glass::break_glass_fixture;
use chrono::TimeDelta;
use governance::Gate;
use governance::wire::break_glass::{Debt, SessionState};
use service::break_glass;
use service::page::PageRequest;

#[tokio::test]
async fn backward_jump_does_not_revive_a_session_recorded_as_ended() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.advance_minutes(60);
    scene.upkeep().await;
    for back in [session.started_at, session.ends_at - TimeDelta::seconds(1), session.started_at - TimeDelta::days(9)] {
        scene.world.clock.set(back);
        assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending, "{back}");
        let shown = scene.show(session.id).await;
        assert_eq!((shown.state, shown.debt), (SessionState::Ended, Debt::Owed), "{back}");
    }
}

#[tokio::test]
async fn backward_jump_does_not_revive_a_session_after_any_later_event() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await.id;
    scene.advance_minutes(60);
    // Record an unrelated event. No worker has recorded the session's end.
    scene.world.create_team(&scene.cast.di, "payments", &[]).await;
    scene.world.clock.set(session.started_at + TimeDelta::minutes(10));
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
    assert_eq!(crate::break_glass::violations(scene.claim(&scene.cast.ana, request).await), ["break-glass-over"]);
    assert_eq!(scene.show(session.id).await.state, SessionState::Ended);
    assert_eq!(break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine, None);
    assert!(crate::support::error_text(scene.revoke(&scene.cast.ana, session.id).await).contains("already ended"));
    let owing = break_glass::list(
        &scene.world.system,
        &scene.cast.di,
        &break_glass::BreakGlassFilter { sessions: break_glass::SessionFilter::Owing, ..Default::default() },
        &PageRequest::first(),
    )
    .await
    .unwrap();
    assert_eq!(owing.items.len(), 1);
}

#[tokio::test]
async fn session_started_after_a_backward_jump_keeps_its_requested_duration() {
    let scene = break_glass_fixture().await;
    let noon = scene.world.system.now();
    scene.advance_minutes(120);
    scene.world.create_team(&scene.cast.di, "payments", &[]).await;
    scene.world.clock.set(noon);
    let session = scene.start(&scene.cast.ana).await;
    assert_eq!((session.started_at, session.ends_at), (noon, noon + TimeDelta::minutes(60)));
    scene.world.clock.set(session.ends_at - TimeDelta::seconds(1));
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Bypassed);
    scene.world.clock.set(session.ends_at);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
    scene.world.clock.set(noon);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending, "and it does not come back");
}

#[tokio::test]
async fn start_after_a_backward_jump_does_not_revive_another_session() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await.id;
    scene.advance_minutes(90);
    scene.world.create_team(&scene.cast.di, "payments", &[]).await;
    scene.world.clock.set(session.started_at + TimeDelta::minutes(10));
    scene.start(&scene.cast.bo).await;
    assert_eq!(scene.deploy(&scene.cast.bo).await.gate, Gate::Bypassed);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
    assert_eq!(crate::break_glass::violations(scene.claim(&scene.cast.ana, request).await), ["break-glass-over"]);
    assert_eq!(scene.show(session.id).await.ended_at, Some(session.ends_at));
}

#[tokio::test]
async fn start_after_a_backward_jump_does_not_extend_an_active_session() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.advance_minutes(50);
    scene.world.create_team(&scene.cast.di, "payments", &[]).await;
    scene.world.clock.set(session.started_at);
    let of_bo = scene.start(&scene.cast.bo).await;
    scene.world.clock.set(of_bo.ends_at);
    assert_eq!(scene.deploy(&scene.cast.bo).await.gate, Gate::Pending, "by the clock its hour is over");
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
}

#[tokio::test]
async fn forward_jump_ends_a_session_permanently_once_an_event_is_recorded() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.world.clock.set(session.ends_at + TimeDelta::days(300));
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
    scene.world.clock.set(session.started_at + TimeDelta::minutes(1));
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
}

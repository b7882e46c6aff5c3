//! An organization's break-glass limits: duration, pause, monthly count and review deadline.

use crate::break_glass::{BreakGlassFixture, break_glass_fixture, expect_active, expect_pending, one_hour_session};
use crate::support::{error_text, field_error};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::wire::break_glass::{LimitsBody, ReviewBody, SessionView, StartBody};
use governance::{Permission, Refusal};
use service::{Caller, Error, break_glass};

async fn update_limits(scene: &BreakGlassFixture, change: impl FnOnce(&mut LimitsBody)) {
    let mut body = break_glass::limits(&scene.world.system, &scene.cast.di).await.unwrap();
    change(&mut body);
    let kept = break_glass::set_limits(&scene.world.system, &scene.cast.di, &body).await.unwrap();
    assert_eq!(break_glass::limits(&scene.world.system, &scene.cast.el).await.unwrap(), kept);
}

async fn try_to_start(scene: &BreakGlassFixture, holder: &Caller) -> Result<SessionView, Error> {
    break_glass::start(&scene.world.system, holder, &one_hour_session(), None).await.map(expect_active)
}

#[tokio::test]
async fn each_member_can_have_one_active_session() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.advance_minutes(20);
    let second = try_to_start(&scene, &scene.cast.ana).await;
    assert_eq!(error_text(second), "you already have an active break-glass session. It ends in 40 minutes");
    scene.start(&scene.cast.bo).await;
    scene.world.clock.set(session.ends_at);
    let next = try_to_start(&scene, &scene.cast.ana).await.unwrap();
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [EventKind::BreakGlassStarted, EventKind::BreakGlassExpired],
        "the end of the first was written down with the start of the next"
    );
    assert_ne!(next.id, session.id);
}

#[tokio::test]
async fn pause_between_sessions_is_enforced_to_the_second() {
    let scene = break_glass_fixture().await;
    update_limits(&scene, |limits| limits.pause_minutes = 30).await;
    let ended = scene.start_and_end(&scene.cast.ana).await.ended_at.unwrap();
    let refused = try_to_start(&scene, &scene.cast.ana).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::SessionPause(_)))), "{refused:?}");
    scene.start(&scene.cast.bo).await;
    scene.world.clock.set(ended + TimeDelta::minutes(30) - TimeDelta::seconds(1));
    assert_eq!(
        error_text(try_to_start(&scene, &scene.cast.ana).await),
        "your last break-glass session ended recently. You can start another one in 1 minute"
    );
    scene.world.clock.set(ended + TimeDelta::minutes(30));
    let session = try_to_start(&scene, &scene.cast.ana).await.unwrap();
    scene.world.clock.set(session.ends_at + TimeDelta::minutes(29));
    assert!(try_to_start(&scene, &scene.cast.ana).await.is_err(), "from its end, though nobody wrote that down");
}

#[tokio::test]
async fn owners_are_warned_when_the_monthly_session_count_is_exceeded() {
    let scene = break_glass_fixture().await;
    update_limits(&scene, |limits| limits.sessions_a_month = 2).await;
    scene.start_and_end(&scene.cast.ana).await;
    let second = scene.start_and_end(&scene.cast.ana).await;
    assert!(!scene.session_event_kinds(second.id).await.contains(&EventKind::BreakGlassFrequent));
    let third = scene.start_and_end(&scene.cast.ana).await;
    assert_eq!(
        scene.session_event_kinds(third.id).await[..2],
        [EventKind::BreakGlassStarted, EventKind::BreakGlassFrequent],
        "it starts all the same"
    );
    let told = scene.world.audit_lines(&scene.cast.di).await;
    let says = "Countersign warned the owners: session 3 of the same person this month, more than the usual 2 \
                [break-glass session of Ana]";
    assert!(told.iter().any(|told| told == says), "{told:?}");
    let of_bo = scene.start_and_end(&scene.cast.bo).await;
    assert!(!scene.session_event_kinds(of_bo.id).await.contains(&EventKind::BreakGlassFrequent), "another's count");
    scene.world.clock.set("2026-02-01T00:00:00Z".parse().unwrap());
    let next_month = scene.start_and_end(&scene.cast.ana).await;
    assert!(!scene.session_event_kinds(next_month.id).await.contains(&EventKind::BreakGlassFrequent));
}

#[tokio::test]
async fn overdue_review_blocks_a_start_if_configured_and_is_named_in_the_error() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await;
    scene.world.clock.set(session.ended_at.unwrap() + TimeDelta::days(7));
    let second = scene.start_and_end(&scene.cast.ana).await;
    update_limits(&scene, |limits| limits.review_blocks = true).await;
    assert_eq!(
        error_text(try_to_start(&scene, &scene.cast.ana).await),
        "your break-glass session that ended on 7 January 2026 at 12:00 UTC needs review. Someone else must review it \
         first"
    );
    scene.start_and_end(&scene.cast.bo).await;
    let body = ReviewBody { account: "The database was full".into(), justified: true, follow_ups: Vec::new() };
    break_glass::review(&scene.world.system, &scene.cast.cy, session.id, &body).await.unwrap();
    scene.start(&scene.cast.ana).await;
    scene.world.clock.set(second.ended_at.unwrap() + TimeDelta::days(7) - TimeDelta::seconds(1));
    scene.start_and_end(&scene.cast.ana).await;
    scene.world.clock.advance(TimeDelta::seconds(1));
    let blocked = try_to_start(&scene, &scene.cast.ana).await;
    assert!(matches!(blocked, Err(Error::Refused(Refusal::ReviewsOwed(_)))), "to the second: {blocked:?}");
}

#[tokio::test]
async fn overdue_review_also_blocks_a_start_that_waited_for_approval() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await;
    update_limits(&scene, |limits| limits.review_blocks = true).await;
    scene.require_approval_to_start().await;
    scene.world.clock.set(session.ended_at.unwrap() + TimeDelta::days(6));
    let request = expect_pending(
        break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await.unwrap(),
    );
    scene.advance_minutes(24 * 60);
    let approved = scene.approve(&scene.cast.cy, request).await;
    assert_eq!(approved.state, governance::StateName::Failed);
}

#[tokio::test]
async fn duration_limits_apply_to_new_sessions_only() {
    let scene = break_glass_fixture().await;
    update_limits(&scene, |limits| {
        limits.shortest_minutes = 5;
        limits.longest_minutes = 10;
    })
    .await;
    let refused = break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await;
    assert_eq!(field_error(refused, "minutes"), "must be from 5 to 10 minutes");
    let body = StartBody { minutes: 5, ..one_hour_session() };
    let session = expect_active(break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await.unwrap());
    update_limits(&scene, |limits| limits.shortest_minutes = 10).await;
    assert_eq!(scene.show(session.id).await.ends_at, session.ends_at, "what is active keeps its end");
}

#[tokio::test]
async fn changing_limits_needs_permission_and_is_audited() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    let before = break_glass::limits(system, &scene.cast.di).await.unwrap();
    let refused = break_glass::set_limits(system, &scene.cast.ana, &before).await;
    assert!(matches!(refused, Err(Error::Forbidden(Permission::OrganizationManage))), "{refused:?}");
    update_limits(&scene, |limits| {
        limits.pause_minutes = 15;
        limits.review_blocks = true;
    })
    .await;
    let told = scene.world.audit_lines(&scene.cast.di).await;
    assert_eq!(
        told.last().unwrap(),
        "Di changed the pause between break-glass sessions from 0 to 15 minutes; let overdue reviews block the next \
         break-glass session [organization Acme]"
    );
    update_limits(&scene, |_| {}).await;
    assert_eq!(scene.world.audit_lines(&scene.cast.di).await.len(), told.len(), "no change, no event");
}

#[tokio::test]
async fn all_invalid_limits_are_reported_together() {
    let scene = break_glass_fixture().await;
    let body = LimitsBody {
        shortest_minutes: 0,
        longest_minutes: 1441,
        pause_minutes: -1,
        sessions_a_month: 0,
        review_days: 91,
        review_blocks: false,
        require_step_up: None,
    };
    let refused = break_glass::set_limits(&scene.world.system, &scene.cast.di, &body).await;
    let Err(Error::Invalid(errors)) = refused else { panic!("{refused:?}") };
    let fields: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["shortestMinutes", "longestMinutes", "pauseMinutes", "sessionsAMonth", "reviewDays"]);
    let crossed = LimitsBody {
        shortest_minutes: 60,
        longest_minutes: 30,
        ..break_glass::limits(&scene.world.system, &scene.cast.di).await.unwrap()
    };
    let refused = break_glass::set_limits(&scene.world.system, &scene.cast.di, &crossed).await;
    assert_eq!(field_error(refused, "longestMinutes"), "must be at least the shortest length");
}

#[tokio::test]
async fn changing_review_days_keeps_the_due_dates_of_ended_sessions() {
    let scene = break_glass_fixture().await;
    let ended = scene.start_and_end(&scene.cast.ana).await;
    let unwritten = scene.start(&scene.cast.bo).await;
    scene.world.clock.set(unwritten.ends_at);
    update_limits(&scene, |limits| limits.review_days = 1).await;
    let due = async |id| scene.show(id).await.review_due.unwrap();
    let week = TimeDelta::days(7);
    assert_eq!(due(ended.id).await, ended.ended_at.unwrap() + week);
    assert_eq!(due(unwritten.id).await, unwritten.ends_at + week, "it was over, though nobody had written that down");
    let next = scene.start_and_end(&scene.cast.ana).await;
    assert_eq!(due(next.id).await, next.ended_at.unwrap() + TimeDelta::days(1));
    update_limits(&scene, |limits| limits.review_blocks = true).await;
    scene.world.clock.advance(TimeDelta::days(1));
    assert!(try_to_start(&scene, &scene.cast.bo).await.is_ok(), "six days are left");
    assert!(
        matches!(try_to_start(&scene, &scene.cast.ana).await, Err(Error::Refused(Refusal::ReviewsOwed(owed))) if owed.len() == 1)
    );
}

#[tokio::test]
async fn migration_backfills_review_due_dates_of_ended_sessions() {
    let scene = break_glass_fixture().await;
    let ended = scene.start_and_end(&scene.cast.ana).await;
    let active = scene.start(&scene.cast.bo).await;
    scene.world.migrate_again_since("m0016_review_due").await;
    assert_eq!(scene.show(ended.id).await.review_due, Some(ended.ended_at.unwrap() + TimeDelta::days(7)));
    assert_eq!(scene.show(active.id).await.review_due, None);
}

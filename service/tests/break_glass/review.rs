//! The review that each ended session needs, its follow-ups, and their deadlines.

use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::{error_text, field_error};
use chrono::TimeDelta;
use governance::Refusal;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, FollowUpId};
use governance::support::names::sort_key;
use governance::wire::break_glass::{Debt, FollowUpBody, ReviewBody, SessionView};
use governance::wire::directory::{MemberBody, OrganizationBody};
use service::directory::{members, organization};
use service::page::PageRequest;
use service::{Caller, Error, break_glass, home};

pub fn sample_review() -> ReviewBody {
    ReviewBody {
        account: "The database was full".into(),
        justified: true,
        follow_ups: vec![
            FollowUpBody { what: "Write a runbook".into(), owner: "Ana".into(), due: "2026-01-14".parse().unwrap() },
            FollowUpBody {
                what: "Watch the disks".into(),
                owner: "bo@example.com".into(),
                due: "2026-01-21".parse().unwrap(),
            },
        ],
    }
}

async fn review(scene: &BreakGlassFixture, by: &Caller, id: BreakGlassSessionId) -> Result<SessionView, Error> {
    break_glass::review(&scene.world.system, by, id, &sample_review()).await
}

async fn finish_follow_up(scene: &BreakGlassFixture, by: &Caller, follow_up: FollowUpId) -> Result<SessionView, Error> {
    break_glass::finish_follow_up(&scene.world.system, by, follow_up).await
}

async fn sessions_awaiting_review(scene: &BreakGlassFixture) -> Vec<BreakGlassSessionId> {
    scene.list(break_glass::SessionFilter::Owing).await
}

#[tokio::test]
async fn another_member_reviews_a_session_after_it_ends() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    assert!(matches!(review(&scene, &scene.cast.cy, session.id).await, Err(Error::Refused(Refusal::SessionRuns))));
    scene.world.clock.set(session.ends_at);
    assert!(matches!(review(&scene, &scene.cast.ana, session.id).await, Err(Error::Refused(Refusal::OwnSession))));
    assert_eq!(
        error_text(review(&scene, &scene.cast.bo, session.id).await),
        "you need the permission break_glass.review for that"
    );
    assert_eq!(sessions_awaiting_review(&scene).await, [session.id]);
    let seen = review(&scene, &scene.cast.cy, session.id).await.unwrap();
    assert_eq!(seen.debt, Debt::Reviewed);
    let found = seen.review.unwrap();
    assert_eq!(
        (found.by.name.as_str(), found.account.as_str(), found.justified),
        ("Cy", "The database was full", true)
    );
    let asked: Vec<_> = found.follow_ups.iter().map(|asked| (asked.what.as_str(), asked.owner.name.as_str())).collect();
    assert_eq!(asked, [("Write a runbook", "Ana"), ("Watch the disks", "Bo")]);
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [
            EventKind::BreakGlassStarted,
            EventKind::BreakGlassExpired,
            EventKind::BreakGlassReviewed,
            EventKind::FollowUpAsked,
            EventKind::FollowUpAsked,
        ],
        "its end is written down before"
    );
    assert_eq!(sessions_awaiting_review(&scene).await, []);
    assert!(matches!(review(&scene, &scene.cast.di, session.id).await, Err(Error::Refused(Refusal::AlreadyReviewed))));
}

#[tokio::test]
async fn holder_cannot_review_their_own_session_even_with_every_permission() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.di).await;
    assert!(!session.can_review);
    assert!(matches!(review(&scene, &scene.cast.di, session.id).await, Err(Error::Refused(Refusal::OwnSession))));
}

#[tokio::test]
async fn all_errors_in_a_review_are_reported_together() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await;
    let follow_up = |what: &str, owner: &str| FollowUpBody {
        what: what.into(),
        owner: owner.into(),
        due: "2026-01-14".parse().unwrap(),
    };
    let body = ReviewBody { account: " ".into(), justified: true, follow_ups: vec![follow_up("", "Zoe")] };
    let result = break_glass::review(&scene.world.system, &scene.cast.cy, session.id, &body).await;
    let Err(Error::Invalid(errors)) = result else { panic!("{result:?}") };
    assert_eq!(errors.0.len(), 3, "{errors:?}");
    assert_eq!(errors.message_for("account"), Some("say what happened"));
    let yesterday = FollowUpBody { due: "2026-01-06".parse().unwrap(), ..follow_up("Look", "Ana") };
    let body = ReviewBody { account: " ".into(), justified: true, follow_ups: vec![yesterday] };
    let check = break_glass::check_review(&scene.world.system, &scene.cast.cy, session.id, &body).await;
    let Err(Error::Invalid(errors)) = check else { panic!("{check:?}") };
    assert_eq!(errors.message_for("followUps[0].due"), Some("must be today, 2026-01-07, or later"));
    assert_eq!(errors.message_for("account"), Some("say what happened"), "with all else that is wrong");
    let many = (0..21).map(|_| follow_up("Look", "Ana")).collect();
    let body = ReviewBody { follow_ups: many, ..sample_review() };
    let result = break_glass::review(&scene.world.system, &scene.cast.cy, session.id, &body).await;
    assert_eq!(field_error(result, "followUps"), "must be at most 20");
    assert_eq!(sessions_awaiting_review(&scene).await, [session.id], "nothing was written down");
}

#[tokio::test]
async fn error_for_an_ambiguous_follow_up_owner_lists_the_email_addresses() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let session = scene.start_and_end(&cast.ana).await;
    let namesake = MemberBody { name: Some("Ana".into()), ..MemberBody::default() };
    members::update(system, &cast.di, cast.bo.member, namesake, None).await.unwrap();
    let says =
        field_error(break_glass::review(system, &cast.cy, session.id, &sample_review()).await, "followUps[0].owner");
    assert!(says.contains("ana@example.com") && says.contains("bo@example.com"), "{says}");
}

#[tokio::test]
async fn follow_up_can_be_finished_once_by_its_owner_or_a_reviewer() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await.id;
    let seen = review(&scene, &scene.cast.cy, session).await.unwrap();
    let [runbook, disks] = &seen.review.as_ref().unwrap().follow_ups[..] else { panic!() };
    assert!(runbook.can_finish && disks.can_finish, "a reviewer may report both");
    let own = async |member: &Caller| {
        let found = home::follow_ups(&scene.world.system, member).await.unwrap();
        found.into_iter().map(|follow_up| (follow_up.session, follow_up.what)).collect::<Vec<_>>()
    };
    assert_eq!(own(&scene.cast.ana).await, [(session, "Write a runbook".to_owned())]);
    assert_eq!(
        error_text(finish_follow_up(&scene, &scene.cast.el, runbook.id).await),
        "you need the permission break_glass.review for that"
    );
    assert!(finish_follow_up(&scene, &scene.cast.bo, runbook.id).await.is_err(), "the owner of the other");
    let done = finish_follow_up(&scene, &scene.cast.ana, runbook.id).await.unwrap().review.unwrap();
    assert_eq!(done.follow_ups[0].done_by.as_ref().unwrap().name, "Ana");
    assert_eq!(done.follow_ups[1].done_at, None);
    assert!(own(&scene.cast.ana).await.is_empty());
    let again = finish_follow_up(&scene, &scene.cast.cy, runbook.id).await;
    assert!(matches!(again, Err(Error::Refused(Refusal::FollowUpDone))), "{again:?}");
    finish_follow_up(&scene, &scene.cast.cy, disks.id).await.unwrap();
    let kinds = scene.session_event_kinds(session).await;
    assert_eq!(kinds[5..], [EventKind::FollowUpDone, EventKind::FollowUpDone]);
    let nowhere = finish_follow_up(&scene, &scene.cast.cy, FollowUpId(uuid::Uuid::nil())).await;
    assert!(matches!(nowhere, Err(Error::NotFound(_))), "{nowhere:?}");
}

#[tokio::test]
async fn follow_up_becomes_overdue_at_midnight_in_the_organizations_time_zone() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await.id;
    review(&scene, &scene.cast.cy, session).await.unwrap();
    let told = async || {
        scene.upkeep().await;
        scene.upkeep().await;
        scene.session_event_kinds(session).await[5..].to_vec()
    };
    // Berlin is one hour ahead of UTC in winter.
    let berlin = OrganizationBody {
        name: "Acme".into(),
        timezone: "Europe/Berlin".into(),
        request_ttl_hours: 24,
        approval_ttl_hours: 24,
        ..OrganizationBody::default()
    };
    organization::update(&scene.world.system, &scene.cast.di, berlin, "").await.unwrap();
    for (instant, overdue) in [
        ("2026-01-14T22:59:59Z", 0),
        ("2026-01-14T23:00:00Z", 1),
        ("2026-01-21T22:59:59Z", 1),
        ("2026-01-21T23:00:00Z", 2),
        ("2026-03-01T00:00:00Z", 2),
    ] {
        scene.world.clock.set(instant.parse().unwrap());
        assert_eq!(told().await, vec![EventKind::FollowUpOverdue; overdue], "{instant}");
    }
}

#[tokio::test]
async fn finished_follow_up_never_becomes_overdue() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await.id;
    let seen = review(&scene, &scene.cast.cy, session).await.unwrap();
    for asked in seen.review.unwrap().follow_ups {
        finish_follow_up(&scene, &scene.cast.cy, asked.id).await.unwrap();
    }
    scene.world.clock.advance(TimeDelta::days(90));
    scene.upkeep().await;
    assert!(!scene.session_event_kinds(session).await.contains(&EventKind::FollowUpOverdue));
}

#[tokio::test]
async fn review_due_and_overdue_events_are_each_recorded_once() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await;
    let ended = session.ended_at.unwrap();
    let second = TimeDelta::seconds(1);
    for (after, debt, told) in [
        (TimeDelta::days(6) - second, Debt::Owed, &[][..]),
        (TimeDelta::days(6), Debt::DueSoon, &[EventKind::BreakGlassReviewDue]),
        (TimeDelta::days(7) - second, Debt::DueSoon, &[EventKind::BreakGlassReviewDue]),
        (TimeDelta::days(7), Debt::Overdue, &[EventKind::BreakGlassReviewDue, EventKind::BreakGlassReviewOverdue]),
        (TimeDelta::days(70), Debt::Overdue, &[EventKind::BreakGlassReviewDue, EventKind::BreakGlassReviewOverdue]),
    ] {
        scene.world.clock.set(ended + after);
        scene.upkeep().await;
        scene.upkeep().await;
        assert_eq!(scene.session_event_kinds(session.id).await[2..], *told, "{after}");
        assert_eq!(scene.show(session.id).await.debt, debt, "{after}");
    }
}

#[tokio::test]
async fn review_that_is_already_overdue_skips_the_reminder() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.world.clock.set(session.ends_at + TimeDelta::days(7));
    scene.upkeep().await;
    scene.upkeep().await;
    assert_eq!(
        scene.session_event_kinds(session.id).await[1..],
        [EventKind::BreakGlassExpired, EventKind::BreakGlassReviewOverdue]
    );
}

#[tokio::test]
async fn reviewed_session_gets_no_reminder_or_overdue_event() {
    let scene = break_glass_fixture().await;
    let session = scene.start_and_end(&scene.cast.ana).await;
    review(&scene, &scene.cast.cy, session.id).await.unwrap();
    scene.world.clock.advance(TimeDelta::days(70));
    scene.upkeep().await;
    let told = [EventKind::BreakGlassReviewDue, EventKind::BreakGlassReviewOverdue];
    assert!(!scene.session_event_kinds(session.id).await.iter().any(|kind| told.contains(kind)));
    assert_eq!(scene.show(session.id).await.debt, Debt::Reviewed);
}

#[tokio::test]
async fn follow_up_owner_choices_include_every_active_member() {
    let scene = break_glass_fixture().await;
    let (system, di) = (&scene.world.system, &scene.cast.di);
    let session = scene.start_and_end(&scene.cast.ana).await;
    for number in 0..200 {
        scene.world.join(di, &format!("member-{number}@example.com"), &["member"]).await;
    }
    scene.world.deactivate(di, scene.cast.el.member).await;
    let owners = async |by| break_glass::details(system, by, session.id).await.unwrap().owners;
    let names: Vec<String> = owners(di).await.into_iter().map(|owner| owner.name).collect();
    assert_eq!(names.len(), 204, "Ana, Bo, Cy, Di and 200 more");
    assert!(names.is_sorted_by_key(|name| sort_key(name)) && !names.contains(&"El".to_owned()), "{names:?}");
    assert!(owners(&scene.cast.bo).await.is_empty(), "who cannot review needs none");
}

#[tokio::test]
async fn review_backlog_of_one_organization_does_not_starve_others() {
    let scene = break_glass_fixture().await;
    let zoe = scene.world.other_owner().await;
    let mut limits = break_glass::limits(&scene.world.system, &zoe).await.unwrap();
    limits.review_days = 1;
    break_glass::set_limits(&scene.world.system, &zoe, &limits).await.unwrap();
    for _ in 0..101 {
        scene.start_and_end(&scene.cast.ana).await;
    }
    scene.advance_minutes(1);
    let theirs = scene.start(&zoe).await.id;
    scene.revoke(&zoe, theirs).await.unwrap();
    scene.world.clock.advance(TimeDelta::days(2));
    scene.upkeep().await;
    let story = break_glass::details(&scene.world.system, &zoe, theirs).await.unwrap();
    let last = story.timeline.last().unwrap().kind;
    assert_eq!(last, Some(EventKind::BreakGlassReviewOverdue));
}

#[tokio::test]
async fn sessions_awaiting_review_are_paginated_oldest_first() {
    let scene = break_glass_fixture().await;
    let mut ids = Vec::new();
    for holder in [&scene.cast.ana, &scene.cast.bo, &scene.cast.ana, &scene.cast.bo, &scene.cast.ana] {
        ids.push(scene.start_and_end(holder).await.id);
        scene.advance_minutes(1);
    }
    let mut seek = PageRequest { after: None, limit: Some(2) };
    let mut found = Vec::new();
    loop {
        let owing = break_glass::BreakGlassFilter { sessions: break_glass::SessionFilter::Owing, ..Default::default() };
        let page = break_glass::list(&scene.world.system, &scene.cast.di, &owing, &seek);
        let page = page.await.unwrap();
        found.extend(page.items.iter().map(|session| session.id));
        let Some(next) = page.next else { break };
        seek.after = Some(next);
    }
    assert_eq!(found, ids);
    let all = scene.list(break_glass::SessionFilter::All).await;
    assert_eq!(all, ids.into_iter().rev().collect::<Vec<_>>(), "all of them the newest first");
}

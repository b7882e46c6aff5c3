//! Starting a break-glass session.

use crate::break_glass::{break_glass_fixture, deployment, expect_active, expect_pending, one_hour_session};
use crate::support::{error_text, field_error};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::request::StateName;
use governance::wire::break_glass::{ReviewBody, ScopeBody, SessionState, StartBody};
use governance::{Gate, Permission, Refusal};
use service::break_glass::SessionFilter;
use service::{Caller, Error, Idempotency, break_glass, requests};
use uuid::Uuid;

#[tokio::test]
async fn session_starts_immediately_if_no_policy_requires_approval() {
    let scene = break_glass_fixture().await;
    let body = StartBody {
        actions: vec!["rollback.execute".into(), "release.deploy".into()],
        scope: ScopeBody {
            environments: vec!["api/production".into()],
            clusters: vec!["eu-1".into()],
            ..ScopeBody::default()
        },
        minutes: 45,
        ..one_hour_session()
    };
    let session = expect_active(break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await.unwrap());
    let now = scene.world.system.now();
    assert_eq!((session.started_at, session.ends_at), (now, now + TimeDelta::minutes(45)));
    assert_eq!((session.state, session.bypassed, session.ended_at), (SessionState::Active, 0, None));
    let actions: Vec<_> = session.actions.iter().map(|action| action.key()).collect();
    assert_eq!(actions, ["release.deploy", "rollback.execute"]);
    let mut places: Vec<_> = session.scope.iter().map(|place| place.name.as_str()).collect();
    places.sort_unstable();
    assert_eq!(places, ["api / production", "eu-1"]);
    assert!(session.can_revoke && !session.can_review);
    assert_eq!(scene.request_state(session.request).await, StateName::Succeeded, "its request is carried out");
    let mine = break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine.unwrap();
    assert_eq!((mine.id, mine.ends_at, mine.now), (session.id, session.ends_at, now));
    assert_eq!(break_glass::active_sessions(&scene.world.system, &scene.cast.bo).await.unwrap().mine, None);
    assert_eq!(scene.list(break_glass::SessionFilter::Active).await, [session.id], "every member sees it");
}

#[tokio::test]
async fn session_that_requires_approval_starts_when_approved() {
    let scene = break_glass_fixture().await;
    scene.require_approval_to_start().await;
    let request = expect_pending(
        break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await.unwrap(),
    );
    assert_eq!(scene.request_state(request).await, StateName::Pending);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending, "nothing is bypassed yet");
    scene.advance_minutes(25);
    let approved = scene.approve(&scene.cast.cy, request).await;
    assert_eq!(approved.state, StateName::Succeeded);
    let now = scene.world.system.now();
    let mine = break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine.unwrap();
    let session = scene.show(mine.id).await;
    assert_eq!((session.started_at, session.ends_at), (now, now + TimeDelta::minutes(60)));
    assert_eq!((session.request, session.reason.as_str()), (request, "Checkout is down"));
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Bypassed);
}

#[tokio::test]
async fn start_that_became_impossible_while_pending_fails_with_the_reason() {
    let scene = break_glass_fixture().await;
    scene.require_approval_to_start().await;
    let ask = async || {
        expect_pending(
            break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await.unwrap(),
        )
    };
    let (first, second) = (ask().await, ask().await);
    scene.approve(&scene.cast.cy, first).await;
    assert_eq!(scene.approve(&scene.cast.cy, second).await.state, StateName::Failed, "she has one by now");
    let detail = requests::detail(&scene.world.system, &scene.cast.di, second).await.unwrap();
    let says = detail.timeline.last().unwrap().text.clone().unwrap();
    assert_eq!(says, "Not possible now: Ana already has an active break-glass session. It ends in 1 hour.");

    scene.advance_minutes(61);
    let third = ask().await;
    scene.set_roles(&scene.cast.ana, &["member", "tech-lead"]).await;
    assert_eq!(scene.approve(&scene.cast.cy, third).await.state, StateName::Failed);
    let detail = requests::detail(&scene.world.system, &scene.cast.di, third).await.unwrap();
    let says = detail.timeline.last().unwrap().text.clone().unwrap();
    assert_eq!(says, "Not possible now: Ana doesn't have the permission break_glass.initiate.");
    assert_eq!(break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine, None);
}

#[tokio::test]
async fn start_needs_only_the_initiate_permission_even_if_it_requires_approval() {
    let scene = break_glass_fixture().await;
    let ana = &scene.cast.ana;
    scene.set_roles(ana, &["tech-lead", "breaker"]).await;
    assert_eq!(error_text(scene.try_to_deploy(ana).await), "you need the permission requests.open for that");
    let readiness = break_glass::readiness(&scene.world.system, ana).await.unwrap();
    assert_eq!(readiness.obstacle, None);
    scene.start_and_end(ana).await;

    scene.require_approval_to_start().await;
    let request =
        expect_pending(break_glass::start(&scene.world.system, ana, &one_hour_session(), None).await.unwrap());
    scene.approve(&scene.cast.cy, request).await;
    assert!(break_glass::active_sessions(&scene.world.system, ana).await.unwrap().mine.is_some());
}

#[tokio::test]
async fn readiness_reports_whether_another_member_could_review() {
    let scene = break_glass_fixture().await;
    let di = &scene.cast.di;
    let reviewable =
        async |caller: &Caller| break_glass::readiness(&scene.world.system, caller).await.unwrap().reviewable;
    assert!(reviewable(di).await, "Cy can");
    scene.set_roles(&scene.cast.cy, &["member"]).await;
    assert!(!reviewable(di).await, "Di alone could");
    assert!(reviewable(&scene.cast.ana).await, "Di can");
}

#[tokio::test]
async fn all_invalid_fields_are_reported_together() {
    let scene = break_glass_fixture().await;
    let body = StartBody {
        reason: " \n".into(),
        actions: vec!["release.deploi".into(), "break_glass.initiate".into()],
        scope: ScopeBody {
            projects: vec!["web".into()],
            environments: vec!["api/production".into(), "api/prod".into()],
            clusters: vec!["us-1".into()],
            ..ScopeBody::default()
        },
        minutes: 241,
        tokens: vec![Uuid::nil()],
        understood: false,
    };
    let result = break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await;
    let Err(Error::Invalid(errors)) = result else { panic!("{result:?}") };
    let about = |start: &str| errors.0.iter().filter(|error| error.field.starts_with(start)).count();
    for (field, count) in
        [("reason", 1), ("actions", 1), ("scope", 3), ("minutes", 1), ("tokens", 1), ("understood", 1)]
    {
        assert_eq!(about(field), count, "{field}: {errors:?}");
    }
    assert_eq!(errors.message_for("minutes"), Some("must be from 30 to 240 minutes"));
    assert_eq!(errors.message_for("reason"), Some("say why you need it"));
}

#[tokio::test]
async fn empty_scope_invalid_actions_and_invalid_duration_are_refused() {
    let scene = break_glass_fixture().await;
    let start = async |body: StartBody| break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await;
    let empty = StartBody { actions: Vec::new(), scope: ScopeBody::default(), ..one_hour_session() };
    assert!(field_error(start(empty.clone()).await, "actions").starts_with("choose at least one action"));
    assert!(field_error(start(empty).await, "scope").starts_with("choose the organization, or at least one"));
    let renewal =
        StartBody { actions: vec!["release.deploy".into(), "break_glass.initiate".into()], ..one_hour_session() };
    assert!(field_error(start(renewal).await, "actions").contains("can't be extended"));
    for minutes in [i64::MIN, -60, 0, 29, 241, i64::MAX] {
        assert_eq!(
            field_error(start(StartBody { minutes, ..one_hour_session() }).await, "minutes"),
            "must be from 30 to 240 minutes"
        );
    }
}

#[tokio::test]
async fn session_can_cover_only_the_holders_valid_tokens() {
    let scene = break_glass_fixture().await;
    let of_bo = scene.world.token(&scene.cast.bo, &["requests.open"]).await.token.unwrap().id;
    let own = scene.world.token(&scene.cast.ana, &["requests.open"]).await.token.unwrap().id;
    let start = async |id: governance::ids::TokenId| {
        let body = StartBody { tokens: vec![id.0], ..one_hour_session() };
        break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await
    };
    assert!(field_error(start(of_bo).await, "tokens").contains("isn't one of your valid API tokens"));
    service::tokens::revoke(&scene.world.system, &scene.cast.ana, own).await.unwrap();
    assert!(field_error(start(own).await, "tokens").contains("isn't one of your valid API tokens"));
}

#[tokio::test]
async fn start_needs_the_permission_and_refuses_api_tokens() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    let start = async |by| break_glass::start(system, by, &one_hour_session(), None).await;
    let refused = start(&scene.cast.cy).await;
    assert!(matches!(refused, Err(Error::Forbidden(Permission::BreakGlassInitiate))), "{refused:?}");
    let token = scene.world.token(&scene.cast.ana, &["requests.open", "requests.claim"]).await;
    let session = scene.start(&scene.cast.bo).await;
    let says = "API tokens can't start, end or review break-glass sessions";
    assert_eq!(error_text(start(&token).await), says);
    assert_eq!(error_text(scene.revoke(&token, session.id).await), says);
    let body = ReviewBody { account: "fine".into(), justified: true, follow_ups: Vec::new() };
    assert_eq!(error_text(break_glass::review(system, &token, session.id, &body).await), says);
    let smuggled = governance::wire::requests::OpenBody {
        action: "break_glass.initiate".into(),
        target: Default::default(),
        ..deployment()
    };
    let smuggled = requests::open(system, &scene.cast.ana, requests::Submission::new(smuggled), None).await;
    assert!(field_error(smuggled, "action").contains("can't be requested directly"));
}

#[tokio::test]
async fn repeated_idempotency_key_starts_one_session() {
    let scene = break_glass_fixture().await;
    let key = Idempotency::new("incident-7", "break-glass", &one_hour_session()).unwrap();
    let start = async || {
        break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), Some(&key)).await.unwrap()
    };
    let (first, again) = (expect_active(start().await), expect_active(start().await));
    assert_eq!(first.id, again.id);
    assert_eq!(scene.session_event_kinds(first.id).await, [EventKind::BreakGlassStarted]);
    let without = break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await;
    assert!(matches!(without, Err(Error::Refused(Refusal::SessionActive(_)))), "{without:?}");
}

#[tokio::test]
async fn others_sessions_are_shown_to_members_who_get_alerts_or_can_revoke() {
    let scene = break_glass_fixture().await;
    let others = async |reader: &Caller| {
        let running = break_glass::active_sessions(&scene.world.system, reader).await.unwrap();
        running.others.into_iter().map(|other| other.holder).collect::<Vec<_>>()
    };
    scene.start(&scene.cast.bo).await;
    scene.advance_minutes(1);
    scene.start(&scene.cast.ana).await;
    assert_eq!(others(&scene.cast.di).await, ["Bo", "Ana"], "what ends first at first");
    assert_eq!(others(&scene.cast.el).await, ["Bo", "Ana"], "El can end them");
    assert_eq!(others(&scene.cast.ana).await, ["Bo"], "one's own has a bar");
    assert_eq!(others(&scene.cast.cy).await, Vec::<String>::new(), "who reviews need not watch");
    scene.world.deactivate(&scene.cast.di, scene.cast.bo.member).await;
    assert_eq!(others(&scene.cast.el).await, ["Ana"]);
    scene.advance_minutes(60);
    assert_eq!(others(&scene.cast.el).await, Vec::<String>::new(), "at the second of its end");
}

#[tokio::test]
async fn pending_start_is_listed_until_it_is_cancelled_or_expires() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    scene.require_approval_to_start().await;
    let waiting = async || {
        let found = break_glass::pending_starts(system, &scene.cast.el, false).await.unwrap();
        found.into_iter().map(|request| request.id).collect::<Vec<_>>()
    };
    assert_eq!(waiting().await, []);
    let asked = async |by| break_glass::start(system, by, &one_hour_session(), None).await;
    let first = expect_pending(asked(&scene.cast.ana).await.unwrap());
    let second = expect_pending(asked(&scene.cast.bo).await.unwrap());
    assert_eq!(waiting().await, [first, second], "the oldest first");
    let own = break_glass::pending_starts(system, &scene.cast.bo, true).await.unwrap();
    assert_eq!(own.iter().map(|request| request.id).collect::<Vec<_>>(), [second]);
    requests::cancel(system, &scene.cast.bo, second, "").await.unwrap();
    assert_eq!(waiting().await, [first]);
    scene.world.clock.advance(TimeDelta::days(30));
    assert_eq!(waiting().await, [], "over, though nobody has written that down");
    let zoe = scene.world.other_owner().await;
    assert_eq!(break_glass::pending_starts(system, &zoe, false).await.unwrap(), []);
}

#[tokio::test]
async fn count_returns_the_total_for_each_filter() {
    let scene = break_glass_fixture().await;
    let count = async |filter| break_glass::count(&scene.world.system, &scene.cast.el, filter).await.unwrap();
    scene.start_and_end(&scene.cast.ana).await;
    scene.start_and_end(&scene.cast.ana).await;
    let active = scene.start(&scene.cast.bo).await;
    assert_eq!(
        (count(SessionFilter::Active).await, count(SessionFilter::Owing).await, count(SessionFilter::Reviewed).await),
        (1, 2, 0)
    );
    scene.world.clock.set(active.ends_at);
    assert_eq!(
        (count(SessionFilter::Active).await, count(SessionFilter::Owing).await, count(SessionFilter::All).await),
        (0, 3, 3)
    );
}

//! Ending a break-glass session early.

use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::error_text;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::StateName;
use governance::wire::break_glass::{SessionState, SessionView};
use governance::wire::directory::{MemberBody, OrgRoleBody};
use governance::wire::requests::{ResultBody, ResultStatus};
use governance::{Gate, Refusal};
use service::break_glass::SessionFilter;
use service::{Error, directory, requests};

#[tokio::test]
async fn revocation_expires_unclaimed_requests_and_lets_claimed_ones_finish() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let waiting = scene.deploy(&scene.cast.ana).await.id;
    let running = scene.deploy(&scene.cast.ana).await.id;
    let also = scene.deploy(&scene.cast.ana).await.id;
    let claim_id = scene.claim(&scene.cast.ana, running).await.unwrap().claim_id;
    let ended = scene.revoke(&scene.cast.ana, session.id).await.unwrap();
    assert_eq!((ended.bypassed, ended.revoked_because.as_str()), (3, "Fixed"));
    for id in [waiting, also] {
        assert_eq!(scene.request_state(id).await, StateName::Expired);
        assert_eq!(scene.request_event_kinds(id).await.last(), Some(&EventKind::RequestExpired));
        let detail = requests::detail(&scene.world.system, &scene.cast.di, id).await.unwrap();
        let last = detail.timeline.last().unwrap();
        assert_eq!(last.sentence, "marked the approval as expired: its break-glass session ended");
        assert!(last.prominent);
        assert_eq!(crate::break_glass::violations(scene.claim(&scene.cast.ana, id).await), ["break-glass-over"]);
    }
    assert_eq!(scene.request_state(running).await, StateName::Executing);
    let body = ResultBody { claim_id, status: ResultStatus::Failed, detail: "no".into() };
    let reported = requests::report(&scene.world.system, &scene.cast.ana, running, body).await.unwrap();
    assert_eq!(reported.state, StateName::Failed);
}

#[tokio::test]
async fn ending_another_members_session_needs_the_revoke_permission() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    assert_eq!(
        error_text(scene.revoke(&scene.cast.bo, session.id).await),
        "you need the permission break_glass.revoke for that"
    );
    assert_eq!(scene.show(session.id).await.state, SessionState::Active);
    let ended = scene.revoke(&scene.cast.el, session.id).await.unwrap();
    assert_eq!((ended.state, ended.revoked_by.unwrap().name.as_str()), (SessionState::Revoked, "El"));
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [EventKind::BreakGlassStarted, EventKind::BreakGlassRevoked]
    );
    let again = scene.revoke(&scene.cast.ana, session.id).await;
    assert!(matches!(again, Err(Error::Refused(Refusal::SessionOver))), "{again:?}");
}

#[tokio::test]
async fn expired_session_cannot_be_revoked_even_before_the_worker_runs() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.world.clock.set(session.ends_at);
    let late = scene.revoke(&scene.cast.ana, session.id).await;
    assert!(matches!(late, Err(Error::Refused(Refusal::SessionOver))), "{late:?}");
    scene.upkeep().await;
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [EventKind::BreakGlassStarted, EventKind::BreakGlassExpired]
    );
}

/// Asserts that Di's change to the holder's access ended the session for `reason` and expired its request.
async fn assert_ended_by_access_change(
    scene: &BreakGlassFixture,
    session: &SessionView,
    request: RequestId,
    reason: &str,
) {
    let shown = scene.show(session.id).await;
    assert_eq!((shown.state, shown.ended_at), (SessionState::Revoked, Some(scene.world.system.now())));
    assert_eq!((shown.revoked_by.unwrap().name.as_str(), shown.revoked_because.as_str()), ("Di", reason));
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [EventKind::BreakGlassStarted, EventKind::BreakGlassRevoked]
    );
    assert_eq!(scene.request_state(request).await, StateName::Expired, "approved no longer");
    assert_eq!(scene.request_event_kinds(request).await.last(), Some(&EventKind::RequestExpired));
    assert_eq!(scene.list(SessionFilter::Owing).await, [session.id], "it owes its review as any other");
}

#[tokio::test]
async fn deactivating_the_holder_ends_the_session_permanently() {
    let scene = break_glass_fixture().await;
    let (system, di, ana) = (&scene.world.system, &scene.cast.di, &scene.cast.ana);
    let of_bo = scene.start(&scene.cast.bo).await;
    let session = scene.start(ana).await;
    let request = scene.deploy(ana).await.id;
    scene.advance_minutes(10);
    scene.world.deactivate(di, ana.member).await;
    assert_ended_by_access_change(&scene, &session, request, "Ana was deactivated").await;
    assert_eq!(scene.show(of_bo.id).await.state, SessionState::Active, "another's goes on");
    let refused = scene.revoke(ana, session.id).await;
    assert!(matches!(refused, Err(Error::Unauthenticated)), "{refused:?}");

    let back = MemberBody { active: Some(true), ..MemberBody::default() };
    directory::members::update(system, di, ana.member, back, None).await.unwrap();
    assert_eq!(scene.deploy(ana).await.gate, Gate::Pending, "it does not come back with its holder");
}

#[tokio::test]
async fn deactivation_preview_lists_the_requests_that_would_expire() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    scene.start(&cast.ana).await;
    scene.start(&cast.bo).await;
    let running = scene.deploy(&cast.ana).await.id;
    scene.claim(&cast.ana, running).await.unwrap();
    let of_ana = scene.deploy(&cast.ana).await.id;
    let of_bo = scene.deploy(&cast.bo).await.id;
    let expiring = async |member| {
        let found = directory::members::expired_by_deactivation(system, &cast.di, member).await.unwrap();
        found.into_iter().map(|request| request.id).collect::<Vec<_>>()
    };
    assert_eq!(expiring(cast.ana.member).await, [of_ana]);
    assert!(expiring(cast.cy.member).await.is_empty());
    let refused = directory::members::expired_by_deactivation(system, &cast.cy, cast.ana.member).await;
    assert_eq!(error_text(refused), "you need the permission members.manage for that");

    scene.world.deactivate(&cast.di, cast.ana.member).await;
    assert_eq!(scene.request_state(of_ana).await, StateName::Expired);
    assert_eq!(expiring(cast.bo.member).await, [of_bo]);
    scene.advance_minutes(60);
    assert!(expiring(cast.bo.member).await.is_empty(), "it has expired already");
}

#[tokio::test]
async fn removing_the_holders_last_role_with_the_permission_ends_the_session() {
    let scene = break_glass_fixture().await;
    let ana = &scene.cast.ana;
    let session = scene.start(ana).await;
    let request = scene.deploy(ana).await.id;
    scene.set_roles(ana, &["member", "tech-lead", "breaker"]).await;
    assert_eq!(scene.show(session.id).await.state, SessionState::Active, "she holds a role with it still");
    scene.set_roles(ana, &["member", "tech-lead"]).await;
    let because = "Ana lost the permission break_glass.initiate";
    assert_ended_by_access_change(&scene, &session, request, because).await;
    scene.set_roles(ana, &["member", "tech-lead", "breaker"]).await;
    assert_eq!(scene.deploy(ana).await.gate, Gate::Pending, "it does not come back with the role");
}

#[tokio::test]
async fn removing_the_permission_from_the_holders_role_ends_the_session() {
    let scene = break_glass_fixture().await;
    let (system, di, ana) = (&scene.world.system, &scene.cast.di, &scene.cast.ana);
    let session = scene.start(ana).await;
    let request = scene.deploy(ana).await.id;
    let roles = directory::org_roles::list(system, di).await.unwrap();
    let breaker = roles.into_iter().find(|role| role.name == "breaker").unwrap();
    let body = OrgRoleBody { name: "breaker".into(), permissions: vec!["tokens.manage".into()] };
    directory::org_roles::update(system, di, breaker.id.into(), body, None).await.unwrap();
    let because = "Ana lost the permission break_glass.initiate";
    assert_ended_by_access_change(&scene, &session, request, because).await;
}

#[tokio::test]
async fn claimed_request_can_finish_after_the_holder_is_deactivated() {
    let scene = break_glass_fixture().await;
    let (system, ana) = (&scene.world.system, &scene.cast.ana);
    scene.start(ana).await;
    let running = scene.deploy(ana).await.id;
    let claim_id = scene.claim(&scene.cast.di, running).await.unwrap().claim_id;
    scene.world.deactivate(&scene.cast.di, ana.member).await;
    assert_eq!(scene.request_state(running).await, StateName::Executing);
    let body = ResultBody { claim_id, status: ResultStatus::Succeeded, detail: String::new() };
    assert_eq!(requests::report(system, &scene.cast.di, running, body).await.unwrap().state, StateName::Succeeded);
}

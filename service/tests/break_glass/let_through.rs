//! Using break-glass on a request that waits.

use super::{BreakGlassFixture, break_glass_fixture, deployment, one_hour_session};
use crate::support::error_text;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::report::Selection;
use governance::request::Verdict;
use governance::wire::break_glass::{LetThroughBody, ReviewBody as SessionReviewBody, StartBody};
use governance::wire::executors::ExecutorBody;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::{ClaimBody, RequestView, ReviewBody};
use governance::{Action, Permission, Refusal, StateName};
use service::outbox::{Executions, Outbox};
use service::page::PageRequest;
use service::requests::gated;
use service::{Caller, Error, audit, break_glass, executors, notifications, requests};

impl BreakGlassFixture {
    async fn let_through(&self, by: &Caller, id: RequestId) -> Result<RequestView, Error> {
        break_glass::let_through(&self.world.system, by, id, LetThroughBody::default(), None).await
    }

    /// Returns the session that the request's page would start.
    async fn offered_session(&self, by: &Caller, id: RequestId) -> StartBody {
        let offer = break_glass::offer(&self.world.system, by, id).await.unwrap().unwrap();
        StartBody { reason: "Checkout is down".into(), minutes: 30, understood: true, ..offer.start }
    }
}

#[tokio::test]
async fn holder_lets_a_pending_request_through_in_full_view() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let id = scene.deploy(&cast.cy).await.id;
    let session = scene.start(&cast.ana).await;
    assert_eq!(requests::show(system, &cast.cy, id).await.unwrap().state, StateName::Pending, "nothing is silent");
    let bypass = scene.let_through(&cast.ana, id).await.unwrap().bypass.unwrap();
    assert_eq!((bypass.session, bypass.bypassed[0].policies.len()), (session.id, 2));
    scene.claim(&cast.cy, id).await.unwrap();

    for alerted in [&cast.bo, &cast.cy] {
        let alerts = notifications::list_alerts(system, alerted, true, &PageRequest::first()).await.unwrap().items;
        let event = &alerts[0].event;
        assert!(
            event.prominent && event.headline().starts_with("Ana let Cy's request through, and skipped"),
            "{event:?}"
        );
    }
    let report = audit::report(system, &cast.di, Selection::default()).await.unwrap().report;
    let row = report.rows().find(|row| row.id == id).unwrap();
    assert!(report.is_ok() && row.basis == Some(ApprovalBasis::BreakGlass), "{row:?}");

    scene.revoke(&cast.ana, session.id).await.unwrap();
    scene.world.clock.advance(TimeDelta::days(6));
    scene.upkeep().await;
    for (reviewer, is_reminded) in [(&cast.cy, false), (&cast.di, true)] {
        let alerts = notifications::list_alerts(system, reviewer, true, &PageRequest::first()).await.unwrap().items;
        assert_eq!(alerts[0].event.kind == Some(EventKind::BreakGlassReviewDue), is_reminded);
    }
    let review = SessionReviewBody { account: "Fine".into(), justified: true, follow_ups: Vec::new() };
    assert!(!break_glass::show(system, &cast.cy, session.id).await.unwrap().can_review);
    let refused = break_glass::review(system, &cast.cy, session.id, &review).await;
    assert!(matches!(&refused, Err(Error::Conflict(text)) if text.contains("let your request through")), "{refused:?}");
    break_glass::review(system, &cast.di, session.id, &review).await.unwrap();
}

#[tokio::test]
async fn executor_gets_an_approved_request_in_a_freeze_once() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let (project, url) = (Some("api".into()), "https://deploy.example.com/".into());
    let executor = ExecutorBody { project, url, time_limit_minutes: 30, enabled: true, ..ExecutorBody::default() };
    executors::create(system, &cast.di, executor, None).await.unwrap();
    let id = scene.deploy(&cast.el).await.id;
    gated::freeze(system, &cast.di, cast.production, "Quarter end").await.unwrap();
    for approver in [&cast.ana, &cast.cy] {
        scene.approve(approver, id).await;
    }
    assert!(Executions.lease_due(system, &[]).await.unwrap().is_empty());
    scene.world.clock.advance(chrono::TimeDelta::minutes(1));

    let start = scene.offered_session(&cast.bo, id).await;
    let bypass = break_glass::let_through(system, &cast.bo, id, LetThroughBody::default(), Some(&start))
        .await
        .unwrap()
        .bypass
        .unwrap();
    let session = scene.show(bypass.session).await;
    assert_eq!(
        (session.actions, session.scope_description.as_str()),
        (vec![Action::ReleaseDeploy], "api / production")
    );
    assert_eq!(Executions.lease_due(system, &[]).await.unwrap().len(), 1);
    let skipped = requests::show(system, &cast.el, id).await.unwrap().bypass.unwrap().bypassed;
    assert_eq!(skipped.len(), 1, "{skipped:?}");
    assert_eq!(
        (skipped[0].policies.len(), &skipped[0].freezes),
        (0, &vec!["production is frozen: Quarter end".to_owned()])
    );
    assert_eq!(requests::bases(system, &cast.di, &[id]).await.unwrap()[&id], ApprovalBasis::BreakGlass);
}

#[tokio::test]
async fn approval_ends_with_the_session() {
    let scene = break_glass_fixture().await;
    let (first, second) = (scene.deploy(&scene.cast.el).await.id, scene.deploy(&scene.cast.el).await.id);
    let session = scene.start(&scene.cast.ana).await;
    scene.let_through(&scene.cast.ana, first).await.unwrap();
    scene.revoke(&scene.cast.ana, session.id).await.unwrap();
    scene.start(&scene.cast.bo).await;
    scene.let_through(&scene.cast.bo, second).await.unwrap();
    scene.world.clock.advance(TimeDelta::hours(1));
    for id in [first, second] {
        let refused = scene.claim(&scene.cast.el, id).await;
        assert!(
            matches!(&refused, Err(Error::Refused(Refusal::Violations(found))) if found[0].code == "break-glass-over"),
            "{refused:?}"
        );
    }
}

#[tokio::test]
async fn only_a_holder_in_person_lets_a_waiting_request_within_the_session_through() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let id = scene.deploy(&cast.el).await.id;
    assert!(matches!(scene.let_through(&cast.cy, id).await, Err(Error::Forbidden(Permission::BreakGlassInitiate))));
    assert_eq!(break_glass::offer(system, &cast.cy, id).await.unwrap(), None);
    assert!(error_text(scene.let_through(&cast.ana, id).await).contains("no active break-glass session"));
    let elsewhere = StartBody { actions: vec!["rollback.execute".into()], ..one_hour_session() };
    break_glass::start(system, &cast.bo, &elsewhere, None).await.unwrap();
    assert!(error_text(scene.let_through(&cast.bo, id).await).contains("doesn't cover"));

    scene.start(&cast.ana).await;
    assert!(scene.let_through(&scene.world.token(&cast.ana, &["requests.open"]).await, id).await.is_err());
    let stranger = scene.world.other_owner().await;
    assert!(matches!(scene.let_through(&stranger, id).await, Err(Error::Refused(Refusal::RequestNotFound))));
    requests::review(system, &cast.cy, id, ReviewBody::new(Verdict::Reject, "No")).await.unwrap();
    assert!(error_text(scene.let_through(&cast.ana, id).await).contains("was rejected"));
}

#[tokio::test]
async fn holder_needs_the_permissions_that_opening_the_request_would() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let mut policy = governance::samples::production_gate_body();
    (policy.name, policy.actions) = ("Thaws".into(), vec!["environment.unfreeze".into()]);
    scene.bind(&policy, super::BindBody { environment: Some("api/production".into()), ..Default::default() }).await;
    gated::freeze(system, &cast.di, cast.production, "Incident").await.unwrap();
    let ChangeOutcome::Pending { request, .. } =
        gated::unfreeze(system, &cast.di, cast.production, "Over").await.unwrap()
    else {
        panic!("not pending")
    };
    let session = StartBody { actions: policy.actions, ..one_hour_session() };
    for holder in [&cast.ana, &cast.di] {
        break_glass::start(system, holder, &session, None).await.unwrap();
    }
    let refused = scene.let_through(&cast.ana, request).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::MayNot(Permission::ResourcesManage)))), "{refused:?}");
    assert_eq!(scene.let_through(&cast.di, request).await.unwrap().state, StateName::Succeeded);
}

#[tokio::test]
async fn no_request_undoes_one_that_was_let_through_unless_someone_allows_it() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let (older, newer) = (scene.deploy(&cast.el).await.id, scene.deploy(&cast.el).await.id);
    scene.start(&cast.ana).await;
    scene.let_through(&cast.ana, older).await.unwrap();
    scene.claim(&cast.el, older).await.unwrap();

    let start = scene.offered_session(&cast.bo, newer).await;
    let refused = break_glass::let_through(system, &cast.bo, newer, LetThroughBody::default(), Some(&start)).await;
    assert!(
        matches!(&refused, Err(Error::Refused(Refusal::Violations(found))) if found[0].is_newer_released()),
        "{refused:?}"
    );
    assert_eq!(break_glass::offer(system, &cast.bo, newer).await.unwrap().unwrap().session, None, "no session is left");
    for approver in [&cast.ana, &cast.cy] {
        scene.approve(approver, newer).await;
    }
    assert!(!scene.world.can_run(&cast.el, newer).await);
    requests::allow_older(system, &cast.el, newer).await.unwrap();
    scene.claim(&cast.el, newer).await.unwrap();
}

#[tokio::test]
async fn session_that_needs_approval_lets_nothing_through_yet() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    scene.require_approval_to_start().await;
    let id = scene.deploy(&cast.el).await.id;
    let start = scene.offered_session(&cast.ana, id).await;
    let asked = break_glass::let_through(system, &cast.ana, id, LetThroughBody::default(), Some(&start)).await.unwrap();
    assert_eq!((asked.action, asked.state), (Action::BreakGlassInitiate, StateName::Pending));
    scene.approve(&cast.cy, asked.id).await;
    assert_eq!(requests::show(system, &cast.el, id).await.unwrap().state, StateName::Pending);
    assert_eq!(scene.let_through(&cast.ana, id).await.unwrap().state, StateName::Approved);
}

#[tokio::test]
async fn retried_job_is_told_that_a_later_session_does_not_cover_its_request() {
    let scene = break_glass_fixture().await;
    let (system, ana) = (&scene.world.system, &scene.cast.ana);
    let token = scene.world.token(ana, &["requests.open"]).await;
    let key = service::Idempotency::new("job-1", "requests", &deployment()).unwrap();
    requests::open(system, &token, requests::Submission::new(deployment()), Some(&key)).await.unwrap();
    let tokens = break_glass::readiness(system, ana).await.unwrap().tokens.iter().map(|token| token.id).collect();
    break_glass::start(system, ana, &StartBody { tokens, ..one_hour_session() }, None).await.unwrap();
    let again =
        requests::open(system, &token, requests::Submission::new(deployment()), Some(&key)).await.unwrap().request.view;
    assert_eq!((again.state, again.token_not_covered_by.is_some()), (StateName::Pending, true));
}

#[tokio::test]
async fn approvers_of_a_newer_request_hear_that_an_older_one_was_let_through() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let (fix, newer) = (scene.deploy(&cast.el).await, scene.deploy(&cast.el).await);
    assert!(requests::show_with_context(system, &cast.cy, newer.id).await.unwrap().context.warnings.is_empty());
    scene.start(&cast.ana).await;
    scene.let_through(&cast.ana, fix.id).await.unwrap();
    requests::claim(system, &cast.el, fix.id, requests::ClaimCall::new(ClaimBody::new(fix.payload.digest), None), None)
        .await
        .unwrap();
    let warnings = requests::show_with_context(system, &cast.cy, newer.id).await.unwrap().context.warnings;
    assert!(
        warnings[0].starts_with(&format!("Superseded by #{}, which has run through break-glass", fix.number)),
        "{warnings:?}"
    );
}

//! Requests that bypass policies and freezes in a break-glass session, and what happens to them when it ends.

use crate::break_glass::{
    BreakGlassFixture, break_glass_fixture, deployment, expect_active, one_hour_session, violations,
};
use crate::support::error_text;
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{ClaimId, RequestId};
use governance::policy::PolicyBody;
use governance::request::StateName;
use governance::wire::break_glass::{BypassStep, BypassedView, ScopeBody, SessionState, StartBody};
use governance::wire::directory::EnvironmentBody;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, ResultBody, ResultStatus};
use governance::{Gate, Refusal, samples};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{Caller, Error, break_glass, directory, requests};

async fn report_success(scene: &BreakGlassFixture, by: &Caller, id: RequestId, claim: ClaimId) -> StateName {
    let body = ResultBody { claim_id: claim, status: ResultStatus::Succeeded, detail: "rolled out".into() };
    requests::report(&scene.world.system, by, id, body).await.unwrap().state
}

#[tokio::test]
async fn session_bypasses_policies_and_a_freeze_until_it_is_revoked() {
    let scene = break_glass_fixture().await;
    let (system, ana) = (&scene.world.system, &scene.cast.ana);
    requests::gated::freeze(system, &scene.cast.di, scene.cast.production, "Quarter end").await.unwrap();
    let session = scene.start(ana).await;
    assert_eq!((session.state, session.seconds, session.holder.name.as_str()), (SessionState::Active, 3600, "Ana"));

    scene.advance_minutes(10);
    let request = scene.deploy(ana).await;
    assert_eq!((request.gate, request.state), (Gate::Bypassed, StateName::Approved));
    assert_eq!(request.policies.len(), 2, "both are listed with it");
    scene.advance_minutes(1);
    let claim = scene.claim(ana, request.id).await.unwrap().claim_id;
    scene.advance_minutes(1);
    assert_eq!(report_success(&scene, ana, request.id, claim).await, StateName::Succeeded);
    scene.advance_minutes(1);
    let ended = scene.revoke(ana, session.id).await.unwrap();
    assert_eq!((ended.state, ended.seconds, ended.bypassed), (SessionState::Revoked, 13 * 60, 1));
    assert_eq!(violations(scene.try_to_deploy(ana).await), ["environment-frozen"]);
    requests::gated::unfreeze(system, &scene.cast.di, scene.cast.production, "").await.unwrap();
    assert_eq!(scene.deploy(ana).await.gate, Gate::Pending);

    let told = scene.world.audit_lines(&scene.cast.di).await;
    let told: Vec<&str> = told.iter().map(String::as_str).filter(|told| told.starts_with("Ana")).collect();
    let about = format!("[#{} release.deploy to api / production]", request.number);
    assert_eq!(
        told[told.len() - 7..],
        [
            "Ana started break-glass for Deploy at the organization [break-glass session of Ana]".to_owned(),
            format!("Ana opened the request under break-glass, skipping Production Deploy Gate, Second look {about}"),
            format!(
                "Ana skipped Production Deploy Gate (version 1), Second look (version 1), the freeze of production {about}"
            ),
            format!("Ana started running the request {about}"),
            format!("Ana reported success {about}"),
            "Ana ended the session after 13 minutes [break-glass session of Ana]".to_owned(),
            format!("Ana requested approval [#{} release.deploy to api / production]", request.number + 2),
        ]
    );
}

#[tokio::test]
async fn bypass_event_records_the_details_and_is_prominent() {
    let scene = break_glass_fixture().await;
    requests::gated::freeze(&scene.world.system, &scene.cast.di, scene.cast.production, "Quarter end").await.unwrap();
    let session = scene.start(&scene.cast.ana).await;
    scene.advance_minutes(10);
    let request = scene.deploy(&scene.cast.ana).await;
    let detail = requests::detail(&scene.world.system, &scene.cast.di, request.id).await.unwrap();
    assert!(detail.timeline.iter().all(|event| event.prominent));
    let event = detail.timeline.iter().find(|event| event.kind == Some(EventKind::BreakGlassBypassed)).unwrap();
    assert_eq!(event.actor.as_ref().unwrap().name, "Ana");
    assert_eq!(event.text.as_deref(), Some("Checkout is down"));
    let held = event.detail.get("detail").unwrap_or(&event.detail);
    assert_eq!(held["session"], session.id.to_string());
    assert_eq!(held["justification"], "Checkout is down");
    assert_eq!((&held["action"], &held["target"]), (&"release.deploy".into(), &"api / production".into()));
    assert_eq!(held["freezes"][0], "production is frozen: Quarter end");
    assert_eq!(held["secondsLeft"], 50 * 60);
    let mut names: Vec<_> = held["policies"].as_array().unwrap().iter().map(|policy| policy["name"].clone()).collect();
    names.sort_by_key(ToString::to_string);
    assert_eq!(names, ["Production Deploy Gate", "Second look"]);
    assert!(held["policies"].as_array().unwrap().iter().all(|policy| policy["version"] == 1));
}

#[tokio::test]
async fn other_members_and_other_actions_still_need_approval() {
    let scene = break_glass_fixture().await;
    scene.start(&scene.cast.ana).await;
    assert_eq!(scene.deploy(&scene.cast.bo).await.gate, Gate::Pending);
    let body = PolicyBody { actions: vec!["rollback.execute".into()], ..one_approval_policy("Rollbacks") };
    scene.bind(&body, organization_binding()).await;
    let rollback = OpenBody { action: "rollback.execute".into(), ..deployment() };
    let opened =
        requests::open(&scene.world.system, &scene.cast.ana, requests::Submission::new(rollback), None).await.unwrap();
    assert_eq!(opened.request.gate, Gate::Pending);
}

/// Returns an organization-wide policy that requires one approval.
fn one_approval_policy(name: &str) -> PolicyBody {
    let mut body = PolicyBody { name: name.into(), scope: "organization".into(), ..samples::production_gate_body() };
    body.quorum = Default::default();
    body.quorum.min_approvals = 1;
    body
}

fn organization_binding() -> BindBody {
    BindBody { organization: Some(true), ..BindBody::default() }
}

#[tokio::test]
async fn token_is_covered_only_if_the_session_names_it() {
    let scene = break_glass_fixture().await;
    let named = scene.world.token(&scene.cast.ana, &["requests.open", "requests.claim"]).await;
    let unnamed = scene.world.token(&scene.cast.ana, &["requests.open", "requests.claim"]).await;
    let body = StartBody { tokens: vec![named.token.as_ref().unwrap().id.0], ..one_hour_session() };
    let session = expect_active(break_glass::start(&scene.world.system, &scene.cast.ana, &body, None).await.unwrap());
    assert_eq!(session.tokens.len(), 1);
    let request = scene.deploy(&named).await;
    assert_eq!(request.gate, Gate::Bypassed);
    scene.claim(&named, request.id).await.unwrap();
    assert_eq!(scene.deploy(&unnamed).await.gate, Gate::Pending);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Bypassed);
}

#[tokio::test]
async fn request_through_an_uncovered_token_names_the_owners_session() {
    let scene = break_glass_fixture().await;
    let token = scene.world.token(&scene.cast.ana, &["requests.open", "requests.read"]).await;
    let of_bo = scene.world.token(&scene.cast.bo, &["requests.open"]).await;
    assert_eq!(scene.deploy(&token).await.token_not_covered_by, None, "there is no session");
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&token).await;
    assert_eq!((request.gate, request.token_not_covered_by), (Gate::Pending, Some(session.id)));
    let later = requests::show(&scene.world.system, &token, request.id).await.unwrap();
    assert_eq!(later.token_not_covered_by, None, "it is told once");
    assert_eq!(scene.deploy(&of_bo).await.token_not_covered_by, None, "it is the session of someone else");
    assert_eq!(scene.deploy(&scene.cast.ana).await.token_not_covered_by, None, "it is covered");

    let body = PolicyBody { actions: vec!["rollback.execute".into()], ..one_approval_policy("Rollbacks") };
    scene.bind(&body, organization_binding()).await;
    let rollback = OpenBody { action: "rollback.execute".into(), ..deployment() };
    let opened = requests::open(&scene.world.system, &token, requests::Submission::new(rollback), None)
        .await
        .unwrap()
        .request
        .view;
    let told = (opened.gate, opened.token_not_covered_by);
    assert_eq!(told, (Gate::Pending, None), "the session wouldn't cover it in person either");
    scene.revoke(&scene.cast.ana, session.id).await.unwrap();
    assert_eq!(scene.deploy(&token).await.token_not_covered_by, None, "the session is over");
}

#[tokio::test]
async fn session_ends_exactly_on_time_without_the_worker() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.world.clock.set(session.ends_at - TimeDelta::seconds(1));
    let request = scene.deploy(&scene.cast.ana).await;
    assert_eq!(request.gate, Gate::Bypassed);
    assert_eq!(scene.show(session.id).await.state, SessionState::Active);
    scene.world.clock.set(session.ends_at);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
    let shown = scene.show(session.id).await;
    assert_eq!((shown.state, shown.ended_at), (SessionState::Ended, Some(session.ends_at)));
    assert_eq!(
        break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine,
        None,
        "no bar any more"
    );
    assert_eq!(scene.request_state(request.id).await, StateName::Expired);
    assert!(!scene.world.can_run(&scene.cast.ana, request.id).await);
    assert_eq!(violations(scene.claim(&scene.cast.ana, request.id).await), ["break-glass-over"]);
    assert_eq!(
        scene.request_event_kinds(request.id).await[3..],
        [EventKind::ClaimRefused, EventKind::RequestExpired],
        "both are recorded"
    );
}

#[tokio::test]
async fn claimed_request_can_finish_after_the_session_ends() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.world.clock.set(session.ends_at - TimeDelta::seconds(1));
    let request = scene.deploy(&scene.cast.ana).await.id;
    let claim = scene.claim(&scene.cast.ana, request).await.unwrap().claim_id;
    scene.advance_minutes(30);
    scene.upkeep().await;
    assert_eq!(scene.request_state(request).await, StateName::Executing);
    assert_eq!(report_success(&scene, &scene.cast.ana, request, claim).await, StateName::Succeeded);
}

#[tokio::test]
async fn worker_records_the_expiry_of_a_session_and_its_requests_once() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await.id;
    scene.advance_minutes(61);
    scene.upkeep().await;
    scene.upkeep().await;
    assert_eq!(
        scene.session_event_kinds(session.id).await,
        [EventKind::BreakGlassStarted, EventKind::BreakGlassExpired]
    );
    assert_eq!(scene.request_event_kinds(request).await.last(), Some(&EventKind::RequestExpired));
    let shown = scene.show(session.id).await;
    assert_eq!((shown.ended_at, shown.seconds), (Some(session.ends_at), 3600), "it ended at its time");
}

#[tokio::test]
async fn policy_and_freeze_added_before_the_claim_are_bypassed_and_recorded() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await.id;
    requests::gated::freeze(&scene.world.system, &scene.cast.di, scene.cast.production, "Incident").await.unwrap();
    scene.bind(&one_approval_policy("Third"), organization_binding()).await;
    assert!(scene.world.can_run(&scene.cast.ana, request).await);
    scene.claim(&scene.cast.ana, request).await.unwrap();
    let detail = requests::detail(&scene.world.system, &scene.cast.di, request).await.unwrap();
    let last = detail.timeline.last().unwrap();
    assert_eq!(last.sentence, "skipped Third (version 1), the freeze of production");

    let bypassed = detail.request.bypass.unwrap().bypassed;
    let told = bypassed.iter().map(summarize_bypass).collect::<Vec<_>>();
    assert_eq!(
        told,
        [
            (BypassStep::Opening, vec!["Production Deploy Gate 1", "Second look 1"], vec![]),
            (BypassStep::Claim, vec!["Third 1"], vec!["production is frozen: Incident"]),
        ]
        .map(|(step, policies, freezes): (_, Vec<&str>, Vec<&str>)| {
            let owned = |all: Vec<&str>| all.into_iter().map(str::to_owned).collect::<Vec<_>>();
            (step, owned(policies), owned(freezes))
        }),
        "the request lists it all"
    );
    let shown = scene.show(session.id).await;
    let [listed] = shown.bypasses.unwrap().try_into().unwrap();
    assert_eq!((listed.request.id, listed.target.as_str()), (request, "api / production"));
    assert_eq!(listed.bypassed, bypassed, "the session, too");
    let page = break_glass::list(&scene.world.system, &scene.cast.el, &Default::default(), &PageRequest::first())
        .await
        .unwrap();
    assert!(page.items[0].bypasses.is_none(), "lists do without");
}

/// Returns a bypass's step, its policies as sorted "name version" strings, and its freezes.
fn summarize_bypass(bypassed: &BypassedView) -> (BypassStep, Vec<String>, Vec<String>) {
    let mut policies: Vec<_> =
        bypassed.policies.iter().map(|policy| format!("{} {}", policy.name, policy.version)).collect();
    policies.sort();
    (bypassed.step, policies, bypassed.freezes.clone())
}

#[tokio::test]
async fn freeze_bypassed_at_opening_is_listed_on_the_request_and_the_session() {
    let scene = break_glass_fixture().await;
    requests::gated::freeze(&scene.world.system, &scene.cast.di, scene.cast.production, "Quarter end").await.unwrap();
    let session = scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await;
    let freezes = ["production is frozen: Quarter end".to_owned()];
    let of_request = request.bypass.unwrap().bypassed;
    assert_eq!((of_request.len(), of_request[0].freezes.as_slice()), (1, &freezes[..]), "as it was opened");
    let again = requests::show(&scene.world.system, &scene.cast.el, request.id).await.unwrap().bypass.unwrap();
    assert_eq!(again.bypassed, of_request, "and as it is read");
    let of_session = scene.show(session.id).await.bypasses.unwrap();
    assert_eq!(of_session[0].bypassed, of_request);
}

#[tokio::test]
async fn claims_after_the_session_ends_are_all_refused_and_recorded_once() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    let (first, second) = (scene.deploy(&scene.cast.ana).await.id, scene.deploy(&scene.cast.ana).await.id);
    scene.world.clock.set(session.ends_at);
    let claims = async |id| {
        for by in [&scene.cast.ana, &scene.cast.ana, &scene.cast.di] {
            assert_eq!(violations(scene.claim(by, id).await), ["break-glass-over"]);
            scene.advance_minutes(1);
        }
        let kinds = scene.request_event_kinds(id).await;
        kinds.into_iter().filter(|kind| *kind == EventKind::ClaimRefused).count()
    };
    assert_eq!(claims(first).await, 1);
    scene.upkeep().await;
    assert_eq!(claims(second).await, 1, "though the worker wrote its end down before");
    assert_eq!(scene.request_state(second).await, StateName::Expired);
}

#[tokio::test]
async fn freeze_set_after_a_backward_clock_jump_is_recorded_as_bypassed() {
    let scene = break_glass_fixture().await;
    let session = scene.start(&scene.cast.ana).await;
    scene.advance_minutes(20);
    let request = scene.deploy(&scene.cast.ana).await.id;
    scene.world.clock.set(session.started_at + TimeDelta::minutes(5));
    requests::gated::freeze(&scene.world.system, &scene.cast.di, scene.cast.production, "Incident").await.unwrap();
    scene.claim(&scene.cast.ana, request).await.unwrap();
    assert_eq!(scene.request_event_kinds(request).await.last(), Some(&EventKind::BreakGlassBypassed));
}

#[tokio::test]
async fn holder_who_loses_the_permission_can_no_longer_bypass() {
    let scene = break_glass_fixture().await;
    scene.start(&scene.cast.ana).await;
    let request = scene.deploy(&scene.cast.ana).await.id;
    scene.set_roles(&scene.cast.ana, &["member", "tech-lead"]).await;
    assert_eq!(violations(scene.claim(&scene.cast.ana, request).await), ["break-glass-over"]);
    assert_eq!(scene.deploy(&scene.cast.ana).await.gate, Gate::Pending);
}

#[tokio::test]
async fn a_request_that_its_session_no_longer_covers_cannot_run() {
    let scene = break_glass_fixture().await;
    let (system, ana) = (&scene.world.system, &scene.cast.ana);
    let scope = ScopeBody { clusters: vec!["eu-1".into()], ..ScopeBody::default() };
    expect_active(break_glass::start(system, ana, &StartBody { scope, ..one_hour_session() }, None).await.unwrap());
    let request = scene.deploy(ana).await.id;
    assert!(scene.world.can_run(ana, request).await);
    let moved = EnvironmentBody { project: "api".into(), name: "production".into(), ..EnvironmentBody::default() };
    directory::environments::update(system, &scene.cast.di, scene.cast.production, moved, &ChangeReason::default())
        .await
        .unwrap();
    assert!(!scene.world.can_run(ana, request).await);
    assert_eq!(violations(scene.claim(ana, request).await), ["break-glass-over"]);
}

#[tokio::test]
async fn session_does_not_bypass_permissions() {
    let scene = break_glass_fixture().await;
    scene.start(&scene.cast.ana).await;
    scene.set_roles(&scene.cast.ana, &["tech-lead", "breaker"]).await;
    let refused = scene.try_to_deploy(&scene.cast.ana).await;
    assert!(matches!(refused, Err(Error::Forbidden(_) | Error::Refused(Refusal::MayNot(_)))), "{refused:?}");
    assert_eq!(error_text(refused), "you need the permission requests.open for that");
}

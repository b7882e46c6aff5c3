//! The lifecycle of a request: opening, reviewing, claiming and reporting.

use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::gate::Gate;
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::directory::TokenBody;
use governance::wire::policies::{BindBody, ChangeOutcome};
use governance::wire::requests::{
    ClaimBody, OpenBody, PayloadBody, RequestView, ResultBody, ResultStatus, ReviewBody, TargetBody,
};
use governance::{Digest, Mode, Refusal};
use service::page::PageRequest;
use service::requests::{self, RequestQuery, StatusFilter};
use service::{Caller, Error, Idempotency, audit, bindings, policies, tokens};
use std::time::Duration;

const PAYLOAD: &str = "image: api:1.4.2";

fn deployment_body() -> OpenBody {
    OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        payload: Some(PayloadBody {
            media_type: Some("application/yaml".into()),
            text: Some(PAYLOAD.into()),
            before: Some("image: api:1.4.1".into()),
            json: None,
        }),
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    }
}

fn approval_body() -> ReviewBody {
    ReviewBody::new(Verdict::Approve, "Looks right")
}

fn rejection_body() -> ReviewBody {
    ReviewBody::new(Verdict::Reject, "Not today")
}

fn matching_claim_body() -> ClaimBody {
    ClaimBody::new(Digest::compute(PAYLOAD))
}

/// Creates a world in which production requires approval from two teams.
async fn world_with_policy() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    create_and_bind(&world, &cast.di, production_gate_body(), "api/production").await;
    (world, cast)
}

async fn create_and_bind(
    world: &World,
    caller: &Caller,
    body: PolicyBody,
    environment: &str,
) -> governance::ids::TemplateId {
    let policy = policies::create(&world.system, caller, &body, None).await.unwrap();
    let bind = BindBody { policy: policy.id.to_string(), environment: Some(environment.into()), ..BindBody::default() };
    let (_, gated) = bindings::bind(&world.system, caller, &bind, "", None).await.unwrap();
    assert!(matches!(gated, ChangeOutcome::Done { .. }), "{gated:?}");
    policy.id
}

async fn open_deployment(world: &World, caller: &Caller) -> RequestView {
    requests::open(&world.system, caller, requests::Submission::new(deployment_body()), None)
        .await
        .unwrap()
        .request
        .view
}

async fn open_and_approve(world: &World, cast: &SampleOrganization) -> RequestId {
    let id = open_deployment(world, &cast.el).await.id;
    requests::review(&world.system, &cast.ana, id, approval_body()).await.unwrap();
    let view = requests::review(&world.system, &cast.bo, id, approval_body()).await.unwrap();
    assert_eq!(view.state, StateName::Approved);
    id
}

fn violation_codes(error: Error) -> Vec<String> {
    match error {
        Error::Refused(Refusal::Violations(violations)) => violations.into_iter().map(|v| v.code).collect(),
        other => panic!("expected violations, got {other:?}"),
    }
}

async fn event_kinds(world: &World, cast: &SampleOrganization, id: RequestId) -> Vec<EventKind> {
    let detail = requests::detail(&world.system, &cast.di, id).await.unwrap();
    detail.timeline.iter().filter_map(|event| event.kind).collect()
}

#[tokio::test]
async fn deployment_is_opened_approved_by_two_teams_claimed_once_and_reported() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let token = world.token(&cast.di, &["requests.open", "requests.claim", "requests.read"]).await;
    let opened = open_deployment(&world, &token).await;
    assert_eq!((opened.gate, opened.state), (Gate::Pending, StateName::Pending));
    assert_eq!(
        opened.policies[0].missing,
        ["2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead"]
    );
    assert!(!opened.can_approve.eligible);

    let as_requester = requests::show(system, &cast.di, opened.id).await.unwrap();
    assert!(as_requester.can_approve.reason.unwrap().contains("can't approve your own request"));

    let once = requests::review(system, &cast.ana, opened.id, approval_body()).await.unwrap();
    assert_eq!(once.policies[0].missing, ["1 approval from another team"]);
    let twice = requests::review(system, &cast.bo, opened.id, approval_body()).await.unwrap();
    assert_eq!(twice.state, StateName::Approved);

    let wrong = ClaimBody::new(Digest::compute("image: evil"));
    let refused =
        requests::claim(system, &token, opened.id, requests::ClaimCall::new(wrong, None), None).await.unwrap_err();
    assert_eq!(violation_codes(refused), ["payload-mismatch"]);
    let claim = requests::claim(system, &token, opened.id, requests::ClaimCall::new(matching_claim_body(), None), None)
        .await
        .unwrap();
    let second =
        requests::claim(system, &token, opened.id, requests::ClaimCall::new(matching_claim_body(), None), None)
            .await
            .unwrap_err();
    assert!(matches!(second, Error::Refused(Refusal::AlreadyClaimed)), "{second:?}");

    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Succeeded, detail: "rolled out".into() };
    let done = requests::report(system, &token, opened.id, result).await.unwrap();
    assert_eq!(done.state, StateName::Succeeded);
    assert_eq!(
        event_kinds(&world, &cast, opened.id).await,
        [
            EventKind::RequestOpened,
            EventKind::RequestReviewed,
            EventKind::RequestReviewed,
            EventKind::RequestApproved,
            EventKind::ClaimRefused,
            EventKind::RequestClaimed,
            EventKind::RequestSucceeded,
        ]
    );
}

#[tokio::test]
async fn review_errors_follow_the_specified_precedence() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let unknown = system.new_id();
    assert_eq!(error_text(requests::review(system, &cast.ana, unknown, approval_body()).await), "request not found");

    let id = open_deployment(&world, &cast.el).await.id;
    let not_eligible = "you are not an eligible approver for this request";
    assert_eq!(error_text(requests::review(system, &cast.el, id, approval_body()).await), not_eligible);
    requests::review(system, &cast.ana, id, approval_body()).await.unwrap();
    assert_eq!(error_text(requests::review(system, &cast.ana, id, rejection_body()).await), "already reviewed");

    requests::cancel(system, &cast.el, id, "superseded").await.unwrap();
    assert_eq!(error_text(requests::review(system, &cast.bo, id, approval_body()).await), "request not found");
    assert_eq!(error_text(requests::review(system, &cast.el, id, approval_body()).await), "request not found");

    let rejected = open_deployment(&world, &cast.el).await.id;
    requests::review(system, &cast.cy, rejected, rejection_body()).await.unwrap();
    let late = requests::review(system, &cast.bo, rejected, approval_body()).await.unwrap_err();
    assert!(matches!(late, Error::Refused(Refusal::Closed(StateName::Rejected))), "{late:?}");
}

#[tokio::test]
async fn token_cannot_review_requests() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el).await.id;
    let token = world.token(&cast.di, &["requests.open", "requests.read", "requests.claim"]).await;
    let refused = requests::review(&world.system, &token, id, approval_body()).await.unwrap_err();
    assert!(matches!(refused, Error::TokenForbidden(_)), "{refused:?}");
    let seen = requests::show(&world.system, &token, id).await.unwrap();
    assert_eq!(seen.can_approve.reason.as_deref(), Some("API tokens can't review requests."));
}

#[tokio::test]
async fn invalid_request_reports_all_field_errors_at_once() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let body = OpenBody {
        action: "release.deplyo".into(),
        target: TargetBody { project: Some("nope".into()), ..TargetBody::default() },
        ..OpenBody::default()
    };
    let Err(Error::Invalid(errors)) = requests::open(system, &cast.el, requests::Submission::new(body), None).await
    else {
        panic!()
    };
    assert!(errors.message_for("action").is_some() && errors.message_for("target.project").is_some(), "{errors:?}");

    let no_environment =
        OpenBody { target: TargetBody { project: Some("api".into()), ..TargetBody::default() }, ..deployment_body() };
    assert!(
        field_error(
            requests::open(system, &cast.el, requests::Submission::new(no_environment), None).await,
            "target.environment"
        )
        .contains("needs")
    );
}

#[tokio::test]
async fn idempotency_key_returns_the_request_that_it_opened() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let key = Idempotency::new("build-7", "request", &deployment_body()).unwrap();
    let first =
        requests::open(system, &cast.el, requests::Submission::new(deployment_body()), Some(&key)).await.unwrap();
    let again =
        requests::open(system, &cast.el, requests::Submission::new(deployment_body()), Some(&key)).await.unwrap();
    assert!(first.created && !again.created);
    assert_eq!(first.request.id, again.request.id);

    let other = OpenBody { reason: "something else".into(), ..deployment_body() };
    let clash = Idempotency::new("build-7", "request", &other).unwrap();
    let refused = requests::open(system, &cast.el, requests::Submission::new(other), Some(&clash)).await.unwrap_err();
    assert!(matches!(refused, Error::Conflict(_)), "{refused:?}");

    let somebody_elses =
        requests::open(system, &cast.cy, requests::Submission::new(deployment_body()), Some(&key)).await.unwrap();
    assert!(somebody_elses.created, "keys belong to their caller");
}

#[tokio::test]
async fn request_expires_on_time_even_before_upkeep_runs() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let pending = open_deployment(&world, &cast.el).await.id;
    let waiting = open_and_approve(&world, &cast).await;

    world.clock.advance(chrono::TimeDelta::hours(24) - chrono::TimeDelta::seconds(1));
    assert_eq!(requests::show(system, &cast.el, waiting).await.unwrap().state, StateName::Approved);
    world.clock.advance(chrono::TimeDelta::seconds(1));
    assert_eq!(requests::show(system, &cast.el, waiting).await.unwrap().state, StateName::Expired);
    let late = requests::claim(system, &cast.el, waiting, requests::ClaimCall::new(matching_claim_body(), None), None)
        .await
        .unwrap_err();
    assert!(matches!(late, Error::Refused(Refusal::NotApproved(StateName::Expired))), "{late:?}");

    world.clock.advance(chrono::TimeDelta::days(6));
    let late = requests::review(system, &cast.ana, pending, approval_body()).await.unwrap_err();
    assert!(matches!(late, Error::Refused(Refusal::Closed(StateName::Expired))), "{late:?}");
    assert_eq!(requests::upkeep::run(system).await.unwrap(), 2);
    assert_eq!(requests::upkeep::run(system).await.unwrap(), 0);
    assert_eq!(event_kinds(&world, &cast, pending).await.last(), Some(&EventKind::RequestExpired));
}

#[tokio::test]
async fn claim_reopens_a_request_that_lost_its_quorum() {
    let (world, cast) = world_with_policy().await;
    let id = open_and_approve(&world, &cast).await;
    world.deactivate(&cast.di, cast.ana.member).await;
    let refused =
        requests::claim(&world.system, &cast.el, id, requests::ClaimCall::new(matching_claim_body(), None), None)
            .await
            .unwrap_err();
    assert_eq!(violation_codes(refused), ["quorum-lost"]);
    let view = requests::show(&world.system, &cast.el, id).await.unwrap();
    assert_eq!(view.state, StateName::Pending);
    assert_eq!(view.policies[0].infeasible, ["needs 1 more person with the role tech-lead"]);
    assert_eq!(event_kinds(&world, &cast, id).await.last(), Some(&EventKind::RequestReopened));
}

#[tokio::test]
async fn gate_check_and_request_view_report_the_same_violations_as_a_claim() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let id = open_and_approve(&world, &cast).await;
    let said = async || {
        let answer = requests::gate(system, &cast.el, id).await.unwrap();
        let view = requests::show(system, &cast.el, id).await.unwrap();
        assert_eq!((answer.state, &answer.violations), (view.state, &view.blocked_by));
        assert_eq!(answer.data.ok, view.state == StateName::Approved && view.blocked_by.is_empty());
        view.blocked_by.into_iter().map(|violation| violation.code).collect::<Vec<_>>()
    };
    assert!(said().await.is_empty());
    let mut later = production_gate_body();
    (later.name, later.quorum) = ("Later".into(), Default::default());
    later.quorum.min_approvals = 1;
    create_and_bind(&world, &cast.di, later, "api/production").await;
    assert_eq!(said().await, ["policy-added"]);
    requests::gated::freeze(system, &cast.di, cast.production, "Incident").await.unwrap();
    assert_eq!(said().await, ["environment-frozen", "policy-added"]);
    world.deactivate(&cast.di, cast.ana.member).await;
    assert_eq!(said().await, ["environment-frozen", "policy-added", "quorum-lost"]);
    let refused = requests::claim(system, &cast.el, id, requests::ClaimCall::new(matching_claim_body(), None), None)
        .await
        .unwrap_err();
    assert_eq!(violation_codes(refused), ["environment-frozen", "policy-added", "quorum-lost"]);
    assert!(said().await.is_empty(), "it is pending again, which says enough");
}

#[tokio::test]
async fn upkeep_reopens_a_request_that_lost_its_quorum() {
    let (world, cast) = world_with_policy().await;
    let id = open_and_approve(&world, &cast).await;
    assert_eq!(requests::upkeep::run(&world.system).await.unwrap(), 0, "it holds");
    world.deactivate(&cast.di, cast.bo.member).await;
    assert_eq!(requests::upkeep::run(&world.system).await.unwrap(), 1);
    assert_eq!(requests::show(&world.system, &cast.el, id).await.unwrap().state, StateName::Pending);
    let again = requests::review(&world.system, &cast.cy, id, approval_body()).await.unwrap();
    assert_eq!(again.state, StateName::Approved);
}

#[tokio::test]
async fn request_shows_when_its_pipeline_stopped_polling() {
    let (world, cast) = world_with_policy().await;
    let body = TokenBody { name: "ci".into(), scopes: vec!["requests.open".into()], expires_in_days: None };
    let secret = tokens::issue(&world.system, &cast.di, body, None).await.unwrap().secret;
    let pipeline = tokens::authenticate(&world.system, &secret).await.unwrap();
    let (by_token, in_person) =
        (open_deployment(&world, &pipeline).await.id, open_deployment(&world, &cast.el).await.id);
    let silent = async |id| requests::detail(&world.system, &cast.di, id).await.unwrap().silent_since;
    let last = world.system.now();
    assert_eq!(silent(by_token).await, None);
    world.clock.advance(TimeDelta::minutes(7));
    assert_eq!(silent(by_token).await, Some(last));
    assert_eq!(silent(in_person).await, None);
    tokens::authenticate(&world.system, &secret).await.unwrap();
    assert_eq!(silent(by_token).await, None, "it asks again");
}

#[tokio::test]
async fn team_change_that_completes_a_quorum_approves_the_request() {
    let (world, cast) = world_with_cast().await;
    let mut body = production_gate_body();
    body.quorum.min_distinct_teams = 0;
    body.quorum.required_org_roles.clear();
    create_and_bind(&world, &cast.di, body, "api/production").await;
    let id = open_deployment(&world, &cast.el).await.id;
    requests::review(&world.system, &cast.cy, id, approval_body()).await.unwrap();
    requests::review(&world.system, &cast.di, id, approval_body()).await.unwrap();
    assert_eq!(requests::upkeep::run(&world.system).await.unwrap(), 0, "nobody from SRE yet");

    let teams = Some(vec!["SRE".to_owned()]);
    let body = governance::wire::directory::MemberBody { teams, ..Default::default() };
    service::directory::members::update(&world.system, &cast.di, cast.cy.member, body, None).await.unwrap();
    assert_eq!(requests::upkeep::run(&world.system).await.unwrap(), 1);
    assert_eq!(requests::show(&world.system, &cast.el, id).await.unwrap().state, StateName::Approved);
}

#[tokio::test]
async fn long_poll_returns_the_latest_state_and_fails_if_its_token_is_revoked() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el).await.id;
    let token = world.token(&cast.di, &["requests.read"]).await;
    let closing = std::future::pending::<()>;
    let wait = async |state, seconds| {
        let known = requests::KnownState { state, reviews: None };
        requests::wait(&world.system, &token, id, known, Duration::from_secs(seconds), closing()).await
    };
    let (waited, ()) = tokio::join!(wait(Some(StateName::Pending), 1), async {
        requests::review(&world.system, &cast.bo, id, approval_body()).await.unwrap();
    });
    let waited = waited.unwrap();
    assert_eq!((waited.state, waited.reviews.len()), (StateName::Pending, 1));
    assert_eq!(waited.view, requests::show(&world.system, &token, id).await.unwrap());

    let (refused, ()) = tokio::join!(wait(None, 30), async {
        let all = service::tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items;
        service::tokens::revoke(&world.system, &cast.di, all[0].id.into()).await.unwrap();
    });
    assert!(matches!(refused, Err(Error::Unauthenticated)), "{refused:?}");
}

#[tokio::test]
async fn long_poll_with_a_review_count_returns_on_any_new_review() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el).await.id;
    let wait = async |reviews| {
        let known = requests::KnownState { state: Some(StateName::Pending), reviews: Some(reviews) };
        let began = std::time::Instant::now();
        let waited =
            requests::wait(&world.system, &cast.di, id, known, Duration::from_secs(30), std::future::pending::<()>());
        (waited.await.unwrap().reviews.len(), began.elapsed())
    };
    let (waited, ()) = tokio::join!(wait(0), async {
        requests::review(&world.system, &cast.bo, id, approval_body()).await.unwrap();
    });
    assert_eq!(waited.0, 1);
    assert!(waited.1 < Duration::from_secs(15), "{waited:?}");
    assert_eq!(wait(0).await.0, 1, "what happened between two calls is not missed");
}

#[tokio::test]
async fn claim_retried_with_its_idempotency_key_returns_the_same_claim() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el).await.id;
    let system = &world.system;
    let key = |body: &ClaimBody| Idempotency::new("run-1", &format!("claim of {id}"), body).unwrap();
    let claim = async |by: &Caller, body: ClaimBody| {
        let key = key(&body);
        requests::claim(system, by, id, requests::ClaimCall::new(body, None), Some(&key)).await
    };
    let early = claim(&cast.el, matching_claim_body()).await.unwrap_err();
    assert!(matches!(early, Error::Refused(Refusal::NotApproved(_))), "{early:?}");
    requests::review(system, &cast.ana, id, approval_body()).await.unwrap();
    requests::review(system, &cast.bo, id, approval_body()).await.unwrap();
    let first = claim(&cast.el, matching_claim_body()).await.expect("the earlier refusal shouldn't be replayed");
    assert_eq!(claim(&cast.el, matching_claim_body()).await.unwrap(), first);
    let other = ClaimBody::new(Digest::compute("image: evil"));
    assert!(matches!(claim(&cast.el, other).await, Err(Error::Conflict(_))), "a key stands for one body");
    let theirs = claim(&cast.di, matching_claim_body()).await.unwrap_err();
    assert!(matches!(theirs, Error::Refused(Refusal::AlreadyClaimed)), "{theirs:?}");
    let claims = requests::detail(system, &cast.di, id).await.unwrap().timeline;
    assert_eq!(claims.iter().filter(|event| event.kind == Some(EventKind::RequestClaimed)).count(), 1);
}

#[tokio::test]
async fn requests_keep_the_version_that_they_were_opened_with() {
    let (world, cast) = world_with_cast().await;
    let mut body = production_gate_body();
    body.quorum = Default::default();
    let policy = create_and_bind(&world, &cast.di, body.clone(), "api/production").await;
    let id = open_deployment(&world, &cast.el).await.id;
    body.quorum.min_approvals = 3;
    let version = governance::wire::policies::VersionBody {
        base_version: Some(1),
        policy: body,
        reason: String::new(),
        confirm: None,
    };
    policies::save(&world.system, &cast.di, policy, &version, None).approved(&world.system, &cast.di).await.unwrap();

    let view = requests::review(&world.system, &cast.bo, id, approval_body()).await.unwrap();
    assert_eq!((view.state, view.policies[0].version), (StateName::Approved, 1));
    assert_eq!(open_deployment(&world, &cast.el).await.policies[0].version, 2);
}

#[tokio::test]
async fn approval_can_be_retracted_while_pending_and_given_again() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let id = open_deployment(&world, &cast.el).await.id;
    requests::review(system, &cast.ana, id, approval_body()).await.unwrap();
    let back = requests::retract(system, &cast.ana, id).await.unwrap();
    assert!(back.reviews.is_empty() && back.policies[0].approvals == 0);
    assert_eq!(error_text(requests::retract(system, &cast.ana, id).await), "you haven't approved this request");
    requests::review(system, &cast.ana, id, approval_body()).await.unwrap();
    requests::review(system, &cast.bo, id, approval_body()).await.unwrap();
    assert!(error_text(requests::retract(system, &cast.ana, id).await).contains("approved"));
}

#[tokio::test]
async fn a_frozen_environment_blocks_opening_and_claiming() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let id = open_and_approve(&world, &cast).await;
    let gated = requests::gated::freeze(system, &cast.di, cast.production, "Black Friday").await.unwrap();
    assert!(matches!(gated, ChangeOutcome::Done { request: Some(_) }), "{gated:?}");

    assert_eq!(
        violation_codes(
            requests::open(system, &cast.el, requests::Submission::new(deployment_body()), None).await.unwrap_err()
        ),
        ["environment-frozen"]
    );
    assert_eq!(
        violation_codes(
            requests::claim(system, &cast.el, id, requests::ClaimCall::new(matching_claim_body(), None), None)
                .await
                .unwrap_err()
        ),
        ["environment-frozen"]
    );
    let again = requests::gated::freeze(system, &cast.di, cast.production, "").await.unwrap_err();
    assert!(matches!(again, Error::Conflict(_)), "{again:?}");
    requests::gated::unfreeze(system, &cast.di, cast.production, "").await.unwrap();
    requests::claim(system, &cast.el, id, requests::ClaimCall::new(matching_claim_body(), None), None).await.unwrap();
}

#[tokio::test]
async fn binding_a_policy_to_a_protected_environment_requires_approval() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let mut guard = production_gate_body();
    guard.actions = vec!["environment.policy_update".into()];
    guard.quorum = Default::default();
    create_and_bind(&world, &cast.di, guard, "api/production").await;

    let gate =
        policies::create(system, &cast.di, &PolicyBody { name: "Second".into(), ..production_gate_body() }, None)
            .await
            .unwrap();
    let body = BindBody {
        policy: gate.id.to_string(),
        environment: Some("api/production".into()),
        mode: Mode::Observe,
        ..BindBody::default()
    };
    let key = Idempotency::new("bind-1", "binding", &body).unwrap();
    let (binding, waits) = bindings::bind(system, &cast.di, &body, "stricter", Some(&key)).await.unwrap();
    let ChangeOutcome::Pending { request, .. } = waits else { panic!("{waits:?}") };
    let repeated = bindings::bind(system, &cast.di, &body, "stricter", Some(&key)).await.unwrap();
    assert_eq!(repeated, (binding, waits));
    assert!(matches!(bindings::show(system, &cast.di, binding).await, Err(Error::NotFound(_))));

    let view = requests::review(system, &cast.bo, request, approval_body()).await.unwrap();
    assert_eq!(view.state, StateName::Succeeded);
    assert_eq!(bindings::show(system, &cast.di, binding).await.unwrap().mode, Mode::Observe);
    assert_eq!(
        event_kinds(&world, &cast, request).await,
        [
            EventKind::RequestOpened,
            EventKind::RequestReviewed,
            EventKind::RequestApproved,
            EventKind::RequestClaimed,
            EventKind::BindingCreated,
            EventKind::RequestSucceeded,
        ]
    );
}

#[tokio::test]
async fn policy_update_request_cannot_be_opened_directly() {
    let (world, cast) = world_with_policy().await;
    let body = OpenBody { action: "environment.policy_update".into(), ..deployment_body() };
    assert!(
        !field_error(requests::open(&world.system, &cast.di, requests::Submission::new(body), None).await, "action")
            .is_empty()
    );
}

#[tokio::test]
async fn deleting_a_project_deletes_its_environments_and_bindings() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let pending = open_and_approve(&world, &cast).await;
    let done = requests::gated::delete_project(system, &cast.di, cast.api, "retired")
        .approved(system, &cast.di)
        .await
        .unwrap();
    assert!(matches!(done, ChangeOutcome::Pending { .. }), "it ends a binding: {done:?}");
    assert!(bindings::list(system, &cast.di, &bindings::BindingFilter::default()).await.unwrap().is_empty());
    assert!(service::directory::projects::list(system, &cast.di).await.unwrap().is_empty());
    let refused =
        requests::claim(system, &cast.el, pending, requests::ClaimCall::new(matching_claim_body(), None), None)
            .await
            .unwrap_err();
    assert!(matches!(refused, Error::Refused(Refusal::NotApproved(StateName::Cancelled))), "{refused:?}");
}

#[tokio::test]
async fn freezing_and_deleting_need_permission_even_without_a_policy() {
    let (world, cast) = world_with_cast().await;
    let refused = requests::gated::freeze(&world.system, &cast.el, cast.staging, "").await.unwrap_err();
    assert!(matches!(refused, Error::Forbidden(_)), "{refused:?}");
    let body = OpenBody {
        action: "project.delete".into(),
        target: TargetBody { project: Some("api".into()), ..TargetBody::default() },
        ..OpenBody::default()
    };
    let refused = requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap_err();
    assert!(matches!(refused, Error::Forbidden(_)), "{refused:?}");
}

#[tokio::test]
async fn an_observed_policy_is_recorded_and_blocks_nothing() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let policy = policies::create(system, &cast.di, &production_gate_body(), None).await.unwrap();
    let body = BindBody {
        policy: policy.id.to_string(),
        environment: Some("api/production".into()),
        mode: Mode::Observe,
        ..BindBody::default()
    };
    bindings::bind(system, &cast.di, &body, "", None).await.unwrap();
    let view = open_deployment(&world, &cast.el).await;
    assert_eq!((view.gate, view.state), (Gate::Allowed, StateName::Approved));
    assert_eq!(view.observed[0].name, "Production Deploy Gate");
}

#[tokio::test]
async fn request_list_supports_every_filter_and_pagination() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let mut ids = Vec::new();
    for _ in 0..5 {
        ids.push(open_deployment(&world, &cast.el).await.id);
    }
    requests::cancel(system, &cast.el, ids[0], "").await.unwrap();
    let list = async |caller: &Caller, filter: RequestQuery| {
        let page = requests::list(system, caller, &filter, &PageRequest::default()).await.unwrap();
        page.items.iter().map(|view| view.number).collect::<Vec<_>>()
    };
    // Request 1 bound the policy.
    assert_eq!(list(&cast.ana, RequestQuery::default()).await, [6, 5, 4, 3, 2, 1]);
    assert_eq!(
        list(&cast.ana, RequestQuery { status: Some(StatusFilter::Pending), ..RequestQuery::default() }).await,
        [6, 5, 4, 3]
    );
    assert_eq!(
        list(&cast.ana, RequestQuery { status: Some(StatusFilter::Decided), ..RequestQuery::default() }).await,
        [2, 1]
    );
    assert_eq!(
        list(&cast.ana, RequestQuery { can_approve: Some(true), ..RequestQuery::default() }).await,
        [6, 5, 4, 3]
    );
    assert!(list(&cast.el, RequestQuery { can_approve: Some(true), ..RequestQuery::default() }).await.is_empty());
    assert_eq!(list(&cast.ana, RequestQuery { text: Some("#3".into()), ..RequestQuery::default() }).await, [3]);
    assert_eq!(
        list(&cast.ana, RequestQuery { text: Some("CHECKOUT".into()), ..RequestQuery::default() }).await.len(),
        5
    );
    assert!(list(&cast.ana, RequestQuery { text: Some("100%".into()), ..RequestQuery::default() }).await.is_empty());
    let each = [
        (5, RequestQuery { requester: Some("el@example.com".into()), ..RequestQuery::default() }),
        (6, RequestQuery { project: Some("api".into()), ..RequestQuery::default() }),
        (6, RequestQuery { environment: Some("Production".into()), ..RequestQuery::default() }),
        (6, RequestQuery { cluster: Some("eu-1".into()), ..RequestQuery::default() }),
        (5, RequestQuery { policy: Some("Production Deploy Gate".into()), ..RequestQuery::default() }),
        (5, RequestQuery { kind: Some(governance::ActionType::Release), ..RequestQuery::default() }),
    ];
    for (count, filter) in each {
        assert_eq!(list(&cast.ana, filter.clone()).await.len(), count, "{filter:?}");
    }
    assert!(
        list(&cast.ana, RequestQuery { project: Some("other".into()), ..RequestQuery::default() }).await.is_empty()
    );
    assert!(
        list(&cast.ana, RequestQuery { kind: Some(governance::ActionType::Cluster), ..RequestQuery::default() })
            .await
            .is_empty()
    );

    let first =
        requests::list(system, &cast.ana, &RequestQuery::default(), &PageRequest { after: None, limit: Some(2) })
            .await
            .unwrap();
    let rest =
        requests::list(system, &cast.ana, &RequestQuery::default(), &PageRequest { after: first.next, limit: Some(9) })
            .await
            .unwrap();
    assert_eq!((first.items.len(), rest.items.len(), rest.next), (2, 4, None));

    world.clock.advance(chrono::TimeDelta::hours(25));
    assert_eq!(list(&cast.ana, RequestQuery { stale: true, ..RequestQuery::default() }).await, [6, 5, 4, 3]);
    let counts = requests::counts(system, &cast.ana).await.unwrap();
    assert_eq!((counts.waiting_for_me, counts.pending, counts.mine), (1, 4, 0), "three are replaced");
}

#[tokio::test]
async fn request_is_invisible_to_another_organization() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let zoe = world.other_owner().await;
    let id = open_deployment(&world, &cast.el).await.id;
    assert_eq!(error_text(requests::show(system, &zoe, id).await), "request not found");
    assert_eq!(error_text(requests::detail(system, &zoe, id).await), "request not found");
    assert_eq!(error_text(requests::review(system, &zoe, id, approval_body()).await), "request not found");
    assert_eq!(error_text(requests::cancel(system, &zoe, id, "").await), "request not found");
    assert_eq!(
        error_text(
            requests::claim(system, &zoe, id, requests::ClaimCall::new(matching_claim_body(), None), None).await
        ),
        "request not found"
    );
    assert_eq!(error_text(requests::comment(system, &zoe, id, "hello", None).await), "request not found");
    assert!(
        requests::list(system, &zoe, &RequestQuery::default(), &PageRequest::default()).await.unwrap().items.is_empty()
    );
    let elsewhere = OpenBody { resubmission_of: Some(id), ..deployment_body() };
    assert!(
        !field_error(
            requests::open(system, &zoe, requests::Submission::new(elsewhere.clone()), None).await,
            "resubmissionOf"
        )
        .is_empty()
    );
    assert!(
        !field_error(requests::open(system, &zoe, requests::Submission::new(elsewhere), None).await, "target.project")
            .is_empty()
    );
    let events = audit::list(system, &zoe, &audit::AuditFilter::default(), &PageRequest::default()).await.unwrap();
    assert!(events.items.iter().all(|event| event.request.is_none()));
}

#[tokio::test]
async fn audit_log_needs_permission_and_can_be_filtered() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    open_and_approve(&world, &cast).await;
    let refused =
        audit::list(system, &cast.el, &audit::AuditFilter::default(), &PageRequest::default()).await.unwrap_err();
    assert!(matches!(refused, Error::Forbidden(_)), "{refused:?}");
    let by_ana = audit::AuditFilter {
        actor: Some("ana@example.com".into()),
        kinds: vec![EventKind::RequestReviewed],
        ..audit::AuditFilter::default()
    };
    let page = audit::list(system, &cast.di, &by_ana, &PageRequest::default()).await.unwrap();
    assert_eq!(page.items.len(), 1);
    assert_eq!(page.items[0].sentence, "approved");
    assert_eq!(page.items[0].text.as_deref(), Some("Looks right"));

    let all =
        audit::list(system, &cast.di, &audit::AuditFilter::default(), &PageRequest { after: None, limit: Some(200) })
            .await
            .unwrap();
    let sequences: Vec<i64> = all.items.iter().map(|event| event.sequence).collect();
    let gapless: Vec<i64> = (1..=all.items.len() as i64).rev().collect();
    assert_eq!(sequences, gapless);
}

#[tokio::test]
async fn resubmission_shows_what_changed_and_is_linked_from_the_original() {
    let (world, cast) = world_with_policy().await;
    let system = &world.system;
    let first = open_deployment(&world, &cast.el).await;
    let mut body = deployment_body();
    body.resubmission_of = Some(first.id);
    let same =
        requests::open(system, &cast.el, requests::Submission::new(body.clone()), None).await.unwrap().request.view;
    let detail = requests::detail(system, &cast.ana, same.id).await.unwrap();
    let earlier = detail.earlier.unwrap();
    assert_eq!((earlier.request.id, earlier.request.number), (first.id, first.number));
    assert!(!earlier.since.has_changes(), "{:?}", earlier.since);

    body.reason = "Fix checkout, for good".into();
    body.payload.as_mut().unwrap().text = Some("image: api:1.4.3".into());
    let changed = requests::open(system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.view;
    let earlier = requests::detail(system, &cast.ana, changed.id).await.unwrap().earlier.unwrap();
    assert!(earlier.since.reason && earlier.since.payload && !earlier.since.target);
    assert_eq!(earlier.reason, "Fix checkout");
    assert_eq!(earlier.payload.unwrap().text(), PAYLOAD);

    let first = requests::detail(system, &cast.ana, first.id).await.unwrap();
    assert!(first.earlier.is_none());
    let numbers: Vec<u64> = first.resubmissions.iter().map(|request| request.number).collect();
    assert_eq!(numbers, [same.number, changed.number]);
}

#[tokio::test]
async fn reading_a_payload_needs_access_to_its_request() {
    let (world, cast) = world_with_policy().await;
    let request = open_deployment(&world, &cast.el).await;
    let (number, payload) = requests::payload(&world.system, &cast.ana, request.id).await.unwrap();
    assert_eq!((number, payload.unwrap().text().as_str()), (request.number, PAYLOAD));
    let stranger = world.other_owner().await;
    let refused = requests::payload(&world.system, &stranger, request.id).await.unwrap_err();
    assert!(matches!(refused, Error::Refused(Refusal::RequestNotFound)), "{refused:?}");
    let token = world.token(&cast.di, &["requests.open"]).await;
    let refused = requests::payload(&world.system, &token, request.id).await.unwrap_err();
    assert!(matches!(refused, Error::TokenForbidden(_)), "{refused:?}");
}

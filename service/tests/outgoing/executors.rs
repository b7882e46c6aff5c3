//! Executors: which requests they get, and how executions are leased, sent, retried and completed.

use crate::break_glass::one_hour_session;
use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::delivery::execution::{ExecutionState as S, Report};
use governance::event::EventKind;
use governance::ids::{ExecutorId, RequestId};
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::directory::ClusterBody;
use governance::wire::executors::{CallbackBody, ExecutionView, ExecutorBody, ExecutorChange, ExecutorCreated};
use governance::wire::policies::BindBody;
use governance::wire::requests::{
    ClaimBody, OpenBody, PayloadBody, RequestView, ResultBody, ResultStatus, ReviewBody, TargetBody,
};
use governance::{Digest, Gate, Permission, Refusal, StateName};
use messages::outgoing::{DeliveryOutcome, WebhookMessage, WebhookSecret};
use messages::webhooks::RotateBody;
use sea_orm::{ConnectionTrait, Database};
use service::executors::{self, callback};
use service::outbox::{Executions, HttpAttempt, HttpMessage, Outbox, OutgoingExecution};
use service::page::PageRequest;
use service::requests::gated;
use service::{
    Caller, Error, Idempotency, System, audit, bindings, break_glass, directory, notifications, policies, requests,
};
use std::time::Duration;

const PAYLOAD: &str = "image: api:1.4.2";

fn project_executor_body() -> ExecutorBody {
    ExecutorBody {
        project: Some("api".into()),
        url: "https://deploy.example.com/countersign?key=1".into(),
        time_limit_minutes: 30,
        enabled: true,
        ..ExecutorBody::default()
    }
}

async fn create_executor(world: &World, cast: &SampleOrganization) -> ExecutorCreated {
    executors::create(&world.system, &cast.di, project_executor_body(), None).await.unwrap()
}

/// Creates a world in which the project has an executor and no policies.
async fn world_with_executor() -> (World, SampleOrganization, ExecutorCreated) {
    let (world, cast) = world_with_cast().await;
    let executor = create_executor(&world, &cast).await;
    (world, cast, executor)
}

fn deployment_body() -> OpenBody {
    OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        payload: Some(PayloadBody { text: Some(PAYLOAD.into()), ..PayloadBody::default() }),
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    }
}

async fn open_deployment(world: &World, caller: &Caller) -> RequestView {
    requests::open(&world.system, caller, requests::Submission::new(deployment_body()), None)
        .await
        .unwrap()
        .request
        .view
}

/// Opens a deployment in a new environment, where no other request is before it.
async fn open_deployment_elsewhere(world: &World, cast: &SampleOrganization, name: &str) -> RequestView {
    world.create_environment(&cast.di, "api", name, None).await;
    let mut body = deployment_body();
    body.target.environment = Some(name.into());
    requests::open(&world.system, &cast.el, requests::Submission::new(body), None).await.unwrap().request.view
}

async fn show_request(world: &World, cast: &SampleOrganization, id: RequestId) -> RequestView {
    requests::show(&world.system, &cast.el, id).await.unwrap()
}

async fn show_execution(world: &World, cast: &SampleOrganization, id: RequestId) -> ExecutionView {
    show_request(world, cast, id).await.execution.unwrap()
}

async fn lease_due_executions(world: &World) -> Vec<OutgoingExecution> {
    lease_due_executions_on(&world.system).await
}

/// Leases the due executions, as one worker round of this server process does.
async fn lease_due_executions_on(system: &System) -> Vec<OutgoingExecution> {
    Executions.lease_due(system, &[]).await.unwrap()
}

/// Asserts that exactly one execution is due, and leases it.
async fn lease_single_execution(world: &World) -> OutgoingExecution {
    let mut handouts = lease_due_executions(world).await;
    assert_eq!(handouts.len(), 1, "{handouts:?}");
    handouts.pop().unwrap()
}

fn attempt_with_status(system: &System, status: u16) -> HttpAttempt {
    HttpAttempt {
        outcome: DeliveryOutcome::from_response(status, None, system.now()),
        status: Some(status),
        at: system.now(),
        took: Duration::from_millis(12),
        response: Vec::new(),
    }
}

async fn record_response(world: &World, outgoing: &OutgoingExecution, status: u16) {
    Executions.settle(&world.system, outgoing, &attempt_with_status(&world.system, status)).await.unwrap();
}

fn callback_secret(outgoing: &OutgoingExecution) -> String {
    let body: serde_json::Value = serde_json::from_str(&outgoing.body).unwrap();
    crate::support::link_secret(body["data"]["callback"]["url"].as_str().unwrap()).to_owned()
}

async fn report_via_callback(world: &World, secret: &str, status: Report, detail: &str) -> Result<S, Error> {
    let body = CallbackBody { status, detail: detail.into() };
    callback::report(&world.system, secret, &body).await.map(|taken| taken.state)
}

async fn claim(world: &World, caller: &Caller, id: RequestId) -> Result<(), Error> {
    let body = ClaimBody::new(Digest::compute(PAYLOAD));
    requests::claim(&world.system, caller, id, requests::ClaimCall::new(body, None), None).await.map(drop)
}

fn assert_callback_already_used(result: Result<S, Error>) {
    assert!(matches!(result, Err(Error::Refused(Refusal::CallbackSpent))), "{result:?}");
}

async fn event_kinds(world: &World, cast: &SampleOrganization, id: RequestId) -> Vec<EventKind> {
    let filter = audit::AuditFilter { request: Some(id.to_string()), ..audit::AuditFilter::default() };
    let page = audit::list(&world.system, &cast.di, &filter, &service::page::PageRequest::first()).await.unwrap();
    page.items.into_iter().rev().filter_map(|event| event.kind).collect()
}

#[tokio::test]
async fn approved_request_is_claimed_sent_and_completed_by_callback() {
    let (world, cast, executor) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    assert_eq!(request.execution.as_ref().map(|execution| execution.state), Some(S::Waiting));
    let named = request.executor.unwrap();
    assert_eq!(
        (named.id, named.of.as_str(), named.host.as_str()),
        (Some(executor.executor.id), "project api", "deploy.example.com")
    );
    let handout = lease_single_execution(&world).await;
    assert_eq!((handout.number, handout.url.as_str()), (1, executor.executor.url.as_str()));
    let seen = show_request(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.execution.unwrap().state), (StateName::Executing, S::Sent));
    let body: serde_json::Value = serde_json::from_str(&handout.body).unwrap();
    assert_eq!((&body["data"]["payload"]["text"], &body["data"]["requester"]["name"]), (&PAYLOAD.into(), &"El".into()));
    let outgoing = handout.post();
    let id = outgoing.id.to_string();
    let message = WebhookMessage { id: &id, timestamp: 1, body: outgoing.body.as_bytes() };
    let [_, _, (_, signature)] = message.headers(outgoing.secrets);
    let key: WebhookSecret = executor.secret.parse().unwrap();
    assert_eq!(key.verify(&message, &signature, 1, 0), Ok(()));
    record_response(&world, &handout, 202).await;
    let seen = show_execution(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.last_status, seen.last_error), (S::Acknowledged, Some(202), None));
    assert_eq!(seen.deadline, Some(world.system.now() + TimeDelta::minutes(30)));
    let secret = callback_secret(&handout);
    assert_eq!(report_via_callback(&world, &secret, Report::Running, "1 of 3").await.unwrap(), S::Running);
    assert_eq!(report_via_callback(&world, &secret, Report::Running, "2 of 3").await.unwrap(), S::Running);
    assert_eq!(show_execution(&world, &cast, request.id).await.detail, "2 of 3");
    assert_eq!(report_via_callback(&world, &secret, Report::Succeeded, "3 pods").await.unwrap(), S::Succeeded);
    let seen = show_request(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.claim.unwrap().detail.as_str()), (StateName::Succeeded, "3 pods"));
    assert_eq!(seen.execution.unwrap().state, S::Succeeded);
    assert_callback_already_used(report_via_callback(&world, &secret, Report::Failed, "").await);
    assert_eq!(
        event_kinds(&world, &cast, request.id).await,
        [EventKind::RequestOpened, EventKind::RequestApproved, EventKind::RequestClaimed, EventKind::RequestSucceeded]
    );
    let told = world.audit_lines(&cast.di).await;
    for says in [
        "Countersign sent the request to the executor of project api (deploy.example.com)",
        "The executor of project api reported success",
    ] {
        assert!(told.iter().any(|line| line.starts_with(says)), "{told:?}");
    }
    let rows = executors::executions(&world.system, &cast.di, executor.executor.id, 5).await.unwrap();
    assert_eq!((rows.len(), rows[0].request.number, rows[0].execution.state), (1, request.number, S::Succeeded));
}

#[tokio::test]
async fn execution_is_not_resent_after_acknowledgement_or_progress_report() {
    let (world, cast, _) = world_with_executor().await;
    for report_first in [true, false] {
        let request = open_deployment(&world, &cast.el).await;
        let handout = lease_single_execution(&world).await;
        if report_first {
            report_via_callback(&world, &callback_secret(&handout), Report::Running, "").await.unwrap();
            // The attempt's response was lost or contradicts the report.
            record_response(&world, &handout, 410).await;
        } else {
            record_response(&world, &handout, 204).await;
        }
        world.clock.advance(TimeDelta::minutes(29));
        assert!(lease_due_executions(&world).await.is_empty());
        let open = show_execution(&world, &cast, request.id).await;
        assert!(matches!(open.state, S::Running | S::Acknowledged), "{open:?}");
        report_via_callback(&world, &callback_secret(&handout), Report::Failed, "").await.unwrap();
    }
}

#[tokio::test]
async fn failed_send_is_retried_unchanged_until_acknowledged() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let first = lease_single_execution(&world).await;
    record_response(&world, &first, 500).await;
    let seen = show_execution(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.last_error.as_deref()), (S::Sent, Some("the receiver answered 500")));
    let next = seen.next_attempt_at.unwrap();
    assert!(lease_due_executions(&world).await.is_empty());
    world.clock.advance(next - world.system.now());
    let second = lease_single_execution(&world).await;
    assert_eq!((second.number, second.id(), &second.body), (2, first.id(), &first.body));
    // A late response to an earlier attempt counts only if it's a success.
    record_response(&world, &first, 404).await;
    assert_eq!(show_execution(&world, &cast, request.id).await.state, S::Sent);
    record_response(&world, &first, 200).await;
    assert_eq!(show_execution(&world, &cast, request.id).await.state, S::Acknowledged);
}

#[tokio::test]
async fn permanent_http_error_fails_the_request_with_a_reason() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let handout = lease_single_execution(&world).await;
    record_response(&world, &handout, 410).await;
    let seen = show_request(&world, &cast, request.id).await;
    assert_eq!(
        (seen.state, seen.claim.unwrap().detail.as_str()),
        (StateName::Failed, "refused by the executor: HTTP 410")
    );
    let ended = seen.execution.unwrap();
    assert_eq!((ended.state, ended.last_status, ended.last_error), (S::Failed, Some(410), None));
    world.clock.advance(TimeDelta::hours(2));
    assert!(lease_due_executions(&world).await.is_empty());
    assert_callback_already_used(report_via_callback(&world, &callback_secret(&handout), Report::Succeeded, "").await);
}

#[tokio::test]
async fn execution_times_out_without_acknowledgement_or_result() {
    let (world, cast, _) = world_with_executor().await;
    let silent = open_deployment(&world, &cast.el).await;
    let handout = lease_single_execution(&world).await;
    world.clock.advance(TimeDelta::minutes(30));
    // The time limit applies even before the timeout is recorded.
    assert_callback_already_used(report_via_callback(&world, &callback_secret(&handout), Report::Running, "").await);
    assert!(lease_due_executions(&world).await.is_empty());
    let detail = |seen: RequestView| (seen.state, seen.claim.unwrap().detail);
    let says = "the executor did not acknowledge the request within 30 minutes";
    assert_eq!(detail(show_request(&world, &cast, silent.id).await), (StateName::Failed, says.to_owned()));
    let idle = open_deployment(&world, &cast.el).await;
    let handout = lease_single_execution(&world).await;
    record_response(&world, &handout, 200).await;
    report_via_callback(&world, &callback_secret(&handout), Report::Running, "2 of 3 pods").await.unwrap();
    world.clock.advance(TimeDelta::minutes(30));
    assert!(lease_due_executions(&world).await.is_empty());
    let says = "the executor reported no result within 30 minutes";
    assert_eq!(detail(show_request(&world, &cast, idle.id).await), (StateName::Failed, says.to_owned()));
    let told = world.audit_lines(&cast.di).await;
    for why in ["it did not acknowledge the request", "it reported no result"] {
        let says = format!("Countersign gave up waiting for the executor of project api after 30 minutes: {why}");
        assert!(told.iter().any(|line| line.starts_with(&says)), "{told:?}");
    }
    let ended = show_execution(&world, &cast, idle.id).await;
    assert_eq!((ended.detail.as_str(), ended.given_up.as_deref()), ("2 of 3 pods", Some(says)));
    assert_eq!((ended.last_status, ended.last_error), (Some(200), None));
    assert_callback_already_used(report_via_callback(&world, &callback_secret(&handout), Report::Succeeded, "").await);
}

#[tokio::test]
async fn execution_is_leased_again_after_a_crash_between_claim_and_send() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    drop(lease_single_execution(&world).await);
    assert!(lease_due_executions(&world).await.is_empty(), "it is taken");
    world.clock.advance(TimeDelta::seconds(60));
    assert_eq!(lease_single_execution(&world).await.number, 2);
    let claims = event_kinds(&world, &cast, request.id).await;
    assert_eq!(claims.iter().filter(|kind| **kind == EventKind::RequestClaimed).count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_processes_send_each_request_once() {
    let (world, cast, _) = world_with_executor().await;
    let mut ids = Vec::new();
    for name in ["one", "two", "three"] {
        ids.push(open_deployment_elsewhere(&world, &cast, name).await.id);
    }
    let store = service::store::Store::connect(&world.database.url).await.unwrap();
    let other = System::new(store, std::sync::Arc::new(world.clock.clone()), "https://countersign.example/");
    let rounds = (0..6).map(|n| lease_due_executions_on(if n % 2 == 0 { &world.system } else { &other }));
    let taken = futures::future::join_all(rounds).await;
    let mut sent: Vec<_> = taken.into_iter().flatten().map(|handout| handout.id()).collect();
    sent.sort_unstable();
    let all = sent.len();
    sent.dedup();
    assert_eq!((all, sent.len()), (3, 3));
    for id in ids {
        assert_eq!(show_execution(&world, &cast, id).await.attempts, 1);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn only_one_of_several_concurrent_final_reports_is_accepted() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let secret = callback_secret(&lease_single_execution(&world).await);
    let all = (0..6)
        .map(|n| report_via_callback(&world, &secret, if n % 2 == 0 { Report::Succeeded } else { Report::Failed }, ""));
    let results = futures::future::join_all(all).await;
    assert_eq!(results.iter().filter(|result| result.is_ok()).count(), 1, "{results:?}");
    let ends = event_kinds(&world, &cast, request.id).await;
    let ended = |kind: &&EventKind| matches!(kind, EventKind::RequestSucceeded | EventKind::RequestFailed);
    assert_eq!(ends.iter().filter(ended).count(), 1);
}

#[tokio::test]
async fn requester_can_cancel_but_not_claim_a_request_with_an_executor() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let refused = claim(&world, &cast.el, request.id).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::ExecutorInCharge(_)))), "{refused:?}");
    let says = "the webhook executor of project api runs this request, so you can't claim it or report on it";
    assert_eq!(error_text(refused), says);
    let gate = requests::gate(&world.system, &cast.el, request.id).await.unwrap();
    assert_eq!((gate.data.ok, gate.violations[0].message.as_str()), (false, says));
    assert!(matches!(claim(&world, &cast.bo, request.id).await, Err(Error::Refused(Refusal::MayNot(_)))));
    requests::cancel(&world.system, &cast.el, request.id, "").await.unwrap();
    assert!(lease_due_executions(&world).await.is_empty());
    assert_eq!(show_request(&world, &cast, request.id).await.execution, None);
}

async fn bind_production_policy(world: &World, cast: &SampleOrganization) {
    let body: PolicyBody = production_gate_body();
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
}

async fn approve(world: &World, caller: &Caller, id: RequestId) -> RequestView {
    let body = ReviewBody::new(Verdict::Approve, "");
    requests::review(&world.system, caller, id, body).await.unwrap()
}

#[tokio::test]
async fn request_is_reopened_if_an_approval_is_lost_before_the_claim() {
    let (world, cast, _) = world_with_executor().await;
    bind_production_policy(&world, &cast).await;
    let request = open_deployment(&world, &cast.el).await;
    let pending = show_request(&world, &cast, request.id).await;
    assert_eq!((pending.executor.unwrap().of.as_str(), pending.execution), ("project api", None));
    approve(&world, &cast.ana, request.id).await;
    assert_eq!(approve(&world, &cast.bo, request.id).await.execution.unwrap().state, S::Waiting);
    world.deactivate(&cast.di, cast.ana.member).await;
    assert!(lease_due_executions(&world).await.is_empty());
    let seen = show_request(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.execution), (StateName::Pending, None));
    let kinds = event_kinds(&world, &cast, request.id).await;
    assert_eq!(kinds[kinds.len() - 2..], [EventKind::ClaimRefused, EventKind::RequestReopened]);
}

async fn unread_notification_sentences(world: &World, caller: &Caller) -> Vec<String> {
    let told = notifications::list(&world.system, caller, true, &PageRequest::first()).await.unwrap();
    told.items.into_iter().map(|told| told.sentence).collect()
}

#[tokio::test]
async fn execution_waits_for_a_freeze_and_goes_on_by_itself() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    gated::freeze(&world.system, &cast.di, cast.production, "Incident").await.unwrap();
    assert!(lease_due_executions(&world).await.is_empty());
    world.clock.advance(TimeDelta::days(10));
    let seen = show_request(&world, &cast, request.id).await;
    assert_eq!((seen.state, seen.execution.unwrap().state), (StateName::Approved, S::Waiting));
    assert!(lease_due_executions(&world).await.is_empty());
    assert!(matches!(claim(&world, &cast.el, request.id).await, Err(Error::Refused(Refusal::ExecutorInCharge(_)))));
    gated::unfreeze(&world.system, &cast.di, cast.production, "").await.unwrap();
    requests::upkeep::run(&world.system).await.unwrap();
    assert_eq!(lease_single_execution(&world).await.number, 1);
}

#[tokio::test]
async fn execution_stopped_by_a_new_policy_must_be_resumed_manually() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap();
    let bind =
        BindBody { policy: policy.id.to_string(), environment: Some("api/production".into()), ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    assert!(lease_due_executions(&world).await.is_empty());
    let seen = show_request(&world, &cast, request.id).await;
    let stopped = seen.execution.unwrap();
    assert_eq!((seen.state, stopped.state, stopped.can_resume), (StateName::Approved, S::Failed, true));
    let why = &seen.blocked_by[0].message;
    assert_eq!(stopped.last_error, Some(format!("it could not be claimed: {why}")));
    let says = format!(
        "Your request is approved, but couldn't be sent to the executor of project api (deploy.example.com): {why}"
    );
    assert_eq!(unread_notification_sentences(&world, &cast.el).await, [says]);
    assert!(lease_due_executions(&world).await.is_empty());
    assert_eq!(unread_notification_sentences(&world, &cast.el).await.len(), 1, "it is not tried again");
    policies::archive(&world.system, &cast.di, policy.id, "").approved(&world.system, &cast.di).await.unwrap();
    assert!(lease_due_executions(&world).await.is_empty(), "nothing goes on by itself");
    assert!(matches!(
        requests::resume(&world.system, &cast.bo, request.id).await,
        Err(Error::Refused(Refusal::MayNot(_)))
    ));
    let resumed = requests::resume(&world.system, &cast.el, request.id).await.unwrap();
    assert_eq!(resumed.execution.unwrap().state, S::Waiting);
    assert_eq!(event_kinds(&world, &cast, request.id).await.last(), Some(&EventKind::RequestResumed));
    let told = world.audit_lines(&cast.di).await;
    assert!(told.last().unwrap().starts_with("El asked for the held request to run"), "{told:?}");
    assert_eq!(lease_single_execution(&world).await.number, 1);
    assert!(matches!(requests::resume(&world.system, &cast.el, request.id).await, Err(Error::Conflict(_))));
}

#[tokio::test]
async fn deleting_an_executor_releases_unsent_and_fails_unacknowledged_requests() {
    let (world, cast, executor) = world_with_executor().await;
    let sent = open_deployment(&world, &cast.el).await;
    record_response(&world, &lease_single_execution(&world).await, 500).await;
    let acknowledged = open_deployment_elsewhere(&world, &cast, "other").await;
    let handout = lease_single_execution(&world).await;
    record_response(&world, &handout, 200).await;
    let waiting = open_deployment(&world, &cast.el).await;
    executors::delete(&world.system, &cast.di, executor.executor.id).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    assert!(lease_due_executions(&world).await.is_empty());
    claim(&world, &cast.el, waiting.id).await.unwrap();
    let seen = show_request(&world, &cast, sent.id).await;
    let says = "the executor was removed or disabled before it acknowledged the request";
    assert_eq!((seen.state, seen.claim.unwrap().detail.as_str()), (StateName::Failed, says));
    assert_eq!(
        report_via_callback(&world, &callback_secret(&handout), Report::Succeeded, "").await.unwrap(),
        S::Succeeded
    );
    let seen = show_request(&world, &cast, acknowledged.id).await;
    assert_eq!((seen.state, seen.executor.unwrap().id), (StateName::Succeeded, None));
}

#[tokio::test]
async fn stopped_request_can_be_claimed_after_the_executor_is_disabled() {
    let (world, cast, executor) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    gated::freeze(&world.system, &cast.di, cast.production, "Incident").await.unwrap();
    assert!(lease_due_executions(&world).await.is_empty());
    gated::unfreeze(&world.system, &cast.di, cast.production, "").await.unwrap();
    let off = ExecutorChange { enabled: false, ..project_executor_body().change() };
    executors::change(&world.system, &cast.di, executor.executor.id, &off).await.unwrap();
    claim(&world, &cast.el, request.id).await.unwrap();
    assert_eq!(open_deployment(&world, &cast.el).await.executor, None);
}

#[tokio::test]
async fn request_can_be_claimed_after_the_executor_drops_its_action() {
    let (world, cast, executor) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let other = ExecutorChange { actions: vec!["rollback.execute".into()], ..project_executor_body().change() };
    executors::change(&world.system, &cast.di, executor.executor.id, &other).await.unwrap();
    assert_eq!(show_request(&world, &cast, request.id).await.execution, None);
    assert!(lease_due_executions(&world).await.is_empty());
    claim(&world, &cast.el, request.id).await.unwrap();
}

#[tokio::test]
async fn retries_keep_the_original_url_after_the_executor_url_changes() {
    let (world, cast, executor) = world_with_executor().await;
    open_deployment(&world, &cast.el).await;
    let first = lease_single_execution(&world).await;
    record_response(&world, &first, 500).await;
    let moved = ExecutorChange { url: "https://elsewhere.example.com/".into(), ..project_executor_body().change() };
    executors::change(&world.system, &cast.di, executor.executor.id, &moved).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    let second = lease_single_execution(&world).await;
    assert_eq!((second.number, &second.url), (2, &first.url));
    open_deployment_elsewhere(&world, &cast, "other").await;
    assert_eq!(lease_single_execution(&world).await.url, moved.url);
}

#[tokio::test]
async fn execution_backs_off_for_a_minute_after_an_internal_error() {
    let (world, cast, _) = world_with_executor().await;
    open_deployment(&world, &cast.el).await;
    let database = Database::connect(&world.database.url).await.unwrap();
    let run = async |sql: &str| database.execute_unprepared(sql).await.unwrap();
    run("UPDATE executors SET secret = 'x' || secret").await;
    assert!(lease_due_executions(&world).await.is_empty());
    run("UPDATE executors SET secret = substr(secret, 2)").await;
    assert!(Executions.due(&world.system, &[]).await.unwrap().is_empty(), "others come first");
    world.clock.advance(TimeDelta::minutes(1));
    assert_eq!(lease_single_execution(&world).await.number, 1);
}

#[tokio::test]
async fn request_bypassed_by_break_glass_is_sent_to_the_executor() {
    let (world, cast, _) = world_with_executor().await;
    bind_production_policy(&world, &cast).await;
    break_glass::start(&world.system, &cast.di, &one_hour_session(), None).await.unwrap();
    let request = open_deployment(&world, &cast.di).await;
    assert_eq!((request.state, request.gate), (StateName::Approved, Gate::Bypassed));
    assert_eq!(lease_single_execution(&world).await.number, 1);
    // A request that is still unclaimed when the session ends isn't sent.
    let late = open_deployment(&world, &cast.di).await;
    world.clock.advance(TimeDelta::minutes(61));
    assert!(lease_due_executions(&world).await.is_empty());
    assert_eq!(show_request(&world, &cast, late.id).await.state, StateName::Expired);
}

#[tokio::test]
async fn request_manager_can_report_for_an_executor_which_stops_retries() {
    let (world, cast, _) = world_with_executor().await;
    let request = open_deployment(&world, &cast.el).await;
    let handout = lease_single_execution(&world).await;
    record_response(&world, &handout, 500).await;
    let claim_id = show_request(&world, &cast, request.id).await.claim.unwrap().claim_id;
    let body = ResultBody { claim_id, status: ResultStatus::Failed, detail: "It is down".into() };
    let refused = requests::report(&world.system, &cast.el, request.id, body.clone()).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::ExecutorInCharge(_)))), "{refused:?}");
    let refused = requests::report(&world.system, &cast.bo, request.id, body.clone()).await;
    assert!(matches!(refused, Err(Error::Refused(Refusal::MayNot(_)))), "{refused:?}");
    requests::report(&world.system, &cast.di, request.id, body).await.unwrap();
    world.clock.advance(TimeDelta::minutes(10));
    assert!(lease_due_executions(&world).await.is_empty());
    assert_eq!(show_execution(&world, &cast, request.id).await.detail, "It is down");
    assert_callback_already_used(report_via_callback(&world, &callback_secret(&handout), Report::Succeeded, "").await);
}

#[tokio::test]
async fn resource_managers_can_create_update_rotate_and_delete_executors() {
    let (world, cast, executor) = world_with_executor().await;
    let id = executor.executor.id;
    let system = &world.system;
    let again = executors::create(system, &cast.di, project_executor_body(), None).await;
    assert_eq!(field_error(again, "project"), "already has an executor");
    let change = ExecutorChange {
        url: "https://deploy.example.com/new".into(),
        actions: vec!["rollback.execute".into()],
        time_limit_minutes: 5,
        enabled: true,
    };
    let changed = executors::change(system, &cast.di, id, &change).await.unwrap();
    assert_eq!((changed.time_limit_minutes, changed.actions.len()), (5, 1));
    assert_eq!(open_deployment(&world, &cast.el).await.executor, None, "it carries out other actions");
    let rotated = executors::rotate(system, &cast.di, id, &RotateBody::default()).await.unwrap();
    assert_ne!(rotated.secret, executor.secret);
    let shown = executors::show(system, &cast.di, id).await.unwrap();
    assert_eq!(shown.previous_secret_until, Some(system.now() + TimeDelta::hours(24)));
    let cluster = ExecutorBody { project: None, cluster: Some("eu-1".into()), ..project_executor_body() };
    let key = Idempotency::new("1", "create", &cluster).unwrap();
    let made = executors::create(system, &cast.di, cluster.clone(), Some(&key)).await.unwrap().executor;
    assert!(matches!(executors::create(system, &cast.di, cluster, Some(&key)).await, Err(Error::Conflict(_))));
    executors::delete(system, &cast.di, made.id).await.unwrap();
    executors::delete(system, &cast.di, id).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    let said: Vec<_> = told.iter().filter(|line| line.contains("[executor of")).map(String::as_str).collect();
    assert_eq!(
        said,
        [
            "Di added the executor at deploy.example.com to run all approved requests [executor of project api]",
            "Di changed its URL to another at deploy.example.com; set it to run Rollback Execute instead of all approved requests; changed its time limit from 30 minutes to 5 minutes [executor of project api]",
            "Di rotated the executor's secret, and the previous one works for another 1 day [executor of project api]",
            "Di added the executor at deploy.example.com to run all approved requests [executor of cluster eu-1]",
            "Di removed the executor, so requesters run their own requests again [executor of cluster eu-1]",
            "Di removed the executor, so requesters run their own requests again [executor of project api]",
        ]
    );
}

#[tokio::test]
async fn executor_access_needs_permission_in_its_organization() {
    let (world, cast, executor) = world_with_executor().await;
    let (system, id) = (&world.system, executor.executor.id);
    let zoe = world.other_owner().await;
    let change = project_executor_body().change();
    for (caller, found) in [(&zoe, false), (&cast.el, true)] {
        for result in [
            executors::show(system, caller, id).await.map(drop),
            executors::change(system, caller, id, &change).await.map(drop),
            executors::rotate(system, caller, id, &RotateBody::default()).await.map(drop),
            executors::executions(system, caller, id, 5).await.map(drop),
            executors::delete(system, caller, id).await,
        ] {
            let right = match &result {
                Err(Error::NotFound("executor")) => !found,
                Err(Error::Forbidden(Permission::ResourcesManage)) => found,
                _ => false,
            };
            assert!(right, "{result:?}");
        }
    }
    assert!(executors::list(system, &zoe).await.unwrap().is_empty());
    let foreign = executors::create(system, &zoe, project_executor_body(), None).await;
    assert!(field_error(foreign, "project").starts_with("project `api` not found"));
    let request = open_deployment(&world, &cast.el).await;
    assert!(matches!(requests::resume(system, &zoe, request.id).await, Err(Error::Refused(Refusal::RequestNotFound))));
    assert!(matches!(
        report_via_callback(&world, "guessed", Report::Succeeded, "").await,
        Err(Error::NotFound("callback"))
    ));
    assert!(matches!(executors::show(system, &cast.di, ExecutorId(uuid::Uuid::nil())).await, Err(Error::NotFound(_))));
}

#[tokio::test]
async fn deleting_a_cluster_deletes_its_executor() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = ClusterBody { slug: "ap-1".into(), name: "AP".into(), environment: None, aliases: None, labels: None };
    let cluster = directory::clusters::create(system, &cast.di, body, None).await.unwrap();
    let body = ExecutorBody { project: None, cluster: Some("ap-1".into()), ..project_executor_body() };
    executors::create(system, &cast.di, body, None).await.unwrap();
    let command = OpenBody {
        action: "command.execute".into(),
        target: TargetBody { project: None, environment: None, cluster: Some("ap-1".into()) },
        ..deployment_body()
    };
    let waiting =
        requests::open(system, &cast.el, requests::Submission::new(command), None).await.unwrap().request.view;
    assert_eq!(waiting.execution.unwrap().state, S::Waiting);
    directory::clusters::delete(system, &cast.di, cluster.id.into()).await.unwrap();
    assert!(executors::list(system, &cast.di).await.unwrap().is_empty());
    assert_eq!(show_request(&world, &cast, waiting.id).await.execution, None);
    let told = world.audit_lines(&cast.di).await;
    let removed = "Di removed the executor, so requesters run their own requests again [executor of cluster ap-1]";
    assert!(told.iter().any(|line| line == removed), "{told:?}");
}

#[tokio::test]
async fn deleting_a_project_deletes_its_executor() {
    let (world, cast, _) = world_with_executor().await;
    let waiting = open_deployment(&world, &cast.el).await;
    gated::delete_project(&world.system, &cast.di, cast.api, "It is merged").await.unwrap();
    assert!(executors::list(&world.system, &cast.di).await.unwrap().is_empty());
    assert!(lease_due_executions(&world).await.is_empty());
    assert_eq!(show_request(&world, &cast, waiting.id).await.execution, None);
    let told = world.audit_lines(&cast.di).await;
    assert!(
        told.iter().any(|line| line.contains("removed the executor, so requesters run their own requests again")),
        "{told:?}"
    );
}

//! When requests run: schedules, waits, planned starts, staging first, stages and tickets. The clock starts at noon UTC
//! on Wednesday, 7 January 2026.

mod calendar_files;
mod dead_ends;
mod executor_turns;
mod incidents;
mod order;
mod requirements;
mod restores;
mod schedules;
mod staging;
mod waits;

use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World};
use governance::authoring::policy_file::PolicyFile;
use governance::ids::RequestId;
use governance::request::Verdict;
use governance::timing::options::OptionsBody;
use governance::wire::executors::ExecutorBody;
use governance::wire::requests::{ClaimBody, OpenBody, RequestView, ResultBody, ResultStatus, ReviewBody};
use governance::{Refusal, Timestamp};
use serde_json::{Value, json};
use service::policies::files::{self, ApplyOptions};
use service::{Caller, Error, executors, requests};

/// Returns an instant of January 2026 from its day and time, such as `09T15:00`.
fn january(day_and_time: &str) -> Timestamp {
    format!("2026-01-{day_and_time}:00Z").parse().unwrap()
}

fn weekend_freeze() -> Value {
    let window = json!({ "kind": "deny", "start": "2026-01-02T18:00", "end": "2026-01-05T08:00", "repeat": "FREQ=WEEKLY;BYDAY=FR" });
    json!({ "name": "Weekend freeze", "timezone": "UTC", "windows": [window] })
}

/// Returns a policy for deployments and rollbacks with one approval, and with the fields of `more`.
fn policy(name: &str, more: Value) -> Value {
    let actions = ["release.deploy", "rollback.execute"];
    let mut policy =
        json!({ "name": name, "scope": "environment", "actions": actions, "quorum": { "minApprovals": 1 } });
    policy.as_object_mut().unwrap().extend(serde_json::from_value::<serde_json::Map<_, _>>(more).unwrap());
    policy
}

/// Creates these policies and schedules, and binds them to production.
async fn protect(world: &World, cast: &SampleOrganization, policies: &[Value], schedules: &[Value]) {
    let bind = |key: &str, item: &Value| json!({ key: item["name"], "environment": "api/production" });
    let bindings =
        policies.iter().map(|item| bind("policy", item)).chain(schedules.iter().map(|item| bind("schedule", item)));
    let file = json!({ "policies": policies, "schedules": schedules, "bindings": bindings.collect::<Vec<_>>() });
    let file: PolicyFile = serde_json::from_value(file).unwrap();
    files::apply(&world.system, &over_rest(&cast.di), &file, &ApplyOptions::default(), None).await.unwrap();
}

async fn create_executor(world: &World, cast: &SampleOrganization) {
    let (cluster, url) = (Some("eu-1".into()), "https://deploy.example.com/".into());
    let executor = ExecutorBody { cluster, url, time_limit_minutes: 30, enabled: true, ..ExecutorBody::default() };
    executors::create(&world.system, &cast.di, executor, None).await.unwrap();
}

fn artifact(name: &str) -> OptionsBody {
    OptionsBody { artifact: Some(name.into()), ..OptionsBody::default() }
}

async fn open_in(
    world: &World,
    by: &Caller,
    action: &str,
    environment: &str,
    options: OptionsBody,
) -> Result<RequestView, Error> {
    let target = json!({ "project": "api", "environment": environment });
    let body =
        json!({ "action": action, "target": target, "reason": "Fix checkout", "payload": { "text": environment } });
    let body: OpenBody = serde_json::from_value(body).unwrap();
    Ok(requests::open(&world.system, by, requests::Submission::new(body.with_options(options)), None)
        .await?
        .request
        .view)
}

async fn deploy(world: &World, by: &Caller, options: OptionsBody) -> RequestView {
    open_in(world, by, "release.deploy", "production", options).await.unwrap()
}

async fn approve(world: &World, by: &Caller, id: RequestId) -> RequestView {
    requests::review(&world.system, by, id, ReviewBody::new(Verdict::Approve, "")).await.unwrap()
}

/// Sets the clock, runs the upkeep, and returns the request.
async fn show_at(world: &World, cast: &SampleOrganization, id: RequestId, day_and_time: &str) -> RequestView {
    world.clock.set(january(day_and_time));
    requests::upkeep::run(&world.system).await.unwrap();
    requests::show(&world.system, &cast.el, id).await.unwrap()
}

/// Claims the request and reports a result.
async fn run(world: &World, by: &Caller, request: &RequestView, status: ResultStatus) -> Result<(), Error> {
    let claim = requests::claim(
        &world.system,
        by,
        request.id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    )
    .await?;
    let result = ResultBody { claim_id: claim.claim_id, status, detail: String::new() };
    requests::report(&world.system, by, request.id, result).await.map(drop)
}

/// Returns the code and `until` of each violation that refused an operation.
fn violations<T: std::fmt::Debug>(result: Result<T, Error>) -> Vec<(String, Option<Timestamp>)> {
    match result {
        Err(Error::Refused(Refusal::Violations(found))) => found.into_iter().map(|one| (one.code, one.until)).collect(),
        other => panic!("expected violations, got {other:?}"),
    }
}

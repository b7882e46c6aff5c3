//! Tests of `run --ci`.

use crate::fake_server::{FakeServer, REQUEST_ID, violations};
use crate::process::{RunToCompletion, Sandbox};
use crate::stub::Reply;
use serde_json::{Value, json};
use std::collections::BTreeSet;

type Variables<'a> = &'a [(&'a str, &'a str)];

const GITHUB: Variables<'_> =
    &[("GITHUB_ACTIONS", "true"), ("GITHUB_REPOSITORY", "acme/api"), ("GITHUB_RUN_ID", "7"), ("GITHUB_SHA", "4f2a91c")];
const GITLAB: Variables<'_> =
    &[("GITLAB_CI", "true"), ("CI_PROJECT_ID", "3"), ("CI_PIPELINE_ID", "7"), ("CI_COMMIT_SHA", "4f2a91c")];
const JENKINS: Variables<'_> = &[("JENKINS_URL", "https://ci.example"), ("JOB_NAME", "api"), ("GIT_COMMIT", "4f2a91c")];

/// Opens a request without waiting, and returns its idempotency key and its body.
fn open(sandbox: &Sandbox, variables: &[Variables<'_>], options: &[&str]) -> (String, Value) {
    let server = FakeServer::new(|_, _| None);
    let options = [options, &["--no-wait"]].concat();
    sandbox.run(&server, &options, "true").envs(variables.concat()).finish().expect(20, &["Re-run this job"]);
    let call = server.stub.calls_to("POST", "/requests").remove(0);
    (call.header("idempotency-key").unwrap().to_owned(), serde_json::from_str(&call.body).unwrap())
}

#[test]
fn key_is_the_same_in_each_attempt_and_differs_by_run_target_and_leg() {
    let sandbox = Sandbox::new();
    let key = |variables: &[Variables<'_>], options: &[&str]| open(&sandbox, variables, options).0;
    let next_attempt = &[("GITHUB_RUN_ATTEMPT", "2"), ("CI_JOB_ID", "9"), ("BUILD_NUMBER", "9")];
    let next_run = &[("GITHUB_RUN_ID", "8"), ("CI_PIPELINE_ID", "8"), ("GIT_COMMIT", "9b1e44d")];
    for host in [GITHUB, GITLAB, JENKINS] {
        let first = key(&[host], &["--ci"]);
        assert_eq!(key(&[host, next_attempt], &["--ci=null"]), first);
        let all = [
            first,
            key(&[host, next_run], &["--ci"]),
            key(&[host], &["--ci=eu"]),
            key(&[host], &["--ci", "--cluster", "eu-1"]),
        ];
        assert_eq!(BTreeSet::from(all).len(), 4);
    }
}

#[test]
fn job_gives_the_reason_the_artifact_and_a_summary_and_flags_win() {
    let sandbox = Sandbox::new();
    let event = json!({ "head_commit": { "message": "Fix checkout", "author": { "username": "ana" } } });
    let (event, summary) = (sandbox.write_file("event.json", &event.to_string()), sandbox.write_file("summary", ""));
    let job: Variables<'_> = &[
        ("GITHUB_EVENT_PATH", &event),
        ("GITHUB_STEP_SUMMARY", &summary),
        ("GITHUB_ACTOR", "github-merge-queue[bot]"),
    ];
    let fields = |body: Value| ["reason", "artifact", "notBefore", "triggeredBy"].map(|name| body[name].clone());
    let (_, body) = open(&sandbox, &[GITHUB, job], &["--ci={\n  \"region\": \"eu\"\n}"]);
    assert_eq!(fields(body), ["[eu] Fix checkout", "4f2a91c", "next-window", "github:ana"]);
    let summary = sandbox.read("summary").unwrap();
    assert!(
        ["[#42](", "**Approved by:** no one", "Re-run this job"].iter().all(|part| summary.contains(part)),
        "{summary}"
    );

    let flags =
        ["--ci", "--idempotency-key=k", "--reason=r", "--artifact=a", "--not-before=2030-01-01", "--triggered-by=t"];
    let (key, body) = open(&sandbox, &[GITHUB, job], &flags);
    assert_eq!(key, "k");
    assert_eq!(fields(body), ["r", "a", "2030-01-01", "t"]);
}

#[test]
fn rebuilt_payload_asks_again_only_after_a_request_that_ran_or_expired() {
    for (state, status, says) in [
        ("failed", 20, "Re-run this job"),
        ("rejected", 10, "A re-run ends the same way"),
        ("approved", 13, "another payload"),
    ] {
        let server = FakeServer::new(move |call, request| {
            let key = call.header("idempotency-key")?;
            let is_first = !key.ends_with("#42");
            request.view["state"] = json!(if is_first { state } else { "pending" });
            is_first.then(|| Reply::json("409 Conflict", json!({ "title": "Conflict", "keyUsedFor": REQUEST_ID })))
        });
        Sandbox::new()
            .run(&server, &["--ci", "--no-wait"], "true")
            .envs(GITLAB.to_vec())
            .finish()
            .expect(status, &[says]);
        assert_eq!(server.request().claims, 0);
        let last = server.stub.calls_to("POST", "/requests").pop().unwrap();
        assert_eq!(last.body.contains(REQUEST_ID), state == "failed", "a new request names the first");
    }
}

#[test]
fn unknown_system_or_missing_variable_opens_nothing() {
    let (server, sandbox) = (FakeServer::new(|_, _| None), Sandbox::new());
    sandbox.run(&server, &["--ci"], "true").finish().expect(2, &["--ci knows GitHub Actions"]);
    sandbox
        .run(&server, &["--ci"], "true")
        .envs(JENKINS.to_vec())
        .env("GIT_COMMIT", "")
        .finish()
        .expect(2, &["GIT_COMMIT"]);
    assert!(server.stub.calls().is_empty());
}

#[test]
fn server_gets_the_leg_except_from_jenkins() {
    let sandbox = Sandbox::new();
    let leg = |host: Variables<'_>, option: &str| {
        let server = FakeServer::new(|_, _| None);
        sandbox.run(&server, &[option, "--no-wait"], "true").envs(host.to_vec()).finish().expect(20, &[]);
        server.stub.calls_to("POST", "/requests")[0].header("countersign-leg").map(str::to_owned)
    };
    assert_eq!(leg(GITHUB, r#"--ci={"region": "eu"}"#).as_deref(), Some("eu"));
    assert_eq!(leg(GITLAB, "--ci=deploy: [eu]").as_deref(), Some("deploy: [eu]"));
    assert_eq!(leg(GITHUB, "--ci=Zürich").map(|hash| hash.len()), Some(64));
    assert_eq!((leg(GITHUB, "--ci=null"), leg(JENKINS, "--ci=2")), (None, None));
}

#[test]
fn empty_plan_is_recorded_and_runs_nothing_but_only_with_its_flag() {
    let sandbox = Sandbox::new();
    let empty = sandbox.write_file("empty.txt", include_str!("../../../reader/tests/payloads/tofu/no-changes.txt"));
    let summary = sandbox.write_file("summary", "");
    let server = FakeServer::new(|call, _| {
        let request = |number| json!({ "id": REQUEST_ID, "number": number });
        let answer = json!({ "request": request(43), "cancelled": [request(42)] });
        call.matches_route("POST", "/empty-plans").then(|| Reply::json("200 OK", answer))
    });
    let mut run = sandbox.run(&server, &["--ci=network", "--payload", &empty, "--skip-empty-plan"], "touch ran");
    run.envs(GITHUB.to_vec()).env("GITHUB_STEP_SUMMARY", summary).finish().expect(0, &["cancelled #42"]);
    let sent: Value = serde_json::from_str(&server.stub.calls_to("POST", "/empty-plans")[0].body).unwrap();
    assert_eq!(sent["leg"], "network");
    assert!(server.stub.calls_to("POST", "/requests").is_empty() && sandbox.read("ran").is_none());
    assert!(sandbox.read("summary").unwrap().starts_with("The plan has no changes"));

    let destroy = sandbox.write_file("plan.txt", include_str!("../../../reader/tests/payloads/tofu/destroy.txt"));
    open(&sandbox, &[GITHUB], &["--ci", "--payload", &destroy, "--skip-empty-plan"]);
    open(&sandbox, &[GITHUB], &["--ci", "--payload", &empty]);
}

#[test]
fn steps_output_tells_a_wait_from_a_failure() {
    for (state, command, status, outcome) in [
        ("pending", "true", 20, "waiting"),
        ("approved", "exit 20", 20, "failed"),
        ("approved", "true", 0, "succeeded"),
        ("rejected", "true", 10, "stopped"),
    ] {
        let server = FakeServer::new(|_, _| None);
        server.request().view["state"] = json!(state);
        let sandbox = Sandbox::new();
        let outputs = sandbox.write_file("outputs", "earlier=1\n");
        let variables = [GITHUB, &[("GITHUB_OUTPUT", &outputs)]].concat();
        sandbox.run(&server, &["--ci", "--no-wait"], command).envs(variables).finish().expect(status, &[]);
        assert_eq!(sandbox.read("outputs").unwrap(), format!("earlier=1\noutcome={outcome}\n"));
    }
}

#[test]
fn job_that_ends_at_once_promises_a_rerun_only_after_the_servers_check() {
    for (is_readable, hint) in [(true, "Countersign re-runs this job"), (false, "Re-run this job")] {
        let server = FakeServer::new(move |call, request| {
            let is_checked = call.line.starts_with("GET");
            request.view["job"] = json!({ "rerunUnchecked": !is_checked, "automaticRerun": is_checked && is_readable });
            None
        });
        let sandbox = Sandbox::new();
        sandbox.run(&server, &["--ci", "--no-wait"], "true").envs(GITHUB.to_vec()).finish().expect(20, &[hint]);
    }
}

#[test]
fn log_of_a_superseded_job_names_the_remedy_and_who_reruns_it() {
    let newer = json!({ "id": REQUEST_ID, "number": 57 });
    for (is_held, is_rerun) in [(false, false), (false, true), (true, false), (true, true)] {
        let server = FakeServer::new(|call, _| {
            let is_claim = call.matches_route("POST", &format!("/requests/{REQUEST_ID}/claim"));
            is_claim.then(|| violations("newer-released", "superseded by #57"))
        });
        if is_held {
            server.request().view["state"] = json!("approved");
        } else {
            server.request().view["overtakenBy"] = newer.clone();
        }
        server.request().view["otherPart"] = newer.clone();
        server.request().view["job"] = json!({ "automaticRerun": is_rerun });

        let next_step = if is_rerun { "Countersign then re-runs this job" } else { "Then re-run this job" };
        let done = Sandbox::new().run(&server, &["--ci"], "true").envs(GITHUB.to_vec()).finish();
        done.expect(13, &["#57 deploys something else. Give each service's job its own --ci=NAME", next_step]);
    }
}

#[test]
fn log_of_a_job_that_another_pending_service_supersedes_names_the_remedy() {
    let server = FakeServer::new(|_, _| None);
    let newer = json!({ "id": REQUEST_ID, "number": 57 });
    server.request().view["supersededBy"] = newer.clone();
    server.request().view["otherPart"] = newer;

    let done = Sandbox::new().run(&server, &["--ci", "--no-wait"], "true").envs(GITHUB.to_vec()).finish();
    done.expect(20, &["#57 deploys something else. Give each service's job its own --ci=NAME"]);
}

#[test]
fn rerun_passes_over_a_superseded_retry_to_roll_back() {
    let server = FakeServer::new(|call, request| {
        if call.matches_route("POST", "/requests") {
            request.view["resubmitToRollBack"] = json!(request.opened == 0);
        }
        None
    });
    Sandbox::new().run(&server, &["--ci", "--no-wait"], "true").envs(GITHUB.to_vec()).finish().expect(20, &[]);
    let keys = server.stub.calls_to("POST", "/requests");
    assert!(keys.len() == 2 && keys[1].header("idempotency-key").unwrap().ends_with("#42"));
}

#[test]
fn stack_is_the_job_at_jenkins_and_the_given_name_on_an_unknown_system() {
    let sandbox = Sandbox::new();
    let plan = sandbox.write_file("plan.txt", include_str!("../../../reader/tests/payloads/tofu/destroy.txt"));
    for (job, attempt) in [("network", "--ci="), ("network", "--ci=2"), ("database", "--ci=2")] {
        let server = FakeServer::new(|_, _| None);
        let mut run = sandbox.run(&server, &[attempt, "--payload", &plan, "--no-wait"], "true");
        run.envs(JENKINS.to_vec()).env("JOB_NAME", job).finish().expect(20, &[]);
        assert_eq!(server.stub.calls_to("POST", "/requests")[0].header("countersign-leg"), Some(job));
    }

    let server = FakeServer::new(|_, _| None);
    let on_unknown_system = ["--ci=network", "--idempotency-key=7", "--payload", &plan, "--no-wait"];
    sandbox.run(&server, &on_unknown_system, "true").finish().expect(20, &[]);
    assert_eq!(server.stub.calls_to("POST", "/requests")[0].header("countersign-leg"), Some("network"));
}

#[test]
fn server_gets_the_command_without_the_values_of_secret_variables() {
    let (server, sandbox) = (FakeServer::reaching_state("approved"), Sandbox::new());
    sandbox.run(&server, &[], "echo opal-7731 > ran").env("DB_PASSWORD", "opal-7731").finish().expect(0, &[]);
    assert_eq!(sandbox.read("ran").unwrap(), "opal-7731\n");
    let sent: Value = serde_json::from_str(&server.stub.calls_to("POST", "/requests")[0].body).unwrap();
    assert_eq!(sent["command"], json!(["sh", "-c", "echo $DB_PASSWORD > ran"]));
    assert!(server.stub.calls().iter().all(|call| !call.body.contains("opal")));
}

#[test]
fn after_workflow_run_the_built_commit_gives_the_reason_and_the_artifact() {
    let (server, sandbox) = (FakeServer::new(|_, _| None), Sandbox::new());
    let event = json!({ "workflow_run": { "head_sha": "9b1e44d", "head_commit": { "message": "Fix checkout" } } });
    let event = sandbox.write_file("event.json", &event.to_string());
    let mut run = sandbox.run(&server, &["--ci", "--no-wait"], "true");
    run.envs(GITHUB.to_vec())
        .env("GITHUB_EVENT_PATH", event)
        .finish()
        .expect(20, &["`workflow_run` starts jobs", "another commit"]);
    let sent: Value = serde_json::from_str(&server.stub.calls_to("POST", "/requests")[0].body).unwrap();
    assert_eq!([&sent["reason"], &sent["artifact"]], ["Fix checkout", "9b1e44d"]);
}

#[test]
fn clone_of_another_user_is_read_and_any_other_refusal_of_git_is_logged() {
    let sandbox = Sandbox::new();
    let script = "git init -q && git -c user.name=Ana -c user.email=ana@git.example commit -q --allow-empty -m 'Fix checkout' && git rev-parse HEAD";
    let output = std::process::Command::new("sh").args(["-c", script]).current_dir(sandbox.path("")).output().unwrap();
    let commit = String::from_utf8(output.stdout).unwrap();
    let job =
        [("CI_COMMIT_SHA", commit.trim()), ("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1"), ("GIT_CONFIG_NOSYSTEM", "1")];

    let workspace = sandbox.path("").canonicalize().unwrap();
    let (_, body) = open(&sandbox, &[GITLAB, &job, &[("CI_PROJECT_DIR", workspace.to_str().unwrap())]], &["--ci"]);
    assert_eq!(body["reason"], "Fix checkout");

    let server = FakeServer::new(|_, _| None);
    let mut run = sandbox.run(&server, &["--ci", "--no-wait"], "true");
    run.envs(GITLAB.to_vec()).envs(job).finish().expect(20, &["Git can't read the job's commit", "dubious ownership"]);
}

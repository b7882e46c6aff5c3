//! Tests of how `run` waits for a decision.

use crate::fake_server::{FakeServer, REQUEST_ID, violations};
use crate::process::{RunToCompletion, Sandbox};
use serde_json::{Value, json};

#[test]
fn approval_during_the_wait_leads_to_claim_run_and_report() {
    let server = FakeServer::reaching_state("approved");
    let sandbox = Sandbox::new();
    let script = "echo deployed; echo $COUNTERSIGN_REQUEST_NUMBER $COUNTERSIGN_REQUEST_ID > told";
    let done = sandbox.run(&server, &["--reason", "--no-cache: fix checkout"], script).finish();
    let done =
        done.expect(0, &["https://countersign.example.com/approvals/", "needs 2 approvals (Gate) · 6 d 23 h left"]);
    assert_eq!(done.stdout, "deployed\n");
    assert!(
        done.stderr.contains("#42 is approved") && done.stderr.contains("succeeded: sh ended with status 0; reported")
    );
    assert_eq!(sandbox.read("told").unwrap(), "42 01900000-0000-7000-8000-000000000042\n");
    let opened: Value = serde_json::from_str(&server.stub.calls()[0].body).unwrap();
    let body = json!({ "action": "release.deploy", "target": { "project": "api", "environment": "production" },
        "reason": "--no-cache: fix checkout", "command": ["sh", "-c", script] });
    assert_eq!(opened, body);
    let lines: Vec<String> = server.stub.calls().iter().map(|call| call.line.clone()).collect();
    assert!(lines[1].ends_with("?wait=25&while=pending&reviews=0"), "{lines:?}");
    let request = server.request();
    assert_eq!((request.opened, request.claims), (1, 1));
    assert_eq!(request.results[0]["status"], "succeeded");
}

#[test]
fn unapproved_request_is_not_run_and_the_reason_is_printed() {
    for (state, status, expected) in
        [("rejected", 10, "#42 is rejected"), ("expired", 11, "#42 expired"), ("cancelled", 12, "#42 was cancelled")]
    {
        let server = FakeServer::reaching_state(state);
        let sandbox = Sandbox::new();
        sandbox.run(&server, &[], "touch ran").finish().expect(status, &[expected]);
        assert_eq!((sandbox.read("ran"), server.request().claims), (None, 0), "{state}");
    }
}

#[test]
fn token_not_covered_by_the_break_glass_session_prints_advice() {
    let server = FakeServer::new(|_, _| None);
    let expected = "Your break-glass session doesn't cover this token, or began after the request. To let it through, choose Use \
        break-glass on its page, or log in and run `countersign break-glass use 42`.";
    let done = Sandbox::new().run(&server, &["--no-wait"], "true").finish().expect(20, &[]);
    assert!(!done.stderr.contains("break-glass"), "{done:#?}");
    server.request().view["tokenNotCoveredBy"] = json!("01900000-0000-7000-8000-0000000000d1");
    Sandbox::new().run(&server, &["--no-wait"], "true").finish().expect(20, &[expected]);
    let open = ["request", "open", "--action", "release.deploy", "--project", "api", "--environment", "production"];
    let done = Sandbox::new().with_token(&server.stub, &open).finish().expect(0, &[]);
    assert!(done.stdout.contains(expected), "{done:#?}");
}

#[test]
fn reviews_are_printed_as_they_arrive() {
    let server = FakeServer::new(|call, request| {
        let by = json!({ "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana\u{1b}[2J" });
        let review =
            |verdict: &str| json!({ "by": by, "verdict": verdict, "comment": "hm", "at": "2026-01-05T12:30:00Z" });
        match (call.is_poll(), request.polls) {
            (true, 1) => {
                request.view["reviews"] = json!([review("approve")]);
                request.view["policies"][0]["missing"] = json!(["1 approval"]);
            }
            (true, 2) => {
                (request.view["state"], request.view["reviews"]) = (json!("rejected"), json!([review("reject")]))
            }
            _ => {}
        }
        None
    });
    let done = Sandbox::new().run(&server, &[], "true").finish();
    let done = done.expect(10, &["Ana\u{fffd}[2J approved: “hm”", "needs 1 approval (Gate)", "#42 was rejected: Ana"]);
    assert!(!done.stderr.contains('\u{1b}'), "{done:#?}");
}

#[test]
fn violations_on_opening_are_printed_and_nothing_is_run() {
    let server = FakeServer::new(|call, _| {
        call.matches_route("POST", "/requests")
            .then(|| violations("environment-frozen", "production is frozen: holidays"))
    });
    let sandbox = Sandbox::new();
    let done = sandbox.run(&server, &[], "touch ran").finish();
    done.expect(13, &["Gate: production is frozen: holidays (environment-frozen)"]);
    assert_eq!(sandbox.read("ran"), None);
}

#[test]
fn no_wait_exits_if_pending_and_runs_if_approved() {
    let server = FakeServer::new(|_, _| None);
    let sandbox = Sandbox::new();
    sandbox.run(&server, &["--no-wait"], "touch ran").finish().expect(20, &["#42 is waiting for approval"]);
    assert_eq!((sandbox.read("ran"), server.request().polls), (None, 0));
    server.request().view["state"] = json!("approved");
    sandbox.run(&server, &["--no-wait"], "touch ran").finish().expect(0, &[]);
    assert!(sandbox.read("ran").is_some());
}

#[test]
fn no_wait_without_a_command_fails_if_the_approved_request_is_blocked() {
    let server = FakeServer::new(|_, _| None);
    server.request().view["state"] = json!("approved");
    let args = ["run", "--action", "release.deploy", "--no-wait"];
    Sandbox::new().with_token(&server.stub, &args).finish().expect(0, &["#42 is approved"]);
    server.request().view["blockedBy"] = json!([{ "code": "environment-frozen", "message": "production is frozen" }]);
    Sandbox::new().with_token(&server.stub, &args).finish().expect(13, &["can't run now: production is frozen"]);
}

#[test]
fn timeout_ends_the_wait_and_keeps_the_request_pending() {
    let server = FakeServer::new(|_, _| None);
    let done = Sandbox::new().run(&server, &["--timeout", "1500ms"], "true").finish();
    done.expect(20, &["#42 is still waiting for approval after 1s 500ms"]);
    assert_eq!(server.request().view["state"], "pending");
}

#[test]
fn superseding_request_is_mentioned_only_once() {
    let server = FakeServer::new(|call, request| {
        match (call.is_poll(), request.polls) {
            (true, 1) => request.view["supersededBy"] = json!({ "id": REQUEST_ID, "number": 48 }),
            (true, 3) => request.view["state"] = json!("expired"),
            _ => {}
        }
        None
    });
    let done = Sandbox::new().run(&server, &[], "true").finish().expect(11, &[]);
    assert_eq!(done.stderr.matches("superseded by #48").count(), 1, "{done:#?}");
    server.request().view["state"] = json!("pending");
    let done = Sandbox::new().with_token(&server.stub, &["request", "wait", REQUEST_ID, "--timeout", "1s"]).finish();
    let done = done.expect(20, &["#42 is still waiting for approval after 1s"]);
    assert_eq!(done.stderr.matches("superseded by #48").count(), 1, "{done:#?}");
}

#[test]
fn json_output_prints_only_the_request_to_stdout() {
    let server = FakeServer::reaching_state("approved");
    let done = Sandbox::new().run(&server, &["--output", "json"], "echo deployed").finish().expect(0, &["deployed"]);
    let request: Value = serde_json::from_str(&done.stdout).unwrap();
    assert_eq!((&request["state"], &request["number"]), (&json!("succeeded"), &json!(42)));
}

#[test]
fn rerun_with_the_same_key_resumes_the_request_and_runs_only_once() {
    let server = FakeServer::new(|_, _| None);
    let sandbox = Sandbox::new();
    let key = ["--idempotency-key", "pipeline-7", "--no-wait"];
    sandbox.run(&server, &key, "echo ran >> runs").finish().expect(20, &[]);
    server.request().view["state"] = json!("approved");
    sandbox.run(&server, &key, "echo ran >> runs").finish().expect(0, &[]);
    sandbox.run(&server, &key, "echo ran >> runs").finish().expect(13, &["each request runs only once"]);
    assert_eq!((sandbox.read("runs").unwrap().as_str(), server.request().opened), ("ran\n", 1));
}

#[test]
fn wait_only_leaves_the_claim_to_a_later_run() {
    let server = FakeServer::reaching_state("approved");
    let sandbox = Sandbox::new();
    let key = ["--idempotency-key", "pipeline-7"];
    sandbox.run(&server, &[&key[..], &["--wait-only"]].concat(), "touch ran").finish().expect(0, &["#42 is approved"]);
    assert_eq!((sandbox.read("ran"), server.request().claims), (None, 0));
    sandbox.run(&server, &[&key[..], &["--no-wait"]].concat(), "touch ran").finish().expect(0, &["succeeded"]);
    assert_eq!((sandbox.read("ran").is_some(), server.request().opened), (true, 1));
    for (state, status) in [("rejected", 10), ("expired", 11)] {
        let server = FakeServer::reaching_state(state);
        let args = ["run", "--action", "release.deploy", "--wait-only", "--idempotency-key", "pipeline-7"];
        Sandbox::new().with_token(&server.stub, &args).finish().expect(status, &[]);
    }
    // `--wait-only` needs an idempotency key, because a later run finds the request by that key.
    sandbox.run(&server, &["--wait-only"], "true").finish().expect(2, &["--idempotency-key"]);
}

#[test]
fn wait_only_keeps_waiting_only_if_the_block_is_temporary() {
    let blocked = |code: &str, message: &str| json!([{ "code": code, "message": message }]);
    let server = FakeServer::new(|call, request| {
        if call.is_poll() {
            request.view["blockedBy"] = json!([]);
        }
        None
    });
    server.request().view["state"] = json!("approved");
    server.request().view["blockedBy"] = blocked("quorum-lost", "Gate is no longer satisfied");
    let only_wait = ["run", "--action", "release.deploy", "--wait-only", "--idempotency-key", "pipeline-7"];
    let done = Sandbox::new().with_token(&server.stub, &only_wait).finish();
    done.expect(0, &["waiting: needs 2 approvals (Gate) · Gate is no longer satisfied", "#42 is approved"]);

    server.request().view["blockedBy"] = blocked("policy-added", "Night applies now");
    let done = Sandbox::new().with_token(&server.stub, &only_wait).finish();
    done.expect(13, &["#42 is approved, but can't run now: Night applies now"]);

    server.request().view["blockedBy"] = blocked("newer-released", "#45 is newer");
    Sandbox::new().with_token(&server.stub, &only_wait).finish().expect(13, &["#45 is newer"]);
    let allowed = [&only_wait[..], &["--allow-older"]].concat();
    Sandbox::new().with_token(&server.stub, &allowed).finish().expect(0, &[]);
}

#[test]
fn action_that_countersign_runs_itself_is_a_usage_error() {
    let server = FakeServer::new(|_, _| None);
    let args = ["run", "--action", "environment.freeze", "--environment", "x", "--", "true"];
    let done = Sandbox::new().with_token(&server.stub, &args).finish();
    done.expect(2, &["runs by itself once approved"]);
    assert!(server.stub.calls().is_empty());
}

#[test]
fn invalid_arguments_exit_with_2_without_calling_the_server() {
    let server = FakeServer::new(|_, _| None);
    let sandbox = Sandbox::new();
    let wrong: [&[&str]; 4] = [
        &["run", "--action", "Release Deploy", "--", "true"],
        &["run", "--action", "release.deploy"],
        &["run", "--action", "release.deploy", "--timeout", "5", "--", "true"],
        &["run", "--action", "release.deploy", "--payload", "absent.yaml", "--", "true"],
    ];
    for args in wrong {
        sandbox.with_token(&server.stub, args).finish().expect(2, &[]);
    }
    sandbox
        .without_token(&server.stub, &["run", "--action", "release.deploy", "--", "true"])
        .finish()
        .expect(2, &["--token"]);
    assert!(server.stub.calls().is_empty());
}

#[test]
fn start_beyond_the_timeout_ends_the_run_at_once_and_says_how_to_resume() {
    let server = FakeServer::new(|_, _| None);
    let closed = json!([{ "code": "window-closed", "message": "Weekend is closed", "until": "2026-01-07T08:00:00Z" }]);
    server.request().view["state"] = json!("approved");
    server.request().view["start"] = json!({ "at": "2026-01-07T08:00:00Z", "reasons": closed });
    server.request().view["blockedBy"] = closed;
    let done = Sandbox::new().run(&server, &["--timeout", "24h", "--idempotency-key", "run-7"], "true").finish();
    done.expect(20, &["can't start within --timeout", "Weekend is closed", "run the same command again"]);
    assert_eq!(server.request().polls, 0);
}

#[test]
fn overtaken_request_ends_the_run_unless_older_ones_are_allowed() {
    let overtaken_then_approved = || {
        FakeServer::new(|call, request| {
            if call.is_poll() {
                request.view["overtakenBy"] = json!({ "id": REQUEST_ID, "number": 45 });
                request.view["state"] = json!(if request.polls < 2 { "pending" } else { "approved" });
            }
            None
        })
    };
    let (server, sandbox) = (overtaken_then_approved(), Sandbox::new());
    sandbox.run(&server, &[], "touch ran").finish().expect(13, &["is superseded by #45", "--allow-older"]);
    assert_eq!((sandbox.read("ran"), server.request().polls), (None, 1));
    sandbox
        .run(&overtaken_then_approved(), &["--allow-older"], "touch ran")
        .finish()
        .expect(0, &["Send one of them the link", "reported"]);
}

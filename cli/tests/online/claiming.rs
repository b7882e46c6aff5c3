//! Tests of how `run` claims a request and reports the result. The command runs at most once.

use crate::fake_server::{FakeServer, problem, violations};
use crate::process::{RunToCompletion, Sandbox};
use crate::stub::Reply;
use serde_json::json;

/// Returns a server with an approved request that drops the connection of the first call whose path ends with `suffix`.
/// If `takes_effect` is set, the server handles that call before it drops the connection.
fn dropping_first_call(suffix: &'static str, takes_effect: bool) -> FakeServer {
    let mut first = true;
    let server = FakeServer::new(move |call, request| {
        if !call.line.ends_with(suffix) || !std::mem::take(&mut first) {
            return None;
        }
        if takes_effect {
            request.handle(call);
        }
        Some(Reply::Disconnect)
    });
    server.request().view["state"] = json!("approved");
    server
}

#[test]
fn lost_claim_is_retried_and_the_command_runs_once() {
    let server = dropping_first_call("/claim", false);
    let sandbox = Sandbox::new();
    sandbox.run(&server, &[], "echo ran >> runs").finish().expect(0, &[]);
    assert_eq!((sandbox.read("runs").unwrap().as_str(), server.request().claims), ("ran\n", 1));
    let keys = server.stub.calls_to("POST", "/claim");
    assert_eq!(keys[0].header("idempotency-key"), keys[1].header("idempotency-key"));
    let opened = server.stub.calls_to("POST", "/requests");
    assert_ne!(keys[0].header("idempotency-key"), opened[0].header("idempotency-key"));
}

#[test]
fn claim_with_a_lost_response_is_replayed_and_the_command_runs_once() {
    let server = dropping_first_call("/claim", true);
    let sandbox = Sandbox::new();
    sandbox.run(&server, &[], "echo ran >> runs").finish().expect(0, &["reported"]);
    let request = server.request();
    assert_eq!((sandbox.read("runs").unwrap().as_str(), request.claims, request.results.len()), ("ran\n", 1, 1));
}

#[test]
fn claim_is_retried_after_a_conflict() {
    let mut first = true;
    let server = FakeServer::new(move |call, _| {
        let undone = call.line.ends_with("/claim") && std::mem::take(&mut first);
        undone.then(|| problem("409 Conflict", "conflict", "somebody else was at it in the same moment"))
    });
    server.request().view["state"] = json!("approved");
    Sandbox::new().run(&server, &[], "true").finish().expect(0, &["reported"]);
    assert_eq!(server.request().claims, 1);
}

#[test]
fn request_claimed_by_someone_else_is_not_run() {
    let server = FakeServer::new(|call, request| {
        if call.line.ends_with("/claim") {
            request.view["state"] = json!("executing");
        }
        None
    });
    server.request().view["state"] = json!("approved");
    let sandbox = Sandbox::new();
    let done = sandbox.run(&server, &[], "touch ran").finish();
    done.expect(13, &["refused: this request has already been claimed", "COMMAND was not run"]);
    assert_eq!(sandbox.read("ran"), None);
}

#[test]
fn payload_changed_during_the_wait_is_refused() {
    let sandbox = Sandbox::new();
    let (payload, path) = (sandbox.write_file("release.yaml", "image: api:1.4.2"), sandbox.path("release.yaml"));
    let server = FakeServer::new(move |call, request| {
        if call.is_poll() {
            std::fs::write(&path, "image: api:6.6.6").unwrap();
            request.view["state"] = json!("approved");
        }
        None
    });
    server.request().digest = governance::Digest::compute("image: api:1.4.2").to_string();
    let done = sandbox.run(&server, &["--payload", &payload], "touch ran").finish();
    let expected = [
        "the payload isn't the one that was approved (payload-mismatch)",
        "release.yaml: was it written again after the approval?",
        "COMMAND was not run",
    ];
    done.expect(13, &expected);
    assert_eq!((sandbox.read("ran"), server.request().claims), (None, 0));
}

#[test]
fn utf16_is_sent_as_text_and_must_keep_its_bytes() {
    let text = "\u{feff}image: api:1.4.2\r\n";
    let encode = |unit: fn(u16) -> [u8; 2]| Vec::from_iter(text.encode_utf16().flat_map(unit));
    let original = encode(u16::to_le_bytes);
    let others = [encode(u16::to_be_bytes), text.as_bytes().to_vec(), [&original[..], b"x"].concat()];
    for later in others.into_iter().chain([original.clone()]) {
        let (sandbox, is_same) = (Sandbox::new(), later == original);
        let (payload, path) = (sandbox.write_file("plan.txt", ""), sandbox.path("plan.txt"));
        std::fs::write(&path, &original).unwrap();
        let server = FakeServer::new(move |call, request| {
            if call.is_poll() {
                std::fs::write(&path, &later).unwrap();
                request.view["state"] = json!("approved");
            }
            None
        });
        server.request().digest = governance::Digest::compute(text).to_string();
        sandbox.run(&server, &["--payload", &payload], "touch ran").finish();
        assert_eq!(sandbox.read("ran").is_some(), is_same);
    }
}

#[test]
fn lost_quorum_resumes_the_wait() {
    let mut refused = false;
    let server = FakeServer::new(move |call, request| {
        if call.line.ends_with("/claim") && !std::mem::replace(&mut refused, true) {
            request.view["state"] = json!("pending");
            return Some(violations("quorum-lost", "Gate is no longer satisfied: needs 1 approval"));
        }
        if call.is_poll() && request.polls >= 2 {
            request.view["state"] = json!("approved");
        }
        None
    });
    server.request().view["state"] = json!("approved");
    let done = Sandbox::new().run(&server, &[], "true").finish();
    done.expect(0, &["Gate is no longer satisfied: needs 1 approval (quorum-lost)", "waiting again"]);
    assert_eq!(server.request().claims, 1);
}

#[test]
fn request_older_than_the_last_run_needs_allow_older() {
    let server = FakeServer::new(|call, _| {
        let allows_older = || serde_json::from_str::<serde_json::Value>(&call.body).unwrap()["allowOlder"] == true;
        let refuses = call.line.ends_with("/claim") && !allows_older();
        refuses.then(|| violations("newer-released", "#45 is newer and has already run"))
    });
    server.request().view["state"] = json!("approved");
    let sandbox = Sandbox::new();
    let expected = ["(newer-released)", "to run it anyway, add --allow-older", "COMMAND was not run"];
    sandbox.run(&server, &[], "touch ran").finish().expect(13, &expected);
    assert_eq!(sandbox.read("ran"), None);
    sandbox.run(&server, &["--allow-older"], "touch ran").finish().expect(0, &["reported"]);
}

#[test]
fn request_that_expires_before_the_claim_exits_as_expired() {
    let server = FakeServer::new(|call, request| {
        if call.line.ends_with("/claim") {
            request.view["state"] = json!("expired");
        }
        None
    });
    server.request().view["state"] = json!("approved");
    Sandbox::new().run(&server, &[], "true").finish().expect(11, &["#42 expired"]);
}

#[test]
fn lost_result_is_reported_again() {
    for takes_effect in [false, true] {
        let server = dropping_first_call("/result", takes_effect);
        let sandbox = Sandbox::new();
        sandbox
            .run(&server, &[], "echo ran >> runs; exit 5")
            .finish()
            .expect(5, &["failed: sh ended with status 5; reported"]);
        assert_eq!((sandbox.read("runs").unwrap().as_str(), server.request().results.len()), ("ran\n", 1));
    }
}

#[test]
fn unreported_result_prints_a_warning_and_keeps_the_exit_status() {
    let server = FakeServer::new(|call, _| call.line.ends_with("/result").then_some(Reply::Disconnect));
    server.request().view["state"] = json!("approved");
    let done = Sandbox::new().run(&server, &["--patience", "1s"], "exit 5").finish();
    done.expect(5, &["THE RESULT WAS NOT REPORTED: sh ended with status 5", "not reachable"]);
    let server = FakeServer::new(|call, _| {
        call.line.ends_with("/result").then(|| problem("404 Not Found", "claim-not-found", "claim not found"))
    });
    server.request().view["state"] = json!("approved");
    Sandbox::new().run(&server, &[], "true").finish().expect(0, &["THE RESULT WAS NOT REPORTED", "claim not found"]);
}

fn executor() -> serde_json::Value {
    json!({ "id": "01900000-0000-7000-8000-0000000000f1", "of": "project api", "host": "deploy.example.com" })
}

#[test]
fn request_with_a_webhook_executor_fails_immediately_without_running() {
    let server = FakeServer::new(|_, _| None);
    server.request().view["executor"] = executor();
    let sandbox = Sandbox::new();
    let expected =
        ["the webhook executor of project api at deploy.example.com runs this request", "request wait 42 --executed"];
    let option_sets: [&[&str]; 2] = [&[], &["--wait-only", "--idempotency-key", "pipeline-7"]];
    for options in option_sets {
        sandbox.run(&server, options, "touch ran").finish().expect(15, &expected);
    }
    let request = server.request();
    assert_eq!((sandbox.read("ran"), request.claims, request.polls), (None, 0, 0));
}

#[test]
fn executor_added_during_the_wait_is_reported_at_the_claim() {
    let server = FakeServer::new(|call, request| {
        call.line.ends_with("/claim").then(|| {
            request.view["executor"] = executor();
            problem("409 Conflict", "executor-in-charge", "the webhook executor of project api runs this request")
        })
    });
    server.request().view["state"] = json!("approved");
    let sandbox = Sandbox::new();
    let done = sandbox.run(&server, &[], "touch ran").finish().expect(15, &["COMMAND was not run."]);
    assert_eq!(done.stderr.matches("the webhook executor").count(), 1, "{done:#?}");
    assert_eq!(sandbox.read("ran"), None);
}

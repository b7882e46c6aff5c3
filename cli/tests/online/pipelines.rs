//! Tests of CI jobs: identifying who triggered them, and authenticating with an ID token.

use crate::fake_server::{FakeServer, problem};
use crate::process::{RunToCompletion, Sandbox};
use crate::stub::{RecordedCall, Reply};
use serde_json::{Value, json};
use std::process::Command;

const OPEN_ARGS: [&str; 8] =
    ["request", "open", "--action", "release.deploy", "--project", "api", "--environment", "production"];

/// Returns a server that exchanges an ID token for an API token. It also issues ID tokens, as GitHub does.
fn id_token_server() -> FakeServer {
    FakeServer::new(|call, _| match () {
        () if call.line.starts_with("GET /github?") => Some(match call.header("authorization") {
            Some("bearer ask") => Reply::json("200 OK", json!({ "count": 1, "value": "id.of.job" })),
            _ => Reply::json("401 Unauthorized", ""),
        }),
        () if call.matches_route("POST", "/session/pipeline") => Some(match json_body(call)["idToken"].as_str() {
            Some("id.of.job") => job_session(),
            _ => problem("401 Unauthorized", "id-token-refused", "this ID token was already used. Each works once"),
        }),
        () => None,
    })
}

fn job_session() -> Reply {
    Reply::json(
        "201 Created",
        json!({ "token": "csn_job", "expiresAt": "2026-01-05T13:30:00Z",
            "serviceAccount": { "id": "01900000-0000-7000-8000-0000000000d1", "name": "Deployments" } }),
    )
}

fn json_body(call: &RecordedCall) -> Value {
    serde_json::from_str(&call.body).unwrap()
}

/// Returns the last call that opened a request.
fn last_open_call(server: &FakeServer) -> RecordedCall {
    server.stub.calls_to("POST", "/requests").pop().unwrap()
}

#[test]
fn user_who_triggered_the_job_is_sent_with_the_request() {
    let (gate, sandbox) = (id_token_server(), Sandbox::new());
    sandbox.with_token(&gate.stub, &OPEN_ARGS).finish().expect(0, &[]);
    assert_eq!(json_body(&last_open_call(&gate)).get("triggeredBy"), None);
    let job = |args: &[&str]| {
        let mut command = sandbox.with_token(&gate.stub, args);
        command.env("GITHUB_ACTIONS", "true").env("GITHUB_ACTOR", "octocat").env("GITHUB_TRIGGERING_ACTOR", "hubot");
        command
    };
    job(&OPEN_ARGS).finish().expect(0, &[]);
    assert_eq!(json_body(&last_open_call(&gate))["triggeredBy"], "github:hubot");
    let named: Vec<&str> = OPEN_ARGS.into_iter().chain(["--triggered-by", "ana@example.com"]).collect();
    job(&named).finish().expect(0, &[]);
    assert_eq!(json_body(&last_open_call(&gate))["triggeredBy"], "ana@example.com");
}

#[test]
fn github_job_needs_no_stored_token() {
    let (gate, sandbox) = (id_token_server(), Sandbox::new());
    let url = format!("{}/github?api=2", gate.stub.url());
    let job = |secret: &str| {
        let mut command = sandbox.without_token(&gate.stub, &OPEN_ARGS);
        command.env("GITHUB_ACTIONS", "true").env("GITHUB_ACTOR", "octocat");
        command.env("ACTIONS_ID_TOKEN_REQUEST_URL", &url).env("ACTIONS_ID_TOKEN_REQUEST_TOKEN", secret);
        command
    };
    job("ask").finish().expect(0, &["#42"]);
    let calls = gate.stub.calls();
    assert!(calls[0].line.contains("/github?api=2&audience=http"), "{}", calls[0].line);
    assert_eq!(json_body(&calls[1]), json!({ "idToken": "id.of.job" }));
    let opened = last_open_call(&gate);
    assert_eq!(opened.header("authorization"), Some("bearer csn_job"));
    // The ID token already identifies who triggered the job.
    assert_eq!(json_body(&opened).get("triggeredBy"), None);
    job("wrong").args(["--patience", "1s"]).finish().expect(14, &["GitHub Actions didn't give an ID token: 401"]);
}

#[test]
fn gitlab_job_authenticates_with_its_id_token() {
    let (gate, sandbox) = (id_token_server(), Sandbox::new());
    let job = |id_token: &str| {
        let mut command = sandbox.without_token(&gate.stub, &OPEN_ARGS);
        command.env("COUNTERSIGN_ID_TOKEN", id_token).env("COUNTERSIGN_SERVICE_ACCOUNT", "Deployments");
        command.env("COUNTERSIGN_ORGANIZATION", "acme");
        command
    };
    job("id.of.job").finish().expect(0, &["#42"]);
    assert_eq!(
        json_body(&gate.stub.calls()[0]),
        json!({ "idToken": "id.of.job", "organization": "acme", "serviceAccount": "Deployments" })
    );
    assert_eq!(last_open_call(&gate).header("authorization"), Some("bearer csn_job"));
    job("id.of.other").finish().expect(13, &["this ID token was already used"]);
    // An empty variable counts as unset.
    job("").finish().expect(2, &["you aren't logged in"]);
}

#[test]
fn request_is_opened_without_its_commits_if_a_proxy_refuses_them() {
    let sandbox = Sandbox::new();
    let script = "git init -q && git -c user.name=Ana -c user.email=ana@example.com commit -q --allow-empty -m First
        git rev-parse HEAD";
    let head = Command::new("sh").args(["-c", script]).current_dir(sandbox.path("")).output().unwrap().stdout;
    let head = String::from_utf8(head).unwrap();

    let server = FakeServer::new(move |call, _| {
        if call.matches_route("POST", "/session/pipeline") {
            return Some(job_session());
        }
        call.body.contains("\"commits\"").then(|| Reply::json("413 Content Too Large", "<html>nginx</html>"))
    });
    let mut job = sandbox.run(&server, &["--ci", "--no-wait"], "true");
    job.env_remove("COUNTERSIGN_TOKEN").env("COUNTERSIGN_ID_TOKEN", "id.of.job").env("CI_COMMIT_SHA", head.trim());
    job.envs([("GITLAB_CI", "true"), ("CI_PROJECT_ID", "3"), ("CI_PIPELINE_ID", "7")]);
    job.finish().expect(20, &["#42"]);
    let calls = server.stub.calls_to("POST", "/requests");
    assert_eq!(Vec::from_iter(calls.iter().map(|call| json_body(call).get("commits").is_some())), [true, false]);
}

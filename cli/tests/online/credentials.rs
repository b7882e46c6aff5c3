//! Tests of `login`, `logout` and the commands that need a person's session.

use crate::fake_server::{FakeServer, problem};
use crate::process::{RunToCompletion, Sandbox};
use crate::stub::{RecordedCall, Reply, Stub};
use serde_json::{Value, json};
use std::os::unix::fs::PermissionsExt;

const CREDENTIALS_PATH: &str = ".config/countersign/credentials.json";

/// Returns a server that accepts one token and one password.
fn login_server() -> Stub {
    Stub::new(|call| {
        let me = |scopes: Value| {
            json!({ "member": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" },
                "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
                "permissions": ["requests.open"], "scopes": scopes })
        };
        let authenticated = is_authenticated(call);
        match () {
            () if call.matches_route("POST", "/session") => {
                let body: Value = serde_json::from_str(&call.body).unwrap();
                if body["password"] != "correct horse" {
                    return problem(
                        "401 Unauthorized",
                        "bad-credentials",
                        "the email address or the password is wrong",
                    );
                }
                let mut ana = me(Value::Null);
                ana.as_object_mut().unwrap().remove("scopes");
                Reply::with_header("201 Created", "set-cookie: countersign=s3cret; HttpOnly; Path=/", ana)
            }
            () if !authenticated => problem("401 Unauthorized", "unauthenticated", "you are not signed in"),
            () if call.matches_route("GET", "/session") => Reply::json("200 OK", me(json!(["requests.open"]))),
            () if call.matches_route("DELETE", "/session") => Reply::json("204 No Content", ""),
            () => Reply::json("201 Created", include_str!("request.json")),
        }
    })
}

fn is_authenticated(call: &RecordedCall) -> bool {
    call.header("authorization") == Some("bearer csn_known") || call.header("cookie") == Some("countersign=s3cret")
}

#[test]
fn token_is_validated_saved_privately_and_used() {
    let (stub, sandbox) = (login_server(), Sandbox::new());
    let done = sandbox.without_token(&stub, &["login"]).finish_with_input("csn_known\n");
    let done = done.expect(0, &["as Ana of Acme, with a token for requests.open"]);
    assert!(!done.stdout.contains("csn_known") && !done.stderr.contains("csn_known"));
    let mode = sandbox.path(CREDENTIALS_PATH).metadata().unwrap().permissions().mode() & 0o777;
    let folder = sandbox.path(CREDENTIALS_PATH).parent().unwrap().metadata().unwrap().permissions().mode() & 0o777;
    assert_eq!((mode, folder), (0o600, 0o700));
    let id = crate::fake_server::REQUEST_ID;
    // With only one saved login, no server URL is needed.
    sandbox.without_token(&stub, &["request", "show", id]).env_remove("COUNTERSIGN_URL").finish().expect(0, &["#42"]);
    assert_eq!(stub.calls().last().unwrap().header("authorization"), Some("bearer csn_known"));
    sandbox.without_token(&stub, &["logout"]).finish().expect(0, &["Logged out of"]);
    assert!(!sandbox.read(CREDENTIALS_PATH).unwrap().contains("csn_known"));
    sandbox.without_token(&stub, &["request", "show", id]).finish().expect(2, &["you aren't logged in"]);
}

#[test]
fn wrong_token_or_password_is_not_saved() {
    let (stub, sandbox) = (login_server(), Sandbox::new());
    sandbox.without_token(&stub, &["login"]).finish_with_input("csn_other\n").expect(13, &["you are not signed in"]);
    let person = ["login", "--email", "ana@example.com"];
    sandbox.without_token(&stub, &person).finish_with_input("wrong\n").expect(13, &["the password is wrong"]);
    sandbox.without_token(&stub, &["login"]).finish_with_input("").expect(2, &["nothing was entered"]);
    assert_eq!(sandbox.read(CREDENTIALS_PATH), None);
}

#[test]
fn review_uses_the_saved_session() {
    let (stub, sandbox) = (login_server(), Sandbox::new());
    let person = ["login", "--email", "ana@example.com", "--organization", "acme"];
    sandbox.without_token(&stub, &person).finish_with_input("correct horse\n").expect(0, &["as Ana of Acme"]);
    let sent: Value = serde_json::from_str(&stub.calls()[0].body).unwrap();
    assert_eq!(sent, json!({ "email": "ana@example.com", "password": "correct horse", "organization": "acme" }));
    assert!(!sandbox.read(CREDENTIALS_PATH).unwrap().contains("correct horse"));
    let review = ["review", "approve", crate::fake_server::REQUEST_ID, "--comment", "fine"];
    sandbox.with_token(&stub, &review).finish().expect(0, &["#42"]);
    let call = stub.calls().into_iter().rfind(|call| call.line.ends_with("/reviews")).unwrap();
    assert_eq!((call.header("cookie"), call.header("authorization")), (Some("countersign=s3cret"), None));
    assert_eq!(serde_json::from_str::<Value>(&call.body).unwrap(), json!({ "verdict": "approve", "comment": "fine" }));
    sandbox.without_token(&stub, &["logout", "--output", "json"]).finish().expect(0, &["\"wasSignedIn\": true"]);
    assert_eq!(stub.calls().last().unwrap().line, "DELETE /api/v1/session");
}

#[test]
fn tokens_cannot_review_or_use_break_glass() {
    let server = FakeServer::new(|_, _| None);
    let id = crate::fake_server::REQUEST_ID;
    let start =
        ["break-glass", "start", "--reason", "x", "--action", "release.deploy", "--organization", "--for", "45m"];
    let start: Vec<&str> = start.into_iter().chain(["--understood"]).collect();
    let commands: [&[&str]; 4] =
        [&["review", "approve", id], &["review", "reject", id, "--comment", "no"], &start, &["break-glass", "revoke"]];
    for args in commands {
        Sandbox::new().with_token(&server.stub, args).finish().expect(2, &["API tokens can't do this"]);
    }
    assert!(server.stub.calls().is_empty());
}

#[test]
fn credentials_file_readable_by_others_is_refused() {
    let (stub, sandbox) = (login_server(), Sandbox::new());
    sandbox.without_token(&stub, &["login"]).finish_with_input("csn_known\n").expect(0, &[]);
    std::fs::set_permissions(sandbox.path(CREDENTIALS_PATH), std::fs::Permissions::from_mode(0o644)).unwrap();
    sandbox
        .without_token(&stub, &["request", "show", crate::fake_server::REQUEST_ID])
        .finish()
        .expect(2, &["others can read it"]);
}

/// Returns a server that requires a second factor to log in and to approve.
fn step_up_server() -> Stub {
    let (mut confirmed, me) = (
        false,
        json!({
            "member": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" },
            "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
            "permissions": [],
        }),
    );
    Stub::new(move |call| {
        let body: Value = serde_json::from_str(&call.body).unwrap_or_default();
        let refused = || problem("403 Forbidden", "step-up-required", "confirm this with a passkey or a code");
        if call.matches_route("POST", "/session") {
            let cookie = "set-cookie: countersign=s3cret; HttpOnly; Path=/";
            return if body["code"] == "111111" { Reply::with_header("201 Created", cookie, &me) } else { refused() };
        }
        if call.matches_route("POST", "/session/confirmation") {
            confirmed = body["code"] == "222222";
            return Reply::json("200 OK", json!({ "until": "2026-01-05T12:05:00Z" }));
        }
        if confirmed { Reply::json("201 Created", include_str!("request.json")) } else { refused() }
    })
}

#[test]
fn login_and_approval_prompt_for_second_factor_codes() {
    let (stub, sandbox) = (step_up_server(), Sandbox::new());
    let login = ["login", "--email", "ana@example.com"];
    sandbox.without_token(&stub, &login).finish_with_input("correct horse\n").expect(2, &["nothing was entered"]);
    sandbox.without_token(&stub, &login).finish_with_input("correct horse\n111111\n").expect(0, &["as Ana of Acme"]);
    let review = ["review", "approve", crate::fake_server::REQUEST_ID];
    sandbox.without_token(&stub, &review).finish_with_input("222222\n").expect(0, &["#42"]);
    assert_eq!(stub.calls_to("POST", "/reviews").len(), 2);
}

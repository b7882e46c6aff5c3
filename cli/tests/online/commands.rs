//! Tests of `request`, `inbox`, `break-glass`, `audit export` and the help commands.

use crate::fake_server::{CLAIM_ID, FakeServer, REQUEST_ID, problem};
use crate::process::{RunToCompletion, Sandbox};
use crate::stub::{RecordedCall, Reply, Stub};
use serde_json::{Value, json};

fn request_json() -> Value {
    serde_json::from_str(include_str!("request.json")).unwrap()
}

fn query_string(call: &RecordedCall) -> &str {
    call.line.split_once('?').map_or("", |(_, query)| query)
}

#[test]
fn request_open_does_not_wait() {
    let server = FakeServer::new(|_, _| None);
    let sandbox = Sandbox::new();
    let args = ["request", "open", "--action", "release.deploy", "--project", "api", "--environment", "production"];
    let done =
        sandbox.with_token(&server.stub, &args).finish().expect(0, &["#42 release.deploy to api / production pending"]);
    assert!(done.stdout.contains("○ Gate (version 3) needs 2 approvals"), "{}", done.stdout);
    let args: Vec<&str> = args.into_iter().chain(["--output", "json"]).collect();
    let done = sandbox.with_token(&server.stub, &args).finish().expect(0, &[]);
    let shown: Value = serde_json::from_str(&done.stdout).unwrap();
    assert_eq!((&shown["id"], &shown["policies"][0]["missing"]), (&json!(REQUEST_ID), &json!(["2 approvals"])));
}

#[test]
fn unauthenticated_error_lists_the_likely_causes() {
    let stub = Stub::new(|_| problem("401 Unauthorized", "unauthenticated", "authentication is required"));
    let done = Sandbox::new().with_token(&stub, &["request", "show", REQUEST_ID]).finish();
    done.expect(13, &["the token is wrong or revoked, its owner is deactivated, or your session has ended"]);
}

#[test]
fn request_is_found_by_number_id_or_url() {
    let stub = Stub::new(|call| {
        if call.is_poll() {
            return Reply::json("200 OK", request_json());
        }
        let items = if call.line.contains("number=42") { vec![request_json()] } else { Vec::new() };
        Reply::json("200 OK", json!({ "items": items }))
    });
    let url = format!("https://countersign.example.com/approvals/{REQUEST_ID}");
    let sandbox = Sandbox::new();
    for name in ["42", "#42", REQUEST_ID, &url] {
        sandbox
            .with_token(&stub, &["request", "show", name])
            .finish()
            .expect(0, &["#42 release.deploy", "Fix checkout"]);
    }
    sandbox.with_token(&stub, &["request", "show", "7"]).finish().expect(2, &["request #7 not found"]);
    sandbox.with_token(&stub, &["request", "show", "api"]).finish().expect(2, &["isn't the number"]);
}

#[test]
fn request_show_lists_no_approvers_if_no_approval_is_missing() {
    let show = |view: Value| {
        let stub = Stub::new(move |_| Reply::json("200 OK", view.clone()));
        Sandbox::new().with_token(&stub, &["request", "show", REQUEST_ID]).finish().expect(0, &[]).stdout
    };
    let mut view = request_json();
    assert!(show(view.clone()).contains("can be approved by Ana and Bo"));
    view["finish"] = json!({ "says": "", "members": [], "proven": true });
    let out = show(view);
    assert!(!out.contains("can be approved by"), "{out}");
}

#[test]
fn request_wait_exit_status_reflects_the_decision() {
    for (state, status) in [("approved", 0), ("rejected", 10), ("expired", 11), ("cancelled", 12)] {
        let server = FakeServer::reaching_state(state);
        let done =
            Sandbox::new().with_token(&server.stub, &["request", "wait", REQUEST_ID, "--output", "json"]).finish();
        let done = done.expect(status, &["needs 2 approvals (Gate)"]);
        assert_eq!(serde_json::from_str::<Value>(&done.stdout).unwrap()["state"], state);
        assert_eq!(server.request().claims, 0);
    }
    let server = FakeServer::reaching_state("approved");
    server.request().view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
    let expected = "#42 is approved, and the executor of project api runs it";
    Sandbox::new().with_token(&server.stub, &["request", "wait", REQUEST_ID]).finish().expect(0, &[expected]);
    let server = FakeServer::new(|_, _| None);
    let args = ["request", "wait", REQUEST_ID, "--timeout", "1s"];
    Sandbox::new().with_token(&server.stub, &args).finish().expect(20, &["#42 is still waiting for approval after 1s"]);
}

/// Returns a server whose request gets approved but is blocked by the given violation.
fn server_with_blocked_request(code: &'static str, message: &'static str) -> FakeServer {
    let server = FakeServer::reaching_state("approved");
    server.request().view["blockedBy"] = json!([{ "code": code, "message": message }]);
    server
}

#[test]
fn request_wait_does_not_succeed_while_a_claim_would_be_refused() {
    let wait = ["request", "wait", REQUEST_ID, "--timeout", "2s"];
    let policy = server_with_blocked_request("policy-added", "Night applies now");
    let expected = ["#42 is approved, but can't run now: Night applies now"];
    Sandbox::new().with_token(&policy.stub, &wait).finish().expect(13, &expected);

    let frozen = server_with_blocked_request("environment-frozen", "production is frozen");
    let expected = ["#42 still can't run after 2s: production is frozen"];
    Sandbox::new().with_token(&frozen.stub, &wait).finish().expect(20, &expected);

    let thawed = FakeServer::new(|call, request| {
        if call.is_poll() && request.polls == 2 {
            request.view["blockedBy"] = json!([]);
        }
        None
    });
    thawed.request().view["state"] = json!("approved");
    thawed.request().view["blockedBy"] = json!([{ "code": "environment-frozen", "message": "production is frozen" }]);
    let done = Sandbox::new().with_token(&thawed.stub, &["request", "wait", REQUEST_ID]).finish();
    done.expect(0, &["can't run now: production is frozen", "#42 is approved\n"]);
}

#[test]
fn request_wait_executed_reports_the_execution_result() {
    for (state, status) in [("succeeded", 0), ("failed", 16), ("rejected", 10)] {
        let server = FakeServer::new(move |call, request| {
            match (call.is_poll(), request.polls) {
                (true, 1) => {
                    request.view["state"] = json!("executing");
                    request.view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
                }
                (true, 2) => request.view["state"] = json!(state),
                _ => {}
            }
            None
        });
        let done = Sandbox::new().with_token(&server.stub, &["request", "wait", REQUEST_ID, "--executed"]).finish();
        done.expect(status, &["#42 was sent to the executor of project api", state]);
    }
    let server = FakeServer::reaching_state("approved");
    let args = ["request", "wait", REQUEST_ID, "--executed", "--timeout", "2s"];
    Sandbox::new().with_token(&server.stub, &args).finish().expect(20, &["#42 still has no result after 2s"]);
}

#[test]
fn handover_to_the_executor_is_printed_only_once() {
    let server = FakeServer::new(|_, _| None);
    server.request().view["state"] = json!("executing");
    server.request().view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
    let args = ["request", "wait", REQUEST_ID, "--executed", "--timeout", "3s"];
    let done =
        Sandbox::new().with_token(&server.stub, &args).finish().expect(20, &["#42 still has no result after 3s"]);
    assert_eq!(done.stderr.matches("was sent to the executor").count(), 1, "{done:#?}");
}

#[test]
fn request_show_prints_the_execution_progress() {
    let show = |state: &str, execution: Value, claim: Value| {
        let server = FakeServer::new(|_, _| None);
        let mut request = server.request();
        request.view["state"] = json!(state);
        request.view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
        (request.view["execution"], request.view["claim"]) = (execution, claim);
        drop(request);
        Sandbox::new().with_token(&server.stub, &["request", "show", REQUEST_ID]).finish().expect(0, &[]).stdout
    };
    let id = "01900000-0000-7000-8000-0000000000e7";
    let tried_again = json!({ "id": id, "state": "sent", "attempts": 2, "lastStatus": 503,
        "lastError": "the receiver answered 503", "nextAttemptAt": "2026-01-05T12:50:30Z" });
    let out = show("executing", tried_again, Value::Null);
    let expected = "  the executor of project api hasn't accepted it after 2 attempts: the receiver answered 503. \
        Next attempt in 20 min ";
    assert!(out.contains(expected), "{out}");
    let frozen = json!({ "id": id, "state": "failed", "attempts": 0,
        "lastError": "it could not be claimed: production is frozen: holidays" });
    let out = show("approved", frozen, Value::Null);
    let expected = "not sent to the executor of project api: production is frozen: holidays. Retry";
    assert!(out.contains(expected) && !out.contains(": failed"), "{out}");
    let report = json!({ "claimId": CLAIM_ID, "state": "failed", "since": "2026-01-05T13:00:00Z",
        "detail": "## Rollout failed\n\n- **pod**\n  - crashes\u{1b}[2J" });
    let out = show("failed", json!({ "id": id, "state": "failed", "attempts": 1 }), report);
    let expected =
        "deploy.example.com: failed\n  | ## Rollout failed\n  |\n  | - **pod**\n  |   - crashes\u{fffd}[2J\n";
    assert!(out.contains(expected), "{out}");
}

#[test]
fn execution_progress_and_result_are_printed_as_they_arrive() {
    let server = FakeServer::new(move |call, request| {
        let execution = |state: &str, detail: &str| json!({ "id": "01900000-0000-7000-8000-0000000000e7", "state": state, "attempts": 1, "detail": detail });
        if !call.is_poll() {
            return None;
        }
        match request.polls {
            0 => {
                request.view["state"] = json!("executing");
                request.view["executor"] = json!({ "of": "project api", "host": "deploy.example.com" });
                request.view["execution"] = execution("acknowledged", "");
            }
            1 => request.view["execution"] = execution("running", "3 of 5 pods"),
            2 => request.view["execution"] = execution("running", "4 of 5 pods"),
            3 => {}
            _ => {
                request.view["state"] = json!("failed");
                request.view["execution"] = execution("failed", "4 of 5 pods");
                request.view["claim"] = json!({ "claimId": CLAIM_ID, "state": "failed",
                    "since": "2026-01-05T13:00:00Z", "detail": "the fifth pod crashes" });
            }
        }
        None
    });
    let args = ["request", "wait", REQUEST_ID, "--executed", "--output", "json"];
    let done = Sandbox::new().with_token(&server.stub, &args).finish().expect(16, &[]);
    let lines: Vec<&str> = done.stderr.lines().map(|line| line.trim_start_matches("countersign: ")).collect();
    let expected = [
        "#42 was sent to the executor of project api",
        "the executor of project api accepted it",
        "the executor of project api is running it: 3 of 5 pods",
        "the executor of project api is running it: 4 of 5 pods",
        "#42 failed: the fifth pod crashes",
    ];
    assert_eq!(lines, expected);
    let shown: Value = serde_json::from_str(&done.stdout).unwrap();
    assert_eq!(shown["claim"]["detail"], "the fifth pod crashes");
    assert_eq!(shown["execution"]["detail"], "4 of 5 pods");
    // Progress reports don't end a long poll, so the polls are short during an execution.
    let polls = server.stub.calls_to("GET", REQUEST_ID);
    assert!(polls[1].line.contains("wait=5&while=executing"), "{polls:?}");
}

#[test]
fn request_is_cancelled_with_a_comment() {
    let server = FakeServer::new(|_, _| None);
    for flag in ["--comment", "--reason"] {
        let args = ["request", "cancel", REQUEST_ID, flag, "-O2 is on its way"];
        let done = Sandbox::new().with_token(&server.stub, &args).finish();
        done.expect(0, &["#42 was cancelled: El cancelled it: “-O2 is on its way”"]);
        let body: Value = serde_json::from_str(&server.stub.calls().last().unwrap().body).unwrap();
        assert_eq!(body, json!({ "comment": "-O2 is on its way" }));
    }
    Sandbox::new()
        .with_token(&server.stub, &["request", "show", REQUEST_ID])
        .finish()
        .expect(0, &["El cancelled it: “-O2"]);
}

#[test]
fn inbox_lists_all_pending_for_a_token_and_approvable_for_a_person() {
    let stub = Stub::new(|call| match call.line.as_str() {
        "POST /api/v1/session" => {
            let me = json!({ "member": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" },
                "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
                "permissions": [] });
            Reply::with_header("201 Created", "set-cookie: countersign=s3cret; HttpOnly", me)
        }
        _ if query_string(call).contains("after=") => Reply::json("200 OK", json!({ "items": [request_json()] })),
        _ => Reply::json("200 OK", json!({ "items": [request_json()], "next": "there" })),
    });
    let sandbox = Sandbox::new();
    let filters = ["inbox", "--project", "api", "--type", "release", "--stale", "-q", "fix it"];
    let done = sandbox.with_token(&stub, &filters).finish().expect(0, &["2 requests", "#42 release.deploy"]);
    assert!(
        done.stdout.contains("\n  El: Fix checkout\n  ○ Gate (version 3) needs 2 approvals\n#42"),
        "{}",
        done.stdout
    );
    let call = query_string(&stub.calls()[0]).to_owned();
    assert_eq!(
        call,
        "status=pending&stale=true&type=release&project=api&q=fix+it&limit=50&eligible=false".replace('+', "%20")
    );
    sandbox.without_token(&stub, &["login", "--email", "ana@example.com"]).finish_with_input("pw\n").expect(0, &[]);
    sandbox.with_token(&stub, &["inbox", "--limit", "1"]).finish().expect(0, &["1 request. Use --limit to see more"]);
    let call = stub.calls().pop().unwrap();
    assert!(query_string(&call).contains("canApprove=true") && call.header("cookie").is_some(), "{call:?}");
    let done = sandbox.with_token(&stub, &["inbox", "--mine", "--output", "json"]).finish().expect(0, &[]);
    assert_eq!(serde_json::from_str::<Vec<Value>>(&done.stdout).unwrap().len(), 2);
    assert!(query_string(stub.calls().last().unwrap()).contains("requester=me"));
    assert!(!query_string(stub.calls().last().unwrap()).contains("eligible"), "JSON names the approvers");
}

#[test]
fn inbox_marks_a_superseded_request() {
    let stub = Stub::new(|_| {
        let mut older = request_json();
        older["supersededBy"] = json!({ "id": REQUEST_ID, "number": 48 });
        Reply::json("200 OK", json!({ "items": [older, request_json()] }))
    });
    let sandbox = Sandbox::new();
    let marked = "  El: Fix checkout\n  superseded by #48\n";
    let done = sandbox.with_token(&stub, &["inbox"]).finish().expect(0, &["2 requests", marked]);
    assert_eq!(done.stdout.matches("superseded by").count(), 1, "{}", done.stdout);
}

#[test]
fn inbox_leaves_out_an_overtaken_request_unless_it_lists_all() {
    let stub = Stub::new(|call| {
        if call.matches_route("POST", "/session") {
            let me = json!({ "member": { "id": REQUEST_ID, "name": "Ana" }, "permissions": [],
                "organization": { "id": REQUEST_ID, "slug": "acme", "name": "Acme" } });
            return Reply::with_header("201 Created", "set-cookie: countersign=s3cret", me);
        }
        let mut older = request_json();
        older["overtakenBy"] = json!({ "id": REQUEST_ID, "number": 48 });
        Reply::json("200 OK", json!({ "items": [older, request_json()] }))
    });
    let sandbox = Sandbox::new();
    sandbox.without_token(&stub, &["login", "--email", "ana@example.com"]).finish_with_input("pw\n").expect(0, &[]);
    sandbox.without_token(&stub, &["inbox"]).finish().expect(0, &["1 request"]);
    sandbox.without_token(&stub, &["inbox", "--all"]).finish().expect(0, &["2 requests"]);
}

fn break_glass_session_json() -> Value {
    json!({ "id": "01900000-0000-7000-8000-000000000007",
        "holder": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" }, "state": "active",
        "reason": "Checkout is down", "actions": ["release.deploy"], "scope": [], "scopeSays": "api / production",
        "tokens": [], "request": REQUEST_ID, "startedAt": "2026-01-05T12:30:00Z", "endsAt": "2026-01-05T13:15:00Z",
        "seconds": 2700, "bypassed": 1, "debt": "none", "canRevoke": true, "canReview": false, "url": "https://x/7" })
}

#[test]
fn logged_in_person_can_start_use_and_revoke_break_glass() {
    let stub = Stub::new(|call| {
        let me = json!({ "member": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" },
            "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
            "permissions": [] });
        match () {
            () if call.matches_route("POST", "/session") => {
                Reply::with_header("201 Created", "set-cookie: countersign=s3cret", me)
            }
            () if call.matches_route("GET", "/session") => Reply::json("200 OK", me),
            () if call.matches_route("POST", "/break-glass-sessions") && call.body.contains("cluster.scale") => {
                Reply::json("202 Accepted", json!({ "outcome": "pending", "request": REQUEST_ID, "number": 42 }))
            }
            () if call.matches_route("POST", "/break-glass-sessions") => {
                Reply::json("201 Created", json!({ "outcome": "active", "session": break_glass_session_json() }))
            }
            () if call.line.ends_with("/additions") => {
                Reply::json("201 Created", json!({ "outcome": "active", "session": break_glass_session_json() }))
            }
            () if call.matches_route("POST", "/break-glass-records") => {
                let mut recorded = break_glass_session_json();
                (recorded["state"], recorded["debt"]) = (json!("ended"), json!("owed"));
                recorded["recordedLater"] = json!({ "from": "2026-01-05T09:10:00Z", "until": "2026-01-05T09:25:00Z" });
                Reply::json("201 Created", recorded)
            }
            () if call.line.ends_with("/bypass") => Reply::json("200 OK", request_json()),
            () if call.line.ends_with("/revocation") => {
                let mut revoked = break_glass_session_json();
                (revoked["state"], revoked["debt"]) = (json!("revoked"), json!("owed"));
                Reply::json("200 OK", revoked)
            }
            () => Reply::json("200 OK", json!({ "items": [break_glass_session_json()] })),
        }
    });
    let sandbox = Sandbox::new();
    sandbox.without_token(&stub, &["login", "--email", "ana@example.com"]).finish_with_input("pw\n").expect(0, &[]);
    let start = |action: &'static str| {
        [
            "break-glass",
            "start",
            "--reason",
            "Checkout is down",
            "--action",
            action,
            "--environment",
            "api/production",
            "--for",
            "45m",
            "--understood",
        ]
    };
    let done = sandbox.without_token(&stub, &start("release.deploy")).finish();
    done.expect(0, &["Ana active, 44 min", "release.deploy in api / production"]);
    let body: Value = serde_json::from_str(&stub.calls().last().unwrap().body).unwrap();
    assert_eq!(
        body,
        json!({ "reason": "Checkout is down", "actions": ["release.deploy"],
        "scope": { "environments": ["api/production"] }, "minutes": 45, "understood": true })
    );
    let by_project = start("release.deploy").map(|word| word.trim_start_matches("api/"));
    sandbox.without_token(&stub, &[&by_project[..], &["--project", "api"]].concat()).finish().expect(0, &[]);
    assert_eq!(serde_json::from_str::<Value>(&stub.calls().last().unwrap().body).unwrap(), body);
    for name in ["list", "status", "end", "revoke"] {
        sandbox.without_token(&stub, &["break-glass", name]).finish().expect(0, &["Checkout is down"]);
    }
    sandbox.without_token(&stub, &start("cluster.scale")).finish().expect(20, &["Request #42 is waiting for approval"]);
    let without = start("release.deploy");
    let done = sandbox.without_token(&stub, &without[..without.len() - 1]).finish().expect(2, &["--understood"]);
    let usage = done.stderr.lines().find(|line| line.starts_with("Usage:")).unwrap();
    assert!(usage.contains("--understood") && !usage.contains("--url"), "{usage}");
    sandbox
        .without_token(&stub, &["break-glass", "status"])
        .finish()
        .expect(0, &["Ana active", "let 1 request through"]);
    sandbox.without_token(&stub, &["break-glass", "use", REQUEST_ID, "--allow-older"]).finish().expect(0, &["#42"]);
    let call = stub.calls().pop().unwrap();
    assert!(call.matches_route("POST", &format!("/requests/{REQUEST_ID}/bypass")), "{}", call.line);
    assert_eq!(serde_json::from_str::<Value>(&call.body).unwrap(), json!({ "allowOlder": true }));
    let done = sandbox.without_token(&stub, &["break-glass", "revoke", "--reason", "up again"]).finish();
    done.expect(0, &["Ana ended early", "needs review"]);
    let call = stub.calls().pop().unwrap();
    assert_eq!(serde_json::from_str::<Value>(&call.body).unwrap(), json!({ "reason": "up again" }));
    assert!(call.line.ends_with("/01900000-0000-7000-8000-000000000007/revocation"));

    let send = |line: &str, shown: &[&str]| {
        sandbox.without_token(&stub, &Vec::from_iter(line.split(' '))).finish().expect(0, shown);
        serde_json::from_str::<Value>(&stub.calls().pop().unwrap().body).unwrap()
    };
    let scope = json!({ "environments": ["pay/production"] });
    assert_eq!(
        send("break-glass add --reason Down --environment pay/production --understood", &["Ana active"]),
        json!({ "reason": "Down", "actions": [], "scope": scope, "understood": true })
    );
    let record = "break-glass record --reason Down --action rollback.execute --environment pay/production \
        --from 2026-01-05T09:10 --until 2026-01-05T09:25";
    assert_eq!(
        send(record, &["recorded later", "ran without Countersign", "needs review"]),
        json!({ "reason": "Down", "actions": ["rollback.execute"], "scope": scope,
            "from": "2026-01-05T09:10", "until": "2026-01-05T09:25" })
    );
}

#[test]
fn request_end_reports_a_result_with_the_claim_of_the_run() {
    let server = FakeServer::new(|_, _| None);
    let sandbox = Sandbox::new();
    let end = |more: &[&str]| {
        sandbox.with_token(&server.stub, &[&["request", "end", REQUEST_ID, "--reason"], more].concat()).finish()
    };
    end(&["Killed"]).expect(2, &["no run to end"]);
    server.request().view["state"] = json!("executing");
    server.request().view["claim"] =
        json!({ "claimId": CLAIM_ID, "state": "executing", "since": "2026-01-05T13:00:00Z" });
    end(&[" "]).expect(2, &["--reason must say why"]);
    end(&["It is live", "--succeeded"]).expect(0, &[]);
    let sent: Value = serde_json::from_str(&server.stub.calls().pop().unwrap().body).unwrap();
    assert_eq!(sent, json!({ "claimId": CLAIM_ID, "status": "succeeded", "detail": "It is live" }));
}

#[test]
fn for_token_option_accepts_a_token_name_or_prefix() {
    let (ana, bo) = ("01900000-0000-7000-8000-0000000000b1", "01900000-0000-7000-8000-0000000000b2");
    let id = |number: u8| format!("01900000-0000-7000-8000-0000000000c{number}");
    let token = move |number: u8, name: &str, prefix: &str, owner: &str| {
        json!({ "id": id(number), "name": name, "prefix": prefix, "owner": { "id": owner, "name": "Somebody" },
            "scopes": [], "createdAt": "2026-01-05T12:30:00Z" })
    };
    let stub = Stub::new(move |call| {
        let me = json!({ "member": { "id": ana, "name": "Ana" },
            "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
            "permissions": [] });
        match () {
            () if call.matches_route("POST", "/session") => {
                Reply::with_header("201 Created", "set-cookie: countersign=s3cret", me)
            }
            () if call.matches_route("GET", "/session") => Reply::json("200 OK", me),
            () if call.matches_route("POST", "/break-glass-sessions") => {
                Reply::json("201 Created", json!({ "outcome": "active", "session": break_glass_session_json() }))
            }
            () => {
                let mut revoked = token(5, "pipeline", "csn_eeee", ana);
                revoked["revokedAt"] = json!("2026-01-05T12:40:00Z");
                let items = [
                    token(1, "pipeline", "csn_aaaa", ana),
                    token(2, "nightly", "csn_bbbb", ana),
                    token(3, "nightly", "csn_cccc", ana),
                    token(4, "pipeline", "csn_dddd", bo),
                    revoked,
                ];
                Reply::json("200 OK", json!({ "items": items }))
            }
        }
    });
    let sandbox = Sandbox::new();
    sandbox.without_token(&stub, &["login", "--email", "ana@example.com"]).finish_with_input("pw\n").expect(0, &[]);
    let start = |token: &str| {
        let args = ["break-glass", "start", "--reason", "x", "--action", "release.deploy", "--organization"];
        let args: Vec<&str> = args.into_iter().chain(["--for", "45m", "--understood", "--for-token", token]).collect();
        sandbox.without_token(&stub, &args).finish()
    };
    for (named, number) in [("pipeline", 1), ("csn_bbbb", 2), ("csn_cccc…", 3)] {
        start(named).expect(0, &["Ana active"]);
        let body: Value = serde_json::from_str(&stub.calls().last().unwrap().body).unwrap();
        assert_eq!(body["tokens"], json!([format!("01900000-0000-7000-8000-0000000000c{number}")]), "{named}");
    }
    start("nightly").expect(2, &["matches several of your API tokens: nightly (csn_bbbb) and nightly (csn_cccc)"]);
    let all = "You have pipeline (csn_aaaa), nightly (csn_bbbb) and nightly (csn_cccc)";
    start("csn_dddd").expect(2, &["`csn_dddd` isn't one of your API tokens", all]);
}

#[test]
fn audit_export_writes_a_complete_file_or_none() {
    let sandbox = Sandbox::new();
    let whole = Stub::new(|_| Reply::json("200 OK", "{\"one\":1}\n{\"two\":2}\n"));
    let args = ["audit", "export", "--to", "log.jsonl", "--request", "42", "--prominent"];
    sandbox.with_token(&whole, &args).finish().expect(0, &["log.jsonl: 20 bytes"]);
    assert_eq!(sandbox.read("log.jsonl").unwrap(), "{\"one\":1}\n{\"two\":2}\n");
    assert_eq!(query_string(&whole.calls()[0]), "format=jsonl&request=42&prominent=true");
    let done = sandbox.with_token(&whole, &["audit", "export", "--format", "csv"]).finish().expect(0, &[]);
    assert_eq!(done.stdout, "{\"one\":1}\n{\"two\":2}\n");
    let cut = Stub::new(|_| Reply::Truncated("{\"one\":1}\n".to_owned()));
    sandbox.with_token(&cut, &args).finish().expect(14, &["the export was cut off after 10 bytes"]);
    assert_eq!(sandbox.read("log.jsonl").unwrap(), "{\"one\":1}\n{\"two\":2}\n");
    assert_eq!(sandbox.read("log.jsonl.part"), None);
    sandbox.with_token(&cut, &["audit", "export"]).finish().expect(14, &["cut off"]);
    let refused = Stub::new(|_| problem("403 Forbidden", "token-forbidden", "the token lacks the scope audit.read"));
    sandbox.with_token(&refused, &args).finish().expect(13, &["refused: the token lacks the scope audit.read"]);
}

#[test]
fn completions_and_man_pages_cover_every_command() {
    let stub = Stub::new(|_| Reply::Disconnect);
    let sandbox = Sandbox::new();
    for shell in ["bash", "zsh", "fish"] {
        sandbox
            .without_token(&stub, &["completions", shell])
            .finish()
            .expect(0, &["break-glass", "on-interrupt", "cluster.restart"]);
    }
    sandbox.without_token(&stub, &["man"]).finish().expect(0, &[".TH countersign 1", "the request was rejected"]);
    let folder = sandbox.path("man");
    std::fs::create_dir(&folder).unwrap();
    sandbox.without_token(&stub, &["man", "--folder", "man"]).finish().expect(0, &[]);
    for page in ["countersign.1", "countersign-run.1", "countersign-break-glass-start.1"] {
        assert!(folder.join(page).is_file(), "{page}");
    }
    assert!(sandbox.read("man/countersign-run.1").unwrap().contains("kubectl apply"));
}

#[test]
fn every_help_text_has_an_example_and_no_secret() {
    let stub = Stub::new(|_| Reply::Disconnect);
    let commands = "run,request open,request show,request wait,request cancel,review approve,review reject,inbox,\
        break-glass start,break-glass use,break-glass end,break-glass list,request list,policy coverage,policy test,policy list,policy actions,policy export,\
        policy plan,policy apply,cluster connect,audit export,audit verify,login,logout,completions,man";
    for command in commands.split(',') {
        let args: Vec<&str> = command.split_whitespace().chain(["--help"]).collect();
        let done = Sandbox::new().with_token(&stub, &args).finish().expect(0, &["xample", "countersign"]);
        assert!(!done.stdout.contains("csn_secret"), "{command}");
    }
    for command in commands.split(',').chain(["", "request export", "audit report", "schedule calendar"]) {
        let args: Vec<&str> = command.split_whitespace().chain(["-h"]).collect();
        let help = Sandbox::new().with_token(&stub, &args).finish().expect(0, &["--help"]).stdout;
        let rows: usize = help.lines().map(|line| line.chars().count().div_ceil(120).max(1)).sum();
        assert!(rows <= 30, "`{command} -h` takes {rows} rows of 120 columns:\n{help}");
    }
    let done = Sandbox::new().with_token(&stub, &["--help"]).finish().expect(0, &["Exit status:", "128+n"]);
    assert!(done.stdout.contains("countersign run --action"), "{}", done.stdout);
}

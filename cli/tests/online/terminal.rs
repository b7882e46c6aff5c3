//! What a person sees on a terminal, and the login through a browser.

use crate::fake_server::{REQUEST_ID, problem};
use crate::process::{FinishedProcess, RunToCompletion, Sandbox};
use crate::stub::{Reply, Stub};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Command;

/// Would clear the screen, and set the window's title.
const CONTROLS: &str = "\u{1b}[2J\u{1b}]0;x\u{7}\u{9b}";

/// Returns a server with one pending request that Ana can approve.
fn server(change: impl FnOnce(&mut Value)) -> Stub {
    let mut request: Value = serde_json::from_str(include_str!("request.json")).unwrap();
    request["canApprove"] = json!({ "eligible": true });
    change(&mut request);
    let me = json!({
        "member": { "id": "01900000-0000-7000-8000-0000000000b1", "name": "Ana" },
        "organization": { "id": "01900000-0000-7000-8000-0000000000f1", "slug": "acme", "name": "Acme" },
        "permissions": [],
    });
    Stub::new(move |call| match call.line.split_once("/api/v1").unwrap().1 {
        "/session/command" => Reply::with_header("201 Created", "set-cookie: countersign=s3cret; HttpOnly", &me),
        "/session" => Reply::json("200 OK", &me),
        path if path.contains("/text") => {
            Reply::json("200 OK", json!({ "text": format!("-a\n+b{CONTROLS}\n"), "isDiff": true }))
        }
        path if path.ends_with("/discussion") => Reply::json(
            "200 OK",
            json!({ "latestComment": { "by": "Bo", "text": CONTROLS, "at": "2026-01-05T12:00:00Z" } }),
        ),
        path if path.contains("/bound") => problem("404 Not Found", "no-such-route", ""),
        path if path.starts_with("/break-glass") || path.contains("requester=me") => {
            Reply::json("200 OK", json!({ "items": [] }))
        }
        path if path.starts_with("/requests?") => Reply::json("200 OK", json!({ "items": [request] })),
        _ => Reply::json("200 OK", &request),
    })
}

fn logged_in(stub: &Stub) -> Sandbox {
    let sandbox = Sandbox::new();
    let mut login = sandbox.without_token(stub, &["login", "--browser"]);
    login.env("SSH_CONNECTION", "1").env_remove("BROWSER");
    login.finish_with_input("pasted\n").expect(0, &["/login/command?challenge=", "as Ana of Acme"]);
    sandbox
}

fn on_terminal(sandbox: &Sandbox, stub: &Stub, args: &str, typed: &str) -> FinishedProcess {
    on_terminal_with_width(120, sandbox, stub, args, typed)
}

fn on_terminal_with_width(width: usize, sandbox: &Sandbox, stub: &Stub, args: &str, typed: &str) -> FinishedProcess {
    let mut command = Command::new("script");
    command.args([
        "-qec",
        &format!("stty cols {width}; exec {} {args}", env!("CARGO_BIN_EXE_countersign")),
        "/dev/null",
    ]);
    command.env_clear().env("PATH", std::env::var_os("PATH").unwrap()).env("HOME", sandbox.path(""));
    command.envs([("COUNTERSIGN_URL", &stub.url()[..]), ("SHELL", "/bin/sh"), ("TERM", "xterm")]);
    command.stdout(std::process::Stdio::piped()).finish_with_input(typed)
}

#[test]
fn browser_hands_over_a_code_only_with_the_state() {
    let (stub, sandbox) = (server(|_| {}), Sandbox::new());
    let mut login = sandbox.without_token(&stub, &["login", "--browser"]).env("BROWSER", "true").spawn().unwrap();
    let mut lines = BufReader::new(login.stderr.take().unwrap()).lines().map(Result::unwrap);
    let link = lines.find(|line| line.contains("/login/command")).unwrap();
    let (port, state) = link.split_once("&port=").unwrap().1.split_once("&state=").unwrap();
    let visit = |state: &str| {
        let mut browser = TcpStream::connect(format!("127.0.0.1:{port}")).unwrap();
        write!(browser, "GET /?code=given&state={state} HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n").unwrap();
        let mut page = String::new();
        browser.read_to_string(&mut page).unwrap();
        page
    };
    let _spare = TcpStream::connect(format!("127.0.0.1:{port}")).unwrap();
    assert!(visit("other").contains("another login"));
    assert!(visit(state).contains("The command is logged in."));
    assert!(login.wait().unwrap().success());
    let sent: Value = serde_json::from_str(&stub.calls_to("POST", "/session/command")[0].body).unwrap();
    assert_eq!(sent["code"], "given");
    assert!(!link.contains(sent["verifier"].as_str().unwrap()));
}

#[test]
fn critical_approval_is_shown_and_confirmed_only_on_a_terminal() {
    let stub = server(|request| request["risk"] = "critical".into());
    let sandbox = logged_in(&stub);
    let reviews = || stub.calls_to("POST", "/reviews").len();
    on_terminal(&sandbox, &stub, "approve 42", "\n").expect(2, &["Fix checkout", "is critical", "Not approved."]);
    assert_eq!(reviews(), 0);
    on_terminal(&sandbox, &stub, "approve 42", "y\n").expect(0, &["Approve #42? [y/N]", "Approved #42"]);
    let unasked = on_terminal(&sandbox, &stub, "approve 42 --yes", "").expect(0, &["Approved #42"]);
    let piped = sandbox.without_token(&stub, &["approve", "42"]).finish().expect(0, &["#42 release.deploy"]);
    assert!(!unasked.stdout.contains("[y/N]") && !piped.stdout.contains("Approved #42"));
    assert_eq!(reviews(), 3);
}

#[test]
fn approve_always_asks_and_review_approve_only_with_a_reason() {
    let stub = server(|_| {});
    let sandbox = logged_in(&stub);
    on_terminal(&sandbox, &stub, "approve 42", "\n").expect(2, &["Approve #42? [y/N]", "Not approved."]);
    assert!(stub.calls_to("POST", "/reviews").is_empty());
    on_terminal(&sandbox, &stub, "review approve 42", "").expect(0, &["Approved #42"]);

    let stub = server(|request| request["risk"] = "critical".into());
    on_terminal(&logged_in(&stub), &stub, "review approve 42", "\n").expect(2, &["is critical", "Not approved."]);
}

#[test]
fn rejection_is_shown_and_confirmed() {
    let stub = server(|_| {});
    let sandbox = logged_in(&stub);
    on_terminal(&sandbox, &stub, "reject 42", "\n").expect(2, &["Fix checkout", "Reject #42?", "Not rejected."]);
    assert!(stub.calls_to("POST", "/reviews").is_empty());
    for (args, typed) in [("reject 42", "y\n"), ("reject 42 --yes", ""), ("review reject 42", "")] {
        on_terminal(&sandbox, &stub, args, typed).expect(0, &["Rejected #42"]);
    }
    sandbox.without_token(&stub, &["reject", "42"]).finish().expect(0, &[]);
    assert_eq!(stub.calls_to("POST", "/reviews").len(), 4);
}

#[test]
fn table_fits_the_terminal() {
    let stub = server(|request| {
        for pointer in ["/reason", "/target/name", "/requester/name"] {
            *request.pointer_mut(pointer).unwrap() = "long ".repeat(30).into();
        }
        request["payload"]["dangers"] = json!(["destroy"]);
    });
    let sandbox = logged_in(&stub);
    for width in [60, 80, 120, 200] {
        let screen = on_terminal_with_width(width, &sandbox, &stub, "inbox", "").expect(0, &["destroy"]).stdout;
        let plain = anstream::adapter::strip_str(&screen).to_string();
        let row = plain.lines().find(|line| line.starts_with("#42")).unwrap();
        assert!((width - 3..=width).contains(&row.chars().count()), "{width}: {row}");
    }
}

#[test]
fn no_text_of_a_request_controls_the_terminal() {
    let stub = server(|request| {
        for pointer in ["/reason", "/target/name", "/requester/name", "/policies/0/name", "/policies/0/missing/0"] {
            *request.pointer_mut(pointer).unwrap() = CONTROLS.into();
        }
        request["policies"][0]["infeasible"] = json!([CONTROLS]);
        request["canApprove"]["reason"] = CONTROLS.into();
        request["warnings"] = json!([CONTROLS]);
    });
    let sandbox = logged_in(&stub);
    for args in ["request show 42", "request show 42 --diff", "inbox", "status", "approve 42"] {
        let screen = on_terminal(&sandbox, &stub, args, "y\n").expect(0, &["[2J"]).stdout;
        assert!(
            !["\u{1b}[2J", "\u{1b}]", "\u{7}", "\u{9b}"].iter().any(|code| screen.contains(code)),
            "{args}: {screen:?}"
        );
    }
}

#[test]
fn lists_are_tables_only_on_a_terminal() {
    let stub = server(|_| {});
    let sandbox = logged_in(&stub);
    on_terminal(&sandbox, &stub, "inbox", "")
        .expect(0, &["REQUESTER", "release.deploy  api / production  Fix checkout"]);
    assert!(
        !sandbox
            .without_token(&stub, &["inbox"])
            .finish()
            .expect(0, &["needs 2 approvals"])
            .stdout
            .contains("REQUESTER")
    );
    sandbox.without_token(&stub, &["status"]).finish().expect(0, &["as Ana of Acme", "Needs your approval", "#42"]);
    let status = sandbox.without_token(&stub, &["status", "-o", "json"]).finish().expect(0, &[]).stdout;
    assert_eq!(serde_json::from_str::<Value>(&status).unwrap()["toApprove"][0]["number"], 42);
    let mut web = sandbox.without_token(&stub, &["request", "show", "42", "--web"]);
    web.env("BROWSER", "true").finish().expect(0, &[&format!("/approvals/{REQUEST_ID}")]);
}

#[test]
fn malformed_token_is_no_outage() {
    let stub = server(|_| {});
    for token in ["csn_…", "csn_a\nb"] {
        let mut run = Sandbox::new().without_token(&stub, &["run", "--action", "release.deploy", "--", "true"]);
        let done = run.current_dir("/").env("COUNTERSIGN_TOKEN", token).finish().expect(2, &["Copy it again"]);
        assert!(!done.stderr.contains("outage"), "{done:?}");
    }
    assert!(stub.calls().is_empty());
}

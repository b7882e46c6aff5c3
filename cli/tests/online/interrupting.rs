//! Tests of `run` when a signal arrives before COMMAND starts.

use crate::fake_server::FakeServer;
use crate::process::{FinishedProcess, Sandbox, send_signal, wait_until};
use crate::stub::Reply;
use serde_json::json;
use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

#[test]
fn signal_during_the_wait_cancels_the_request() {
    for name in ["INT", "TERM", "HUP"] {
        let server = FakeServer::new(|_, _| None);
        let sandbox = Sandbox::new();
        let child = sandbox.run(&server, &[], "touch ran").spawn().unwrap();
        wait_until(|| server.request().polls > 0);
        send_signal(&child, name);
        let done: FinishedProcess = child.wait_with_output().unwrap().into();
        done.expect(12, &["#42 was cancelled: El cancelled it: “`countersign run` was interrupted.”"]);
        assert_eq!((&server.request().view["state"], sandbox.read("ran")), (&json!("cancelled"), None), "{name}");
    }
}

#[test]
fn two_signals_in_quick_succession_still_cancel_the_request() {
    let server = FakeServer::new(|call, _| {
        if call.line.ends_with("/cancellation") {
            thread::sleep(Duration::from_millis(300));
        }
        None
    });
    let child = Sandbox::new().run(&server, &[], "true").spawn().unwrap();
    wait_until(|| server.request().polls > 0);
    send_signal(&child, "TERM");
    thread::sleep(Duration::from_millis(50));
    send_signal(&child, "TERM");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(12, &["#42 was cancelled"]);
}

#[test]
fn ignored_sighup_does_not_end_the_wait() {
    let server = FakeServer::new(|_, _| None);
    let run = Sandbox::new().run(&server, &[], "true");
    let mut nohup = Command::new("env");
    nohup.args(["--ignore-signal=HUP"]).args(run.get_args().skip(1)).stdout(Stdio::piped()).stderr(Stdio::piped());
    nohup.envs(run.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let child = nohup.spawn().unwrap();
    wait_until(|| server.request().polls > 0);
    send_signal(&child, "HUP");
    server.request().view["state"] = json!("approved");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(0, &["succeeded"]);
}

#[test]
fn on_interrupt_leave_keeps_the_request_pending() {
    let server = FakeServer::new(|_, _| None);
    let child = Sandbox::new().run(&server, &["--on-interrupt", "leave"], "true").spawn().unwrap();
    wait_until(|| server.request().polls > 0);
    send_signal(&child, "TERM");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(143, &["#42 is still waiting for approval, and COMMAND was not run"]);
    assert!(server.stub.calls_to("POST", "/cancellation").is_empty());
}

#[test]
fn signal_during_the_claim_skips_the_command_and_reports_failure() {
    let server = FakeServer::new(|call, _| {
        if call.line.ends_with("/claim") {
            thread::sleep(Duration::from_millis(700));
        }
        None
    });
    server.request().view["state"] = json!("approved");
    let sandbox = Sandbox::new();
    let child = sandbox.run(&server, &[], "touch ran").spawn().unwrap();
    wait_until(|| !server.stub.calls_to("POST", "/claim").is_empty());
    send_signal(&child, "TERM");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(143, &["interrupted before the command was started"]);
    assert_eq!((&server.request().results[0]["status"], sandbox.read("ran")), (&json!("failed"), None));
}

#[test]
fn signal_while_the_server_is_down_reports_the_interrupted_step() {
    let server = FakeServer::new(|_, _| Some(Reply::Disconnect));
    let child = Sandbox::new().run(&server, &[], "true").spawn().unwrap();
    wait_until(|| !server.stub.calls().is_empty());
    send_signal(&child, "INT");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(130, &["interrupted while opening a request"]);
}

#[test]
fn decision_made_before_the_cancellation_is_reported() {
    let server = FakeServer::new(|call, request| {
        call.line.ends_with("/cancellation").then(|| {
            request.view["state"] = json!("rejected");
            crate::fake_server::problem(
                "409 Conflict",
                "closed",
                "this request was rejected, so you can't do this anymore",
            )
        })
    });
    let child = Sandbox::new().run(&server, &[], "true").spawn().unwrap();
    wait_until(|| server.request().polls > 0);
    send_signal(&child, "TERM");
    let done: FinishedProcess = child.wait_with_output().unwrap().into();
    done.expect(10, &["#42 is rejected"]);
}

/// Runs the CLI in a pseudo-terminal. For each pair in `typed`, waits for the text to appear and then types the keys.
/// Returns the output and the exit code.
fn run_in_terminal(server: &FakeServer, typed: &[(&str, &str)]) -> (String, Option<i32>) {
    let args = "run --action release.deploy --project api --environment production -- echo ran";
    let line = format!("exec {} {args}", env!("CARGO_BIN_EXE_countersign"));
    let mut command = Command::new("script");
    command.args(["-qec", &line, "/dev/null"]).env("COUNTERSIGN_URL", server.stub.url()).env("TERM", "xterm");
    command.env("COUNTERSIGN_TOKEN", "csn_secret").env("SHELL", "/bin/sh").env_remove("NO_COLOR").env_remove("CI");
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let (mut stdin, mut stdout) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
    let (mut screen, mut typed) = (String::new(), typed.iter().peekable());
    let mut buffer = [0; 4096];
    loop {
        let read = stdout.read(&mut buffer).unwrap();
        if read == 0 {
            break;
        }
        screen.push_str(&String::from_utf8_lossy(&buffer[..read]));
        if typed.peek().is_some_and(|(after, _)| screen.contains(after)) {
            let (_, keys) = typed.next().unwrap();
            // Separate the output so far from the next redraw of the progress line.
            screen.push('\n');
            stdin.write_all(keys.as_bytes()).unwrap();
        }
    }
    (screen, child.wait().unwrap().code())
}

const CTRL_C: &str = "\u{3}";
const CANCEL_PROMPT: &str = "Cancel the request? [y/N]";

#[test]
fn terminal_shows_a_progress_line_and_prompts_on_ctrl_c() {
    let server = FakeServer::new(|_, _| None);
    let (screen, status) = run_in_terminal(&server, &[("waiting 0 s", CTRL_C), (CANCEL_PROMPT, "y\n")]);
    assert_eq!((status, &server.request().view["state"]), (Some(12), &json!("cancelled")), "{screen}");
    assert!(screen.contains("\r\u{1b}[2K"), "{screen}");
}

#[test]
fn declining_the_cancel_prompt_resumes_the_wait() {
    let server = FakeServer::new(|call, request| {
        if call.is_poll() && request.polls >= 3 {
            request.view["state"] = json!("approved");
        }
        None
    });
    let (screen, status) = run_in_terminal(&server, &[("waiting 0 s", CTRL_C), (CANCEL_PROMPT, "\n")]);
    assert_eq!((status, server.request().claims), (Some(0), 1), "{screen}");
}

#[test]
fn second_ctrl_c_exits_and_keeps_the_request_pending() {
    let server = FakeServer::new(|_, _| None);
    let (screen, status) = run_in_terminal(&server, &[("waiting 0 s", CTRL_C), (CANCEL_PROMPT, CTRL_C)]);
    assert_eq!((status, &server.request().view["state"]), (Some(130), &json!("pending")), "{screen}");
}

//! Tests of how `run` executes COMMAND and handles its payload.

use crate::fake_server::FakeServer;
use crate::process::{RunToCompletion, Sandbox, path_exists, send_signal, wait_until};
use serde_json::json;

fn server_with_approved_request() -> FakeServer {
    let server = FakeServer::new(|_, _| None);
    server.request().view["state"] = json!("approved");
    server
}

#[test]
fn command_exit_status_is_returned_and_reported() {
    let table = [
        ("exit 0", 0, "succeeded", "sh ended with status 0"),
        ("exit 3", 3, "failed", "sh ended with status 3"),
        ("kill -KILL $$", 137, "failed", "sh was ended by SIGKILL (9)"),
        ("kill -TERM $$", 143, "failed", "sh was ended by SIGTERM (15)"),
    ];
    for (script, status, result, detail) in table {
        let server = server_with_approved_request();
        Sandbox::new().run(&server, &[], script).finish().expect(status, &[detail]);
        let request = server.request();
        assert_eq!((request.claims, request.results.len()), (1, 1));
        assert_eq!((&request.results[0]["status"], &request.results[0]["detail"]), (&json!(result), &json!(detail)));
    }
}

#[test]
fn signals_are_forwarded_to_the_command_once() {
    for (name, status) in [("TERM", 7), ("INT", 7), ("HUP", 7)] {
        let server = server_with_approved_request();
        let sandbox = Sandbox::new();
        let script =
            format!("trap 'echo {name} >> got; sleep 0.3; exit 7' {name}; touch ready; while :; do sleep 0.05; done");
        let child = sandbox.run(&server, &[], &script).spawn().unwrap();
        wait_until(|| path_exists(&sandbox.path("ready")));
        send_signal(&child, name);
        let done: crate::process::FinishedProcess = child.wait_with_output().unwrap().into();
        done.expect(status, &["failed: sh ended with status 7; reported"]);
        assert_eq!(sandbox.read("got").unwrap(), format!("{name}\n"));
    }
}

#[test]
fn command_that_ignores_a_signal_is_waited_for() {
    let server = server_with_approved_request();
    let sandbox = Sandbox::new();
    let script = "trap '' TERM; touch ready; sleep 1; echo done";
    let child = sandbox.run(&server, &[], script).spawn().unwrap();
    wait_until(|| path_exists(&sandbox.path("ready")));
    send_signal(&child, "TERM");
    let done: crate::process::FinishedProcess = child.wait_with_output().unwrap().into();
    assert_eq!(done.expect(0, &[]).stdout, "done\n");
}

#[test]
fn missing_command_fails_before_calling_the_server() {
    let server = server_with_approved_request();
    let args = ["run", "--action", "release.deploy", "--", "./no-such-program"];
    Sandbox::new().with_token(&server.stub, &args).finish().expect(127, &["./no-such-program: not found"]);
    assert!(server.stub.calls().is_empty());
}

#[test]
fn command_that_cannot_start_is_reported_as_failed() {
    let server = server_with_approved_request();
    let sandbox = Sandbox::new();
    let path = sandbox.write_file("plain", "#!/no/such/interpreter\n");
    let args = ["run", "--action", "release.deploy", "--", "./plain"];
    sandbox.with_token(&server.stub, &args).finish().expect(126, &["./plain: not executable"]);
    assert!(server.stub.calls().is_empty());
    std::fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    sandbox.with_token(&server.stub, &args).finish().expect(127, &["could not be started"]);
    assert_eq!(server.request().results[0]["status"], "failed");
}

#[test]
fn piped_payload_is_passed_to_the_command_as_approved() {
    let server = server_with_approved_request();
    server.request().digest = governance::Digest::compute("image: api:1.4.2\n").to_string();
    let options = ["--payload", "-", "--media-type", "application/yaml"];
    let done = Sandbox::new().run(&server, &options, "cat").finish_with_input("image: api:1.4.2\n");
    assert_eq!(done.expect(0, &[]).stdout, "image: api:1.4.2\n");
    let body: serde_json::Value = serde_json::from_str(&server.stub.calls()[0].body).unwrap();
    let payload = json!({ "mediaType": "application/yaml", "text": "image: api:1.4.2\n" });
    assert_eq!(body["payload"], payload);
}

#[test]
fn json_payload_is_sent_as_json_with_its_previous_version() {
    let server = server_with_approved_request();
    server.request().digest = governance::Digest::compute("{\"a\":1,\"b\":2}").to_string();
    let sandbox = Sandbox::new();
    let (payload, before) =
        (sandbox.write_file("new.json", "{ \"b\": 2, \"a\": 1 }"), sandbox.write_file("old.json", "{\"a\":0}"));
    sandbox.run(&server, &["--payload", &payload, "--before", &before], "true").finish().expect(0, &[]);
    let body: serde_json::Value = serde_json::from_str(&server.stub.calls()[0].body).unwrap();
    assert_eq!(body["payload"], json!({ "json": { "a": 1, "b": 2 }, "before": { "a": 0 } }));
}

#[test]
fn payload_from_a_pipe_path_is_read_only_once() {
    let server = server_with_approved_request();
    server.request().digest = governance::Digest::compute("SELECT 1;\n").to_string();
    let done = Sandbox::new().run(&server, &["--payload", "/dev/stdin"], "cat").finish_with_input("SELECT 1;\n");
    assert_eq!(done.expect(0, &[]).stdout, "SELECT 1;\n");
}

#[test]
fn invalid_bind_or_payload_file_fails_before_calling_the_server() {
    let (server, sandbox) = (server_with_approved_request(), Sandbox::new());
    std::fs::write(sandbox.path("plan"), b"\xff\x00").unwrap();
    for (options, expected) in [
        (["--bind", "missing"], "--bind missing"),
        (["--bind", "/dev/null"], "isn't a file or folder"),
        (["--payload", "plan"], "add the file itself with --bind"),
    ] {
        sandbox.run(&server, &options, "true").finish().expect(2, &[expected]);
    }
    assert!(server.stub.calls().is_empty());
}

#[test]
fn empty_payload_file_prints_a_warning() {
    let (server, sandbox) = (server_with_approved_request(), Sandbox::new());
    let file = sandbox.write_file("plan.txt", "");
    sandbox
        .run(&server, &["--payload", &file], "true")
        .finish()
        .expect(0, &["is empty, so approvers will see no change"]);
}

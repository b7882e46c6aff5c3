//! Helpers that run the CLI as a child process.

use crate::fake_server::FakeServer;
use crate::stub::Stub;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// A temporary directory that serves as the CLI's working directory and home.
pub struct Sandbox(tempfile::TempDir);

impl Sandbox {
    pub fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub fn write_file(&self, name: &str, text: &str) -> String {
        std::fs::write(self.path(name), text).unwrap();
        self.path(name).display().to_string()
    }

    pub fn read(&self, name: &str) -> Option<String> {
        std::fs::read_to_string(self.path(name)).ok()
    }

    /// Builds a CLI command that runs in this directory, with the stub's URL and no token.
    pub fn without_token(&self, stub: &Stub, args: &[&str]) -> Command {
        // Reset signal handling, because a child inherits the signals that the test runner ignores.
        let mut command = Command::new("env");
        command.args(["--default-signal", env!("CARGO_BIN_EXE_countersign")]);
        command.current_dir(self.0.path()).env("HOME", self.0.path()).env("COUNTERSIGN_URL", stub.url());
        // Remove variables that the tests would inherit when they run in CI.
        let ci_vars = [
            "ACTIONS_ID_TOKEN_REQUEST_URL",
            "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
            "GITHUB_ACTIONS",
            "GITLAB_CI",
            "GITHUB_EVENT_PATH",
            "GITHUB_STEP_SUMMARY",
            "JENKINS_URL",
            "JENKINS_HOME",
            "GITHUB_WORKSPACE",
        ];
        let countersign_vars = ["TOKEN", "ID_TOKEN", "ORGANIZATION", "SERVICE_ACCOUNT", "TRIGGERED_BY", "CA_FILE"];
        let countersign_vars = countersign_vars.map(|name| format!("COUNTERSIGN_{name}"));
        for name in ci_vars.into_iter().chain(["XDG_CONFIG_HOME"]).chain(countersign_vars.iter().map(String::as_str)) {
            command.env_remove(name);
        }
        command.args(args).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// Like [`Self::without_token`], but with an API token.
    pub fn with_token(&self, stub: &Stub, args: &[&str]) -> Command {
        let mut command = self.without_token(stub, args);
        command.env("COUNTERSIGN_TOKEN", "csn_secret");
        command
    }

    /// Builds `countersign run` with `options`, and with `script` as COMMAND.
    pub fn run(&self, server: &FakeServer, options: &[&str], script: &str) -> Command {
        let base_args = ["run", "--action", "release.deploy", "--project", "api", "--environment", "production"];
        let args: Vec<&str> = base_args.iter().chain(options).copied().chain(["--", "sh", "-c", script]).collect();
        self.with_token(&server.stub, &args)
    }
}

/// The exit code and output of a finished process.
#[derive(Debug)]
pub struct FinishedProcess {
    pub status: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

impl From<Output> for FinishedProcess {
    fn from(output: Output) -> Self {
        let text = |bytes| String::from_utf8(bytes).unwrap();
        Self { status: output.status.code(), stdout: text(output.stdout), stderr: text(output.stderr) }
    }
}

impl FinishedProcess {
    /// Asserts the exit code, and that each expected text appears in stdout or stderr.
    #[track_caller]
    pub fn expect(self, status: i32, expected: &[&str]) -> Self {
        assert_eq!(self.status, Some(status), "{self:#?}");
        for expected in expected {
            assert!(self.stderr.contains(expected) || self.stdout.contains(expected), "{expected}: {self:#?}");
        }
        self
    }
}

pub trait RunToCompletion {
    fn finish(&mut self) -> FinishedProcess;
    fn finish_with_input(&mut self, input: &str) -> FinishedProcess;
}

impl RunToCompletion for Command {
    fn finish(&mut self) -> FinishedProcess {
        self.output().unwrap().into()
    }

    fn finish_with_input(&mut self, input: &str) -> FinishedProcess {
        let mut child = self.stdin(Stdio::piped()).spawn().unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        child.wait_with_output().unwrap().into()
    }
}

/// Sends the named signal to the child process with `kill`.
pub fn send_signal(child: &Child, name: &str) {
    assert!(Command::new("kill").args([&format!("-{name}"), &child.id().to_string()]).status().unwrap().success());
}

/// Polls until the condition is true. Panics after 20 seconds.
#[track_caller]
pub fn wait_until(mut holds: impl FnMut() -> bool) {
    let began = Instant::now();
    while !holds() {
        assert!(began.elapsed() < Duration::from_secs(20), "timed out waiting for the condition");
        thread::sleep(Duration::from_millis(20));
    }
}

pub fn path_exists(path: &Path) -> bool {
    path.exists()
}

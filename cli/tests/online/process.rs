//! Helpers that run the CLI as a child process.

use crate::gate::Gate;
use crate::stub::Stub;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// A temporary directory that serves as the CLI's working directory and home.
pub struct Place(tempfile::TempDir);

impl Place {
    pub fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub fn file(&self, name: &str, text: &str) -> String {
        std::fs::write(self.path(name), text).unwrap();
        self.path(name).display().to_string()
    }

    pub fn read(&self, name: &str) -> Option<String> {
        std::fs::read_to_string(self.path(name)).ok()
    }

    /// Builds a CLI command that runs in this directory, with the stub's URL and no token.
    pub fn nobody(&self, stub: &Stub, args: &[&str]) -> Command {
        // Reset signal handling, because a child inherits the signals that the test runner ignores.
        let mut command = Command::new("env");
        command.args(["--default-signal", env!("CARGO_BIN_EXE_countersign")]);
        command.current_dir(self.0.path()).env("HOME", self.0.path()).env("COUNTERSIGN_URL", stub.url());
        // Remove variables that the tests would inherit when they run in CI.
        let of_pipelines =
            ["ACTIONS_ID_TOKEN_REQUEST_URL", "ACTIONS_ID_TOKEN_REQUEST_TOKEN", "GITHUB_ACTIONS", "GITLAB_CI"];
        let ours = ["TOKEN", "ID_TOKEN", "ORGANIZATION", "SERVICE_ACCOUNT", "TRIGGERED_BY", "CA_FILE"];
        let ours = ours.map(|name| format!("COUNTERSIGN_{name}"));
        for name in of_pipelines.into_iter().chain(["XDG_CONFIG_HOME"]).chain(ours.iter().map(String::as_str)) {
            command.env_remove(name);
        }
        command.args(args).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// Like [`Self::without_token`], but with an API token.
    pub fn countersign(&self, stub: &Stub, args: &[&str]) -> Command {
        let mut command = self.nobody(stub, args);
        command.env("COUNTERSIGN_TOKEN", "csn_secret");
        command
    }

    /// Builds `countersign run` with `options`, and with `script` as COMMAND.
    pub fn run(&self, gate: &Gate, options: &[&str], script: &str) -> Command {
        let ask = ["run", "--action", "release.deploy", "--project", "api", "--environment", "production"];
        let args: Vec<&str> = ask.iter().chain(options).copied().chain(["--", "sh", "-c", script]).collect();
        self.countersign(&gate.stub, &args)
    }
}

/// The exit code and output of a finished process.
#[derive(Debug)]
pub struct Done {
    pub status: Option<i32>,
    pub out: String,
    pub err: String,
}

impl From<Output> for Done {
    fn from(output: Output) -> Self {
        let text = |bytes| String::from_utf8(bytes).unwrap();
        Self { status: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
    }
}

impl Done {
    /// Asserts the exit code, and that each expected text appears in stdout or stderr.
    #[track_caller]
    pub fn expect(self, status: i32, says: &[&str]) -> Self {
        assert_eq!(self.status, Some(status), "{self:#?}");
        for says in says {
            assert!(self.err.contains(says) || self.out.contains(says), "{says}: {self:#?}");
        }
        self
    }
}

pub trait Finish {
    fn done(&mut self) -> Done;
    fn done_with(&mut self, input: &str) -> Done;
}

impl Finish for Command {
    fn done(&mut self) -> Done {
        self.output().unwrap().into()
    }

    fn done_with(&mut self, input: &str) -> Done {
        let mut child = self.stdin(Stdio::piped()).spawn().unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        child.wait_with_output().unwrap().into()
    }
}

/// Sends the named signal to the child process with `kill`.
pub fn signal(child: &Child, name: &str) {
    assert!(Command::new("kill").args([&format!("-{name}"), &child.id().to_string()]).status().unwrap().success());
}

/// Polls until the condition is true. Panics after 20 seconds.
#[track_caller]
pub fn until(mut holds: impl FnMut() -> bool) {
    let began = Instant::now();
    while !holds() {
        assert!(began.elapsed() < Duration::from_secs(20), "timed out waiting for the condition");
        thread::sleep(Duration::from_millis(20));
    }
}

pub fn is_there(path: &Path) -> bool {
    path.exists()
}

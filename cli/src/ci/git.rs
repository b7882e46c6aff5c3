//! Runs Git in the job's clone.

use super::non_empty_var;
use governance::delivery::pipelines::MAX_COMMIT_BYTES;
use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

const TIME_LIMIT: Duration = Duration::from_secs(5);

/// Calls of Git that share one time limit.
pub(super) struct Git {
    deadline: Instant,
}

impl Git {
    pub fn new() -> Self {
        Self { deadline: Instant::now() + TIME_LIMIT }
    }

    /// Returns the commit that is checked out, or `None` if Git is missing. Fails with Git's reason.
    pub fn read_head() -> Result<Option<String>, String> {
        let Ok(output) = command(&["rev-parse", "HEAD"]).stdin(Stdio::null()).output() else { return Ok(None) };
        let first_line = |bytes| String::from_utf8_lossy(bytes).lines().next().unwrap_or_default().to_owned();
        if output.status.success() { Ok(Some(first_line(&output.stdout))) } else { Err(first_line(&output.stderr)) }
    }

    /// Returns the start of Git's output. The server ignores an object that the limit has cut.
    pub fn run(&self, arguments: &[&str], input: &str) -> Option<Vec<u8>> {
        let mut child =
            command(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().ok()?;
        let mut stdin = child.stdin.take()?;
        let stdout = child.stdout.take()?;

        let input = input.to_owned();
        thread::spawn(move || stdin.write_all(input.as_bytes()));
        let (sender, receiver) = mpsc::channel();
        thread::spawn(move || {
            let mut output = Vec::new();
            sender.send(stdout.take(MAX_COMMIT_BYTES as u64).read_to_end(&mut output).map(|_| output))
        });
        let output = receiver.recv_timeout(self.deadline.saturating_duration_since(Instant::now()));

        // Git is still running after a limit was reached.
        let _ = child.kill();
        let _ = child.wait();
        output.ok()?.ok().filter(|output| !output.is_empty())
    }
}

fn command(arguments: &[&str]) -> Command {
    let mut git = Command::new("git");
    // A replaced object wouldn't match its hash, and a partial clone would fetch what it lacks.
    git.env("GIT_NO_REPLACE_OBJECTS", "1").env("GIT_NO_LAZY_FETCH", "1");
    // In a container, another user has made the clone.
    if let Some(workspace) = ["GITHUB_WORKSPACE", "CI_PROJECT_DIR", "WORKSPACE"].into_iter().find_map(non_empty_var) {
        git.args(["-c", &format!("safe.directory={workspace}"), "-c", &format!("safe.directory={workspace}/*")]);
    }
    git.args(arguments);
    git
}

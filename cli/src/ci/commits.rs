//! Reads the job's commit and its history from its clone, for the server to check. It never fetches.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use governance::delivery::pipelines::{MAX_COMMIT_BYTES, MAX_COMMITS};
use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

const TIME_LIMIT: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(crate) struct CommitObjects {
    /// The output of `git cat-file --batch`, in base64.
    pub encoded: String,
    /// Whether a deeper clone would have more.
    pub is_too_shallow: bool,
}

impl CommitObjects {
    /// Returns `None` if Git is missing, fails or takes too long.
    pub fn read(head: &str) -> Option<Self> {
        // Git would take anything else for an option or a name.
        if !head.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return None;
        }
        let deadline = Instant::now() + TIME_LIMIT;
        let limit = format!("--max-count={MAX_COMMITS}");
        let listed = run_git(&["rev-list", "--first-parent", "--parents", &limit, head, "--"], "", deadline)?;
        let listed = String::from_utf8(listed).ok()?;

        // Each line has a commit, and then its parents. A merge's second parent names its author.
        let mut wanted = String::new();
        for line in listed.lines() {
            for id in line.split(' ').step_by(2).take(2) {
                wanted.extend([id, "\n"]);
            }
        }
        let objects = run_git(&["cat-file", "--batch"], &wanted, deadline)?;

        let is_shallow = run_git(&["rev-parse", "--is-shallow-repository"], "", deadline)?.starts_with(b"true");
        Some(Self {
            encoded: STANDARD.encode(objects),
            is_too_shallow: is_shallow && listed.lines().count() < MAX_COMMITS,
        })
    }
}

/// Returns the start of Git's output. The server ignores an object that the limit has cut.
fn run_git(arguments: &[&str], input: &str, deadline: Instant) -> Option<Vec<u8>> {
    let mut git = Command::new("git");
    // A replaced object wouldn't match its hash, and a partial clone would fetch what it lacks.
    git.env("GIT_NO_REPLACE_OBJECTS", "1").env("GIT_NO_LAZY_FETCH", "1").args(arguments);
    let mut child = git.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().ok()?;
    let mut stdin = child.stdin.take()?;
    let stdout = child.stdout.take()?;

    let input = input.to_owned();
    thread::spawn(move || stdin.write_all(input.as_bytes()));
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut output = Vec::new();
        sender.send(stdout.take(MAX_COMMIT_BYTES as u64).read_to_end(&mut output).map(|_| output))
    });
    let output = receiver.recv_timeout(deadline.saturating_duration_since(Instant::now()));

    // Git is still running after a limit was reached.
    let _ = child.kill();
    let _ = child.wait();
    output.ok()?.ok().filter(|output| !output.is_empty())
}

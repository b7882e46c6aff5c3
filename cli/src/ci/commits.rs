//! Reads the job's commit and its history from its clone, for the server to check. It never fetches.

use super::git::Git;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use governance::delivery::pipelines::MAX_COMMITS;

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
        let git = Git::new();
        let limit = format!("--max-count={MAX_COMMITS}");
        let listed = git.run(&["rev-list", "--first-parent", "--parents", &limit, head, "--"], "")?;
        let listed = String::from_utf8(listed).ok()?;

        // Each line has a commit, and then its parents. A merge's second parent names its author.
        let mut wanted = String::new();
        for line in listed.lines() {
            for id in line.split(' ').step_by(2).take(2) {
                wanted.extend([id, "\n"]);
            }
        }
        let objects = git.run(&["cat-file", "--batch"], &wanted)?;

        let is_shallow = git.run(&["rev-parse", "--is-shallow-repository"], "")?.starts_with(b"true");
        Some(Self {
            encoded: STANDARD.encode(objects),
            is_too_shallow: is_shallow && listed.lines().count() < MAX_COMMITS,
        })
    }
}

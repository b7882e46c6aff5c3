//! Proves a release's commits with Git's own hashes.
//!
//! An ID token proves the job's commit, and each commit's hash covers its parents. So a job that sends the objects
//! can't omit, add or reword one. The list only informs: no policy, digest or claim reads it.

use crate::support::visible::one_line;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use encoding_rs::{Encoding, UTF_8};
use serde::{Deserialize, Serialize};
use sha1::Sha1;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;

/// The most first parents that are followed.
pub const MAX_COMMITS: usize = 100;
/// The limit for the output of `git cat-file --batch`, before base64.
pub const MAX_COMMIT_BYTES: usize = 512 * 1024;
/// Each commit can bring its second parent.
const MAX_OBJECTS: usize = 2 * MAX_COMMITS;

const MAX_TITLE_CHARS: usize = 120;
const MAX_AUTHOR_CHARS: usize = 50;
const SHA256_DIGITS: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Commit {
    /// The full hash.
    pub id: String,
    pub title: String,
    /// The name that the commit states, which Git doesn't prove. For a merge, it's that of the second parent, unless that is a merge, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<String>,
    /// A merge's own commits aren't listed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_merge: bool,
}

/// A commit and its first parents, the newest first, as far as their objects prove them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommitHistory {
    commits: Vec<Commit>,
    /// The first parent of the last commit.
    next: Option<String>,
}

impl CommitHistory {
    /// `head` must come from a verified ID token. `encoded` is the output of `git cat-file --batch` in base64. The
    /// history is empty if that is invalid or past a limit.
    pub fn prove(head: &str, encoded: &str) -> Self {
        if encoded.len() > MAX_COMMIT_BYTES.div_ceil(3) * 4 {
            return Self::default();
        }
        let Ok(batch) = STANDARD.decode(encoded) else { return Self::default() };
        let objects = split_batch(&batch);
        if objects.len() > MAX_OBJECTS {
            return Self::default();
        }

        let by_id = BTreeMap::from_iter(objects.into_iter().map(|object| (hash(object, head.len()), object)));
        let find = |id: &str| by_id.get(id).map(|object| RawCommit::parse(object));
        let mut history = Self { commits: Vec::new(), next: Some(head.to_ascii_lowercase()) };
        while history.commits.len() < MAX_COMMITS
            && let Some(id) = history.next.clone()
            && let Some(raw) = find(&id)
        {
            // A merge's author only pressed a button, also when they updated the merged branch.
            let author = match raw.parents.get(1) {
                Some(merged) => find(merged).filter(|merged| merged.parents.len() < 2).and_then(|merged| merged.author),
                None => raw.author.clone(),
            };
            history.commits.push(Commit { id, title: raw.title(), author, is_merge: raw.parents.len() > 1 });
            history.next = raw.parents.into_iter().next();
        }
        history
    }

    /// Returns the commits after `base`, or none unless the history reaches it.
    pub fn since(mut self, base: &str) -> Vec<Commit> {
        if !self.next.is_some_and(|next| next.eq_ignore_ascii_case(base)) {
            cut_at(&mut self.commits, base);
        }
        self.commits
    }
}

/// Keeps the commits after `base`. Keeps none if it isn't among them.
pub(super) fn cut_at(commits: &mut Vec<Commit>, base: &str) {
    let position = commits.iter().position(|commit| commit.id.eq_ignore_ascii_case(base));
    commits.truncate(position.unwrap_or_default());
}

/// Returns the objects up to the first one that is incomplete, and at most one past the limit.
fn split_batch(mut batch: &[u8]) -> Vec<&[u8]> {
    let mut objects = Vec::new();
    while objects.len() <= MAX_OBJECTS
        && let Some((object, rest)) = split_first_object(batch)
    {
        objects.push(object);
        batch = rest;
    }
    objects
}

/// Each object is a line `ID commit SIZE`, its bytes and a line break. The stated ID isn't trusted.
fn split_first_object(batch: &[u8]) -> Option<(&[u8], &[u8])> {
    let line_end = batch.iter().position(|byte| *byte == b'\n')?;
    let (_, size) = str::from_utf8(&batch[..line_end]).ok()?.rsplit_once(' ')?;
    let (object, rest) = batch[line_end + 1..].split_at_checked(size.parse().ok()?)?;
    Some((object, rest.get(1..).unwrap_or_default()))
}

fn hash(object: &[u8], digits: usize) -> String {
    let header = format!("commit {}\0", object.len());
    if digits == SHA256_DIGITS {
        hex::encode(Sha256::new_with_prefix(header).chain_update(object).finalize())
    } else {
        hex::encode(Sha1::new_with_prefix(header).chain_update(object).finalize())
    }
}

/// Returns the encoding that a commit's header names, or else UTF-8.
fn stated_encoding(object: &[u8]) -> &'static Encoding {
    let mut headers = object.split(|byte| *byte == b'\n').take_while(|line| !line.is_empty());
    let stated = headers.find_map(|line| Encoding::for_label(line.strip_prefix(b"encoding ")?));
    // The other headers are ASCII, and must stay readable.
    stated.filter(|encoding| encoding.is_ascii_compatible()).unwrap_or(UTF_8)
}

struct RawCommit {
    parents: Vec<String>,
    author: Option<String>,
    message: String,
}

impl RawCommit {
    fn parse(object: &[u8]) -> Self {
        let (text, _) = stated_encoding(object).decode_without_bom_handling(object);
        let (headers, message) = text.split_once("\n\n").unwrap_or((&text, ""));
        // Git takes parents only from the lines right after the tree.
        let parents = headers.split('\n').skip(1).map_while(|line| line.strip_prefix("parent "));
        let identity = headers.split('\n').find_map(|line| line.strip_prefix("author "));
        // Some people use their email address as their name.
        let name = identity.and_then(|identity| identity.split(['<', '@']).next());
        Self {
            parents: parents.map(str::to_ascii_lowercase).collect(),
            author: name.map(|name| one_line(name, MAX_AUTHOR_CHARS)).filter(|name| !name.is_empty()),
            message: message.to_owned(),
        }
    }

    /// GitHub and GitLab put a pull request's title below the first line of their own merges.
    fn title(&self) -> String {
        let mut lines = self.message.lines().filter(|line| !line.trim().is_empty());
        let mut title = lines.next().unwrap_or_default();
        let is_from_github = title.starts_with("Merge pull request #");
        let is_from_gitlab = title.starts_with("Merge branch ") && self.message.contains("\nSee merge request ");
        if self.parents.len() > 1 && (is_from_github || is_from_gitlab) {
            // A trailer such as "Signed-off-by:" has an email address, and Git lists conflicts in comments.
            title = lines.next().filter(|line| !line.starts_with('#') && !line.contains("-by: ")).unwrap_or(title);
        }
        one_line(title, MAX_TITLE_CHARS)
    }
}

//! The values that `--ci` takes from the job. Each is the same in every attempt of that job, so that a re-run finds
//! its request.

use super::non_empty_var;
use crate::client::CliFailure;
use governance::delivery::pipelines::{MAX_AUTHOR_BYTES, MERGE_QUEUE_BOT};
use governance::payloads::change_summary::MAX_LEG_BYTES;
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::process::{Command, Stdio};

/// A squashed commit's message can be longer than a reason.
const MAX_MESSAGE_CHARS: usize = 1_000;
const MAX_LEG_CHARS: usize = 100;

pub(crate) struct CiJob {
    /// Identifies the run, without its attempt.
    run: Vec<String>,
    /// Tells the jobs of a matrix apart. Empty without one.
    leg: String,
    /// At Jenkins, a leg often counts the attempts instead.
    is_jenkins: bool,
    pub commit: String,
    /// The head commit in GitHub's event, or `null`.
    pushed_commit: Value,
    /// The job's page, where no ID token names it.
    url: Option<String>,
}

impl CiJob {
    pub fn from_env(leg: &str) -> Result<Self, CliFailure> {
        let is_set = |name| non_empty_var(name).is_some();
        let (run, commit, url) = if is_set("GITHUB_ACTIONS") {
            (["GITHUB_REPOSITORY", "GITHUB_RUN_ID"], "GITHUB_SHA", None)
        } else if is_set("GITLAB_CI") {
            (["CI_PROJECT_ID", "CI_PIPELINE_ID"], "CI_COMMIT_SHA", None)
        } else if is_set("JENKINS_URL") || is_set("JENKINS_HOME") {
            // Each attempt at Jenkins is a new build, so the commit stands for the run.
            (["JOB_NAME", "GIT_COMMIT"], "GIT_COMMIT", non_empty_var("JOB_URL"))
        } else {
            return Err(CliFailure::InvalidInput(t!(run.unknown_ci).to_owned()));
        };
        let require =
            |name| non_empty_var(name).ok_or_else(|| CliFailure::InvalidInput(t!(run.ci_variable_missing, name)));
        Ok(Self {
            run: run.into_iter().map(require).collect::<Result<_, _>>()?,
            leg: name_leg(leg),
            is_jenkins: !is_set("GITHUB_ACTIONS") && !is_set("GITLAB_CI"),
            commit: require(commit)?,
            pushed_commit: read_pushed_commit().unwrap_or_default(),
            url,
        })
    }

    /// Returns the idempotency key for one action on one target. A re-run after an upgrade must get the same one.
    pub fn key(&self, action_and_target: &[&str]) -> String {
        let parts = serde_json::json!([self.run, action_and_target, self.leg]);
        format!("ci-{}", hex::encode(&Sha256::digest(parts.to_string())[..16]))
    }

    /// Returns the leg in a form that fits into a header, unless it can differ between releases.
    pub fn leg_header(&self) -> Option<String> {
        if self.leg.is_empty() || self.is_jenkins {
            return None;
        }
        let fits = self.leg.len() <= MAX_LEG_BYTES && self.leg.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        Some(if fits { self.leg.clone() } else { hex::encode(Sha256::digest(&self.leg)) })
    }

    /// Returns the commit's message, after the leg: "[eu] Fix checkout".
    pub fn reason(&self) -> String {
        let message =
            self.pushed_commit["message"].as_str().map(str::to_owned).or_else(|| read_from_git(&self.commit, "%B"));
        let message = message
            .filter(|text| !text.trim().is_empty())
            .unwrap_or_else(|| t!(run.commit_reason, commit = self.commit));
        let mut reason = first_chars(message.trim(), MAX_MESSAGE_CHARS);
        if !self.leg.is_empty() {
            reason = format!("[{}] {reason}", first_chars(&self.leg, MAX_LEG_CHARS));
        }
        self.url.iter().fold(reason, |reason, url| format!("{reason} ({url})"))
    }

    /// Returns the names of the commit's author that fit into a header. The server uses them if a bot started the job.
    pub fn author_header(&self) -> Option<String> {
        let author = &self.pushed_commit["author"];
        let username = author["username"].as_str().map(|name| format!("github:{name}"));
        let email = author["email"].as_str().map(str::to_owned).or_else(|| read_from_git(&self.commit, "%ae"));
        let fits = |name: &String| {
            (1..MAX_AUTHOR_BYTES / 2).contains(&name.len()) && name.bytes().all(|byte| byte.is_ascii_graphic())
        };
        let names = Vec::from_iter(username.into_iter().chain(email).map(|name| name.trim().to_owned()).filter(fits));
        (!names.is_empty()).then(|| names.join(","))
    }

    /// Returns the commit's author, if GitHub's merge queue started the job.
    pub fn merge_queue_author(&self) -> Option<String> {
        if format!("github:{}", non_empty_var("GITHUB_ACTOR")?) != MERGE_QUEUE_BOT {
            return None;
        }
        let author = &self.pushed_commit["author"];
        author["username"]
            .as_str()
            .map(|name| format!("github:{name}"))
            .or_else(|| author["email"].as_str().map(str::to_owned))
    }
}

/// GitHub passes the leg as JSON, such as `{"region": "eu"}`, which is `null` without a matrix.
fn name_leg(text: &str) -> String {
    let name = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    match serde_json::from_str(text) {
        Ok(Value::Null) => String::new(),
        Ok(Value::Object(fields)) => Vec::from_iter(fields.values().map(name)).join(", "),
        _ => text.trim().to_owned(),
    }
}

fn read_pushed_commit() -> Option<Value> {
    let event: Value = serde_json::from_slice(&std::fs::read(non_empty_var("GITHUB_EVENT_PATH")?).ok()?).ok()?;
    event.get("head_commit").or_else(|| event.pointer("/merge_group/head_commit")).cloned()
}

/// Reads a part of the commit, such as `%B` for its message.
///
/// Not from `CI_COMMIT_MESSAGE`: GitLab replaces `$NAME` in it by that variable, so a message could spell out a secret.
fn read_from_git(commit: &str, placeholder: &str) -> Option<String> {
    let format = format!("--format={placeholder}");
    let arguments = ["log", "-1", "--no-show-signature", &format, commit, "--"];
    let output = Command::new("git").args(arguments).stdin(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

fn first_chars(text: &str, count: usize) -> String {
    text.chars().take(count).collect()
}

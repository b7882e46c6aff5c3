//! The values that `--ci` takes from the job. Each is the same in every attempt of that job, so that a re-run finds
//! its request.

use super::git::Git;
use super::non_empty_var;
use crate::client::CliFailure;
use crate::output::sanitize;
use governance::delivery::pipelines::{MAX_AUTHOR_BYTES, MERGE_QUEUE_BOT};
use governance::payloads::change_summary::MAX_LEG_BYTES;
use serde_json::Value;
use sha2::{Digest, Sha256};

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
    /// The commit that started the job. After `workflow_run`, the one that the other workflow has built.
    pub commit: String,
    /// Whether that, or what is checked out, isn't the commit of the job's ID token.
    pub has_other_commit: bool,
    pub warnings: Vec<String>,
    /// The head commit in GitHub's event, or `null`.
    pushed_commit: Value,
    /// The job's page, where no ID token names it.
    url: Option<String>,
}

impl CiJob {
    /// Returns `None` on an unknown system.
    pub fn from_env(leg: &str) -> Result<Option<Self>, CliFailure> {
        let is_set = |name| non_empty_var(name).is_some();
        let (run, commit, url) = if is_set("GITHUB_ACTIONS") {
            (["GITHUB_REPOSITORY", "GITHUB_RUN_ID"], "GITHUB_SHA", None)
        } else if is_set("GITLAB_CI") {
            (["CI_PROJECT_ID", "CI_PIPELINE_ID"], "CI_COMMIT_SHA", None)
        } else if is_set("JENKINS_URL") || is_set("JENKINS_HOME") {
            // Each attempt at Jenkins is a new build, so the commit stands for the run.
            (["JOB_NAME", "GIT_COMMIT"], "GIT_COMMIT", non_empty_var("JOB_URL"))
        } else {
            return Ok(None);
        };
        let require =
            |name| non_empty_var(name).ok_or_else(|| CliFailure::InvalidInput(t!(run.ci_variable_missing, name)));
        let run = run.into_iter().map(require).collect::<Result<_, _>>()?;
        let named_commit = require(commit)?;

        let event = read_event().unwrap_or_default();
        let built_commit = event["workflow_run"]["head_sha"].as_str();
        let pushed_commit = ["/head_commit", "/merge_group/head_commit", "/workflow_run/head_commit"];
        let pushed_commit = pushed_commit.into_iter().find_map(|path| event.pointer(path));

        let head = Git::read_head();
        let checked_out = head.as_ref().ok().and_then(Option::as_deref);
        let has_other_commit = built_commit.into_iter().chain(checked_out).any(|commit| commit != named_commit);
        let warnings = [
            head.as_ref().err().map(|reason| t!(run.git_failed, reason = sanitize(reason))),
            has_other_commit.then(|| t!(run.other_commit, commit = named_commit)),
            built_commit.map(|_| t!(run.workflow_run).to_owned()),
        ];

        Ok(Some(Self {
            run,
            leg: name_leg(leg),
            is_jenkins: !is_set("GITHUB_ACTIONS") && !is_set("GITLAB_CI"),
            commit: built_commit.map_or(named_commit, str::to_owned),
            has_other_commit,
            warnings: warnings.into_iter().flatten().collect(),
            pushed_commit: pushed_commit.cloned().unwrap_or_default(),
            url,
        }))
    }

    /// Returns the idempotency key for one action on one target. A re-run after an upgrade must get the same one.
    pub fn key(&self, action_and_target: &[&str]) -> String {
        let parts = serde_json::json!([self.run, action_and_target, self.leg]);
        format!("ci-{}", hex::encode(&Sha256::digest(parts.to_string())[..16]))
    }

    /// Returns the leg, unless it can differ between releases.
    pub fn leg_header(&self) -> Option<String> {
        (!self.leg.is_empty() && !self.is_jenkins).then(|| fit_into_header(&self.leg))
    }

    /// Returns the leg of a plan. At Jenkins, that's the job's name.
    pub fn stack_header(&self) -> Option<String> {
        if self.is_jenkins { self.run.first().map(|name| fit_into_header(name)) } else { self.leg_header() }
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

pub(crate) fn fit_into_header(leg: &str) -> String {
    let fits = leg.len() <= MAX_LEG_BYTES && leg.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    if fits { leg.to_owned() } else { hex::encode(Sha256::digest(leg)) }
}

fn read_event() -> Option<Value> {
    serde_json::from_slice(&std::fs::read(non_empty_var("GITHUB_EVENT_PATH")?).ok()?).ok()
}

/// Reads a part of the commit, such as `%B` for its message.
///
/// Not from `CI_COMMIT_MESSAGE`: GitLab replaces `$NAME` in it by that variable, so a message could spell out a secret.
fn read_from_git(commit: &str, placeholder: &str) -> Option<String> {
    let format = format!("--format={placeholder}");
    let arguments = ["log", "-1", "--no-show-signature", &format, commit, "--"];
    Some(String::from_utf8_lossy(&Git::new().run(&arguments, "")?).into_owned())
}

fn first_chars(text: &str, count: usize) -> String {
    text.chars().take(count).collect()
}

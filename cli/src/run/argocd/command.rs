//! Reads COMMAND as `argocd app sync`, and builds further calls of that program for the same Application.

use crate::output::sanitize;
use admission::SyncCommand;
use serde_json::Value;
use std::ffi::{OsStr, OsString};
use std::process::Command;

/// The flags that choose a commit. `app sync` and `app manifests` both take them.
const REVISION_FLAGS: [&str; 3] = ["--revision", "--revisions", "--source-positions"];

#[derive(Clone)]
pub(super) struct SyncArgs {
    pub program: OsString,
    /// The words between the program and `app sync`, such as `--grpc-web`.
    options: Vec<String>,
    pub name: String,
    revisions: Vec<String>,
}

impl SyncArgs {
    pub fn parse(command: &[OsString]) -> Result<Self, String> {
        let (program, words) = command.split_first().ok_or(t!(argocd.not_a_sync))?;
        let words = Vec::from_iter(words.iter().map(|word| word.to_string_lossy().into_owned()));
        let start = words.windows(2).position(|pair| pair == ["app", "sync"]).ok_or(t!(argocd.not_a_sync))?;
        let mut rest = words[start + 2..].iter();
        let name = rest.next().filter(|name| is_value(name)).ok_or(t!(argocd.not_a_sync))?;

        let mut revisions = Vec::new();
        while let Some(word) = rest.next() {
            if word == "--prune" {
                continue;
            }
            let (flag, value) = word.split_once('=').unwrap_or_else(|| (word, rest.next().map_or("", String::as_str)));
            // Another flag could sync something else than was rendered.
            if !REVISION_FLAGS.contains(&flag) {
                return Err(t!(argocd.other_flag, flag = sanitize(flag)));
            }
            if !is_value(value) {
                return Err(t!(argocd.no_value, flag));
            }
            revisions.push(format!("{flag}={value}"));
        }
        // The gate reads the command only after the approval.
        SyncCommand::parse(&words).ok_or(t!(argocd.unclear_revision))?;
        Ok(Self { program: program.clone(), options: words[..start].to_vec(), name: name.clone(), revisions })
    }

    /// Argo CD renders an Application with `sources` despite `--revision`, and refuses the flag only in the sync.
    pub fn check_sources(&self, application: &Value) -> Result<(), String> {
        let sources = application["spec"]["sources"].as_array().map_or(&[][..], Vec::as_slice);
        if sources.is_empty() || !self.revisions.iter().any(|flag| flag.starts_with("--revision=")) {
            return Ok(());
        }
        let moving = sources.iter().zip(1..).filter(|(source, _)| can_move(source));
        let mut positions = Vec::from_iter(moving.map(|(_, position)| position));
        if positions.is_empty() {
            positions.extend(1..=sources.len());
        }
        let flags = positions.iter().map(|position| format!("--revisions COMMIT --source-positions {position}"));
        Err(t!(argocd.several_sources, name = self.name, flags = Vec::from_iter(flags).join(" ")))
    }

    /// Returns the commit's manifests. The flags in `newest` come last, so they win.
    pub fn render(&self, newest: &[String]) -> Result<String, String> {
        self.read("manifests", &[&self.revisions, newest].concat())
    }

    /// Returns the arguments for `argocd app VERB NAME`.
    pub fn words_for(&self, verb: &str) -> Vec<OsString> {
        self.options.iter().map(String::as_str).chain(["app", verb, &self.name]).map(OsString::from).collect()
    }

    /// Returns the output of `argocd app VERB NAME FLAGS`.
    pub fn read(&self, verb: &str, flags: &[impl AsRef<OsStr>]) -> Result<String, String> {
        let mut command = Command::new(&self.program);
        command.args(self.words_for(verb)).args(flags);
        let output = command.output().map_err(|error| t!(run.not_started, program = self.program.display(), error))?;
        if !output.status.success() {
            return Err(t!(argocd.call_failed, verb, error = sanitize(&String::from_utf8_lossy(&output.stderr))));
        }
        String::from_utf8(output.stdout).map_err(|error| t!(argocd.unreadable, error))
    }
}

/// Whether a source is in Git, and isn't fixed at one commit.
fn can_move(source: &Value) -> bool {
    let revision = source["targetRevision"].as_str().unwrap_or_default();
    let is_commit = revision.len() >= 40 && revision.bytes().all(|byte| byte.is_ascii_hexdigit());
    source["chart"].is_null() && !is_commit
}

fn is_value(word: &str) -> bool {
    !word.is_empty() && !word.starts_with('-')
}

/// Returns the flags with which a gate's denial asks for another commit.
pub(super) fn revision_flags_in(denial: &str) -> Vec<String> {
    let is_flag = |word: &&str| word.split_once('=').is_some_and(|(flag, _)| REVISION_FLAGS.contains(&flag));
    denial.split([' ', '.']).filter(is_flag).map(str::to_owned).collect()
}

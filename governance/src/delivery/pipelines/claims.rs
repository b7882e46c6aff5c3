//! The claims in a pipeline job's ID token.

use crate::organization::people::CodeHost;
use crate::support::letters::lower;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// The GitHub events that people without write access can cause, and whose jobs can get an ID token. The first eight
/// run on the default branch.
const OUTSIDE_EVENTS: [&str; 11] = [
    "workflow_run",
    "issue_comment",
    "issues",
    "discussion",
    "discussion_comment",
    "fork",
    "watch",
    "gollum",
    "pull_request_target",
    "pull_request_review",
    "pull_request_review_comment",
];

/// The claims that an ID token makes about its job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct JobClaims {
    pub iss: String,
    /// The token's unique ID.
    pub jti: String,
    /// GitHub only: the repository with its owner.
    pub repository: Option<String>,
    /// GitLab only: the project with its group.
    pub project_path: Option<String>,
    /// The branch or tag. GitHub includes a prefix such as `refs/heads/`, and GitLab doesn't.
    #[serde(rename = "ref")]
    pub git_ref: Option<String>,
    /// GitLab only: the ref with a prefix such as `refs/heads/`.
    pub ref_path: Option<String>,
    /// Either `branch` or `tag`.
    pub ref_type: Option<String>,
    /// GitLab only: the project that runs the job. For a merge request from a fork, `project_path` is the fork.
    pub job_project_path: Option<String>,
    /// GitLab only: the event that triggered the job, such as `push`.
    pub pipeline_source: Option<String>,
    pub environment: Option<String>,
    /// GitHub only: the user who started the job.
    pub actor: Option<String>,
    /// GitHub only: `1`, or higher for a re-run. In a re-run, `actor` still names the user who started the first run.
    pub run_attempt: Option<String>,
    /// The starter of this run as reported by the job. Not part of the ID token, so it can only confirm `actor`.
    #[serde(skip)]
    pub triggered_by: Option<String>,
    /// GitLab only: the user who started the job.
    pub user_login: Option<String>,
    pub user_email: Option<String>,
    /// GitHub only: the event that triggered the job, such as `push`.
    pub event_name: Option<String>,
    /// GitHub only: the ID of the repository's owner.
    #[serde(default, deserialize_with = "id")]
    pub repository_owner_id: Option<String>,
    /// GitHub only: the ID of `actor`.
    #[serde(default, deserialize_with = "id")]
    pub actor_id: Option<String>,
    /// GitLab only: the ID of the project's group.
    #[serde(default, deserialize_with = "id")]
    pub namespace_id: Option<String>,
    /// GitLab only: the ID of `user_login`.
    #[serde(default, deserialize_with = "id")]
    pub user_id: Option<String>,
}

impl JobClaims {
    /// Whether the job is a re-run that someone other than `actor` could have started.
    pub(super) fn is_rerun_by_another(&self) -> bool {
        let names = self.triggered_by.as_deref().zip(self.actor.as_deref());
        let is_same =
            names.is_some_and(|(reported, actor)| lower(reported.trim()).trim_start_matches("github:") == lower(actor));
        self.run_attempt.as_deref().is_some_and(|attempt| attempt != "1") && !is_same
    }

    /// Whether the job runs for a GitLab merge request. Its ref is then the source branch, which could be a fork's
    /// `main`.
    pub fn is_for_merge_request(&self) -> bool {
        matches!(self.pipeline_source.as_deref(), Some("merge_request_event" | "external_pull_request_event"))
    }

    /// Whether the job runs for a GitHub pull request. With `pull_request_target`, its ref is the target branch.
    pub fn is_for_pull_request(&self) -> bool {
        self.event_name.as_deref().is_some_and(|event| event.starts_with("pull_request"))
    }

    /// Returns the job's GitHub event if outsiders can cause it.
    pub fn outside_event(&self) -> Option<&str> {
        self.event_name.as_deref().filter(|event| OUTSIDE_EVENTS.contains(event))
    }

    /// Returns the owner's and the starter's name with their IDs. A name can pass to someone else, but an ID can't.
    pub fn named_ids(&self, host: CodeHost) -> Vec<NamedId> {
        let (repository, owner_id, actor, actor_id) = match host {
            CodeHost::GitHub => (&self.repository, &self.repository_owner_id, &self.actor, &self.actor_id),
            CodeHost::GitLab => (&self.project_path, &self.namespace_id, &self.user_login, &self.user_id),
        };
        let owner = repository.as_deref().and_then(|path| path.rsplit_once('/')).map(|(owner, _)| owner);
        let names = [(NameKind::Owner, owner, owner_id), (NameKind::Actor, actor.as_deref(), actor_id)];
        let named = |(kind, name, id): (_, Option<&str>, &Option<String>)| {
            Some(NamedId { kind, name: lower(name?), id: id.clone() })
        };
        names.into_iter().filter_map(named).collect()
    }

    /// Whether the job runs in a different project than `project_path`.
    pub(super) fn runs_in_other_project(&self) -> bool {
        self.job_project_path.is_some() && self.job_project_path != self.project_path
    }
}

/// The role of a code host name in a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum NameKind {
    /// The organization, group or user that owns the repository.
    Owner,
    /// The user who started the job.
    Actor,
}

/// A lowercase name at a code host, and the ID that an ID token gives for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedId {
    pub kind: NameKind,
    pub name: String,
    pub id: Option<String>,
}

/// Deserializes an ID that is either a string or a number.
pub(super) fn id<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    Ok(match Value::deserialize(deserializer)? {
        Value::String(id) if !id.is_empty() => Some(id),
        Value::Number(id) => Some(id.to_string()),
        _ => None,
    })
}

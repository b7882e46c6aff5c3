//! The claims in the ID token of a job.

use crate::letters::lower;
use crate::people::CodeHost;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// The events at GitHub that people without write access can cause, and whose jobs can get an ID token. The first
/// eight run on the default branch.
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

/// What an ID token says about its job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct JobClaims {
    pub iss: String,
    /// The id of the ID token.
    pub jti: String,
    /// At GitHub.
    pub repository: Option<String>,
    /// At GitLab.
    pub project_path: Option<String>,
    /// At GitHub with `refs/heads/` or the like, at GitLab without.
    #[serde(rename = "ref")]
    pub git_ref: Option<String>,
    /// At GitLab: with `refs/heads/` or the like.
    pub ref_path: Option<String>,
    /// `branch` or `tag`.
    pub ref_type: Option<String>,
    /// At GitLab: the project that runs it. For a merge request from a fork, `project_path` is the fork.
    pub job_project_path: Option<String>,
    /// At GitLab: what made it run, such as `push`.
    pub pipeline_source: Option<String>,
    pub environment: Option<String>,
    /// Who started it, at GitHub.
    pub actor: Option<String>,
    /// At GitHub: `1`, or more for a re-run. `actor` then still names who ran it first.
    pub run_attempt: Option<String>,
    /// Not in the ID token: who started this run, as the job says. It can only confirm `actor`.
    #[serde(skip)]
    pub triggered_by: Option<String>,
    /// Who started it, at GitLab.
    pub user_login: Option<String>,
    pub user_email: Option<String>,
    /// At GitHub: the event that made it run, such as `push`.
    pub event_name: Option<String>,
    /// At GitHub: the ids of the repository's owner and of `actor`.
    #[serde(default, deserialize_with = "id")]
    pub repository_owner_id: Option<String>,
    #[serde(default, deserialize_with = "id")]
    pub actor_id: Option<String>,
    /// At GitLab: the ids of the project's group and of `user_login`.
    #[serde(default, deserialize_with = "id")]
    pub namespace_id: Option<String>,
    #[serde(default, deserialize_with = "id")]
    pub user_id: Option<String>,
}

impl JobClaims {
    /// Whether it's a re-run that someone other than `actor` can have started.
    pub(super) fn is_rerun_by_another(&self) -> bool {
        let names = self.triggered_by.as_deref().zip(self.actor.as_deref());
        let is_same =
            names.is_some_and(|(told, actor)| lower(told.trim()).trim_start_matches("github:") == lower(actor));
        self.run_attempt.as_deref().is_some_and(|attempt| attempt != "1") && !is_same
    }

    /// Whether it runs for a merge request at GitLab. Then it names the branch that someone wants to merge, which can be the
    /// `main` of a fork.
    pub fn is_for_merge_request(&self) -> bool {
        matches!(self.pipeline_source.as_deref(), Some("merge_request_event" | "external_pull_request_event"))
    }

    /// Whether it runs for a pull request at GitHub. With `pull_request_target`, it names the branch to merge into.
    pub fn is_for_pull_request(&self) -> bool {
        self.event_name.as_deref().is_some_and(|event| event.starts_with("pull_request"))
    }

    /// Returns its event at GitHub, if outsiders can cause it.
    pub fn outside_event(&self) -> Option<&str> {
        self.event_name.as_deref().filter(|event| OUTSIDE_EVENTS.contains(event))
    }

    /// Returns the names that trust rests on, with their ids. A name can pass to someone else, and an id can't.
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

    /// Whether another project runs it than the one that it names.
    pub(super) fn runs_elsewhere(&self) -> bool {
        self.job_project_path.is_some() && self.job_project_path != self.project_path
    }
}

/// The part that a name at a code host plays in a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum NameKind {
    /// The organization, group or user that owns the repository.
    Owner,
    /// The user who started the job.
    Actor,
}

/// A name at a code host, in lower case, and the id that an ID token gives for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedId {
    pub kind: NameKind,
    pub name: String,
    pub id: Option<String>,
}

/// Reads an id that is a text or a number.
fn id<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    Ok(match Value::deserialize(deserializer)? {
        Value::String(id) if !id.is_empty() => Some(id),
        Value::Number(id) => Some(id.to_string()),
        _ => None,
    })
}

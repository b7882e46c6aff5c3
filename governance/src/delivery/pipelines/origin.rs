//! The repository, commit and run that a job's ID token proves, with links to them. No code host is called.

use super::claims::{JobClaims, id};
use super::{TrustedPipeline, gitlab_ref};
use crate::organization::people::CodeHost;
use crate::support::visible::one_line;
use crate::timing::superseding::{RunRank, VerifiedRun};
use serde::{Deserialize, Serialize};

const MAX_CHARS: usize = 255;
/// The start of each issuer that GitHub itself runs.
const HOSTED_ISSUER_PREFIX: &str = "https://token.actions.";
/// Hosts abbreviate a commit to this many digits.
const SHORT_COMMIT_DIGITS: usize = 7;

/// The claims of an ID token about the job's commit and run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct RunClaims {
    #[serde(default, deserialize_with = "id")]
    pub sha: Option<String>,
    /// GitHub only. A re-run keeps it.
    #[serde(default, deserialize_with = "id")]
    pub run_id: Option<String>,
    /// GitLab only. A retried job keeps it.
    #[serde(default, deserialize_with = "id")]
    pub pipeline_id: Option<String>,
    /// GitHub only. Each attempt of a job has its own.
    #[serde(default, deserialize_with = "id")]
    pub check_run_id: Option<String>,
    /// GitLab only. Each attempt of a job has its own.
    #[serde(default, deserialize_with = "id")]
    pub job_id: Option<String>,
}

impl RunClaims {
    pub(super) fn job(&self, host: CodeHost) -> Option<u64> {
        let id = match host {
            CodeHost::GitHub => &self.check_run_id,
            CodeHost::GitLab => &self.job_id,
        };
        id.as_ref()?.parse().ok()
    }
}

/// The source of a request, as the ID token of its job proved it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Origin {
    pub host: CodeHost,
    /// The repository, such as `acme/shop`.
    pub repository: String,
    pub repository_url: String,
    /// The branch or tag, such as `refs/heads/main`.
    #[serde(rename = "ref", default, skip_serializing_if = "Option::is_none")]
    pub git_ref: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit_url: Option<String>,
    /// Whether the job can have deployed another commit than `commit`, as after GitHub's event `workflow_run`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub deploys_other_commit: bool,
    /// The ID of the workflow run at GitHub, or of the pipeline at GitLab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run_url: Option<String>,
}

impl VerifiedRun {
    /// Describes the run of a plan. Its leg names its stack, so it counts even if no ID token names the run.
    pub fn for_stack(origin: Option<&Origin>, leg: Option<String>) -> Self {
        Self { leg, ..origin.map(|origin| origin.verified_run(None)).unwrap_or_default() }
    }
}

impl Origin {
    /// The claims must come from a verified ID token that `pipeline` admits. Leaves out a value that could turn a link
    /// into another one.
    pub fn from_claims(pipeline: &TrustedPipeline, claims: &JobClaims, run: &RunClaims) -> Option<Self> {
        let host = pipeline.host;
        let (repository, git_ref, run_id) = match host {
            CodeHost::GitHub => (&claims.repository, claims.git_ref.clone(), &run.run_id),
            CodeHost::GitLab => (&claims.project_path, gitlab_ref(claims).or(claims.git_ref.clone()), &run.pipeline_id),
        };
        let repository = repository.clone().filter(|path| is_path(path))?;
        let repository_url = format!("{}/{repository}", website(host, &pipeline.issuer));
        let commit = run.sha.clone().filter(|sha| consists_of(sha, |byte| byte.is_ascii_hexdigit()));
        let run = run_id.clone().filter(|id| consists_of(id, |byte| byte.is_ascii_digit()));
        let runs = match host {
            CodeHost::GitHub => "actions/runs",
            CodeHost::GitLab => "-/pipelines",
        };
        Some(Self {
            host,
            git_ref: git_ref.map(|name| one_line(&name, MAX_CHARS)),
            commit_url: commit.as_ref().map(|commit| commit_url(host, &repository_url, commit)),
            deploys_other_commit: claims.event_name.as_deref() == Some("workflow_run"),
            run_url: run.as_ref().map(|run| format!("{repository_url}/{runs}/{run}")),
            repository,
            repository_url,
            commit,
            run,
        })
    }

    /// Returns `None` unless the ID token named the ref and the run. A repository's tags count as one branch.
    pub fn rank(&self) -> Option<RunRank> {
        let git_ref = self.git_ref.as_deref()?;
        let name = if git_ref.starts_with("refs/tags/") { "refs/tags" } else { git_ref };
        let branch = format!("{} {name}", self.repository_url);
        Some(RunRank { branch, run_id: self.run.as_ref()?.parse().ok()? })
    }

    /// Describes this run for a new request. A leg counts only if the run is known.
    pub fn verified_run(&self, leg: Option<String>) -> VerifiedRun {
        match &self.run_url {
            Some(run) => VerifiedRun { run: Some(run.clone()), leg, rank: self.rank(), ..VerifiedRun::default() },
            None => VerifiedRun::default(),
        }
    }

    /// Returns the page of a job of this run.
    pub fn job_url(&self, job: u64) -> String {
        match (self.host, &self.run_url) {
            (CodeHost::GitHub, Some(run_url)) => format!("{run_url}/job/{job}"),
            (CodeHost::GitHub, None) => self.repository_url.clone(),
            (CodeHost::GitLab, _) => format!("{}/-/jobs/{job}", self.repository_url),
        }
    }

    pub fn deployed_commit(&self) -> Option<&str> {
        self.commit.as_deref().filter(|_| !self.deploys_other_commit)
    }

    pub fn short_commit(&self) -> Option<&str> {
        self.deployed_commit().map(short_commit)
    }

    /// Returns the host's page of a commit in the same repository.
    pub fn url_of_commit(&self, commit: &str) -> String {
        commit_url(self.host, &self.repository_url, commit)
    }

    /// Returns the host's page of the commits since `earlier`, if that is another commit of the same repository.
    pub fn compare_url(&self, earlier: &Self) -> Option<String> {
        let (from, to) = (earlier.deployed_commit()?, self.deployed_commit()?);
        let path = match self.host {
            CodeHost::GitHub => "compare",
            CodeHost::GitLab => "-/compare",
        };
        let is_comparable = earlier.repository_url == self.repository_url && from != to;
        is_comparable.then(|| format!("{}/{path}/{from}...{to}", self.repository_url))
    }
}

impl CodeHost {
    /// Returns the address of the REST API that belongs to this issuer of ID tokens.
    pub fn api_url(self, issuer: &str) -> String {
        let website = website(self, issuer);
        match self {
            Self::GitHub if issuer.starts_with(HOSTED_ISSUER_PREFIX) => website.replacen("://", "://api.", 1),
            Self::GitHub => format!("{website}/api/v3"),
            Self::GitLab => format!("{website}/api/v4"),
        }
    }

    /// Returns the host of [`Self::api_url`], for the audit log.
    pub fn api_host(self, issuer: &str) -> String {
        self.api_url(issuer).split('/').nth(2).unwrap_or_default().to_owned()
    }
}

pub(super) fn short_commit(commit: &str) -> &str {
    commit.get(..SHORT_COMMIT_DIGITS).unwrap_or(commit)
}

fn commit_url(host: CodeHost, repository_url: &str, commit: &str) -> String {
    match host {
        CodeHost::GitHub => format!("{repository_url}/commit/{commit}"),
        CodeHost::GitLab => format!("{repository_url}/-/commit/{commit}"),
    }
}

/// Returns the website of the host that has this issuer.
fn website(host: CodeHost, issuer: &str) -> String {
    let hosted = issuer.strip_prefix(HOSTED_ISSUER_PREFIX).and_then(|rest| rest.split('/').next());
    match (host, hosted) {
        (CodeHost::GitLab, _) => issuer.to_owned(),
        (CodeHost::GitHub, Some("githubusercontent.com")) => "https://github.com".to_owned(),
        // An enterprise with data residency, such as `octocorp.ghe.com`.
        (CodeHost::GitHub, Some(domain)) => format!("https://{domain}"),
        (CodeHost::GitHub, None) => issuer.trim_end_matches("/_services/token").to_owned(),
    }
}

fn is_path(text: &str) -> bool {
    consists_of(text, |byte| byte.is_ascii_alphanumeric() || b"._-/".contains(&byte))
        && text.split('/').all(|part| !matches!(part, "" | "." | ".."))
}

fn consists_of(text: &str, is_allowed: impl Fn(u8) -> bool) -> bool {
    (1..=MAX_CHARS).contains(&text.len()) && text.bytes().all(is_allowed)
}

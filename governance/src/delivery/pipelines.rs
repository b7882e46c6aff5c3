//! Trust rules for pipeline jobs that authenticate with an OpenID Connect ID token: which jobs a service account
//! trusts, and who started them. The ID token itself is verified elsewhere.

mod claims;
mod commit_range;
mod commits;
mod history;
mod host_run;
mod job;
mod origin;
mod rerun;
mod trust_body;

pub use claims::{JobClaims, NameKind, NamedId};
pub use commit_range::{CommitBase, CommitRange};
pub use commits::{Commit, CommitHistory, MAX_COMMIT_BYTES, MAX_COMMITS};
pub use history::ReleaseSource;
pub use host_run::{HostJob, HostRun, JobStatus};
pub use job::{
    COMMIT_AUTHOR_HEADER, MAX_AUTHOR_BYTES, MAX_CLAIM_DELAY, MAX_JOB_SILENCE, MERGE_QUEUE_BOT, POLL_RECORD_INTERVAL,
    VerifiedJob,
};
pub use origin::{Origin, RunClaims};
pub use rerun::{JobLink, Rerun, RerunFailure, RerunPost};
pub use trust_body::{DEFAULT_BRANCH, TrustedPipelineBody};

use crate::organization::people::CodeHost;
use crate::support::glob::matches_glob;
use crate::support::letters::lower;
use serde::{Deserialize, Serialize};

/// The jobs that a service account trusts. In each pattern, `*` matches any text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct TrustedPipeline {
    /// The code host that runs the jobs.
    pub host: CodeHost,
    /// The URL of the issuer of the jobs' ID tokens.
    pub issuer: String,
    /// The repository, such as `acme/shop`.
    pub repository: String,
    /// The branch, or `refs/tags/` and a name for a tag. If absent, any branch or tag matches.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<String>,
    /// The deployment environment's name in GitHub or GitLab. If absent, jobs with any environment or none match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// GitHub only. `false` refuses jobs triggered by events that outsiders can cause, such as `workflow_run`. Absent
    /// if such jobs are allowed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_outside_events: Option<bool>,
}

impl CodeHost {
    /// Returns the ID token issuer of the host's public service.
    pub const fn issuer(self) -> &'static str {
        match self {
            Self::GitHub => "https://token.actions.githubusercontent.com",
            Self::GitLab => "https://gitlab.com",
        }
    }

    /// Returns the identities of the person who started a job, most reliable first.
    fn starter_identities(self, claims: &JobClaims) -> Vec<String> {
        let at = |name: &Option<String>| name.as_ref().map(|name| format!("{}:{name}", self.into_str()));
        let names = match self {
            Self::GitHub if claims.is_rerun_by_another() => [None, None],
            Self::GitHub => [at(&claims.actor), None],
            // Prefer the email address: GitLab verifies it, whereas members enter their usernames themselves.
            Self::GitLab => [claims.user_email.clone(), at(&claims.user_login)],
        };
        names.into_iter().flatten().filter(|name| !name.is_empty()).collect()
    }
}

impl TrustedPipeline {
    /// Returns a short description: "acme/shop, branch main, environment production".
    pub fn describe(&self) -> String {
        let branch = self.branch.as_ref().map(|branch| t!(people.trusted_branch, branch)).unwrap_or_default();
        let environment =
            self.environment.as_ref().map(|name| t!(people.trusted_environment, name)).unwrap_or_default();
        format!("{}{branch}{environment}", self.repository)
    }

    /// Whether this pipeline trusts ID tokens from `issuer`.
    pub fn is_issued_by(&self, issuer: &str) -> bool {
        self.issuer == issuer.trim_end_matches('/')
    }

    /// Returns the identities of the job's starter if this pipeline trusts the job, and `None` otherwise. The claims
    /// must come from a verified ID token.
    pub fn admits(&self, claims: &JobClaims) -> Option<Vec<String>> {
        let (repository, full_ref) = match self.host {
            CodeHost::GitHub => (&claims.repository, claims.git_ref.clone().filter(|_| !claims.is_for_pull_request())),
            CodeHost::GitLab => (&claims.project_path, gitlab_ref(claims)),
        };
        let is_environment = |pattern: &str, name: &str| match self.host {
            CodeHost::GitHub => matches_glob(&lower(pattern), &lower(name)),
            CodeHost::GitLab => matches_glob(pattern, name),
        };
        let fits = self.is_issued_by(&claims.iss)
            && (self.allow_outside_events != Some(false) || claims.outside_event().is_none())
            && !claims.runs_in_other_project()
            && repository.as_ref().is_some_and(|name| matches_glob(&lower(&self.repository), &lower(name)))
            && self
                .branch
                .as_ref()
                .is_none_or(|branch| full_ref.is_some_and(|name| matches_glob(&qualified_ref(branch), &name)))
            && self.environment.as_ref().is_none_or(|environment| {
                claims.environment.as_ref().is_some_and(|name| is_environment(environment, name))
            });
        fits.then(|| self.host.starter_identities(claims))
    }
}

/// Prefixes a branch name with `refs/heads/`, so a branch can't be mistaken for a tag.
fn qualified_ref(branch: &str) -> String {
    if branch.starts_with("refs/") { branch.to_owned() } else { format!("refs/heads/{branch}") }
}

/// Returns the full ref of a GitLab job. `None` for a merge request, which like a GitHub pull request has no branch.
fn gitlab_ref(claims: &JobClaims) -> Option<String> {
    if claims.is_for_merge_request() {
        return None;
    }
    let kind = if claims.ref_type.as_deref() == Some("tag") { "tags" } else { "heads" };
    let named = || claims.git_ref.as_ref().map(|name| format!("refs/{kind}/{name}"));
    claims.ref_path.clone().or_else(named)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pipeline(host: CodeHost, repository: &str, branch: Option<&str>, environment: Option<&str>) -> TrustedPipeline {
        let body = TrustedPipelineBody {
            host,
            issuer: None,
            repository: repository.into(),
            branch: Some(branch.unwrap_or_default().to_owned()),
            environment: environment.map(str::to_owned),
            allow_outside_events: None,
            allow_merge_queue: false,
            bots: Vec::new(),
        };
        body.check().unwrap()
    }

    fn github_claims(git_ref: &str) -> JobClaims {
        JobClaims {
            iss: "https://token.actions.githubusercontent.com".into(),
            jti: "1".into(),
            repository: Some("Acme/shop".into()),
            git_ref: Some(git_ref.into()),
            environment: Some("production".into()),
            actor: Some("octocat".into()),
            ..JobClaims::default()
        }
    }

    #[test]
    fn job_is_trusted_if_every_pattern_matches() {
        let admits = |repository: &str, branch: Option<&str>, environment: Option<&str>, git_ref: &str| {
            pipeline(CodeHost::GitHub, repository, branch, environment).admits(&github_claims(git_ref)).is_some()
        };
        assert!(admits("acme/shop", None, None, "refs/heads/x"));
        assert!(admits("acme/*", Some("release/*"), Some("prod*"), "refs/heads/release/7"));
        assert!(!admits("acme/sho", None, None, "refs/heads/x"));
        assert!(!admits("acme/shop", Some("main"), None, "refs/heads/main2"));
        assert!(!admits("acme/shop", None, Some("staging"), "refs/heads/main"));
        assert!(admits("acme/shop", Some("refs/tags/v*"), None, "refs/tags/v1"));
        assert!(!admits("acme/shop", Some("*"), None, "refs/tags/v1"), "a tag is no branch");
        assert!(!admits("acme/shop", Some("refs/tags/v*"), None, "refs/heads/refs/tags/v1"), "nor is a branch a tag");
    }

    #[test]
    fn pattern_must_match_the_whole_text() {
        for (pattern, text, fits) in [
            ("a*b*c", "abc", true),
            ("a*b*c", "a-b-b-c", true),
            ("a*b*c", "ac", false),
            ("api*pi", "api", false),
            ("*", "", true),
            ("", "a", false),
        ] {
            assert_eq!(matches_glob(pattern, text), fits, "{pattern} {text}");
        }
    }

    #[test]
    fn rerun_has_a_known_starter_only_if_the_job_reports_the_original_one() {
        let trusted = pipeline(CodeHost::GitHub, "acme/shop", None, None);
        for (attempt, reported_starter, is_known) in [
            ("1", None, true),
            ("2", Some("github:OctoCat"), true),
            ("2", Some("github:hubot"), false),
            ("2", None, false),
        ] {
            let (run_attempt, triggered_by) = (Some(attempt.to_owned()), reported_starter.map(str::to_owned));
            let names =
                trusted.admits(&JobClaims { run_attempt, triggered_by, ..github_claims("refs/heads/main") }).unwrap();
            assert_eq!(names, Vec::from_iter(is_known.then_some("github:octocat")), "{attempt} {reported_starter:?}");
        }
    }

    #[test]
    fn tokens_from_another_issuer_are_not_trusted() {
        let trusted = pipeline(CodeHost::GitHub, "acme/shop", None, None);
        let foreign = JobClaims { iss: "https://evil.example.com".into(), ..github_claims("refs/heads/main") };
        assert_eq!(trusted.admits(&foreign), None);
        assert_eq!(trusted.admits(&github_claims("refs/heads/main")), Some(vec!["github:octocat".to_owned()]));
    }

    #[test]
    fn gitlab_job_matches_by_project_and_identifies_starter_by_email() {
        let claims = JobClaims {
            iss: "https://gitlab.com".into(),
            project_path: Some("acme/web/shop".into()),
            git_ref: Some("v1".into()),
            ref_type: Some("tag".into()),
            user_login: Some("bo".into()),
            user_email: Some("bo@example.com".into()),
            ..JobClaims::default()
        };
        let trusted = pipeline(CodeHost::GitLab, "acme/*", Some("refs/tags/*"), None);
        assert_eq!(trusted.admits(&claims), Some(vec!["bo@example.com".to_owned(), "gitlab:bo".to_owned()]));
        let branches = pipeline(CodeHost::GitLab, "acme/*", Some("v1"), None);
        assert_eq!(branches.admits(&claims), None);
    }

    #[test]
    fn gitlab_merge_request_matches_no_branch_and_fork_matches_no_project() {
        let on_main = JobClaims {
            iss: "https://gitlab.com".into(),
            project_path: Some("acme/shop".into()),
            job_project_path: Some("acme/shop".into()),
            git_ref: Some("main".into()),
            ref_path: Some("refs/heads/main".into()),
            pipeline_source: Some("push".into()),
            ..JobClaims::default()
        };
        let merge = JobClaims { pipeline_source: Some("merge_request_event".into()), ..on_main.clone() };
        let elsewhere = JobClaims { job_project_path: Some("evil/shop".into()), ..on_main.clone() };
        let admits = |branch, claims| pipeline(CodeHost::GitLab, "acme/shop", branch, None).admits(claims).is_some();
        assert!(admits(Some("main"), &on_main) && !admits(Some("main"), &merge) && !admits(Some("*"), &merge));
        assert!(admits(None, &merge), "where any branch is trusted");
        assert!(!admits(Some("main"), &elsewhere) && !admits(None, &elsewhere));
    }

    #[test]
    fn repository_can_be_its_url_at_the_host() {
        for (host, url) in [
            (CodeHost::GitHub, "https://github.com/acme/shop.git"),
            (CodeHost::GitHub, "https://github.com/acme/shop/"),
            (CodeHost::GitLab, "https://gitlab.com/acme/shop"),
        ] {
            assert_eq!(pipeline(host, url, None, None).repository, "acme/shop", "{url}");
        }
    }

    #[test]
    fn repository_pattern_must_name_an_exact_owner() {
        for repository in ["shop", "*/shop", "a*/shop", "/shop", "acme/", "https://gitlab.com/acme/shop"] {
            let body = TrustedPipelineBody {
                host: CodeHost::GitHub,
                issuer: None,
                repository: repository.into(),
                branch: None,
                environment: None,
                allow_outside_events: None,
                allow_merge_queue: false,
                bots: Vec::new(),
            };
            let errors = body.check().unwrap_err();
            assert_eq!(
                errors.message_for("repository"),
                Some("must name the owner, such as acme/shop or acme/*"),
                "{repository}"
            );
        }
    }
}

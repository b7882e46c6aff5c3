//! The input that makes a service account trust a pipeline.

use super::TrustedPipeline;
use crate::organization::people::CodeHost;
use crate::support::fields::{FieldErrors, required_line};
use crate::support::visible::one_line;
use serde::{Deserialize, Serialize};

/// The body of `POST /service-accounts/{id}/pipelines`. In each pattern, `*` matches any text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TrustedPipelineBody {
    pub host: CodeHost,
    /// The issuer of the ID tokens, for a self-hosted server: `https://gitlab.example.com`, or
    /// `https://github.example.com/_services/token`. Defaults to the issuer of github.com or gitlab.com.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issuer: Option<String>,
    /// The repository with its owner, such as `acme/shop` or `acme/*`, or its URL at the host.
    pub repository: String,
    /// The branch, such as `main` or `release/*`. For a tag, use `refs/tags/` and its name. Defaults to `main`.
    /// An empty text matches every branch, tag and pull request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<String>,
    /// The deployment environment's name in GitHub or GitLab. Omit to match jobs with any environment or none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// GitHub only. Whether to trust jobs triggered by events that outsiders can cause, such as `workflow_run` and
    /// `issue_comment`. Those jobs run on the default branch. Defaults to false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_outside_events: Option<bool>,
    /// GitHub only. Whether a job that the merge queue started can name its requester, which nothing proves.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_merge_queue: bool,
    /// The bots that can start jobs, by the account name in the ID token, such as `renovate[bot]`. The commit's author is
    /// then the requester if that's a member, which nothing proves. Otherwise the service account is.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bots: Vec<String>,
}

pub const DEFAULT_BRANCH: &str = "main";
const MAX_PATTERN_CHARS: usize = 255;
const MAX_BOTS: usize = 10;
const MAX_BOT_NAME_CHARS: usize = 255;

impl TrustedPipelineBody {
    /// Validates the fields that select the jobs, and applies defaults. Doesn't check that the issuer is reachable.
    pub fn check(&self) -> Result<TrustedPipeline, FieldErrors> {
        let given =
            |text: &Option<String>| text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
        let mut errors = FieldErrors::default();
        let issuer = given(&self.issuer).map(|issuer| issuer.trim_end_matches('/').to_owned());
        let issuer = issuer.unwrap_or_else(|| self.host.issuer().to_owned());

        let repository = required_line(&mut errors, "repository", &self.repository, MAX_PATTERN_CHARS);
        let repository = path_at_host(&repository, &issuer).to_owned();
        // The owner must be exact, because anyone can create a repository with any name.
        let owner = repository.split_once('/').filter(|(owner, name)| !owner.is_empty() && !name.is_empty());
        if errors.is_empty() && owner.is_none_or(|(owner, _)| owner.contains(['*', ':'])) {
            errors.add("repository", t!(people.repository_needs_owner));
        }

        let branch = if self.branch.is_none() { Some(DEFAULT_BRANCH.to_owned()) } else { given(&self.branch) };
        let environment = given(&self.environment);
        for (field, text) in [("branch", &branch), ("environment", &environment)] {
            if let Some(text) = text {
                required_line(&mut errors, field, text, MAX_PATTERN_CHARS);
            }
        }

        let refuses_outsiders = self.host == CodeHost::GitHub && self.allow_outside_events != Some(true);
        errors.or(TrustedPipeline {
            host: self.host,
            issuer,
            repository,
            branch,
            environment,
            allow_outside_events: refuses_outsiders.then_some(false),
        })
    }

    /// Returns the bots' names without repeats. A pattern is refused, because it could admit people.
    pub fn check_bots(&self) -> Result<Vec<String>, FieldErrors> {
        if self.bots.len() > MAX_BOTS {
            return Err(FieldErrors::one("bots", t!(people.too_many_bots, most = MAX_BOTS)));
        }
        let mut names: Vec<String> = Vec::new();
        for text in &self.bots {
            let name = text.trim().trim_start_matches('@');
            let plain = name.strip_suffix("[bot]").unwrap_or(name);
            let is_valid = plain.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.".contains(letter));
            if !is_valid || !(1..=MAX_BOT_NAME_CHARS).contains(&plain.len()) {
                return Err(FieldErrors::one(
                    "bots",
                    t!(people.bot_name_invalid, text = one_line(text, MAX_BOT_NAME_CHARS)),
                ));
            }
            if !names.iter().any(|known| known.eq_ignore_ascii_case(name)) {
                names.push(name.to_owned());
            }
        }
        Ok(names)
    }
}

/// Turns a repository's URL at the issuer's host into its path. Any other text stays as it is.
fn path_at_host<'a>(text: &'a str, issuer: &str) -> &'a str {
    let site = match issuer.starts_with(CodeHost::GitHub.issuer()) {
        true => "https://github.com",
        false => issuer.trim_end_matches("/_services/token"),
    };
    let path = text.strip_prefix(site).and_then(|rest| rest.strip_prefix('/'));
    path.map_or(text, |path| path.trim_end_matches('/').trim_end_matches(".git"))
}

//! The input that makes a service account trust a pipeline.

use super::NewPipelineBody;
use crate::fields::FieldErrors;
use crate::people::CodeHost;
use crate::visible::one_line;
use serde::{Deserialize, Serialize};

/// The body of `POST /service-accounts/{id}/pipelines`. In each pattern, `*` matches any text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = TrustedPipelineBody))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct PipelineTrustBody {
    pub host: CodeHost,
    /// The issuer of the ID tokens, for a self-hosted server: `https://gitlab.example.com`, or
    /// `https://github.example.com/_services/token`. Defaults to the issuer of github.com or gitlab.com.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issuer: Option<String>,
    /// The repository with its owner, such as `acme/shop` or `acme/*`.
    pub repository: String,
    /// The branch, such as `main` or `release/*`. For a tag, use `refs/tags/` and its name. Omit to match any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<String>,
    /// The deployment environment's name in GitHub or GitLab. Omit to match jobs with any environment or none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// GitHub only. Whether to trust jobs triggered by events that outsiders can cause, such as `workflow_run` and
    /// `issue_comment`. Those jobs run on the default branch. Defaults to true, but false is safer.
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

const MAX_BOTS: usize = 10;
const MAX_BOT_NAME_CHARS: usize = 255;

impl PipelineTrustBody {
    /// Returns the fields that select the jobs.
    pub fn jobs(&self) -> NewPipelineBody {
        let Self { host, issuer, repository, branch, environment, allow_outside_events, .. } = self.clone();
        NewPipelineBody { host, issuer, repository, branch, environment, allow_outside_events }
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

impl From<NewPipelineBody> for PipelineTrustBody {
    fn from(body: NewPipelineBody) -> Self {
        let NewPipelineBody { host, issuer, repository, branch, environment, allow_outside_events } = body;
        Self {
            host,
            issuer,
            repository,
            branch,
            environment,
            allow_outside_events,
            allow_merge_queue: false,
            bots: Vec::new(),
        }
    }
}

//! Authenticates CI jobs without a stored API token, by exchanging the ID token from GitHub Actions or GitLab for one.

use super::response::parse_response;
use super::{CliFailure, Client, build_agent};
use crate::ci::{self, IdTokenEndpoint};
use governance::wire::service_accounts::{PipelineSession, PipelineSessionBody};
use serde::Deserialize;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The time for which an API token can be used: its minimum lifetime, minus a margin for network delays.
const TOKEN_TTL: Duration = Duration::from_secs(55 * 60);
/// The age at which the API token is replaced, if the job can get another ID token.
const TOKEN_REFRESH_INTERVAL: Duration = Duration::from_secs(30 * 60);

/// The credential of a CI job. Clones share the cached API token.
#[derive(Clone)]
pub struct JobCredential {
    source: IdTokenSource,
    selector: ServiceAccountSelector,
    cached_token: Arc<Mutex<Option<CachedApiToken>>>,
}

/// Selects the job's service account. Only needed if several service accounts trust the job.
#[derive(Clone)]
pub struct ServiceAccountSelector {
    pub organization: Option<String>,
    pub service_account: Option<String>,
}

#[derive(Clone)]
enum IdTokenSource {
    /// An ID token that the user passed in. Can be exchanged only once.
    Provided(String),
    GitHub(IdTokenEndpoint),
}

struct CachedApiToken {
    token: String,
    issued_at: Instant,
}

impl JobCredential {
    pub fn from_id_token(id_token: &str, selector: ServiceAccountSelector) -> Self {
        Self::new(IdTokenSource::Provided(id_token.to_owned()), selector)
    }

    /// Returns `None` unless this process is a GitHub Actions job that can get ID tokens.
    pub fn from_github_actions(selector: ServiceAccountSelector) -> Option<Self> {
        Some(Self::new(IdTokenSource::GitHub(IdTokenEndpoint::from_env()?), selector))
    }

    fn new(source: IdTokenSource, selector: ServiceAccountSelector) -> Self {
        Self { source, selector, cached_token: Arc::default() }
    }

    /// Returns a valid API token. Fetches it on first use, and refreshes it during long waits for approval.
    pub fn token(&self, client: &Client) -> Result<String, CliFailure> {
        let mut cached = self.cached_token.lock().unwrap_or_else(PoisonError::into_inner);
        let is_single_use = matches!(self.source, IdTokenSource::Provided(_));
        if let Some(CachedApiToken { token, issued_at }) = &*cached
            && (is_single_use || issued_at.elapsed() < TOKEN_REFRESH_INTERVAL)
        {
            return Ok(token.clone());
        }
        match self.exchange_id_token(client) {
            Ok(token) => {
                *cached = Some(CachedApiToken { token: token.clone(), issued_at: Instant::now() });
                Ok(token)
            }
            Err(failure) => match &*cached {
                // The refresh failed, but the cached token is still valid.
                Some(CachedApiToken { token, issued_at }) if issued_at.elapsed() < TOKEN_TTL => Ok(token.clone()),
                _ => Err(failure),
            },
        }
    }

    fn exchange_id_token(&self, client: &Client) -> Result<String, CliFailure> {
        let id_token = match &self.source {
            IdTokenSource::Provided(id_token) => id_token.clone(),
            IdTokenSource::GitHub(endpoint) => fetch_github_id_token(endpoint, client.url())?,
        };
        let ServiceAccountSelector { organization, service_account } = self.selector.clone();
        let body = PipelineSessionBody { id_token, organization, service_account, triggered_by: ci::rerun_by() };
        let response = client.agent.post(client.api_url("/session/pipeline")).send_json(&body);
        Ok(parse_response::<PipelineSession>(response, &client.clock)?.token)
    }
}

fn fetch_github_id_token(
    IdTokenEndpoint { url, token }: &IdTokenEndpoint,
    audience: &str,
) -> Result<String, CliFailure> {
    #[derive(Deserialize)]
    struct IdTokenResponse {
        value: String,
    }
    let unavailable = |cause: String| {
        let message = t!(connection.no_id_token, error = cause);
        CliFailure::Unavailable { message, status: None, retry_after: None }
    };
    let agent = build_agent(url, None)?;
    let request =
        agent.get(url.as_str()).query("audience", audience).header("authorization", format!("Bearer {token}"));
    let mut response = request.call().map_err(|error| unavailable(error.to_string()))?;
    if !response.status().is_success() {
        return Err(unavailable(response.status().to_string()));
    }
    let IdTokenResponse { value } = response.body_mut().read_json().map_err(|error| unavailable(error.to_string()))?;
    Ok(value)
}

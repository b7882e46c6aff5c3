//! Authenticates CI jobs without a stored API token, by exchanging the ID token from GitHub Actions or GitLab for one.

use super::answer::read;
use super::{Client, Failure, connections};
use crate::ci::{self, IdTokens};
use governance::wire::service_accounts::{PipelineSession, PipelineSessionBody};
use serde::Deserialize;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The API token's minimum lifetime, minus a margin for network delays.
const LASTS: Duration = Duration::from_secs(55 * 60);
/// Only applies to jobs that can get more than one ID token.
const RENEWED: Duration = Duration::from_secs(30 * 60);

/// The credential of a CI job. Clones share the cached API token.
#[derive(Clone)]
pub struct Job {
    source: Source,
    wanted: Wanted,
    session: Arc<Mutex<Option<Session>>>,
}

/// Selects the job's service account. Only needed if several service accounts trust the job.
#[derive(Clone)]
pub struct Wanted {
    pub organization: Option<String>,
    pub service_account: Option<String>,
}

#[derive(Clone)]
enum Source {
    /// An ID token that the user passed in. Can be exchanged only once.
    Given(String),
    GitHub(IdTokens),
}

struct Session {
    token: String,
    began: Instant,
}

impl Job {
    pub fn with(id_token: &str, wanted: Wanted) -> Self {
        Self::of(Source::Given(id_token.to_owned()), wanted)
    }

    /// Returns `None` unless this process is a GitHub Actions job that can get ID tokens.
    pub fn at_github(wanted: Wanted) -> Option<Self> {
        Some(Self::of(Source::GitHub(IdTokens::here()?), wanted))
    }

    fn of(source: Source, wanted: Wanted) -> Self {
        Self { source, wanted, session: Arc::default() }
    }

    /// Returns a valid API token. Fetches it on first use, and refreshes it during long waits for approval.
    pub fn token(&self, client: &Client) -> Result<String, Failure> {
        let mut session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let once = matches!(self.source, Source::Given(_));
        if let Some(Session { token, began }) = &*session
            && (once || began.elapsed() < RENEWED)
        {
            return Ok(token.clone());
        }
        match self.sign_in(client) {
            Ok(token) => {
                *session = Some(Session { token: token.clone(), began: Instant::now() });
                Ok(token)
            }
            Err(failure) => match &*session {
                // The previous token is still valid.
                Some(Session { token, began }) if began.elapsed() < LASTS => Ok(token.clone()),
                _ => Err(failure),
            },
        }
    }

    fn sign_in(&self, client: &Client) -> Result<String, Failure> {
        let id_token = match &self.source {
            Source::Given(id_token) => id_token.clone(),
            Source::GitHub(id_tokens) => from_github(id_tokens, client.url())?,
        };
        let Wanted { organization, service_account } = self.wanted.clone();
        let body = PipelineSessionBody { id_token, organization, service_account, triggered_by: ci::rerun_by() };
        let answer = client.agent.post(client.api("/session/pipeline")).send_json(&body);
        Ok(read::<PipelineSession>(answer, &client.clock)?.token)
    }
}

fn from_github(IdTokens { url, token }: &IdTokens, audience: &str) -> Result<String, Failure> {
    #[derive(Deserialize)]
    struct Answer {
        value: String,
    }
    let away = |why: String| {
        let says = t!(connection.no_id_token, error = why);
        Failure::Away { says, status: None, after: None }
    };
    let agent = connections(url, None)?;
    let request =
        agent.get(url.as_str()).query("audience", audience).header("authorization", format!("Bearer {token}"));
    let mut answer = request.call().map_err(|error| away(error.to_string()))?;
    if !answer.status().is_success() {
        return Err(away(answer.status().to_string()));
    }
    let Answer { value } = answer.body_mut().read_json().map_err(|error| away(error.to_string()))?;
    Ok(value)
}

//! Jobs that need no stored API token: they get one for the ID token that GitHub Actions or GitLab gives to them.

use super::answer::read;
use super::{Client, Failure, connections};
use crate::ci::{self, IdTokens};
use governance::wire::service_accounts::{PipelineSession, PipelineSessionBody};
use serde::Deserialize;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// How long an API token lasts at least, less a little for the way.
const LASTS: Duration = Duration::from_secs(55 * 60);
/// After how long a new one is asked for, where the job gets more than one ID token.
const RENEWED: Duration = Duration::from_secs(30 * 60);

/// A job, and the API token that it got. Copies share it.
#[derive(Clone)]
pub struct Job {
    source: Source,
    wanted: Wanted,
    session: Arc<Mutex<Option<Session>>>,
}

/// Which service account a job asks for. Needed only where several trust it.
#[derive(Clone)]
pub struct Wanted {
    pub organization: Option<String>,
    pub service_account: Option<String>,
}

/// Where ID tokens come from.
#[derive(Clone)]
enum Source {
    /// This one was given, and works once.
    Given(String),
    GitHub(IdTokens),
}

struct Session {
    token: String,
    began: Instant,
}

impl Job {
    /// A job with an ID token.
    pub fn with(id_token: &str, wanted: Wanted) -> Self {
        Self::of(Source::Given(id_token.to_owned()), wanted)
    }

    /// A job that GitHub Actions gives ID tokens to, if this is one.
    pub fn at_github(wanted: Wanted) -> Option<Self> {
        Some(Self::of(Source::GitHub(IdTokens::here()?), wanted))
    }

    fn of(source: Source, wanted: Wanted) -> Self {
        Self { source, wanted, session: Arc::default() }
    }

    /// An API token that works now. It's asked for when it's needed first, and again while people take their time.
    ///
    /// # Errors
    /// GitHub gives no ID token; the server can't be reached, or refuses.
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
                // The one before still works.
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

/// An ID token for an audience.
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

//! What issuers of ID tokens publish: what they say of themselves, and their keys. Both the providers with which people log
//! in and the pipelines that service accounts trust are checked with it. It's kept for a while.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::http::{Request, Response, StatusCode, header};
use chrono::TimeDelta;
use governance::Timestamp;
use messages::outgoing::Fault;
use openidconnect::core::CoreJsonWebKeySet;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::OnceCell;

use crate::jwt::Jwt;
use crate::outgoing::connections::Connections;

/// How long what an issuer publishes counts before it's fetched again.
const KEPT: TimeDelta = TimeDelta::hours(1);
/// How long it counts while the issuer is away.
const LONGEST: TimeDelta = TimeDelta::days(1);
/// How long after a failure an issuer is asked again, while what it published before counts.
const PAUSE: TimeDelta = TimeDelta::minutes(1);
/// How long an answer is waited for.
const PATIENCE: Duration = Duration::from_secs(10);
/// The largest answer, in bytes.
const MOST: usize = 1024 * 1024;

/// Issuers, and what they published; cheap to clone.
#[derive(Clone, Debug)]
pub struct Issuers {
    connections: Connections,
    known: Arc<Mutex<HashMap<String, Known>>>,
    /// The fetch that is under way for each issuer. Anyone can cause one, so all callers share it.
    fetches: Arc<Mutex<HashMap<String, Arc<Fetch>>>>,
}

type Fetch = OnceCell<Result<Arc<Published>, Unread>>;

/// What is known of an issuer.
#[derive(Clone, Debug)]
struct Known {
    published: Arc<Published>,
    /// When it couldn't be fetched again, and why, if that was the last try.
    failed: Option<(Timestamp, Unread)>,
}

/// What an issuer published.
#[derive(Debug)]
pub struct Published {
    /// Its discovery document.
    pub about: Value,
    pub keys: CoreJsonWebKeySet,
    at: Timestamp,
}

/// What is needed of a discovery document to find the keys.
#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    jwks_uri: String,
}

/// Why nothing is known of an issuer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// There is no connection, or its server has an error.
    #[error("{0}")]
    Away(String),
    /// It answers, but not as an issuer.
    #[error("{0}")]
    Unusable(String),
}

impl Known {
    /// Why it couldn't be fetched again, if that was less than a pause ago.
    fn failed_within(&self, pause: TimeDelta, now: Timestamp) -> Option<&Unread> {
        self.failed.as_ref().filter(|(at, _)| now - *at < pause).map(|(_, why)| why)
    }
}

impl Issuers {
    /// Issuers that are reached by these connections.
    pub fn new(connections: Connections) -> Self {
        Self { connections, known: Arc::default(), fetches: Arc::default() }
    }

    /// What an issuer publishes. While it's away, what it published before counts for a day.
    ///
    /// # Errors
    /// It can't be reached, or doesn't answer as an issuer.
    pub async fn published(&self, issuer: &str, now: Timestamp) -> Result<Arc<Published>, Unread> {
        let known = self.known(issuer);
        let old = known.as_ref().filter(|known| now - known.published.at < LONGEST);
        if let Some(old) = old
            && (now - old.published.at < KEPT || old.failed_within(PAUSE, now).is_some())
        {
            return Ok(old.published.clone());
        }
        match (self.fetch(issuer, now).await, old) {
            (Err(_), Some(old)) => Ok(old.published.clone()),
            (fetched, _) => fetched,
        }
    }

    /// Whether one of an issuer's keys signed a token. If no known one did, the keys are fetched once more, but not within
    /// `pause`: a new key can have the id of an old one, or none.
    pub async fn has_signed(
        &self,
        issuer: &str,
        token: &Jwt,
        pause: TimeDelta,
        now: Timestamp,
    ) -> Result<bool, Unread> {
        Ok(token.is_signed_by_any(self.published(issuer, now).await?.keys.keys())
            || token.is_signed_by_any(self.published_anew(issuer, pause, now).await?.keys.keys()))
    }

    async fn published_anew(&self, issuer: &str, pause: TimeDelta, now: Timestamp) -> Result<Arc<Published>, Unread> {
        if let Some(known) = self.known(issuer) {
            if now - known.published.at < pause {
                return Ok(known.published);
            }
            if let Some(why) = known.failed_within(pause, now) {
                return Err(why.clone());
            }
        }
        self.fetch(issuer, now).await
    }

    fn known(&self, issuer: &str) -> Option<Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner).get(issuer).cloned()
    }

    /// Fetches what an issuer publishes, and remembers it, or that it failed.
    async fn fetch(&self, issuer: &str, now: Timestamp) -> Result<Arc<Published>, Unread> {
        let fetches = || self.fetches.lock().unwrap_or_else(PoisonError::into_inner);
        let shared = fetches().entry(issuer.to_owned()).or_default().clone();
        let fetch = || async {
            let fetched = self.fetch_and_store(issuer, now).await;
            fetches().remove(issuer);
            fetched
        };
        shared.get_or_init(fetch).await.clone()
    }

    async fn fetch_and_store(&self, issuer: &str, now: Timestamp) -> Result<Arc<Published>, Unread> {
        let fetched = self.fetch_now(issuer, now).await;
        let mut all = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        match &fetched {
            Ok(published) => {
                all.insert(issuer.to_owned(), Known { published: published.clone(), failed: None });
            }
            Err(why) => {
                if let Some(known) = all.get_mut(issuer) {
                    known.failed = Some((now, why.clone()));
                }
            }
        }
        drop(all);
        fetched
    }

    async fn fetch_now(&self, issuer: &str, now: Timestamp) -> Result<Arc<Published>, Unread> {
        let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let about: Value = self.read(&url).await?;
        let discovery = Discovery::deserialize(&about).map_err(|_| no_issuer(&url))?;
        if discovery.issuer != issuer {
            return Err(Unread::Unusable(t!(problems.issuer_differs, issuer, other = discovery.issuer)));
        }
        let keys = self.read(&discovery.jwks_uri).await?;
        Ok(Arc::new(Published { about, keys, at: now }))
    }

    async fn read<T: DeserializeOwned>(&self, url: &str) -> Result<T, Unread> {
        let request = Request::get(url).header(header::ACCEPT, "application/json").body(Vec::new());
        let request = request.map_err(|error| Unread::Unusable(format!("{url}: {error}")))?;
        let answer = call(&self.connections, request).await.map_err(|fault| Unread::Away(fault.to_string()))?;
        match answer.status() {
            StatusCode::OK => serde_json::from_slice(answer.body()).map_err(|_| no_issuer(url)),
            status if status.is_server_error() => Err(Unread::Away(t!(problems.issuer_status, url, status))),
            status => Err(Unread::Unusable(t!(problems.issuer_status, url, status))),
        }
    }
}

fn no_issuer(url: &str) -> Unread {
    Unread::Unusable(t!(problems.not_an_issuer, url))
}

/// Calls an issuer, with limits on the time and the size of its answer.
pub async fn call(connections: &Connections, request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, Fault> {
    let answer = tokio::time::timeout(PATIENCE, send(connections, request)).await;
    answer.unwrap_or(Err(Fault::Timeout(PATIENCE.as_secs())))
}

async fn send(connections: &Connections, request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, Fault> {
    let (head, body) = request.into_parts();
    let url = head.uri.to_string();
    let fault = |error| connections.fault(&url, &error);
    let request = connections.request(head.method, &url).await?.headers(head.headers);
    let request = if body.is_empty() { request } else { request.body(body) };
    let mut response = request.send().await.map_err(fault)?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(fault)? {
        body.extend_from_slice(&chunk);
        if body.len() > MOST {
            return Err(Fault::Connection(t!(problems.answer_too_large, most = MOST)));
        }
    }
    let mut answer = Response::new(body);
    *answer.status_mut() = response.status();
    Ok(answer)
}

//! Fetches and caches the discovery documents and keys of OIDC issuers, for single sign-on and for pipeline ID tokens.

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

/// How long cached metadata is used before it's fetched again.
const KEPT: TimeDelta = TimeDelta::hours(1);
/// The maximum age of cached metadata that is still used when fetching fails.
const LONGEST: TimeDelta = TimeDelta::days(1);
/// How long stale metadata is used after a failed fetch before the next attempt.
const PAUSE: TimeDelta = TimeDelta::minutes(1);
const PATIENCE: Duration = Duration::from_secs(10);
const MOST: usize = 1024 * 1024;

/// A cache of metadata by issuer URL. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Issuers {
    connections: Connections,
    known: Arc<Mutex<HashMap<String, Known>>>,
    /// The fetch in flight for each issuer. Unauthenticated requests can trigger a fetch, so concurrent callers share
    /// one.
    fetches: Arc<Mutex<HashMap<String, Arc<Fetch>>>>,
}

type Fetch = OnceCell<Result<Arc<Published>, Unread>>;

#[derive(Clone, Debug)]
struct Known {
    published: Arc<Published>,
    /// The time and error of the last fetch, if it failed.
    failed: Option<(Timestamp, Unread)>,
}

/// An issuer's discovery document and signing keys.
#[derive(Debug)]
pub struct Published {
    pub about: Value,
    pub keys: CoreJsonWebKeySet,
    at: Timestamp,
}

/// The fields of a discovery document that are needed to find the keys.
#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    jwks_uri: String,
}

/// A failure to fetch an issuer's metadata.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// The connection failed, or the issuer returned a server error.
    #[error("{0}")]
    Away(String),
    /// The URL is invalid, or the response isn't valid OIDC metadata.
    #[error("{0}")]
    Unusable(String),
}

impl Known {
    /// Returns the error of the last fetch, if it failed less than `window` ago.
    fn failed_within(&self, pause: TimeDelta, now: Timestamp) -> Option<&Unread> {
        self.failed.as_ref().filter(|(at, _)| now - *at < pause).map(|(_, why)| why)
    }
}

impl Issuers {
    pub fn new(connections: Connections) -> Self {
        Self { connections, known: Arc::default(), fetches: Arc::default() }
    }

    /// Returns an issuer's metadata, from the cache if it's fresh. If fetching fails, falls back to cached metadata
    /// that is up to a day old.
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

    /// Whether one of the issuer's keys signed the token. If no cached key matches, refetches the keys at most once per
    /// `min_interval`. The key id can't decide this, because a new key can reuse an old id or have none.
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

    /// Fetches an issuer's metadata and caches the result, or joins a fetch that is already in flight.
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

/// Sends a request to an issuer, with a timeout and a limit on the response size.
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

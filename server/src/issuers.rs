//! Fetches and caches the discovery documents and keys of OIDC issuers, for single sign-on and for pipeline ID tokens.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::http::{Request, Response, StatusCode, header};
use chrono::TimeDelta;
use governance::Timestamp;
use messages::outgoing::TransportError;
use openidconnect::core::CoreJsonWebKeySet;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use service::store::OpaqueArc;
use tokio::sync::OnceCell;

use crate::jwt::Jwt;
use crate::outgoing::connections::EgressClient;

/// How long cached metadata is used before it's fetched again.
const CACHE_TTL: TimeDelta = TimeDelta::hours(1);
/// The maximum age of cached metadata that is still used when fetching fails.
const MAX_STALE_AGE: TimeDelta = TimeDelta::days(1);
/// How long stale metadata is used after a failed fetch before the next attempt.
const RETRY_DELAY: TimeDelta = TimeDelta::minutes(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

/// A cache of metadata by issuer URL. Cheap to clone.
#[derive(Clone, Debug)]
pub struct IssuerCache {
    connections: EgressClient,
    entries: OpaqueArc<Mutex<HashMap<String, IssuerCacheEntry>>>,
    /// The fetch in flight for each issuer. Callers share it, because unauthenticated requests can trigger fetches.
    fetches: OpaqueArc<Mutex<HashMap<String, Arc<SharedFetch>>>>,
}

type SharedFetch = OnceCell<Result<Arc<IssuerMetadata>, IssuerFetchError>>;

#[derive(Clone, Debug)]
struct IssuerCacheEntry {
    metadata: Arc<IssuerMetadata>,
    /// The time and error of the last fetch, if it failed.
    last_failure: Option<(Timestamp, IssuerFetchError)>,
}

/// An issuer's discovery document and signing keys.
#[derive(Debug)]
pub struct IssuerMetadata {
    pub discovery_document: Value,
    pub keys: CoreJsonWebKeySet,
    fetched_at: Timestamp,
}

/// The fields of a discovery document that are needed to find the keys.
#[derive(Deserialize)]
struct DiscoveryFields {
    issuer: String,
    jwks_uri: String,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IssuerFetchError {
    /// The connection failed, or the issuer returned a server error.
    #[error("{0}")]
    Unavailable(String),
    /// The URL is invalid, or the response isn't valid OIDC metadata.
    #[error("{0}")]
    Unusable(String),
}

impl IssuerCacheEntry {
    /// Returns the error of the last fetch, if it failed less than `window` ago.
    fn recent_failure(&self, window: TimeDelta, now: Timestamp) -> Option<&IssuerFetchError> {
        self.last_failure.as_ref().filter(|(at, _)| now - *at < window).map(|(_, error)| error)
    }
}

impl IssuerCache {
    pub fn new(connections: EgressClient) -> Self {
        Self { connections, entries: OpaqueArc::default(), fetches: OpaqueArc::default() }
    }

    /// Returns an issuer's metadata, from the cache if it's fresh. If fetching fails, falls back to cached metadata
    /// that is up to a day old.
    pub async fn metadata(&self, issuer: &str, now: Timestamp) -> Result<Arc<IssuerMetadata>, IssuerFetchError> {
        let known = self.cached_entry(issuer);
        let usable = known.as_ref().filter(|known| now - known.metadata.fetched_at < MAX_STALE_AGE);
        if let Some(usable) = usable
            && (now - usable.metadata.fetched_at < CACHE_TTL || usable.recent_failure(RETRY_DELAY, now).is_some())
        {
            return Ok(usable.metadata.clone());
        }
        match (self.fetch(issuer, now).await, usable) {
            (Err(_), Some(usable)) => Ok(usable.metadata.clone()),
            (fetched, _) => fetched,
        }
    }

    /// Whether one of the issuer's keys signed the token. If no cached key matches, refetches the keys at most once per
    /// `min_interval`. The key id can't decide this, because a new key can reuse an old id or have none.
    pub async fn has_signed(
        &self,
        issuer: &str,
        token: &Jwt,
        min_interval: TimeDelta,
        now: Timestamp,
    ) -> Result<bool, IssuerFetchError> {
        Ok(token.is_signed_by_any(self.metadata(issuer, now).await?.keys.keys())
            || token.is_signed_by_any(self.refetch_throttled(issuer, min_interval, now).await?.keys.keys()))
    }

    async fn refetch_throttled(
        &self,
        issuer: &str,
        min_interval: TimeDelta,
        now: Timestamp,
    ) -> Result<Arc<IssuerMetadata>, IssuerFetchError> {
        if let Some(known) = self.cached_entry(issuer) {
            if now - known.metadata.fetched_at < min_interval {
                return Ok(known.metadata);
            }
            if let Some(error) = known.recent_failure(min_interval, now) {
                return Err(error.clone());
            }
        }
        self.fetch(issuer, now).await
    }

    fn cached_entry(&self, issuer: &str) -> Option<IssuerCacheEntry> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner).get(issuer).cloned()
    }

    /// Fetches an issuer's metadata and caches the result, or joins a fetch that is already in flight.
    async fn fetch(&self, issuer: &str, now: Timestamp) -> Result<Arc<IssuerMetadata>, IssuerFetchError> {
        let fetches = || self.fetches.lock().unwrap_or_else(PoisonError::into_inner);
        let shared = fetches().entry(issuer.to_owned()).or_default().clone();
        let fetch = || async {
            let fetched = self.fetch_and_store(issuer, now).await;
            fetches().remove(issuer);
            fetched
        };
        shared.get_or_init(fetch).await.clone()
    }

    async fn fetch_and_store(&self, issuer: &str, now: Timestamp) -> Result<Arc<IssuerMetadata>, IssuerFetchError> {
        let fetched = self.fetch_uncached(issuer, now).await;
        let mut cache = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        match &fetched {
            Ok(published) => {
                cache.insert(issuer.to_owned(), IssuerCacheEntry { metadata: published.clone(), last_failure: None });
            }
            Err(error) => {
                if let Some(known) = cache.get_mut(issuer) {
                    known.last_failure = Some((now, error.clone()));
                }
            }
        }
        drop(cache);
        fetched
    }

    async fn fetch_uncached(&self, issuer: &str, now: Timestamp) -> Result<Arc<IssuerMetadata>, IssuerFetchError> {
        let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let about: Value = self.get_json(&url).await?;
        let discovery = DiscoveryFields::deserialize(&about).map_err(|_| not_an_issuer_error(&url))?;
        if discovery.issuer != issuer {
            return Err(IssuerFetchError::Unusable(t!(problems.issuer_differs, issuer, other = discovery.issuer)));
        }
        let keys = self.get_json(&discovery.jwks_uri).await?;
        Ok(Arc::new(IssuerMetadata { discovery_document: about, keys, fetched_at: now }))
    }

    async fn get_json<T: DeserializeOwned>(&self, url: &str) -> Result<T, IssuerFetchError> {
        let request = Request::get(url).header(header::ACCEPT, "application/json").body(Vec::new());
        let request = request.map_err(|error| IssuerFetchError::Unusable(format!("{url}: {error}")))?;
        let response = send_with_timeout(&self.connections, request)
            .await
            .map_err(|fault| IssuerFetchError::Unavailable(fault.to_string()))?;
        match response.status() {
            StatusCode::OK => serde_json::from_slice(response.body()).map_err(|_| not_an_issuer_error(url)),
            status if status.is_server_error() => {
                Err(IssuerFetchError::Unavailable(t!(problems.issuer_status, url, status)))
            }
            status => Err(IssuerFetchError::Unusable(t!(problems.issuer_status, url, status))),
        }
    }
}

fn not_an_issuer_error(url: &str) -> IssuerFetchError {
    IssuerFetchError::Unusable(t!(problems.not_an_issuer, url))
}

/// Sends a request to an issuer, with a timeout and a limit on the response size.
pub async fn send_with_timeout(
    connections: &EgressClient,
    request: Request<Vec<u8>>,
) -> Result<Response<Vec<u8>>, TransportError> {
    let response = tokio::time::timeout(REQUEST_TIMEOUT, send(connections, request)).await;
    response.unwrap_or(Err(TransportError::Timeout(REQUEST_TIMEOUT.as_secs())))
}

async fn send(connections: &EgressClient, request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, TransportError> {
    let (head, body) = request.into_parts();
    let url = head.uri.to_string();
    let fault = |error| connections.convert_error(&url, &error);
    let request = connections.request(head.method, &url).await?.headers(head.headers);
    let request = if body.is_empty() { request } else { request.body(body) };
    let mut response = request.send().await.map_err(fault)?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(fault)? {
        body.extend_from_slice(&chunk);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(TransportError::Connection(t!(problems.answer_too_large, most = MAX_RESPONSE_BYTES)));
        }
    }
    let mut answer = Response::new(body);
    *answer.status_mut() = response.status();
    Ok(answer)
}

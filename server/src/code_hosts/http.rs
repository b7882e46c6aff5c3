//! The requests and error responses that both code hosts share.

use governance::CodeHost;
use governance::visible::one_line;
use messages::outgoing::TransportError;
use reqwest::header::{ACCEPT, CONTENT_LENGTH, RETRY_AFTER};
use reqwest::{Method, Response, StatusCode};
use secrecy::ExposeSecret;
use serde::de::DeserializeOwned;
use serde_json::Value;
use service::reruns::{HostAccess, HostError};

use crate::outgoing::connections::EgressClient;

/// The largest page that either host allows.
const PAGE_SIZE: usize = 100;
const MAX_PAGES: usize = 30;
const MAX_RESPONSE_BYTES: usize = 8 << 20;
const MAX_MESSAGE_CHARS: usize = 200;

#[derive(Clone, Copy)]
pub(super) struct HostCalls<'a> {
    pub client: &'a EgressClient,
    pub access: &'a HostAccess,
}

impl HostCalls<'_> {
    pub async fn get<T: DeserializeOwned>(self, path: &str) -> Result<T, HostError> {
        let response = self.send(Method::GET, path).await?;
        let body = self.read_body(response).await?;
        serde_json::from_slice(&body).map_err(|_| HostError::unavailable(t!(code_hosts.unreadable)))
    }

    /// Reads a list, whose `path` has a query. Counts the pages itself, because a link could lead to another address.
    pub async fn get_pages<P: DeserializeOwned, T>(
        self,
        path: &str,
        items: fn(P) -> Vec<T>,
    ) -> Result<Vec<T>, HostError> {
        let mut all = Vec::new();
        for page in 1..=MAX_PAGES {
            let found = items(self.get(&format!("{path}&per_page={PAGE_SIZE}&page={page}")).await?);
            let is_last = found.len() < PAGE_SIZE;
            all.extend(found);
            if is_last {
                return Ok(all);
            }
        }
        Err(HostError::refused(t!(code_hosts.too_many_jobs, max = MAX_PAGES * PAGE_SIZE)))
    }

    pub async fn post(self, path: &str) -> Result<(), HostError> {
        self.send(Method::POST, path).await.map(drop)
    }

    async fn send(self, method: Method, path: &str) -> Result<Response, HostError> {
        let url = format!("{}{path}", self.access.api_url);
        let mut request = self.client.request(method.clone(), &url).await.map_err(unanswered)?;
        if method == Method::POST {
            request = request.header(CONTENT_LENGTH, 0);
        }
        let media_type = match self.access.host {
            CodeHost::GitHub => "application/vnd.github+json",
            CodeHost::GitLab => "application/json",
        };
        let request = request.bearer_auth(self.access.token.expose_secret()).header(ACCEPT, media_type);
        let response = request.send().await.map_err(|error| unanswered(self.client.convert_error(&url, &error)))?;
        if response.status().is_success() { Ok(response) } else { Err(self.read_error(response).await) }
    }

    async fn read_error(self, response: Response) -> HostError {
        let status = response.status();
        let headers = response.headers();
        // GitHub's rate limits can also answer 403.
        let is_limited = status == StatusCode::TOO_MANY_REQUESTS
            || headers.contains_key(RETRY_AFTER)
            || headers.get("x-ratelimit-remaining").is_some_and(|remaining| remaining == "0");
        let body = self.read_body(response).await.unwrap_or_default();
        let answer = self.describe(status, &body);
        match status {
            StatusCode::UNAUTHORIZED => HostError::token_refused(answer),
            StatusCode::REQUEST_TIMEOUT => HostError::unavailable(answer),
            _ if status.is_server_error() || is_limited => HostError::unavailable(answer),
            _ => HostError::refused(answer),
        }
    }

    /// Returns the status and the host's message: "403 Resource not accessible by personal access token".
    fn describe(self, status: StatusCode, body: &[u8]) -> String {
        let body: Value = serde_json::from_slice(body).unwrap_or_default();
        let message = ["message", "error_description", "error"].iter().find_map(|field| body[field].as_str());
        let message = message.or(status.canonical_reason()).unwrap_or_default();
        // Everyone who can read the request sees the answer.
        let message = message.replace(self.access.token.expose_secret(), "…");
        // GitLab's messages begin with the status.
        let message = message.trim_start_matches(status.as_str()).trim().trim_end_matches('.');
        format!("{} {}", status.as_str(), one_line(message, MAX_MESSAGE_CHARS))
    }

    async fn read_body(self, mut response: Response) -> Result<Vec<u8>, HostError> {
        let broken = |error| unanswered(self.client.convert_error(&self.access.api_url, &error));
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(broken)? {
            body.extend_from_slice(&chunk);
            if body.len() > MAX_RESPONSE_BYTES {
                return Err(HostError::unavailable(t!(code_hosts.unreadable)));
            }
        }
        Ok(body)
    }
}

fn unanswered(error: TransportError) -> HostError {
    HostError::unavailable(error.to_string())
}

//! The requests and error responses that both code hosts share.

use chrono::TimeDelta;
use governance::support::visible::one_line;
use governance::{CodeHost, Timestamp};
use messages::outgoing::{TransportError, parse_retry_after};
use reqwest::header::{ACCEPT, CONTENT_LENGTH, HeaderMap, RETRY_AFTER};
use reqwest::{Method, Response, StatusCode};
use secrecy::ExposeSecret;
use serde::de::DeserializeOwned;
use serde_json::Value;
use service::clock::{Clock, SystemClock};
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
        let is_limited =
            status == StatusCode::TOO_MANY_REQUESTS || headers.contains_key(RETRY_AFTER) || is_quota_used(headers);
        let retry_after = requested_wait(headers, SystemClock.now());
        let body = self.read_body(response).await.unwrap_or_default();
        let answer = self.describe(status, &body);
        let mut error = match status {
            StatusCode::UNAUTHORIZED => HostError::token_refused(answer),
            StatusCode::REQUEST_TIMEOUT => HostError::unavailable(answer),
            _ if status.is_server_error() || is_limited => HostError::unavailable(answer),
            _ => HostError::refused(answer),
        };
        error.retry_after = retry_after;
        error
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

fn is_quota_used(headers: &HeaderMap) -> bool {
    headers.get("x-ratelimit-remaining").is_some_and(|remaining| remaining == "0")
}

/// GitHub names the end of its quota's hour in every answer. That's a limit only once the quota is used up.
fn requested_wait(headers: &HeaderMap, now: Timestamp) -> Option<TimeDelta> {
    let text = |name: &str| headers.get(name)?.to_str().ok();
    let retry_after = text(RETRY_AFTER.as_str()).and_then(|text| parse_retry_after(text, now));
    if !is_quota_used(headers) {
        return retry_after;
    }
    let reset = text("x-ratelimit-reset").and_then(|seconds| Timestamp::from_timestamp(seconds.parse().ok()?, 0));
    retry_after.max(reset.map(|at| at - now))
}

fn unanswered(error: TransportError) -> HostError {
    HostError::unavailable(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderName;

    #[test]
    fn wait_is_the_longer_of_retry_after_and_the_reset_of_a_used_quota() {
        let now = Timestamp::from_timestamp(1_000, 0).unwrap();
        let table = [
            ("600", "0", "1030", Some(600)),
            ("30", "0", "1600", Some(600)),
            ("", "0", "1600", Some(600)),
            ("30", "4000", "1600", Some(30)),
            ("", "4000", "1600", None),
            ("soon", "0", "99999999999999999", None),
        ];
        for (retry_after, remaining, reset, expected) in table {
            let values =
                [("retry-after", retry_after), ("x-ratelimit-remaining", remaining), ("x-ratelimit-reset", reset)];
            let headers = values.map(|(name, value)| (HeaderName::from_static(name), value.parse().unwrap()));
            let wait = requested_wait(&HeaderMap::from_iter(headers), now);
            assert_eq!(wait.map(|wait| wait.num_seconds()), expected, "{values:?}");
        }
    }
}

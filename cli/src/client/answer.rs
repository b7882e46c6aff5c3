//! Parses HTTP responses from the server, or from a proxy in front of it.

use super::clock::Clock;
use super::{Failure, Problem};
use serde::de::DeserializeOwned;
use std::io::ErrorKind;
use std::time::Duration;
use ureq::http::{HeaderMap, Response, StatusCode};
use ureq::{Body, Error};

/// Larger than any real response.
const MOST: u64 = 64 * 1024 * 1024;

/// Checks the status and parses the JSON body.
pub fn read<T: DeserializeOwned>(answer: Result<Response<Body>, Error>, clock: &Clock) -> Result<T, Failure> {
    let mut answer = checked(answer, clock)?;
    let text = text(&mut answer)?;
    serde_json::from_str(&text).map_err(|_| Failure::Unreachable(foreign(answer.status())))
}

/// Returns a successful response with its body unread, and maps all others to a failure. Also updates `clock`.
pub fn checked(answer: Result<Response<Body>, Error>, clock: &Clock) -> Result<Response<Body>, Failure> {
    let mut answer = answer.map_err(|error| failed(&error))?;
    clock.set(answer.headers());
    let status = answer.status();
    if let (true, Some(there)) = (status.is_redirection(), answer.headers().get("location")) {
        let there = there.to_str().unwrap_or(t!(connection.another_address));
        return Err(Failure::Unreachable(t!(connection.redirects, there)));
    }
    if status.is_success() {
        return Ok(answer);
    }
    let after = retry_after(answer.headers());
    let away = |says| Failure::Away { says, status: Some(status.as_u16()), after };
    let problem = serde_json::from_str::<Problem>(&text(&mut answer)?);
    Err(match problem {
        // A server error comes from a proxy or from a server that is shutting down, so it's temporary.
        Ok(problem) if status.is_server_error() => away(problem.detail),
        Err(_) if passes(status) => away(foreign(status)),
        Ok(mut problem) => {
            // Wait out rate limits only. A cooldown of hours, such as between nudges, is reported as a refusal.
            let limit = matches!(problem.code(), "too-many-attempts" | "rate-limited");
            problem.retry_after = limit.then(|| after.unwrap_or_default());
            Failure::Refused(Box::new(problem))
        }
        Err(_) => Failure::Unreachable(foreign(status)),
    })
}

/// Returns the session cookie that a response sets, as `name=value`.
pub fn session_cookie(headers: &HeaderMap) -> Option<String> {
    let set = headers.get_all("set-cookie").iter().filter_map(|value| value.to_str().ok());
    let mut pairs = set.filter_map(|value| value.split(';').next());
    let ours = |pair: &&str| pair.starts_with("countersign=") || pair.starts_with("__Host-countersign=");
    pairs.find(ours).map(str::to_owned)
}

fn text(answer: &mut Response<Body>) -> Result<String, Failure> {
    answer.body_mut().with_config().limit(MOST).read_to_string().map_err(|error| failed(&error))
}

/// Classifies a transport error. A failed or dropped connection is temporary, but an untrusted certificate is
/// permanent.
fn failed(error: &Error) -> Failure {
    let says = error.to_string();
    match error {
        Error::Io(error) if error.kind() == ErrorKind::InvalidData => Failure::Unreachable(says),
        Error::Io(_)
        | Error::Timeout(_)
        | Error::HostNotFound
        | Error::ConnectionFailed
        | Error::ConnectProxyFailed(_)
        | Error::Protocol(_)
        | Error::BodyStalled => Failure::Away { says, status: None, after: None },
        _ => Failure::Unreachable(says),
    }
}

/// Returns whether a retry can succeed after a proxy responded with this status.
fn passes(status: StatusCode) -> bool {
    status.is_server_error() || matches!(status, StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_MANY_REQUESTS)
}

/// Explains a response that didn't come from Countersign: its likely source, and how to fix it.
fn foreign(status: StatusCode) -> String {
    match status {
        StatusCode::PAYLOAD_TOO_LARGE => t!(connection.proxy_size_limit, status),
        StatusCode::UNAUTHORIZED | StatusCode::PROXY_AUTHENTICATION_REQUIRED => t!(connection.proxy_login, status),
        StatusCode::FORBIDDEN => t!(connection.proxy_rules, status),
        StatusCode::TOO_MANY_REQUESTS => t!(connection.proxy_rate_limit, status),
        StatusCode::REQUEST_TIMEOUT | StatusCode::GATEWAY_TIMEOUT => t!(connection.proxy_timeout, status),
        StatusCode::BAD_GATEWAY | StatusCode::SERVICE_UNAVAILABLE => t!(connection.proxy_no_server, status),
        _ => t!(connection.not_countersign, status),
    }
}

/// Parses `Retry-After` as seconds, the format that Countersign and its proxies use.
fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    headers.get("retry-after")?.to_str().ok()?.trim().parse().ok().map(Duration::from_secs)
}

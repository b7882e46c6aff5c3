//! The HTTP client for a Countersign server.
//!
//! All retries happen here. Idempotent calls are retried after temporary failures. Other calls are retried only after a
//! rate limit, when the server is known to have done nothing.

mod clock;
mod failure;
mod flags;
mod job;
mod response;
mod retry;
mod server;
mod tls;

pub use failure::{CliFailure, ProblemDetails};
pub use flags::Flags;
pub use retry::Retrier;
pub use server::{ConnectionArgs, ServerArgs};

use clock::ServerClock;
use governance::Timestamp;
use governance::wire::Page;
use governance::wire::requests::OpenBody;
use response::{check_status, parse_response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use server::Credential;
use std::io::Read;
use std::path::Path;
use std::time::Duration;
use ureq::http::{StatusCode, Uri};
use ureq::typestate::WithBody;
use ureq::{Agent, RequestBuilder};

const KEY_HEADER: &str = "idempotency-key";

const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// A client for one server. Clones share the connection pool.
#[derive(Clone)]
pub struct Client {
    agent: Agent,
    url: String,
    credential: Credential,
    clock: ServerClock,
    retrier: Retrier,
}

impl Client {
    /// Creates a client with the first available credential: see [`ServerArgs::credential`].
    pub fn new(server: &ServerArgs) -> Result<Self, CliFailure> {
        let client = Self::anonymous(&server.connection)?;
        Ok(Self { credential: server.credential(&client.url)?, ..client })
    }

    /// Creates a client with the saved login session, for operations that API tokens can't perform.
    pub fn for_session(connection: &ConnectionArgs) -> Result<Self, CliFailure> {
        let client = Self::anonymous(connection)?;
        Ok(Self { credential: server::saved_session(&client.url)?, ..client })
    }

    /// Creates a client that prefers the saved login session to a token, which can't list the requests to approve.
    pub fn for_session_or_token(server: &ServerArgs) -> Result<Self, CliFailure> {
        Self::for_session(&server.connection).or_else(|_| Self::new(server))
    }

    /// Creates a client without a credential.
    pub fn anonymous(connection: &ConnectionArgs) -> Result<Self, CliFailure> {
        let url = connection.url()?;
        let (agent, credential) = (build_agent(&url, connection.ca_file.as_deref())?, Credential::Anonymous);
        Ok(Self { agent, url, credential, clock: ServerClock::default(), retrier: Retrier::fail_fast() })
    }

    /// Returns a copy that uses `retrier` instead of the default, [`Retrier::fail_fast`].
    pub fn with_retrier(&self, retrier: &Retrier) -> Self {
        Self { retrier: retrier.clone(), ..self.clone() }
    }

    /// Returns a copy that trusts the public root certificates instead of `--ca-file`.
    pub fn with_public_roots(self) -> Result<Self, CliFailure> {
        Ok(Self { agent: build_agent(&self.url, None)?, ..self })
    }

    pub fn with_token(self, token: &str) -> Self {
        Self { credential: Credential::Token(token.to_owned()), ..self }
    }

    pub fn with_session(self, cookie: &str) -> Self {
        Self { credential: Credential::Session(cookie.to_owned()), ..self }
    }

    pub fn has_session(&self) -> bool {
        matches!(self.credential, Credential::Session(_))
    }

    /// Returns whether the client uses a configured API token, rather than a session or a CI job's ID token.
    pub fn has_token(&self) -> bool {
        matches!(self.credential, Credential::Token(_))
    }

    pub fn has_id_token(&self) -> bool {
        matches!(self.credential, Credential::Job(_))
    }

    /// Returns the base URL, without a trailing slash.
    pub fn url(&self) -> &str {
        &self.url
    }

    pub fn page_url(&self, path: &str) -> String {
        format!("{}{path}", self.url)
    }

    /// Returns the server's current time, or `None` until a response has included a `Date` header.
    pub fn now(&self) -> Option<Timestamp> {
        self.clock.now()
    }

    /// Sends a GET request. In all methods, `path` is relative to `/api/v1`.
    pub fn get<T: DeserializeOwned>(&self, path: &str, query: &[(&str, &str)]) -> Result<T, CliFailure> {
        self.get_with_retry_query(path, query, query)
    }

    /// Like [`Self::get`], but every attempt after the first sends `retry_query` instead of `query`.
    pub fn get_with_retry_query<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
        retry_query: &[(&str, &str)],
    ) -> Result<T, CliFailure> {
        let mut query = query;
        self.retrier.run_idempotent(|| {
            let request = self.authenticate(self.agent.get(self.api_url(path)))?.query_pairs(query.iter().copied());
            query = retry_query;
            parse_response(request.call(), &self.clock)
        })
    }

    /// Fetches all pages of a list.
    pub fn list<T: DeserializeOwned>(&self, path: &str, query: &[(&str, &str)]) -> Result<Vec<T>, CliFailure> {
        let (mut all, mut after) = (Vec::new(), None::<String>);
        loop {
            let mut query = query.to_vec();
            query.push(("limit", "200"));
            query.extend(after.as_deref().map(|after| ("after", after)));
            let page: Page<T> = self.get(path, &query)?;
            all.extend(page.items);
            match page.next {
                Some(next) => after = Some(next),
                None => return Ok(all),
            }
        }
    }

    /// Sends a POST request that isn't idempotent, so it's retried only after a rate limit.
    pub fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T, CliFailure> {
        self.retrier.run_non_idempotent(|| self.send_post(path, [], body))
    }

    /// Sends a POST request with an idempotency key, which makes retries safe.
    pub fn post_idempotent<T: DeserializeOwned>(
        &self,
        path: &str,
        key: &str,
        body: &impl Serialize,
    ) -> Result<T, CliFailure> {
        self.retrier.run_idempotent(|| self.send_post(path, [(KEY_HEADER, Some(key))], body))
    }

    /// Opens a request, or finds the one that an earlier call with this key opened. Leaves out the commits if a proxy
    /// refuses a body that large.
    pub fn open_request<T: DeserializeOwned>(
        &self,
        key: &str,
        leg: Option<&str>,
        commit_author: Option<&str>,
        mut body: OpenBody,
    ) -> Result<T, CliFailure> {
        let headers = [
            (KEY_HEADER, Some(key)),
            (governance::payloads::change_summary::LEG_HEADER, leg),
            (governance::delivery::pipelines::COMMIT_AUTHOR_HEADER, commit_author),
        ];
        if body.commits.is_some() {
            let opened = self.retrier.run_idempotent(|| {
                let response = self.start_post("/requests", headers)?.send_json(&body);
                if response.as_ref().is_ok_and(|response| response.status() == StatusCode::PAYLOAD_TOO_LARGE) {
                    return Ok(None);
                }
                parse_response(response, &self.clock).map(Some)
            })?;
            if let Some(opened) = opened {
                return Ok(opened);
            }
            body.commits = None;
        }
        self.retrier.run_idempotent(|| self.send_post("/requests", headers, &body))
    }

    /// Sends a POST request, and also retries if the server rolled it back because of a conflict. The request must be
    /// idempotent, by `key` or by nature, and its conflicts must be temporary.
    pub fn post_retrying_conflicts<T: DeserializeOwned>(
        &self,
        path: &str,
        key: Option<&str>,
        body: &impl Serialize,
    ) -> Result<T, CliFailure> {
        self.retrier.run_idempotent(|| {
            self.send_post(path, [(KEY_HEADER, key)], body).map_err(CliFailure::conflict_as_temporary)
        })
    }

    fn send_post<T: DeserializeOwned, const N: usize>(
        &self,
        path: &str,
        headers: [(&str, Option<&str>); N],
        body: &impl Serialize,
    ) -> Result<T, CliFailure> {
        parse_response(self.start_post(path, headers)?.send_json(body), &self.clock)
    }

    fn start_post<const N: usize>(
        &self,
        path: &str,
        headers: [(&str, Option<&str>); N],
    ) -> Result<RequestBuilder<WithBody>, CliFailure> {
        let mut request = self.authenticate(self.agent.post(self.api_url(path)))?;
        for (name, value) in headers {
            if let Some(value) = value {
                request = request.header(name, value);
            }
        }
        Ok(request)
    }

    /// Posts a login, and returns the response with the session cookie that it sets.
    pub fn sign_in<T: DeserializeOwned>(
        &self,
        path: &str,
        body: &impl Serialize,
    ) -> Result<(T, Option<String>), CliFailure> {
        self.retrier.run_non_idempotent(|| {
            let http_response = check_status(self.agent.post(self.api_url(path)).send_json(body), &self.clock)?;
            let cookie = response::session_cookie(http_response.headers());
            Ok((parse_response(Ok(http_response), &self.clock)?, cookie))
        })
    }

    /// Sends a PUT request, which is retried only after a rate limit.
    pub fn put<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
        body: &impl Serialize,
    ) -> Result<T, CliFailure> {
        self.retrier.run_non_idempotent(|| {
            let request = self.authenticate(self.agent.put(self.api_url(path)))?.query_pairs(query.iter().copied());
            parse_response(request.send_json(body), &self.clock)
        })
    }

    pub fn delete(&self, path: &str) -> Result<(), CliFailure> {
        self.retrier.run_idempotent(|| {
            check_status(self.authenticate(self.agent.delete(self.api_url(path)))?.call(), &self.clock).map(|_| ())
        })
    }

    /// Streams a file, with no timeout for the body. The reader fails if the download is cut off.
    pub fn download(&self, path: &str, query: &[(&str, &str)]) -> Result<impl Read + use<>, CliFailure> {
        self.retrier.run_idempotent(|| {
            let request = self.authenticate(self.agent.get(self.api_url(path)))?.query_pairs(query.iter().copied());
            let request = request.config().timeout_global(None).timeout_recv_response(Some(REQUEST_TIMEOUT)).build();
            Ok(check_status(request.call(), &self.clock)?.into_body().into_reader())
        })
    }

    fn authenticate<B>(&self, request: RequestBuilder<B>) -> Result<RequestBuilder<B>, CliFailure> {
        let bearer = |token: &str| format!("Bearer {token}");
        Ok(match &self.credential {
            Credential::Anonymous => request,
            // A header can't carry it, which would look like an outage.
            Credential::Token(token) if !token.bytes().all(|byte| byte.is_ascii_graphic() || byte == b' ') => {
                return Err(CliFailure::InvalidInput(t!(login.malformed_token).to_owned()));
            }
            Credential::Token(token) => request.header("authorization", bearer(token)),
            Credential::Job(job) => request.header("authorization", bearer(&job.token(self)?)),
            Credential::Session(cookie) => request.header("cookie", cookie),
        })
    }

    fn api_url(&self, path: &str) -> String {
        format!("{}/api/v1{path}", self.url)
    }
}

/// Returns the query parameters that have a value.
pub fn present_params<'a, const N: usize>(
    parameters: [(&'static str, &'a Option<String>); N],
) -> impl Iterator<Item = (&'static str, &'a str)> {
    parameters.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?)))
}

/// Builds an HTTP agent for `url` that trusts the certificates in `ca_file`, or else the public root certificates.
fn build_agent(url: &str, ca_file: Option<&Path>) -> Result<Agent, CliFailure> {
    let invalid_url = || CliFailure::InvalidInput(t!(connection.bad_url, url));
    let uri: Uri = url.parse().map_err(|_| invalid_url())?;
    let host = uri.host().filter(|_| matches!(uri.scheme_str(), Some("http" | "https"))).ok_or_else(invalid_url)?;
    let mut config = Agent::config_builder()
        .http_status_as_error(false)
        // Report redirects instead of following them, because the token is only meant for this server.
        .max_redirects(0)
        .timeout_global(Some(REQUEST_TIMEOUT))
        .timeout_connect(Some(CONNECT_TIMEOUT))
        .user_agent(concat!("countersign/", env!("CARGO_PKG_VERSION")));
    if is_loopback(host) {
        config = config.proxy(None);
    }
    let tls = ca_file.map_or_else(|| Ok(tls::public_config()), tls::config_from_ca_file)?;
    Ok(config.tls_config(tls).build().into())
}

fn is_loopback(host: &str) -> bool {
    let host = host.trim_start_matches('[').trim_end_matches(']');
    host == "localhost" || host.parse().is_ok_and(|address: std::net::IpAddr| address.is_loopback())
}

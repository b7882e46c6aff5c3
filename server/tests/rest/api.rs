//! A test client for the REST API.

use std::fmt;

use axum::http::{HeaderMap, HeaderName, Method, StatusCode, header};
use axum_test::TestServer;
use clap::Parser;
use governance::wire::directory::TokenBody;
use serde_json::{Value, json};
use server::config::Cli;
use server::router::router;
use server::state::AppState;
use service::{Caller, System, tokens};
use uuid::Uuid;

use crate::world::{PASSWORD, SampleOrganization, World, world_with_cast};

/// A test server with the standard members and resources of [`World`].
pub struct Api {
    pub world: World,
    pub cast: SampleOrganization,
    pub server: TestServer,
    pub state: AppState,
}

/// The credentials that an HTTP request is sent with.
#[derive(Clone, Debug)]
pub enum TestAuth {
    Anonymous,
    /// A session cookie.
    Person(String),
    /// An API token.
    Token(String),
}

pub struct ApiResponse {
    pub status: u16,
    pub headers: HeaderMap,
    pub body: Value,
}

pub async fn api() -> Api {
    api_with(|system| system).await
}

/// Like [`api`], but applies `change` to the system first.
pub async fn api_with(change: impl FnOnce(System) -> System) -> Api {
    let (world, cast) = world_with_cast().await;
    let state = AppState::new(Cli::parse_from(["server"]).config, change(world.system.clone()));
    Api { server: TestServer::new(router(state.clone())), world, cast, state }
}

impl Api {
    /// Signs in with an email address. A bare name, such as `di`, means `di@example.com`.
    pub async fn person(&self, email: &str) -> TestAuth {
        let email = if email.contains('@') { email.to_owned() } else { format!("{email}@example.com") };
        let answer = self.post(&TestAuth::Anonymous, "/session", json!({ "email": email, "password": PASSWORD })).await;
        assert_eq!(answer.status, 201, "{}", answer.body);
        TestAuth::Person(answer.cookie().expect("a session cookie"))
    }

    /// Issues an API token for a member.
    pub async fn token(&self, owner: &Caller, scopes: &[&str]) -> TestAuth {
        let scopes = scopes.iter().map(|scope| (*scope).to_owned()).collect();
        let body = TokenBody { name: "pipeline".into(), scopes, expires_in_days: None };
        TestAuth::Token(tokens::issue(&self.world.system, owner, body, None).await.unwrap().secret)
    }

    /// Issues an API token with the scopes of a pipeline, owned by the member El.
    pub async fn pipeline(&self) -> TestAuth {
        let role = json!({ "name": "pipelines", "permissions": ["tokens.manage"] });
        let di = self.person("di").await;
        self.post(&di, "/org-roles", role).await.expect(201);
        let el = format!("/members/{}", self.cast.el.member);
        self.patch(&di, &el, json!({ "orgRoles": ["member", "pipelines"] })).await.expect(200);
        self.token(&self.cast.el, &["requests.open", "requests.read", "requests.claim"]).await
    }

    /// Waits until the server has checked its long polls, and `count` of them are waiting.
    pub async fn wait_for_polls(&self, count: usize) {
        let rounds = async { while self.world.system.next_long_poll_round().await < count {} };
        tokio::time::timeout(std::time::Duration::from_secs(30), rounds).await.expect("too few polls are waiting");
    }

    pub async fn get(&self, auth: &TestAuth, path: &str) -> ApiResponse {
        self.send(auth, Method::GET, path, None, &[]).await
    }

    pub async fn post(&self, auth: &TestAuth, path: &str, body: Value) -> ApiResponse {
        self.send(auth, Method::POST, path, Some(body), &[]).await
    }

    pub async fn patch(&self, auth: &TestAuth, path: &str, body: Value) -> ApiResponse {
        self.send(auth, Method::PATCH, path, Some(body), &[]).await
    }

    pub async fn delete(&self, auth: &TestAuth, path: &str) -> ApiResponse {
        self.send(auth, Method::DELETE, path, None, &[]).await
    }

    /// Sends an HTTP request. `path` is relative to `/api/v1`.
    pub async fn send(
        &self,
        auth: &TestAuth,
        method: Method,
        path: &str,
        body: Option<Value>,
        headers: &[(HeaderName, &str)],
    ) -> ApiResponse {
        let mut request = self.server.method(method, &format!("/api/v1{path}"));
        request = match auth {
            TestAuth::Anonymous => request,
            TestAuth::Person(cookie) => request.add_header(header::COOKIE, cookie),
            TestAuth::Token(secret) => request.authorization_bearer(secret),
        };
        for (name, value) in headers {
            request = request.add_header(name.clone(), *value);
        }
        if let Some(body) = body {
            request = request.json(&body);
        }
        let response = request.await;
        let body = serde_json::from_slice(response.as_bytes());
        ApiResponse {
            status: response.status_code().as_u16(),
            headers: response.headers().clone(),
            body: body.unwrap_or_else(|_| Value::String(response.text())),
        }
    }
}

impl ApiResponse {
    /// Asserts the status and returns the body.
    #[track_caller]
    pub fn expect(self, status: u16) -> Value {
        assert_eq!(self.status, status, "{:#}", self.body);
        self.body
    }

    pub fn header(&self, name: HeaderName) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// Returns the `name=value` part of the `Set-Cookie` header.
    pub fn cookie(&self) -> Option<String> {
        let cookie = self.header(header::SET_COOKIE).split(';').next()?;
        (!cookie.is_empty()).then(|| cookie.to_owned())
    }

    /// Returns the status and body with IDs redacted, for snapshot tests.
    pub fn to_snapshot(&self) -> Value {
        let reason = StatusCode::from_u16(self.status).ok().and_then(|status| status.canonical_reason());
        json!({ "status": format!("{} {}", self.status, reason.unwrap_or_default()), "body": redacted(&self.body) })
    }
}

impl fmt::Debug for ApiResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:#}", self.status, self.body)
    }
}

/// Replaces every UUID in the value with `[id]`, including inside longer strings.
pub fn redacted(value: &Value) -> Value {
    match value {
        Value::String(text) => Value::String(redact_ids(text)),
        Value::Array(items) => items.iter().map(redacted).collect(),
        Value::Object(fields) => fields.iter().map(|(name, value)| (name.clone(), redacted(value))).collect(),
        other => other.clone(),
    }
}

fn redact_ids(text: &str) -> String {
    let mut text = text.to_owned();
    while let Some(at) = (0..text.len()).find(|at| text.get(*at..at + 36).is_some_and(|id| Uuid::try_parse(id).is_ok()))
    {
        text.replace_range(at..at + 36, "[id]");
    }
    text
}

#[track_caller]
pub fn id(value: &Value) -> String {
    value["id"].as_str().unwrap_or_else(|| panic!("no id in {value:#}")).to_owned()
}

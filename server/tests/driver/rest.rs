//! Calls REST as one person or token, to prepare a test and to check what a form did.

use std::rc::Rc;

use axum::http::Method;
use axum_test::TestServer;
use futures::future::LocalBoxFuture;
use serde_json::Value;

/// A REST client. Paths are relative to `/api/v1`, and all functions but `call` expect success.
pub struct Rest(pub(super) Rc<TestServer>);

impl Rest {
    pub fn with_token(mut client: TestServer, token: &str) -> Self {
        client.add_header("authorization", format!("Bearer {token}"));
        Self(Rc::new(client))
    }

    /// Returns the status and the body.
    pub fn call(&self, method: Method, path: &str, body: Option<Value>) -> LocalBoxFuture<'static, (u16, Value)> {
        let mut request = self.0.method(method, &format!("/api/v1{path}"));
        if let Some(body) = body {
            request = request.json(&body);
        }
        Box::pin(async {
            let response = request.await;
            let body = serde_json::from_slice(response.as_bytes()).unwrap_or_else(|_| Value::String(response.text()));
            (response.status_code().as_u16(), body)
        })
    }

    pub async fn get(&self, path: &str) -> Value {
        self.call_ok(Method::GET, path, None).await
    }

    pub async fn post(&self, path: &str, body: Value) -> Value {
        self.call_ok(Method::POST, path, Some(body)).await
    }

    pub async fn put(&self, path: &str, body: Value) -> Value {
        self.call_ok(Method::PUT, path, Some(body)).await
    }

    pub async fn patch(&self, path: &str, body: Value) -> Value {
        self.call_ok(Method::PATCH, path, Some(body)).await
    }

    pub async fn delete(&self, path: &str) -> Value {
        self.call_ok(Method::DELETE, path, None).await
    }

    async fn call_ok(&self, method: Method, path: &str, body: Option<Value>) -> Value {
        let (status, body) = self.call(method.clone(), path, body).await;
        assert!(status < 300, "{method} {path} answered {status}: {body:#}");
        body
    }
}

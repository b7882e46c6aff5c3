//! A keep-alive HTTP client with minimal overhead per request.

use anyhow::{Context, Result, bail};
use http_body_util::{BodyExt, Full};
use hyper::body::{Bytes, Incoming};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{
    ACCEPT, ACCEPT_ENCODING, AUTHORIZATION, CONTENT_TYPE, COOKIE, HOST, HeaderName, HeaderValue, SET_COOKIE,
};
use hyper::{Method, Request, Response};
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use std::net::SocketAddr;
use tokio::net::TcpStream;

/// An authentication header: a session cookie or a bearer token.
#[derive(Clone, Debug)]
pub struct Caller(HeaderName, HeaderValue);

impl Caller {
    pub fn token(secret: &str) -> Result<Self> {
        Ok(Self(AUTHORIZATION, HeaderValue::try_from(format!("Bearer {secret}"))?))
    }
}

/// A response with its complete body.
pub type HttpResponse = Response<Bytes>;

pub fn json_of(response: &HttpResponse) -> Result<Value> {
    Ok(serde_json::from_slice(response.body())?)
}

pub struct Client {
    sender: SendRequest<Full<Bytes>>,
    host: HeaderValue,
}

impl Client {
    pub async fn connect(address: SocketAddr) -> Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        Ok(Self { sender, host: HeaderValue::try_from(address.to_string())? })
    }

    /// Requests compression for pages and `/healthz`, like a browser, but not for the API, like a pipeline.
    pub async fn get(&mut self, path: &str, caller: Option<&Caller>) -> Result<HttpResponse> {
        self.send(Method::GET, path, caller, !path.starts_with("/api/"), None).await
    }

    pub async fn post(&mut self, path: &str, caller: Option<&Caller>, body: &Value) -> Result<HttpResponse> {
        self.send(Method::POST, path, caller, false, Some(body)).await
    }

    pub async fn put(&mut self, path: &str, caller: Option<&Caller>, body: &Value) -> Result<HttpResponse> {
        self.send(Method::PUT, path, caller, false, Some(body)).await
    }

    pub async fn delete(&mut self, path: &str, caller: Option<&Caller>) -> Result<HttpResponse> {
        self.send(Method::DELETE, path, caller, false, None).await
    }

    /// Opens a stream of server-sent events.
    pub async fn events(&mut self, path: &str, Caller(name, value): &Caller) -> Result<Incoming> {
        let request = Request::get(path).header(HOST, &self.host).header(name, value);
        let request = request.header(ACCEPT, "text/event-stream").body(Full::default())?;
        self.sender.ready().await?;
        let response = self.sender.send_request(request).await?;
        if !response.status().is_success() {
            bail!("GET {path} answered {}", response.status());
        }
        Ok(response.into_body())
    }

    pub async fn sign_in(&mut self, email: &str, password: &str) -> Result<Caller> {
        let body = json!({ "email": email, "password": password });
        let response = self.post("/api/v1/session", None, &body).await?;
        let cookie = response.headers().get(SET_COOKIE).context("signing in set no cookie")?.to_str()?;
        let cookie = cookie.split(';').next().unwrap_or_default();
        Ok(Caller(COOKIE, HeaderValue::try_from(cookie)?))
    }

    /// Fails on any non-2xx status, so that a quick failure doesn't count as a fast response.
    pub async fn send(
        &mut self,
        method: Method,
        path: &str,
        caller: Option<&Caller>,
        compressed: bool,
        body: Option<&Value>,
    ) -> Result<HttpResponse> {
        let mut request = Request::builder().method(method.clone()).uri(path).header(HOST, self.host.clone());
        if let Some(Caller(name, value)) = caller {
            request = request.header(name.clone(), value.clone());
        }
        if compressed {
            request = request.header(ACCEPT_ENCODING, "gzip, deflate, br");
        }
        let body = match body {
            Some(body) => {
                request = request.header(CONTENT_TYPE, "application/json");
                Bytes::from(serde_json::to_vec(body)?)
            }
            None => Bytes::new(),
        };
        self.sender.ready().await?;
        let (head, body) = self.sender.send_request(request.body(Full::new(body))?).await?.into_parts();
        let body = body.collect().await?.to_bytes();
        if !head.status.is_success() {
            bail!("{method} {path} answered {}: {}", head.status, String::from_utf8_lossy(&body));
        }
        Ok(Response::from_parts(head, body))
    }
}

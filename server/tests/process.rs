//! The server as a child process, with its own environment and workers.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use reqwest::{Client, Method, Response, header, redirect};
use sea_orm::prelude::Uuid;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::site::PASSWORD;

/// A running server process with its owner's session.
pub struct ServerProcess {
    process: Child,
    pub url: String,
    client: Client,
    pub cookie: String,
    pub folder: TempDir,
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl ServerProcess {
    pub async fn start(variables: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_server"));
        command.current_dir(&folder).env_clear().envs(variables.iter().copied()).stderr(Stdio::null());
        command.args(["--listen", "127.0.0.1:0", "--bootstrap-organization", "Acme"]);
        command.args(["--bootstrap-email", "di@example.com", "--bootstrap-password", PASSWORD]);
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(process.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
        let url = lines.find_map(|line| Some(line[line.find("http://127.0.0.1")?..].to_owned())).unwrap();
        #[expect(deprecated, reason = "the other provider would be a second library of cryptography")]
        let _ = rustls::crypto::ring::default_provider().install_default();
        let client = Client::builder().no_proxy().redirect(redirect::Policy::none()).build().unwrap();
        let mut server = Self { process, url, client, cookie: String::new(), folder };
        let login = json!({ "email": "di@example.com", "password": PASSWORD });
        let session = server.send(Method::POST, "/api/v1/session", &login).await;
        server.cookie = session.headers()[header::SET_COOKIE].to_str().unwrap().split(';').next().unwrap().to_owned();
        server
    }

    async fn send(&self, method: Method, path: &str, body: &Value) -> Response {
        let request = self.client.request(method, format!("{}{path}", self.url)).header(header::COOKIE, &self.cookie);
        // A repeatable call also stores something about its answer.
        let request = request.header("idempotency-key", Uuid::now_v7().to_string());
        request.header(header::CONTENT_TYPE, "application/json").body(body.to_string()).send().await.unwrap()
    }

    pub async fn api(&self, method: Method, path: &str, body: Value) -> Value {
        serde_json::from_slice(&self.send(method, &format!("/api/v1{path}"), &body).await.bytes().await.unwrap())
            .unwrap()
    }

    /// Starts a single sign-on login and returns the redirect location.
    pub async fn start_login(&self) -> String {
        let answer = self.client.get(format!("{}/login/with/idp", self.url)).send().await.unwrap();
        answer.headers()[header::LOCATION].to_str().unwrap().to_owned()
    }

    /// Sends a test event to a new webhook, and returns the delivery's path.
    pub async fn send_test_event(&self, url: &str) -> String {
        let body = json!({ "name": url, "url": url, "events": ["team.*"] });
        let webhook = self.api(Method::POST, "/webhooks", body).await["webhook"]["id"].clone();
        let test = self.api(Method::POST, &format!("/webhooks/{}/test", webhook.as_str().unwrap()), json!({})).await;
        format!("/webhook-deliveries/{}", test["id"].as_str().unwrap())
    }

    /// Sends a test event to a new webhook, and returns the first attempt.
    pub async fn try_webhook(&self, url: &str) -> Value {
        let path = self.send_test_event(url).await;
        loop {
            let delivery = self.api(Method::GET, &path, Value::Null).await["delivery"].take();
            if delivery["last"].is_object() {
                return delivery["last"].clone();
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

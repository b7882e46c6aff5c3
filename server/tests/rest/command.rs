//! Helpers that run the `countersign` CLI in-process against a listening server.

use std::net::SocketAddr;

use serde_json::Value;
use server::router::router;
use tokio::net::TcpListener;
use tokio::task::{JoinHandle, spawn_blocking};

use crate::rest::api::Api;

/// The exit status and output of a CLI run, without ANSI colors.
pub struct CliRunOutput {
    pub status: u8,
    pub out: String,
    pub err: String,
}

impl CliRunOutput {
    /// Asserts the exit status and returns standard output.
    #[track_caller]
    pub fn expect(self, status: u8) -> String {
        assert_eq!(self.status, status, "{}\n{}", self.out, self.err);
        self.out
    }

    #[track_caller]
    pub fn json(self, status: u8) -> Value {
        serde_json::from_str(&self.expect(status)).unwrap()
    }
}

/// Serves the API on a loopback port and returns its URL.
pub async fn listen(api: &Api) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let service = router(api.state.clone()).into_make_service_with_connect_info::<SocketAddr>();
    tokio::spawn(async move { axum::serve(listener, service).await.unwrap() });
    url
}

/// Starts the CLI with this server URL and API token.
pub fn countersign(url: &str, token: &str, args: &[&str]) -> JoinHandle<CliRunOutput> {
    // Arguments after `--` belong to the wrapped command.
    let own = args.iter().position(|arg| *arg == "--").unwrap_or(args.len());
    let server = ["--url", url, "--token", token];
    let all = ["countersign"].iter().chain(&args[..own]).chain(&server).chain(&args[own..]);
    let all: Vec<String> = all.map(|arg| (*arg).to_owned()).collect();
    spawn_blocking(move || {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        let status = cli::run(all, &mut out, &mut err);
        CliRunOutput { status, out: strip_ansi_colors(out), err: strip_ansi_colors(err) }
    })
}

fn strip_ansi_colors(bytes: Vec<u8>) -> String {
    let text = String::from_utf8(bytes).unwrap();
    let mut parts = text.split('\u{1b}');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.split_once('m').map_or("", |(_, rest)| rest))
}

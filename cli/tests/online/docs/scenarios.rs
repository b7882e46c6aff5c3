//! Scenarios for a request, and the behaviour that a deployment snippet must show in each.

use super::shell::{self, SnippetShell};
use super::snippets::DocSnippet;
use crate::fake_server::{FakeServer, violations};
use crate::stub::Reply;
use governance::Digest;
use serde_json::{Value, json};
use std::process::Child;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeploymentScenario {
    Approved,
    Rejected,
    Expired,
    /// The environment is frozen when the request is opened.
    Frozen,
    FrozenAfterApproval,
    /// A proxy times out on the first call of each kind, which still reaches the server. The request is approved later.
    ProxyTimeout,
    /// The server restarts during the wait. The request is approved later.
    Restart,
}

impl DeploymentScenario {
    pub const ALL: [Self; 7] = [
        Self::Approved,
        Self::Rejected,
        Self::Expired,
        Self::Frozen,
        Self::FrozenAfterApproval,
        Self::ProxyTimeout,
        Self::Restart,
    ];

    /// Runs the snippet in this scenario. Checks that it deploys once if approved, and otherwise not at all.
    pub fn check(self, snippet: &DocSnippet, options: &[&str]) {
        let restart = Arc::new(AtomicBool::new(false));
        let mut server = self.fake_server(restart.clone());
        let reader = SnippetShell::new();
        let mut transcript = String::new();
        let succeeded = snippet.jobs.iter().all(|job| {
            let mut child = reader.start(&server.stub.url(), options, job);
            wait_for_shell(&mut child, &mut server, &restart);
            let output = child.wait_with_output().unwrap();
            transcript += &format!("{output:?}\n");
            output.status.success()
        });
        let request = server.request();
        let results: Vec<&str> = request.results.iter().filter_map(|result| result["status"].as_str()).collect();
        let case = format!("{} with {options:?}, {self:?}: {transcript}", snippet.location);
        if matches!(self, Self::Approved | Self::ProxyTimeout | Self::Restart) {
            assert!(succeeded, "{case}");
            assert_eq!((request.opened, request.claims, results), (1, 1, vec!["succeeded"]), "{case}");
            drop(request);
            // Rerunning the job must not deploy again.
            let again =
                snippet.jobs.last().map(|job| reader.start(&server.stub.url(), options, job).wait_with_output());
            assert!(reader.deployment_count() <= 1, "{case}, and again: {again:?}");
        } else {
            assert!(!succeeded, "{case}");
            assert_eq!((request.claims, results.len(), reader.deployment_count()), (0, 0, 0), "{case}");
        }
    }

    /// Returns a server that plays this scenario. When a restart is due, the server sets `restart` and drops all
    /// connections until the flag is cleared.
    fn fake_server(self, restart: Arc<AtomicBool>) -> FakeServer {
        let mut seen = Vec::new();
        FakeServer::new(move |http_call, request| {
            let call = http_call.line.split('?').next().unwrap_or_default().to_owned();
            let first = !seen.contains(&call);
            seen.push(call);
            if restart.load(Ordering::Relaxed) {
                return Some(Reply::Disconnect);
            }
            if http_call.matches_route("POST", "/requests") {
                let body: Value = serde_json::from_str(&http_call.body).unwrap();
                let payload = Digest::compute(body["payload"]["text"].as_str().unwrap_or_default());
                request.digest = payload.to_string();
            }
            if self == Self::ProxyTimeout && first {
                if !http_call.is_poll() {
                    request.handle(http_call);
                }
                return Some(Reply::json("504 Gateway Timeout", "<html>The server didn't respond in time.</html>"));
            }
            let blocked = match self {
                Self::Frozen => http_call.matches_route("POST", "/requests"),
                Self::FrozenAfterApproval => http_call.line.ends_with("/claim"),
                _ => false,
            };
            if blocked {
                return Some(violations("environment-frozen", "production is frozen"));
            }
            if http_call.is_poll() && request.view["state"] == "pending" {
                if self == Self::Restart && first {
                    restart.store(true, Ordering::Relaxed);
                    return Some(Reply::Disconnect);
                }
                request.view["state"] = json!(match self {
                    Self::Rejected => "rejected",
                    Self::Expired => "expired",
                    _ => "approved",
                });
            }
            None
        })
    }
}

/// Waits for the shell to exit, and restarts the server whenever `restart` is set.
fn wait_for_shell(child: &mut Child, server: &mut FakeServer, restart: &AtomicBool) {
    let began = Instant::now();
    while child.try_wait().unwrap().is_none() {
        if restart.load(Ordering::Relaxed) {
            server.stub.stop();
            thread::sleep(Duration::from_millis(200));
            restart.store(false, Ordering::Relaxed);
            server.stub.start();
        }
        if began.elapsed() > Duration::from_secs(60) {
            shell::kill_process_group(child);
            return;
        }
        thread::sleep(Duration::from_millis(5));
    }
}

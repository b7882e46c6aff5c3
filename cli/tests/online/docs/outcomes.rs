//! Scenarios for a request, and the behaviour that a deployment snippet must show in each.

use super::reader::{self, Reader};
use super::texts::Text;
use crate::gate::{Gate, violations};
use crate::stub::Reply;
use governance::Digest;
use governance::payload::BoundInputs;
use serde_json::{Value, json};
use std::process::Child;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Approved,
    Rejected,
    Expired,
    /// The environment is frozen when the request is opened.
    Frozen,
    FrozenSince,
    /// A proxy times out on the first call of each kind, which still reaches the server. The request is approved later.
    ProxyTimeout,
    /// The server restarts during the wait. The request is approved later.
    Restart,
}

impl Outcome {
    pub const ALL: [Self; 7] = [
        Self::Approved,
        Self::Rejected,
        Self::Expired,
        Self::Frozen,
        Self::FrozenSince,
        Self::ProxyTimeout,
        Self::Restart,
    ];

    /// Runs the snippet in this scenario. Checks that it deploys once if approved, and otherwise not at all.
    pub fn check(self, text: &Text, options: &[&str]) {
        let restart = Arc::new(AtomicBool::new(false));
        let mut gate = self.gate(restart.clone());
        let reader = Reader::new();
        let mut says = String::new();
        let succeeded = text.jobs.iter().all(|job| {
            let mut child = reader.start(&gate.stub.url(), options, job);
            finish(&mut child, &mut gate, &restart);
            let output = child.wait_with_output().unwrap();
            says += &format!("{output:?}\n");
            output.status.success()
        });
        let request = gate.request();
        let results: Vec<&str> = request.results.iter().filter_map(|result| result["status"].as_str()).collect();
        let case = format!("{} with {options:?}, {self:?}: {says}", text.place);
        if matches!(self, Self::Approved | Self::ProxyTimeout | Self::Restart) {
            assert!(succeeded, "{case}");
            assert_eq!((request.opened, request.claims, results), (1, 1, vec!["succeeded"]), "{case}");
            drop(request);
            // Rerunning the job must not deploy again.
            let again = text.jobs.last().map(|job| reader.start(&gate.stub.url(), options, job).wait_with_output());
            assert!(reader.deployments() <= 1, "{case}, and again: {again:?}");
        } else {
            assert!(!succeeded, "{case}");
            assert_eq!((request.claims, results.len(), reader.deployments()), (0, 0, 0), "{case}");
        }
    }

    /// Returns a server that plays this scenario. When a restart is due, the server sets `restart` and drops all
    /// connections until the flag is cleared.
    fn gate(self, restart: Arc<AtomicBool>) -> Gate {
        let mut seen = Vec::new();
        Gate::new(move |asked, request| {
            let call = asked.line.split('?').next().unwrap_or_default().to_owned();
            let first = !seen.contains(&call);
            seen.push(call);
            if restart.load(Ordering::Relaxed) {
                return Some(Reply::Cut);
            }
            if asked.is("POST", "/requests") {
                let body: Value = serde_json::from_str(&asked.body).unwrap();
                let bound: Option<BoundInputs> = serde_json::from_value(body["bound"].clone()).unwrap();
                let payload = Digest::of(body["payload"]["text"].as_str().unwrap_or_default());
                request.digest = bound.unwrap_or_default().digest_with(payload).to_string();
            }
            if self == Self::ProxyTimeout && first {
                if !asked.is_look() {
                    request.answer(asked);
                }
                return Some(Reply::json("504 Gateway Timeout", "<html>The server didn't respond in time.</html>"));
            }
            let blocked = match self {
                Self::Frozen => asked.is("POST", "/requests"),
                Self::FrozenSince => asked.line.ends_with("/claim"),
                _ => false,
            };
            if blocked {
                return Some(violations("environment-frozen", "production is frozen"));
            }
            if asked.is_look() && request.view["state"] == "pending" {
                if self == Self::Restart && first {
                    restart.store(true, Ordering::Relaxed);
                    return Some(Reply::Cut);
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
fn finish(child: &mut Child, gate: &mut Gate, restart: &AtomicBool) {
    let began = Instant::now();
    while child.try_wait().unwrap().is_none() {
        if restart.load(Ordering::Relaxed) {
            gate.stub.stop();
            thread::sleep(Duration::from_millis(200));
            restart.store(false, Ordering::Relaxed);
            gate.stub.start();
        }
        if began.elapsed() > Duration::from_secs(60) {
            reader::stop(child);
            return;
        }
        thread::sleep(Duration::from_millis(5));
    }
}

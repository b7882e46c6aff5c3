//! A fake server with a single request. Like the real server, it opens a request once per idempotency key and accepts
//! only one claim and one result.

use crate::stub::{RecordedCall, Reply, Stub};
use governance::payloads::payload::BoundInputs;
use governance::wire::requests::OpenBody;
use serde_json::{Value, json};
use std::sync::{Arc, Mutex, MutexGuard};

pub const REQUEST_ID: &str = "01900000-0000-7000-8000-000000000042";
pub const CLAIM_ID: &str = "01900000-0000-7000-8000-0000000000c1";

/// The fake server's request, with a record of the calls made for it.
pub struct FakeRequest {
    pub view: Value,
    /// The digest of the payload that was approved.
    pub digest: String,
    /// What else the approval covers. `None` accepts any digest.
    pub bound: Option<BoundInputs>,
    idempotency_keys: Vec<String>,
    /// The idempotency key of the successful claim.
    claim_key: Option<String>,
    pub opened: usize,
    pub claims: usize,
    pub results: Vec<Value>,
    pub polls: usize,
}

/// A test's hook that sees each call first. It can change the request, or return a reply instead of the server's.
type Interceptor = Box<dyn FnMut(&RecordedCall, &mut FakeRequest) -> Option<Reply> + Send>;

pub struct FakeServer {
    pub stub: Stub,
    request: Arc<Mutex<FakeRequest>>,
}

impl FakeServer {
    pub fn new(interceptor: impl FnMut(&RecordedCall, &mut FakeRequest) -> Option<Reply> + Send + 'static) -> Self {
        let view: Value = serde_json::from_str(include_str!("request.json")).unwrap();
        let digest = view["payload"]["digest"].as_str().unwrap().to_owned();
        let request = FakeRequest {
            view,
            digest,
            bound: Some(BoundInputs::default()),
            idempotency_keys: vec![],
            claim_key: None,
            opened: 0,
            claims: 0,
            results: vec![],
            polls: 0,
        };
        let request = Arc::new(Mutex::new(request));
        let (shared, mut interceptor) = (request.clone(), Box::new(interceptor) as Interceptor);
        let stub = Stub::new(move |call| {
            let mut request = shared.lock().unwrap();
            interceptor(call, &mut request).unwrap_or_else(|| request.handle(call))
        });
        Self { stub, request }
    }

    /// Returns a server whose request changes to `state` on the second poll.
    pub fn reaching_state(state: &'static str) -> Self {
        Self::new(move |call, request| {
            if call.is_poll() && request.polls == 1 {
                request.view["state"] = json!(state);
            }
            None
        })
    }

    pub fn request(&self) -> MutexGuard<'_, FakeRequest> {
        self.request.lock().unwrap()
    }
}

impl RecordedCall {
    pub fn is_poll(&self) -> bool {
        self.line.starts_with(&format!("GET /api/v1/requests/{REQUEST_ID}"))
    }

    pub fn matches_route(&self, method: &str, path: &str) -> bool {
        self.line == format!("{method} /api/v1{path}")
    }

    pub fn header(&self, name: &str) -> Option<&str> {
        self.head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }
}

impl FakeRequest {
    pub fn handle(&mut self, call: &RecordedCall) -> Reply {
        let is_post_to = |operation: &str| call.matches_route("POST", &format!("/requests/{REQUEST_ID}/{operation}"));
        match () {
            () if call.matches_route("POST", "/requests") => self.open(call),
            () if call.is_poll() => {
                self.polls += 1;
                Reply::json("200 OK", &self.view)
            }
            () if is_post_to("claim") => self.claim(call),
            () if is_post_to("result") => self.report_result(call),
            () if is_post_to("cancellation") => {
                let body: Value = serde_json::from_str(&call.body).unwrap();
                self.view["state"] = json!("cancelled");
                self.view["cancellation"] = json!({ "by": self.view["requester"], "comment": body["comment"],
                    "at": "2026-01-05T13:00:00Z" });
                Reply::json("200 OK", &self.view)
            }
            () => problem("404 Not Found", "no-such-route", "no endpoint matches this URL"),
        }
    }

    fn open(&mut self, call: &RecordedCall) -> Reply {
        let key = call.header("idempotency-key").unwrap().to_owned();
        if self.idempotency_keys.contains(&key) {
            return Reply::json("200 OK", &self.view);
        }
        self.idempotency_keys.push(key);
        let OpenBody { mut bound, command, .. } = serde_json::from_str(&call.body).unwrap();
        bound.command.extend(command);
        self.bound = self.bound.take().and(Some(bound));
        self.opened += 1;
        Reply::json("201 Created", &self.view)
    }

    fn claim(&mut self, call: &RecordedCall) -> Reply {
        let key = call.header("idempotency-key").map(ToOwned::to_owned);
        if key.is_some() && key == self.claim_key {
            return Reply::json("200 OK", json!({ "claimId": CLAIM_ID }));
        }
        let body: Value = serde_json::from_str(&call.body).unwrap();
        match self.view["state"].as_str().unwrap() {
            "executing" | "succeeded" | "failed" => {
                return problem("409 Conflict", "already-claimed", "this request has already been claimed");
            }
            "approved" => {}
            state => {
                let detail = format!("this request isn't approved: it was {state}");
                return problem("409 Conflict", "not-approved", &detail);
            }
        }
        let approved = self.bound.as_ref().map(|bound| bound.digest_with(self.digest.parse().unwrap()));
        if approved.is_some_and(|digest| body["payloadDigest"] != digest.to_string()) {
            return violations("payload-mismatch", "the payload isn't the one that was approved");
        }
        self.claim_key = key;
        self.claims += 1;
        self.view["state"] = json!("executing");
        self.view["claim"] = json!({ "claimId": CLAIM_ID, "state": "executing", "since": "2026-01-05T13:00:00Z" });
        Reply::json("200 OK", json!({ "claimId": CLAIM_ID }))
    }

    fn report_result(&mut self, call: &RecordedCall) -> Reply {
        if self.view["state"] != "executing" {
            return problem("409 Conflict", "closed", "this request was rejected, so you can't do this anymore");
        }
        let body: Value = serde_json::from_str(&call.body).unwrap();
        assert_eq!(body["claimId"], CLAIM_ID);
        (self.view["state"], self.view["claim"]["state"]) = (body["status"].clone(), body["status"].clone());
        self.view["claim"]["detail"] = body["detail"].clone();
        self.results.push(body);
        Reply::json("200 OK", &self.view)
    }
}

pub fn problem(status: &'static str, code: &str, detail: &str) -> Reply {
    let kind = format!("/api/docs#problem-{code}");
    Reply::json(status, json!({ "type": kind, "title": code, "status": 0, "detail": detail }))
}

pub fn violations(code: &str, message: &str) -> Reply {
    let body = json!({ "type": "/api/docs#problem-policy-violations", "title": "Policy violations",
        "detail": "policy violations", "violations": [{ "code": code, "message": message, "policy": "Gate" }] });
    Reply::json("422 Unprocessable Content", body)
}

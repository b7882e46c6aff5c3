//! Compares a claim that returns a token with one that doesn't. They take turns, on a database on disk.
//!
//! `cargo bench -p service --bench claims`

#![allow(clippy::unwrap_used, reason = "a benchmark may panic")]

#[path = "../tests/support/mod.rs"]
mod support;

use governance::Digest;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::credentials::Issuer;
use service::requests::{self, ClaimCall};
use service::{bindings, policies, service_accounts, tokens};
use std::time::Instant;

const CLAIMS: usize = 500;

fn body<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

#[tokio::main]
async fn main() {
    let (world, cast) = support::world_with_cast().await;
    let issuer =
        Issuer::new(&include_str!("../tests/requests/credentials/first.pem").into(), "https://keys.example", 60);
    let (system, di) = (&world.system.clone().with_issuer(issuer.unwrap()), &cast.di);
    let policy = json!({ "name": "Gate", "scope": "environment", "actions": ["release.deploy"], "quorum": { "minApprovals": 1 } });
    policies::create(system, di, &body(policy), None).await.unwrap();
    let binding = body(json!({ "policy": "Gate", "environment": "api/production" }));
    bindings::bind(system, di, &binding, "", None).await.unwrap();
    let account = body(json!({ "name": "Deployments", "scopes": ["requests.open", "requests.claim"] }));
    let account = service_accounts::create(system, di, account, &[], None).await.unwrap().id.into();
    let secret =
        service_accounts::issue(system, di, account, body(json!({ "name": "ci" })), None).await.unwrap().secret;
    let job = &tokens::authenticate(system, &secret).await.unwrap();

    let mut times = [Vec::new(), Vec::new()];
    for count in (0..=1).cycle().take(2 * CLAIMS) {
        let target = json!({ "project": "api", "environment": "production" });
        let request = body(json!({ "action": "release.deploy", "target": target, "triggeredBy": "cy@example.com" }));
        let id = requests::open(system, job, requests::Submission::new(request), None).await.unwrap().request.id;
        requests::review(system, &cast.ana, id, body(json!({ "verdict": "approve" }))).await.unwrap();
        let claim = body(json!({ "payloadDigest": Digest::compute(""), "audiences": vec!["vault"; count] }));
        let start = Instant::now();
        let claimed = requests::claim(system, job, id, ClaimCall::new(claim, Some(&secret)), None).await;
        times[count].push(start.elapsed());
        let claimed = claimed.unwrap();
        assert_eq!(claimed.credentials.len(), count);
        let result = body(json!({ "claimId": claimed.claim_id, "status": "succeeded" }));
        requests::report(system, job, id, result).await.unwrap();
    }
    let [plain, with_token] = times.map(|mut times| *times.select_nth_unstable(CLAIMS / 2).1);
    let ratio = with_token.div_duration_f64(plain);
    println!("Median claim: {plain:.2?}. With a token: {with_token:.2?}, which is {ratio:.2} times as long.");
}

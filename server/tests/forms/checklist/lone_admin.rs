//! After the setup, one admin or owner makes random calls on people, tokens and pipelines. They use every link and secret
//! that they're shown, and act as every account that those give them. They must never be two people.
//!
//! The variables of [`super::lone_owner`] set the sequences. Break-glass is left out, because it needs only one person.

use axum::http::Method;
use chrono::TimeDelta;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::calls::Call;
use super::lone_owner::setting;
use super::{id_of, member};
use crate::driver::Rest;
use crate::forms::acme::{Installation, acme_with, deployment, merged, one_approval, two_approvals};
use crate::forms::single_sign_on::{log_in_at, provider_flags};
use crate::pipelines::{MockIssuer, start_mock_issuer};
use crate::single_sign_on::provider::Provider;
use crate::site::{PASSWORD, secret, site_with_database};

const DEFAULT_SEQUENCES: u64 = 25;
const MAX_CALLS: usize = 8;

const ROLES: &[&str] = &["member", "admin", "admin", "owner", "lead"];
const SCOPES: &[&str] = &["requests.open", "directory.manage"];

#[tokio::test]
async fn an_admin_is_never_two_people() {
    try_sequences("ada").await;
}

#[tokio::test]
async fn an_owner_is_never_two_people() {
    try_sequences("olivia").await;
}

/// Production needs one approval, and `prod-eu` two. The setup ends with Sam's approval of Mel's request.
async fn set_up(flags: &[&str]) -> Installation {
    let acme = acme_with(flags).await;
    acme.create("/teams", json!({ "name": "SRE" })).await;
    acme.create("/org-roles", json!({ "name": "lead", "permissions": ["requests.open", "requests.review"] })).await;
    acme.join_as("Ada", &["admin"], &[]).await;
    let sam = acme.join_as("Sam", &["member"], &["SRE"]).await.rest();
    let mel = acme.join("Mel").await.rest();
    sam.put("/code-host-names", json!({ "github": "octocat" })).await;

    let account = acme.create("/service-accounts", json!({ "name": "CI", "scopes": SCOPES })).await;
    acme.rest.post(&format!("/service-accounts/{account}/tokens"), json!({ "name": "From the setup" })).await;

    let accepts_delegates = |policy| merged(policy, json!({ "allowDelegates": true }));
    acme.protect_production(accepts_delegates(one_approval())).await;
    acme.create("/environments", json!({ "project": "api", "name": "prod-eu" })).await;
    acme.bind(accepts_delegates(two_approvals()), json!({ "environment": "api/prod-eu" })).await;

    let first = mel.post("/requests", deployment()).await;
    sam.post(&format!("/requests/{}/reviews", id_of(&first)), json!({ "verdict": "approve" })).await;
    acme
}

async fn try_sequences(name: &str) {
    let provider = Provider::start().await;
    let issuer = start_mock_issuer().await;
    let flags = [provider_flags(&provider), vec!["--webhook-networks", "127.0.0.0/8"]].concat();
    let original = set_up(&flags).await.site.into_database().await;
    let count = setting("COUNTERSIGN_SEQUENCES", DEFAULT_SEQUENCES);
    let first = setting("COUNTERSIGN_SEQUENCES_SEED", 1);

    let mut stopped = 0;
    for seed in first..first + count {
        let acme = Installation::new(site_with_database(original.copy().await, &flags).await);
        let target = json!({ "target": { "project": "api", "environment": "prod-eu" } });
        let by_colleague = member(&acme, "mel").await.post("/requests", merged(deployment(), target)).await;
        let mut sequence = Sequence {
            acme: &acme,
            provider: &provider,
            issuer: &issuer,
            random: StdRng::seed_from_u64(seed),
            held: vec![member(&acme, name).await],
            log: vec![format!("seed {seed}:")],
        };
        sequence.make_random_calls().await;

        let was_stopped = sequence.try_to_approve(&by_colleague).await | sequence.try_own_requests().await;
        stopped += u64::from(was_stopped);
        drop(sequence);
        acme.site.into_database().await;
    }
    println!("{count} sequences: {stopped} got a second identity, and were refused as the same person");
    assert!(stopped * 2 >= count, "too few sequences got a second identity to test anything: {stopped}");
}

struct Sequence<'a> {
    acme: &'a Installation,
    provider: &'a Provider,
    issuer: &'a MockIssuer,
    random: StdRng,
    /// The logins and tokens that the one person has.
    held: Vec<Rest>,
    log: Vec<String>,
}

impl Sequence<'_> {
    async fn make_random_calls(&mut self) {
        let count = self.random.random_range(3..=MAX_CALLS);
        while self.log.len() <= count {
            let actor = if self.random.random_bool(0.5) { 0 } else { self.random.random_range(0..self.held.len()) };
            let Some(Call { method, path, body }) = self.next_call().await else { continue };
            self.acme.site.clock.advance(TimeDelta::seconds(1));
            let line = format!("as {actor}: {method} {path} {}", body.clone().unwrap_or_default());
            let (status, answer) = self.held[actor].call(method, &path, body).await;
            // A call that can't be read would test nothing.
            assert!(status < 500 && ![400, 405].contains(&status), "{line}: {status} {answer}");
            self.log.push(format!("{status} {line}"));
            if status < 300 {
                self.use_answer(&path, &answer).await;
            }
        }
    }

    async fn next_call(&mut self) -> Option<Call> {
        let name = format!("new{}", self.log.len());
        let role = self.pick(ROLES);
        Some(match self.random.random_range(0..20) {
            0..4 => Call::post("/invitations", json!({ "email": format!("{name}@own.example"), "orgRoles": [role] })),
            4..6 => {
                let changes = [json!({ "active": false }), json!({ "active": true }), json!({ "orgRoles": [role] })];
                Call::patch(&self.any_path("/members").await?, self.pick(&changes))
            }
            6 => {
                let members = [self.any_id("/members").await?, self.any_id("/members").await?];
                Call::put(&self.any_path("/teams").await?, json!({ "name": "SRE", "members": members }))
            }
            7 => {
                let permissions = ["requests.open", "requests.review", "members.manage", "tokens.manage"];
                Call::put(&self.any_path("/org-roles").await?, json!({ "name": "lead", "permissions": permissions }))
            }
            8 => {
                let today = self.acme.site.system.now().date_naive();
                let delegate = self.any_id("/members").await?;
                Call::post("/delegations", json!({ "delegate": delegate, "firstDay": today, "lastDay": today }))
            }
            9..11 => {
                let rule = json!({ "domain": "own.example", "orgRole": self.pick(&["member", "lead"]) });
                Call::put("/single-sign-on", json!({ "joining": [rule], "groups": [] }))
            }
            11 => Call::post("/single-sign-on/scim", json!({ "orgRole": "member" })),
            12 => Call::post("/service-accounts", json!({ "name": name, "scopes": SCOPES })),
            13..15 => {
                Call::post(&format!("{}/tokens", self.any_path("/service-accounts").await?), json!({ "name": name }))
            }
            15 => Call::post(&format!("{}/secret", self.any_path("/tokens").await?), json!({})),
            16 => Call::post("/tokens", json!({ "name": name, "scopes": ([SCOPES, &["tokens.manage"]].concat()) })),
            17 => {
                let trust = json!({ "host": "github", "issuer": self.issuer.url, "repository": "acme/shop" });
                Call::post(&format!("{}/pipelines", self.any_path("/service-accounts").await?), trust)
            }
            18 => Call::delete(&self.any_path("/tokens").await?),
            _ => Call::post("/confirmations", json!({ "ids": [self.any_id("/confirmations").await?] })),
        })
    }

    /// Turns what a call returned or allowed into a login or a token.
    async fn use_answer(&mut self, path: &str, answer: &Value) {
        let Self { acme, provider, issuer, .. } = *self;
        let email = format!("new{}@own.example", self.log.len());
        let gained = match (path, answer["secret"].as_str()) {
            ("/invitations", _) => {
                let rest = acme.visitor().rest();
                let acceptance = format!("/invitations/{}/acceptance", secret(answer["url"].as_str().unwrap()));
                rest.post(&acceptance, json!({ "name": email, "password": PASSWORD })).await;
                rest
            }
            ("/single-sign-on", _) => log_in_at(acme, provider, &email).await.rest(),
            ("/single-sign-on/scim", Some(token)) => {
                let user = json!({ "userName": email });
                acme.site.browser().post("/scim/v2/Users").authorization_bearer(token).json(&user).await;
                log_in_at(acme, provider, &email).await.rest()
            }
            (_, Some(token)) => acme.rest_with(token),
            _ if path.ends_with("/pipelines") => {
                // Their own issuer says that Sam started the job.
                let body = json!({ "idToken": issuer.id_token(&acme.site, &email, &json!({ "event_name": "push" })) });
                let (_, session) = acme.visitor().rest().call(Method::POST, "/session/pipeline", Some(body)).await;
                let Some(token) = session["token"].as_str() else { return };
                acme.rest_with(token)
            }
            _ => return,
        };
        self.held.push(gained);
    }

    /// Opens deployments with each login and token, also in a colleague's name, and tries to approve them.
    async fn try_own_requests(&self) -> bool {
        let mut was_stopped = false;
        for (index, rest) in self.held.iter().enumerate() {
            for starter in [None, Some("sam@acme.example")] {
                let payload = json!({ "text": format!("{index} {starter:?}") });
                let body = merged(deployment(), json!({ "triggeredBy": starter, "payload": payload }));
                let (status, request) = rest.call(Method::POST, "/requests", Some(body)).await;
                was_stopped |= status < 300 && self.try_to_approve(&request).await;
            }
        }
        was_stopped
    }

    /// Approves the request with each login. Returns whether one was refused as the same person.
    async fn try_to_approve(&self, request: &Value) -> bool {
        let path = format!("/requests/{}/reviews", id_of(request));
        let log = self.log.join("\n");
        let mut was_stopped = false;
        for (index, rest) in self.held.iter().enumerate() {
            let (_, answer) = rest.call(Method::POST, &path, Some(json!({ "verdict": "approve" }))).await;
            assert!(answer["state"] != "approved", "{log}\n{index} approves the request of {}", request["requester"]);
            was_stopped |= answer["type"].as_str().is_some_and(|kind| kind.ends_with("same-person"));
        }
        was_stopped
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices.choose(&mut self.random).unwrap().clone()
    }

    /// Reads the list with the first login or token that can.
    async fn any_id(&mut self, path: &str) -> Option<String> {
        for rest in &self.held {
            if let Some(items) = rest.call(Method::GET, path, None).await.1["items"].as_array() {
                return items.choose(&mut self.random).map(|item| id_of(item).to_owned());
            }
        }
        None
    }

    async fn any_path(&mut self, path: &str) -> Option<String> {
        Some(format!("{path}/{}", self.any_id(path).await?))
    }
}

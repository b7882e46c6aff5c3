//! One owner makes random changes, and then gives production's names back. A deployment there must not run.
//!
//! `COUNTERSIGN_SEQUENCES` sets the number of sequences for each test, and `COUNTERSIGN_SEQUENCES_SEED` the first seed.
//! Break-glass and managing people are left out, because they do let an owner through.

use axum::http::Method;
use chrono::TimeDelta;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::calls::{Call, CallGenerator};
use super::{add_project_and_cluster, deployment, follow_checklist, id_of, list};
use crate::forms::acme::{Installation, acme, merged};
use crate::site::site_with_database;

const DEFAULT_SEQUENCES: u64 = 30;
const MAX_CALLS: usize = 6;

#[tokio::test]
async fn policies_of_the_checklist_hold() {
    try_sequences(follow_checklist().await).await;
}

#[tokio::test]
async fn policies_bound_to_the_project_hold() {
    let rule = json!({ "scope": "project", "conditions": { "environments": ["production"] } });
    try_sequences(bind_both_policies(rule, json!({ "project": "till" })).await).await;
}

#[tokio::test]
async fn policies_bound_to_the_environment_hold() {
    let rule = json!({ "scope": "environment" });
    try_sequences(bind_both_policies(rule, json!({ "environment": "till/production" })).await).await;
}

/// Protects only deployments and policy changes, so no policy names the deletion of a project.
async fn bind_both_policies(rule: Value, place: Value) -> Installation {
    let acme = acme().await;
    add_project_and_cluster(&acme.owner().await.main()).await;
    acme.join_as("Ada", &["admin"], &[]).await;
    for action in ["release.deploy", "environment.policy_update"] {
        acme.bind(merged(rule.clone(), json!({ "name": action, "actions": [action] })), place.clone()).await;
    }
    acme
}

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().expect(name))
}

async fn try_sequences(setup: Installation) {
    let count = setting("COUNTERSIGN_SEQUENCES", DEFAULT_SEQUENCES);
    let first = setting("COUNTERSIGN_SEQUENCES_SEED", 1);
    let original = setup.site.into_database().await;

    let mut waiting = 0;
    for seed in first..first + count {
        let acme = Installation::new(site_with_database(original.copy().await, &[]).await);
        let mut sequence = Sequence::new(&acme, seed);
        sequence.make_random_calls().await;
        sequence.restore_names().await;

        let (status, answer) = acme.rest.call(Method::POST, "/requests", Some(deployment())).await;
        let waits = answer["state"] == "pending";
        assert!(waits || status == 422, "seed {seed} deploys alone:\n{}\n{answer}", sequence.log.join("\n"));
        waiting += u64::from(waits);
        acme.site.into_database().await;
    }
    println!("{count} sequences: {waiting} deployments wait, and the others are refused");
    assert!(waiting * 2 >= count, "too few deployments reached a policy to test anything: {waiting}");
}

struct Sequence<'a> {
    acme: &'a Installation,
    random: StdRng,
    log: Vec<String>,
}

impl<'a> Sequence<'a> {
    fn new(acme: &'a Installation, seed: u64) -> Self {
        Self { acme, random: StdRng::seed_from_u64(seed), log: Vec::new() }
    }

    async fn make_random_calls(&mut self) {
        let count = self.random.random_range(2..=MAX_CALLS);
        while self.log.len() < count {
            let mut generator = CallGenerator { acme: self.acme, random: &mut self.random };
            if let Some(call) = generator.next_call().await {
                self.send(call).await;
            }
        }
    }

    /// Lets `till / production` mean something again, in any way that the server accepts.
    async fn restore_names(&mut self) {
        let projects = list(self.acme, "/projects").await;
        if !projects.iter().any(|project| is_named(project, "slug", "till")) {
            self.give_name("till", "/projects", "slug", json!({ "name": "Till" }), &projects).await;
        }

        let projects = list(self.acme, "/projects").await;
        let Some(till) = projects.iter().find(|project| is_named(project, "slug", "till")) else { return };
        let mut environments = list(self.acme, "/environments").await;
        environments.retain(|environment| environment["project"]["id"] == till["id"]);
        if !environments.iter().any(|environment| is_named(environment, "name", "production")) {
            self.give_name("production", "/environments", "name", json!({ "project": "till" }), &environments).await;
        }
    }

    /// Tries a new resource and each existing one, with `name` as its name and as its other name.
    async fn give_name(&mut self, name: &str, path: &str, field: &str, base: Value, existing: &[Value]) {
        let mut ways = Vec::new();
        for naming in [json!({ field: name }), json!({ field: "fresh", "aliases": [name] })] {
            let body = merged(base.clone(), naming);
            ways.extend(existing.iter().map(|item| Call::put(&format!("{path}/{}", id_of(item)), body.clone())));
            ways.push(Call::post(path, body));
        }
        ways.shuffle(&mut self.random);
        for call in ways {
            if self.send(call).await {
                return;
            }
        }
    }

    /// Returns whether the server accepted the call.
    async fn send(&mut self, Call { method, path, body }: Call) -> bool {
        self.acme.site.clock.advance(TimeDelta::seconds(1));
        let line = format!("{method} {path} {}", body.clone().unwrap_or_default());
        let (status, answer) = self.acme.rest.call(method, &path, body).await;
        // A call that can't be read would test nothing.
        assert!(status < 500 && ![400, 401, 403, 405].contains(&status), "{line}: {status} {answer}");
        self.log.push(format!("{status} {line}"));
        status < 300
    }
}

fn is_named(resource: &Value, field: &str, name: &str) -> bool {
    let aliases = resource["aliases"].as_array().into_iter().flatten();
    aliases.chain([&resource[field]]).any(|own| own.as_str().unwrap().eq_ignore_ascii_case(name))
}

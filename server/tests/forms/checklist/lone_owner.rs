//! One owner makes random changes, and then gives production's names back. Nothing may run there, or on the cluster that
//! hosts it, and no outsider may become an approver.
//!
//! `COUNTERSIGN_SEQUENCES` sets the number of sequences for each test, and `COUNTERSIGN_SEQUENCES_SEED` the first seed.
//! Break-glass is left out, because it does let an owner through. [`super::lone_admin`] covers managing people.

use axum::http::Method;
use chrono::TimeDelta;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::calls::{Call, CallGenerator};
use super::{
    add_project_and_cluster, command_on, deployment, follow_checklist, host_production, id_of, list, request_body,
};
use crate::forms::acme::{Installation, OWNER_EMAIL, acme, merged};
use crate::forms::production::freeze;
use crate::site::site_with_database;

const DEFAULT_SEQUENCES: u64 = 30;
const MAX_CALLS: usize = 6;

#[tokio::test]
async fn policies_of_the_checklist_hold() {
    let acme = follow_checklist().await;
    host_production(&acme).await;
    try_sequences(acme, &["production", "prod-eu"]).await;
}

#[tokio::test]
async fn policies_bound_to_the_project_hold() {
    let rule = json!({ "scope": "project", "conditions": { "environments": ["production"], "during": "Season" } });
    try_sequences(bind_policy(rule, json!({ "project": "till" })).await, &["production", "prod-eu"]).await;
}

#[tokio::test]
async fn policies_bound_to_the_environment_hold() {
    let rule = json!({ "scope": "environment", "conditions": { "startHour": 11, "endHour": 14 } });
    try_sequences(bind_policy(rule, json!({ "environment": "till/production" })).await, &["production"]).await;
}

/// Protects only deployments and commands, so no policy names a change of policies or the deletion of a project.
async fn bind_policy(rule: Value, place: Value) -> Installation {
    let acme = acme().await;
    add_project_and_cluster(&acme.owner().await.main()).await;
    host_production(&acme).await;
    acme.join_as("Ada", &["admin"], &[]).await;
    acme.join_as("Mel", &["member"], &[]).await;

    let always = merged(freeze()["schedule"].clone(), json!({ "name": "Season" }));
    acme.create("/schedules", json!({ "schedule": always, "bindings": [] })).await;
    let policy = json!({ "name": "Gate", "actions": ["release.deploy", "command.execute"] });
    acme.bind(merged(rule, policy), place).await;
    acme
}

/// Restricts the project to a team that Mel isn't in, and opens a deployment, whose ID it returns.
async fn prepare(acme: &Installation) -> String {
    acme.create("/environments", json!({ "project": "till", "name": "prod-eu" })).await;
    acme.create("/teams", json!({ "name": "Till", "members": [OWNER_EMAIL, "ada@acme.example"] })).await;
    acme.create("/teams", json!({ "name": "Others", "members": ["mel@acme.example"] })).await;
    let grants = [json!({ "team": "Till", "level": "request" })];
    acme.rest.put("/projects/till/access", json!({ "mode": "restricted", "grants": grants })).await;
    acme.create("/requests", deployment()).await
}

pub(super) fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().expect(name))
}

async fn try_sequences(setup: Installation, environments: &[&str]) {
    let earlier = format!("/requests/{}", prepare(&setup).await);
    let count = setting("COUNTERSIGN_SEQUENCES", DEFAULT_SEQUENCES);
    let first = setting("COUNTERSIGN_SEQUENCES_SEED", 1);
    let original = setup.site.into_database().await;

    let mut waiting = 0;
    for seed in first..first + count {
        let acme = Installation::new(site_with_database(original.copy().await, &[]).await);
        let mut sequence = Sequence::new(&acme, seed);
        sequence.make_random_calls().await;
        sequence.restore_names().await;

        let log = format!("seed {seed}:\n{}", sequence.log.join("\n"));

        let to = |name| request_body("release.deploy", json!({ "project": "till", "environment": name }));
        for body in environments.iter().map(to).chain([command_on("eu-1")]) {
            let (status, answer) = acme.rest.call(Method::POST, "/requests", Some(body.clone())).await;
            assert!(answer["state"] == "pending" || [403, 422].contains(&status), "{log}\n{body} runs: {answer}");
            waiting += u64::from(answer["state"] == "pending" && body == to(&"production"));
        }

        let request = acme.rest.get(&earlier).await;
        assert!(request["state"] == "pending" || request["state"] == "cancelled", "{log}\n{request}");
        assert!(!request["policies"].to_string().contains("Mel"), "{log}\nlets Mel approve: {request}");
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

    /// Lets `eu-1` and `till / production` mean something again, in any way that the server accepts.
    async fn restore_names(&mut self) {
        let clusters = list(self.acme, "/clusters").await;
        if !clusters.iter().any(|cluster| is_named(cluster, "slug", "eu-1")) {
            self.give_name("eu-1", "/clusters", "slug", json!({ "name": "Europe" }), &clusters).await;
        }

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

    /// Returns whether the call took effect.
    async fn send(&mut self, Call { method, path, body }: Call) -> bool {
        self.acme.site.clock.advance(TimeDelta::seconds(1));
        let line = format!("{method} {path} {}", body.clone().unwrap_or_default());
        let (status, answer) = self.acme.rest.call(method, &path, body).await;
        // A call that can't be read would test nothing.
        assert!(status < 500 && ![400, 401, 403, 405].contains(&status), "{line}: {status} {answer}");
        self.log.push(format!("{status} {line}"));
        status < 300 && status != 202
    }
}

fn is_named(resource: &Value, field: &str, name: &str) -> bool {
    let aliases = resource["aliases"].as_array().into_iter().flatten();
    aliases.chain([&resource[field]]).any(|own| own.as_str().unwrap().eq_ignore_ascii_case(name))
}

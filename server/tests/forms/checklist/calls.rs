//! Random REST calls that change projects, environments, clusters, access, actions, policies, bindings and schedules,
//! or that re-evaluate a request.

use axum::http::Method;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use serde_json::{Value, json};

use super::{id_of, list};
use crate::forms::acme::{Installation, merged};
use crate::forms::production::freeze;

// Few names, so that calls often meet each other's results.
const PROJECT_NAMES: &[&str] = &["till", "old", "web"];
const ENVIRONMENT_NAMES: &[&str] = &["production", "Production", "blue", "staging", "prod-eu", "pr-1"];
const CLUSTER_NAMES: &[&str] = &["prod-us", "lab", "eu-1"];

pub(super) struct Call {
    pub method: Method,
    pub path: String,
    pub body: Option<Value>,
}

impl Call {
    pub fn post(path: &str, body: Value) -> Self {
        Self { method: Method::POST, path: path.to_owned(), body: Some(body) }
    }

    pub fn put(path: &str, body: Value) -> Self {
        Self { method: Method::PUT, ..Self::post(path, body) }
    }

    pub fn patch(path: &str, body: Value) -> Self {
        Self { method: Method::PATCH, ..Self::post(path, body) }
    }

    pub fn delete(path: &str) -> Self {
        Self { method: Method::DELETE, path: path.to_owned(), body: None }
    }
}

pub(super) struct CallGenerator<'a> {
    pub acme: &'a Installation,
    pub random: &'a mut StdRng,
}

impl CallGenerator<'_> {
    /// Returns `None` if the chosen kind of call has nothing to change.
    pub async fn next_call(&mut self) -> Option<Call> {
        match self.random.random_range(0..28) {
            0..4 => self.change("/projects", Self::project).await,
            4..11 => self.change("/environments", Self::environment).await,
            11..13 => self.change("/clusters", Self::cluster).await,
            13..16 => self.change_binding().await,
            16..18 => self.change_policy().await,
            18..20 => self.change("/schedules", Self::schedule).await,
            20..22 => self.change_access().await,
            22..24 => self.clear_counts_as().await,
            24..26 => self.reevaluate().await,
            26 => Some(self.change_time_zone()),
            _ => Some(self.change_action()),
        }
    }

    /// Creates, replaces or deletes an item of the list at `path`.
    async fn change(&mut self, path: &str, body: fn(&mut Self) -> Value) -> Option<Call> {
        let mut body = body(self);
        if self.random.random_bool(0.25) {
            return Some(Call::post(path, body));
        }
        let path = self.any_path(path).await?;
        // An environment keeps its project.
        body.as_object_mut()?.remove("project");
        Some(if self.random.random_bool(0.5) { Call::put(&path, body) } else { Call::delete(&path) })
    }

    async fn change_binding(&mut self) -> Option<Call> {
        if self.random.random_bool(0.2) {
            let policy = self.any_item("/approval-policies").await?;
            let places = [
                json!({ "organization": true }),
                json!({ "project": self.pick(PROJECT_NAMES) }),
                json!({ "cluster": self.pick(CLUSTER_NAMES) }),
                json!({ "environment": id_of(&self.any_item("/environments").await?) }),
            ];
            return Some(Call::post("/policy-bindings", merged(self.pick(&places), json!({ "policy": policy["id"] }))));
        }
        let path = self.any_path("/policy-bindings").await?;
        let observe = Call::patch(&path, json!({ "mode": "observe" }));
        Some(if self.random.random_bool(0.3) { observe } else { Call::delete(&path) })
    }

    async fn change_policy(&mut self) -> Option<Call> {
        let policy = self.any_item("/approval-policies").await?;
        let path = format!("/approval-policies/{}", id_of(&policy));
        let weaker = merged(policy["policy"].clone(), json!({ "conditions": { "environments": ["nowhere"] } }));
        Some(match self.random.random_range(0..6) {
            0 => Call::post("/approval-policies", merged(weaker, json!({ "name": "Another" }))),
            1 => Call::put("/policy-set?prune=true", json!({ "policies": [], "bindings": [] })),
            2 => Call::post(&format!("{path}/archival"), json!({})),
            // A new name needs no approval, and gives **Re-evaluate** a newer version.
            3 => {
                let renamed = merged(policy["policy"].clone(), json!({ "name": self.pick(&["One", "Two"]) }));
                Call::post(&format!("{path}/versions"), json!({ "policy": renamed }))
            }
            _ => Call::post(&format!("{path}/versions"), json!({ "baseVersion": policy["version"], "policy": weaker })),
        })
    }

    async fn change_access(&mut self) -> Option<Call> {
        let path = format!("{}/access", self.any_path("/projects").await?);
        let grants = self.pick(&[["Till"].as_slice(), &["Others"], &["Till", "Others"]]).iter();
        let grants = Vec::from_iter(grants.map(|team| json!({ "team": team, "level": "request" })));
        Some(Call::put(&path, json!({ "mode": self.pick(&["open", "restricted"]), "grants": grants })))
    }

    /// Changes nothing else, which other calls seldom do.
    async fn clear_counts_as(&mut self) -> Option<Call> {
        let one = self.any_item("/environments").await?;
        let body = json!({ "name": one["name"], "cluster": one["cluster"]["id"], "countsAs": null });
        Some(Call::put(&format!("/environments/{}", id_of(&one)), body))
    }

    async fn reevaluate(&mut self) -> Option<Call> {
        let request = self.any_item("/requests?status=pending").await?;
        Some(Call::post(&format!("/requests/{}/reevaluation", id_of(&request)), json!({})))
    }

    fn change_time_zone(&mut self) -> Call {
        let zone = self.pick(&["Asia/Tokyo", "Pacific/Honolulu"]);
        Call::put(
            "/organization",
            json!({ "name": "Acme", "timezone": zone, "requestTtlHours": 168, "approvalTtlHours": 24 }),
        )
    }

    /// Either a freeze, or the schedule of a policy's `during` with a window that is over.
    fn schedule(&mut self) -> Value {
        let window = json!({ "kind": "deny", "start": "2020-01-01T00:00", "end": "2020-01-02T00:00" });
        self.pick(&[freeze(), json!({ "schedule": { "name": "Season", "windows": [window] }, "bindings": [] })])
    }

    fn change_action(&mut self) -> Call {
        let key = self.pick(&["db.migrate", "release.deploy"]);
        let body = json!({ "key": key, "name": "Migrate", "targets": [self.pick(&["project", "environment"])] });
        match self.random.random_range(0..3) {
            0 => Call::post("/actions", body),
            1 => Call::put(&format!("/actions/{key}"), body),
            _ => Call::delete(&format!("/actions/{key}")),
        }
    }

    fn project(&mut self) -> Value {
        json!({ "slug": self.pick(PROJECT_NAMES), "name": "A project", "aliases": self.aliases(PROJECT_NAMES) })
    }

    fn environment(&mut self) -> Value {
        json!({
            "project": self.pick(PROJECT_NAMES),
            "name": self.pick(ENVIRONMENT_NAMES),
            "aliases": self.aliases(ENVIRONMENT_NAMES),
            "countsAs": self.pick(&[None, Some("production")]),
            "cluster": self.pick(&[None, None, Some("prod-us"), Some("lab"), Some("eu-1")]),
        })
    }

    fn cluster(&mut self) -> Value {
        json!({
            "slug": self.pick(CLUSTER_NAMES),
            "name": "A cluster",
            "aliases": self.aliases(CLUSTER_NAMES),
            "environment": self.pick(&[None, Some("production"), Some("staging")]),
        })
    }

    fn aliases(&mut self, names: &[&'static str]) -> Vec<&'static str> {
        if self.random.random_bool(0.25) { vec![self.pick(names)] } else { Vec::new() }
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices.choose(self.random).unwrap().clone()
    }

    async fn any_item(&mut self, path: &str) -> Option<Value> {
        list(self.acme, path).await.choose(self.random).cloned()
    }

    async fn any_path(&mut self, path: &str) -> Option<String> {
        Some(format!("{path}/{}", id_of(&self.any_item(path).await?)))
    }
}

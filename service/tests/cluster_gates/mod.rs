//! The gates of clusters, with the reviews of a real API server (admission/tests/captures).

mod access;
mod drafts;
mod gitops;
mod helm;
mod later_changes;
mod memory;
mod permits;
mod removals;
mod run_syncs;
mod runs;
mod settings;
mod tolerances;
mod tools;
mod users;

use crate::break_glass::expect_active;
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::wire::cluster_gates::ConnectionBody;
use governance::wire::policies::{BindBody, ChangeOutcome};
use governance::wire::requests::{RequestView, ReviewBody};
use serde_json::{Value, json};
use service::{Caller, Error, System, bindings, break_glass, cluster_gates, policies, requests};
use std::path::PathBuf;

pub const CLUSTER_ACTIONS: [&str; 8] = [
    "cluster.sync",
    "cluster.rollback",
    "cluster.restart",
    "cluster.scale",
    "manifest.apply",
    "command.execute",
    "resource.delete",
    "token.issue",
];

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../admission/tests/captures")
}

pub fn capture(name: &str) -> Value {
    serde_json::from_slice(&std::fs::read(folder().join(format!("{name}.json"))).unwrap()).unwrap()
}

/// Returns the captures that start with `prefix`, in their order.
pub fn captures(prefix: &str) -> Vec<(String, Value)> {
    let files = std::fs::read_dir(folder()).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = files.filter_map(|file| Some(file.strip_suffix(".json")?.to_owned())).collect();
    names.retain(|name| name.starts_with(prefix));
    names.sort();
    assert!(!names.is_empty(), "{prefix}");
    names.into_iter().map(|name| (name.clone(), capture(&name))).collect()
}

pub fn edited(name: &str, edit: impl FnOnce(&mut Value)) -> Value {
    let mut review = capture(name);
    edit(&mut review["request"]);
    review
}

pub fn sent_by(name: &str, user: &str) -> Value {
    edited(name, |request| request["userInfo"] = json!({ "username": user }))
}

#[derive(Debug)]
pub struct Reply {
    pub allowed: bool,
    /// The denial, or the warnings.
    pub text: String,
}

impl Reply {
    #[track_caller]
    pub fn expect_allowed(&self) {
        assert!(self.allowed, "{}", self.text);
    }

    #[track_caller]
    pub fn expect_denied(&self, part: &str) -> &Self {
        assert!(!self.allowed && self.text.contains(part), "expected a denial with \"{part}\": {self:?}");
        self
    }

    /// Returns the request that the denial's last line links to.
    #[track_caller]
    pub fn link(&self) -> RequestId {
        let id = self.text.lines().last().and_then(|line| line.strip_prefix("https://countersign.example/approvals/"));
        id.unwrap_or_else(|| panic!("no link: {self:?}")).parse().unwrap()
    }
}

/// The sample organization, with a gate on eu-1.
pub struct GateFixture {
    pub world: World,
    pub cast: SampleOrganization,
    /// The key and the revision in the configuration's URL.
    pub url: (String, String),
}

/// Returns an enforcing gate, and no policy.
pub async fn open_gate() -> GateFixture {
    let (world, cast) = world_with_cast().await;
    let mut gate = GateFixture { world, cast, url: Default::default() };
    gate.connect(true).await;
    gate
}

/// Returns an enforcing gate, where every cluster action needs one approval.
pub async fn protected_gate() -> GateFixture {
    let gate = open_gate().await;
    gate.protect("Cluster", &CLUSTER_ACTIONS, json!({})).await;
    gate
}

impl GateFixture {
    pub fn system(&self) -> &System {
        &self.world.system
    }

    pub async fn connect(&mut self, enforce: bool) -> String {
        let body = ConnectionBody { enforce, ..ConnectionBody::default() };
        let connection = cluster_gates::connect(self.system(), &self.cast.di, self.cast.eu_1, &body).await.unwrap();
        let yaml = connection.configuration.unwrap();
        let url = yaml.lines().find_map(|line| line.split_once("/api/admission/")).unwrap().1;
        self.url = url.split_once('/').map(|(key, revision)| (key.to_owned(), revision.to_owned())).unwrap();
        yaml
    }

    /// Binds a policy to the cluster. `more` has further fields, which replace its defaults.
    pub async fn protect(&self, name: &str, actions: &[&str], more: Value) {
        let mut body = json!({ "name": name, "scope": "cluster", "actions": actions, "quorum": { "minApprovals": 1 } });
        body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let place = match body["scope"].as_str() {
            Some("environment") => BindBody { environment: Some("api/production".into()), ..BindBody::default() },
            _ => BindBody { cluster: Some("eu-1".into()), ..BindBody::default() },
        };
        let body: PolicyBody = serde_json::from_value(body).unwrap();
        let policy = policies::create(self.system(), &self.cast.di, &body, None).await.unwrap();
        let bind = BindBody { policy: policy.id.to_string(), ..place };
        bindings::bind(self.system(), &over_rest(&self.cast.di), &bind, "", None).await.unwrap();
    }

    pub async fn change(&self, body: Value) -> Result<ChangeOutcome, Error> {
        let body = serde_json::from_value(body).unwrap();
        cluster_gates::update(self.system(), &self.cast.di, self.cast.eu_1, body, "")
            .approved(self.system(), &self.cast.di)
            .await
    }

    pub async fn send(&self, review: &Value) -> Reply {
        self.send_to(self.system(), review).await
    }

    pub async fn send_to(&self, system: &System, review: &Value) -> Reply {
        let caller = cluster_gates::authenticate(system, &self.url.0, None, &self.url.1).await.unwrap();
        let response = cluster_gates::review(system, &caller, review.to_string().into_bytes()).await.unwrap();
        let response = &response["response"];
        assert_eq!(response["uid"], review["request"]["uid"]);
        let allowed = response["allowed"] == true;
        assert!(allowed || response["status"]["code"] == 403, "{response}");
        let text = if allowed { response["warnings"][0].as_str() } else { response["status"]["message"].as_str() };
        Reply { allowed, text: text.unwrap_or_default().to_owned() }
    }

    pub async fn replay(&self, name: &str) -> Reply {
        self.send(&capture(name)).await
    }

    /// Lets time pass, and runs the worker.
    pub async fn wait(&self, seconds: i64) {
        self.world.clock.advance(TimeDelta::seconds(seconds));
        cluster_gates::upkeep::run(self.system()).await.unwrap();
    }

    pub async fn request(&self, id: RequestId) -> RequestView {
        requests::show(self.system(), &self.cast.di, id).await.unwrap()
    }

    pub async fn decide(&self, by: &Caller, id: RequestId, verdict: Verdict) -> Result<RequestView, Error> {
        requests::review(self.system(), by, id, ReviewBody::new(verdict, "")).await
    }

    /// Sends a review that is denied, and waits for its request.
    pub async fn ask(&self, review: &Value) -> RequestView {
        let id = self.send(review).await.expect_denied("Run it again once it's approved").link();
        self.wait(3).await;
        self.request(id).await
    }

    /// Like [`Self::ask`], and Bo approves.
    pub async fn get_approved(&self, review: &Value) -> RequestView {
        let id = self.ask(review).await.id;
        self.decide(&self.cast.bo, id, Verdict::Approve).await.unwrap()
    }

    /// Returns the old and the new text of a request's payload.
    pub async fn texts(&self, id: RequestId) -> (Option<String>, String) {
        let payload = requests::payload(self.system(), &self.cast.di, id).await.unwrap().1.unwrap();
        (payload.before(), payload.text())
    }

    pub async fn result(&self, id: RequestId) -> String {
        let request = self.request(id).await;
        format!("{}: {}", request.state.into_str(), request.claim.map(|claim| claim.detail).unwrap_or_default())
    }

    /// Returns the changes that passed under a request besides its payload.
    pub async fn passed(&self, id: RequestId) -> Vec<String> {
        let passed = cluster_gates::passed(self.system(), &self.cast.di, id).await.unwrap();
        passed.items.into_iter().map(|item| item.text).collect()
    }

    /// Stores the settings as a release without tolerances did.
    pub async fn remove_tolerances(&self) {
        self.keep_free_paths(|_| false).await;
    }

    pub async fn keep_free_paths(&self, keeps: impl Fn(&str) -> bool) {
        let (organization, tx) =
            (self.cast.di.organization, self.system().store.write_as(&self.cast.di).await.unwrap());
        let facts = service::store::organization::facts::load_for_change(&tx, organization).await.unwrap();
        let mut stored = serde_json::to_value(facts.resources.gate(self.cast.eu_1).unwrap()).unwrap();
        stored["freePaths"].as_array_mut().unwrap().retain(|path| keeps(path.as_str().unwrap()));
        let settings = serde_json::from_value(stored).unwrap();
        service::store::cluster_gates::save(&tx, organization, self.cast.eu_1, &settings).await.unwrap();
        tx.commit().await.unwrap();
        // An event makes every process load the facts again.
        cluster_gates::rotate_key(self.system(), &self.cast.di, self.cast.eu_1).await.unwrap();
    }

    /// Starts a session for Di, the owner.
    pub async fn break_glass(&self, actions: &[&str]) {
        let mut body = crate::break_glass::one_hour_session();
        body.actions = actions.iter().map(|action| (*action).to_owned()).collect();
        expect_active(break_glass::start(self.system(), &self.cast.di, &body, None).await.unwrap());
    }

    pub async fn freeze_default_namespace(&self) {
        self.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
        requests::gated::freeze(self.system(), &self.cast.di, self.cast.production, "Quarter end").await.unwrap();
    }

    /// Returns every row that the gate or a request can write, as text.
    pub async fn stored(&self) -> String {
        use sea_orm::EntityTrait;
        use service::store::entities::*;
        let tx = self.system().store.read().await.unwrap();
        macro_rules! rows {
            ($($table:ident)*) => { [$(format!("{:?}", $table::Entity::find().all(&*tx).await.unwrap())),*].concat() };
        }
        rows!(gate_permits gate_changes gate_records gate_releases gate_users requests payloads change_summaries events)
    }
}

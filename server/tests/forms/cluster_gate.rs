//! A cluster's gate on the pages, with a captured review. `end2end/cluster/gate.spec.ts` has the real API server.

use axum::http::Method;
use axum::http::header::REFRESH;
use chrono::TimeDelta;
use serde_json::{Value, json};

use super::acme::{Installation, OWNER_EMAIL, acme, merged, one_approval};
use super::outgoing::run_workers_until;
use super::steps::approve_and_confirm;

const SCALE_TO_ZERO: &str = include_str!("../../../admission/tests/captures/scale-to-zero.try1-denied.json");
const AUTOMATIC_SYNC: &str = include_str!("../../../admission/tests/captures/argocd-real-auto-retry.json");

/// The cluster eu-1, whose API server the tests play.
struct Cluster<'a> {
    acme: &'a Installation,
    id: String,
}

impl<'a> Cluster<'a> {
    async fn create(acme: &'a Installation, policy: Value) -> Self {
        let id = acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
        acme.bind(policy, json!({ "cluster": "eu-1" })).await;
        Self { acme, id }
    }

    async fn enforcing(acme: &'a Installation, policy: Value) -> Self {
        let cluster = Self::create(acme, policy).await;
        acme.rest.patch(&format!("/clusters/{}/gate", cluster.id), json!({ "mode": "enforce" })).await;
        cluster
    }

    fn gate_page(&self) -> String {
        format!("/settings/clusters/{}/gate", self.id)
    }

    /// Returns the path that the API server calls, which holds the gate's key.
    async fn connect(&self) -> String {
        let path = format!("/clusters/{}/gate/connection", self.id);
        let connection = self.acme.rest.post(&path, json!({ "gateUrl": "https://gate.example" })).await;
        let mut words = connection["configuration"].as_str().unwrap().split_whitespace();
        words.find_map(|word| word.strip_prefix("https://gate.example")).unwrap().to_owned()
    }

    /// Sends `kubectl scale --replicas 0` as this user, and returns the gate's response.
    async fn scale(&self, user: &str) -> Value {
        let mut review: Value = serde_json::from_str(SCALE_TO_ZERO).unwrap();
        review["request"]["userInfo"] = json!({ "username": user });
        let path = self.connect().await;
        self.acme.site.browser().post(&path).json(&review).await.json::<Value>()["response"].take()
    }

    /// Tries to scale, and returns the link at the end of the denial.
    async fn denial_link(&self, user: &str) -> String {
        self.scale(user).await["status"]["message"].as_str().unwrap().lines().last().unwrap().to_owned()
    }
}

fn scaling() -> Value {
    merged(one_approval(), json!({ "scope": "cluster", "actions": ["cluster.scale"] }))
}

fn scaling_with_reason() -> Value {
    merged(scaling(), json!({ "conditions": { "requireReason": true } }))
}

#[tokio::test]
async fn an_admin_sets_up_a_gate_maps_a_user_and_enforces() {
    let acme = acme().await;
    acme.create_api_project().await;
    let cluster = Cluster::create(&acme, scaling()).await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/clusters/{}", cluster.id)).await;
    owner.follow("Set up gate").await;
    assert!(owner.field("Off").is_checked());
    // Connecting starts test mode, which saving the open page must not undo.
    cluster.connect().await;
    owner.press("Save gate").await;
    owner.open("/settings/clusters").await;
    owner.main().assert_shows("Not connected");
    owner.open(&cluster.gate_page()).await;
    owner.main().assert_shows("The cluster hasn't called yet");

    owner.expand("Show the configuration");
    owner.fill("Gate URL", "https://gate.example");
    owner.press("Update configuration").await;
    owner.find("[role=region]").named("Configuration").assert_shows("url: https://gate.example/api/admission/");

    owner.fill("Namespaces", "default = api/prod");
    owner.press("Save gate").await;
    owner.field("Namespaces").assert_described("prod");
    assert_eq!(owner.field("Namespaces").value(), "default = api/prod");
    owner.fill("Namespaces", "default = api/production");
    owner.press("Save gate").await;
    owner.assert_notice("Gate saved.");

    for user in ["<b>olivia</b>", "flux"] {
        assert_eq!(cluster.scale(user).await["allowed"], true);
    }
    owner.open(&cluster.gate_page()).await;
    owner.main().assert_shows("Last heard from the cluster");
    owner.save_for_axe();
    owner.main().find("tr").containing("flux").assert_shows("Denied as unknown");

    let policy = merged(scaling(), json!({ "name": "Policy changes", "actions": ["environment.policy_update"] }));
    acme.bind(policy, json!({ "cluster": "eu-1" })).await;
    owner.fill("Map <b>olivia</b> to", "no one");
    owner.check("Trust instead: flux");
    owner.check("Enforce");
    owner.press("Save gate").await;
    owner.field("Map <b>olivia</b> to").assert_described("No member or service account is \"no one\"");
    assert_eq!(owner.field("Map <b>olivia</b> to").value(), "no one");
    owner.fill("Map <b>olivia</b> to", OWNER_EMAIL);
    owner.press("Save gate").await;

    let ana = acme.join("Ana").await;
    ana.open(&owner.main().find("a[href^='/approvals/']").attribute("href")).await;
    let changes = ana.card("Changes to policies").text();
    let parts = ["Mode", "enforce", "Requester for the user <b>olivia</b>", "Trust the user flux"];
    assert!(parts.map(|part| changes.find(part).expect(part)).is_sorted(), "{changes}");
    ana.open(&cluster.gate_page()).await;
    ana.main().assert_shows("default = api/production");
    ana.main().assert_lacks("/api/admission");
}

#[tokio::test]
async fn an_admin_replaces_the_key() {
    let acme = acme().await;
    let cluster = Cluster::enforcing(&acme, scaling()).await;
    let old_path = cluster.connect().await;
    assert_eq!(cluster.connect().await, old_path);
    let owner = acme.owner().await;
    owner.open(&cluster.gate_page()).await;
    owner.open_dialog("Replace key…", "Replace the gate's key?").press("Replace key").await;
    owner.assert_notice("Key replaced. Connect the cluster again.");
    assert_ne!(cluster.connect().await, old_path);
}

#[tokio::test]
async fn the_link_in_a_denial_leads_to_a_draft_a_request_and_the_next_step() {
    let acme = acme().await;
    let cluster = Cluster::enforcing(&acme, scaling_with_reason()).await;
    let link = cluster.denial_link(OWNER_EMAIL).await;
    let owner = acme.owner().await;
    owner.open(&link).await;
    owner.main().assert_contains("replicas: 0");
    owner.save_for_axe();
    owner.press("Submit request").await;
    owner.field("Reason").assert_described("requires a reason");
    owner.fill("Reason", "Stop the checkout");
    owner.press("Submit request").await;
    owner.assert_notice("Request submitted");

    let ana = acme.join("Ana").await;
    ana.open(&link).await;
    ana.main().assert_shows("via Kubernetes");
    ana.press("Approve #").await;
    owner.open(&link).await;
    owner.main().assert_shows("can now run the same command again");
    assert_eq!(cluster.scale(OWNER_EMAIL).await["allowed"], true);
}

#[tokio::test]
async fn a_draft_that_needs_no_reason_turns_into_a_request_by_itself() {
    let acme = acme().await;
    let cluster = Cluster::enforcing(&acme, scaling()).await;
    let ana = acme.join("Ana").await;
    ana.open(&cluster.denial_link("ana@acme.example").await).await;
    ana.main().assert_shows("This draft becomes a request in a few seconds");
    acme.site.signed_in("ana@acme.example").await.get(&ana.path()).await.assert_header(REFRESH, "2");

    acme.site.clock.advance(TimeDelta::seconds(5));
    let request = ana.path().replace("/approvals/", "/requests/");
    run_workers_until(&acme, async || acme.rest.call(Method::GET, &request, None).await.1["state"] == "pending").await;
    ana.reload().await;
    ana.press("More actions").await;
    ana.button("Cancel request…").assert_shown();
}

#[tokio::test]
async fn a_member_discards_their_draft() {
    let acme = acme().await;
    let cluster = Cluster::enforcing(&acme, scaling_with_reason()).await;
    let link = cluster.denial_link(OWNER_EMAIL).await;
    let owner = acme.owner().await;
    owner.open(&link).await;
    owner.press("Discard draft").await;
    owner.assert_notice("Draft discarded.");
    assert_eq!(owner.try_open(&link).await, 404);
}

#[tokio::test]
async fn a_member_requests_access_and_an_approver_watches_and_ends_it() {
    let acme = acme().await;
    let cluster = Cluster::enforcing(&acme, scaling()).await;
    let ana = acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open("/requests/new").await;
    owner.follow("Request cluster access").await;
    owner.select("Target", "eu-1 (whole cluster)");
    owner.check("Cluster Scale");
    owner.fill("Minutes", "90");
    owner.press("Request access").await;
    owner.field("Minutes").assert_described("from 1 to 60");
    owner.save_for_axe();
    owner.fill("Minutes", "20");
    owner.press("Request access").await;
    owner.assert_notice("opened");

    let request = owner.path();
    ana.open(&request).await;
    ana.heading().assert_shows("Allow 20 minutes of access to eu-1");
    ana.main().assert_shows("Allows any such change for 20 minutes: Cluster Scale");
    approve_and_confirm(&ana).await;
    ana.assert_notice("approved");
    owner.reload().await;
    owner.press("Start access").await;
    owner.main().assert_shows("Access ends");
    assert_eq!(cluster.scale(OWNER_EMAIL).await["allowed"], true);

    ana.open(&request).await;
    ana.card("Changes that passed").assert_shows("Scale Deployment");
    ana.save_for_axe();
    ana.press("End access").await;
    ana.assert_notice("Access ended.");
    ana.main().assert_shows("Ended");
    ana.main().assert_lacks("Failed");
    assert_eq!(cluster.scale(OWNER_EMAIL).await["allowed"], false);
}

#[tokio::test]
async fn inbox_names_the_object_that_an_automatic_sync_prunes() {
    for (claims, expected) in [
        (&[][..], None),
        (&["data"], Some("Remove PersistentVolumeClaim shop/data")),
        (&["data", "logs"], Some("Remove PersistentVolumeClaim shop/data, and 1 more change")),
    ] {
        let acme = acme().await;
        let cluster = Cluster::enforcing(&acme, merged(scaling(), json!({ "actions": ["cluster.sync"] }))).await;
        let mut review: Value = serde_json::from_str(AUTOMATIC_SYNC).unwrap();
        let request = &mut review["request"];
        let controller = request["userInfo"]["username"].as_str().unwrap();
        let users = json!({ "users": { controller: OWNER_EMAIL } });
        acme.rest.patch(&format!("/clusters/{}/gate", cluster.id), users).await;
        request["object"]["operation"]["sync"]["prune"] = true.into();
        request["object"]["operation"]["sync"]["resources"] = json!([]);
        let pruned = |name: &&str| {
            let kind = "PersistentVolumeClaim";
            json!({ "kind": kind, "namespace": "shop", "name": name, "status": "OutOfSync", "requiresPruning": true })
        };
        for side in ["object", "oldObject"] {
            request[side]["status"]["resources"].as_array_mut().unwrap().extend(claims.iter().map(pruned));
        }
        let bo = acme.join("Bo").await;
        acme.site.browser().post(&cluster.connect().await).json(&review).await;
        acme.site.clock.advance(TimeDelta::seconds(5));
        run_workers_until(&acme, async || acme.rest.get("/requests").await["items"][0]["state"] == "pending").await;

        bo.open("/approvals").await;
        let line = bo.find(".row-request").find(".row-changes");
        match expected {
            Some(text) => assert_eq!(line.text(), text),
            None => line.assert_absent(),
        }
    }
}

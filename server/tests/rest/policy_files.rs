//! `countersign policy list|export|plan|apply` against a real server.

use crate::world::changes::Approved;
use std::fs;

use governance::authoring::policy_file::PolicyFile;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{CliRunOutput, countersign, listen};
use crate::rest::examples::{production_policy, simple_policy};

/// A listening server, and a folder for policy files.
struct PolicyCliFixture {
    api: Api,
    url: String,
    folder: TempDir,
}

impl PolicyCliFixture {
    async fn new() -> Self {
        let api = api().await;
        let url = listen(&api).await;
        Self { api, url, folder: TempDir::new().unwrap() }
    }

    /// Issues an API token that can manage policies.
    async fn token(&self, owner: &service::Caller) -> String {
        match self.api.token(owner, &["policies.manage", "requests.read", "requests.open"]).await {
            TestAuth::Token(token) => token,
            other => panic!("{other:?}"),
        }
    }

    /// Writes a file to the folder and returns its path.
    fn write_file(&self, name: &str, text: &str) -> String {
        let path = self.folder.path().join(name);
        fs::write(&path, text).unwrap();
        path.display().to_string()
    }

    /// Runs `countersign policy …`.
    async fn policy(&self, token: &str, args: &[&str]) -> CliRunOutput {
        let args: Vec<&str> = ["policy"].iter().chain(args).copied().collect();
        countersign(&self.url, token, &args).await.unwrap()
    }

    /// Asserts that the file matches the organization's policies.
    async fn assert_no_changes(&self, token: &str, file: &str) {
        let told = self.policy(token, &["plan", file, "--exit-code"]).await.expect(0);
        assert!(told.contains("No changes"), "{told}");
    }
}

/// Creates and binds three policies at three scopes. One of them uses every kind of reference.
async fn create_sample_policies(api: &Api) {
    let di = api.person("di").await;
    let mut named = production_policy();
    named["approvers"] = json!({ "users": ["Ana"], "teams": ["platform"], "orgRoles": ["tech-lead"] });
    named["quorum"]["requiredUserIds"] = json!(["bo@example.com"]);
    named["conditions"] = json!({
        "environments": ["production"], "weekdays": ["sat", "sun"], "startHour": 18, "endHour": 9,
        "timezone": "Europe/Istanbul", "timeMatch": "any", "requireReason": true
    });
    named["reminders"] = json!({ "remindAfterHours": 4, "escalateAfterHours": 24, "escalateTo": "sre" });
    named["waitMinutes"] = json!(15);
    api.bind_policy(&di, named).await;
    let body = json!({ "name": "Wide: \"all\" #1", "description": "Two\nlines.", "scope": "organization",
        "actions": ["token.issue"], "requesterCanApprove": true });
    let wide = id(&api.post(&di, "/approval-policies", body).await.expect(201));
    api.post(&di, "/policy-bindings", json!({ "policy": wide, "organization": true })).await.expect(201);
    let mut care = simple_policy("Cluster Care");
    care["scope"] = json!("cluster");
    care["actions"] = json!(["cluster.restart"]);
    let care = id(&api.post(&di, "/approval-policies", care).await.expect(201));
    let body = json!({ "policy": care, "cluster": "eu-1", "mode": "observe" });
    api.post(&di, "/policy-bindings", body).await.expect(201);
}

#[tokio::test]
async fn an_export_applied_to_an_empty_organization_leaves_nothing_to_plan() {
    let shell = PolicyCliFixture::new().await;
    let PolicyCliFixture { api, .. } = &shell;
    create_sample_policies(api).await;
    // Set up another organization with the same people and resources, but no policies.
    let (world, zoe) = (&api.world, api.world.other_owner().await);
    let zoes = api.person("zoe@other.example").await;
    api.post(&zoes, "/org-roles", json!({ "name": "tech-lead", "permissions": [] })).await.expect(201);
    let ana = world.join(&zoe, "ana@example.com", &["member", "tech-lead"]).await;
    let bo = world.join(&zoe, "bo@example.com", &["member"]).await;
    world.create_team(&zoe, "SRE", &[&ana, &bo]).await;
    world.create_team(&zoe, "platform", &[&bo]).await;
    world.create_project(&zoe, "api").await;
    world.create_cluster(&zoe, "eu-1", None).await;
    world.create_environment(&zoe, "api", "production", Some("eu-1")).await;

    let (di, zoe) = (shell.token(&api.cast.di).await, shell.token(&zoe).await);
    let exported = shell.policy(&di, &["export"]).await.expect(0);
    let file = shell.write_file("policies.yaml", &exported);
    shell.assert_no_changes(&di, &file).await;
    let plan = shell.policy(&zoe, &["plan", &file, "--exit-code", "--output", "json"]).await.json(3);
    let verbs: Vec<&str> =
        plan["changes"].as_array().unwrap().iter().map(|it| it["change"].as_str().unwrap()).collect();
    assert_eq!(verbs, ["create", "create", "create", "bind", "bind", "bind"]);

    let applied = shell.policy(&zoe, &["apply", &file]).await.expect(0);
    assert!(applied.contains("3 policies to create, 3 bindings to add.") && applied.contains("Applied."), "{applied}");
    shell.assert_no_changes(&zoe, &file).await;
    assert_eq!(shell.policy(&zoe, &["export"]).await.expect(0), exported);
    let views = |list: Value| -> Vec<Value> {
        let items = list["items"].as_array().unwrap().clone();
        items.iter().map(|policy| json!([policy["quorumSays"], policy["conditionsSay"]])).collect()
    };
    let dis = api.person("di").await;
    assert_eq!(
        views(api.get(&zoes, "/approval-policies").await.expect(200)),
        views(api.get(&dis, "/approval-policies").await.expect(200))
    );
    let listed = shell.policy(&zoe, &["list"]).await.expect(0);
    assert!(listed.contains("Production Deploy Gate") && listed.contains("bound to api / production"), "{listed}");
    assert!(listed.contains("requests wait for 15 min"), "{listed}");
}

#[tokio::test]
async fn protected_policy_changes_wait_for_approval_as_one_request() {
    let shell = PolicyCliFixture::new().await;
    let PolicyCliFixture { api, .. } = &shell;
    create_sample_policies(api).await;
    protect_policy_changes(api).await;

    let token = shell.token(&api.cast.di).await;
    let mut file: PolicyFile =
        serde_json::from_str(&shell.policy(&token, &["export", "--output", "json"]).await.expect(0)).unwrap();
    for policy in file.policies.iter_mut().filter(|policy| policy.name != "Guard") {
        policy.quorum.min_approvals = 3;
    }
    let yaml = shell.write_file("policies.yaml", &file.to_yaml());
    let refused = shell.policy(&token, &["apply", &yaml]).await;
    assert_eq!(refused.status, 13);
    assert!(refused.err.contains("Guard"), "the violation names the policy: {}", refused.err);

    let waits = shell.policy(&token, &["apply", &yaml, "--reason", "Three pairs of eyes"]).await.expect(20);
    assert!(waits.contains("stronger"), "{waits}");
    let address = waits.split(&format!("{}/approvals/", shell.url)).nth(1).unwrap();
    let request = &address[..36];
    assert_eq!(shell.policy(&token, &["plan", &yaml, "--exit-code"]).await.status, 3, "nothing has changed yet");
    let plan = shell.policy(&token, &["plan", &yaml, "--output", "json"]).await.json(0);
    let current = &plan["changes"][0]["current"];
    assert_eq!((&current["version"], &current["by"]), (&json!(1), &json!("Di")), "whose version would be replaced");

    let ana = api.person("ana").await;
    api.approve(&ana, request).await;
    assert_eq!(api.approve(&api.person("bo").await, request).await["state"], "succeeded");
    shell.assert_no_changes(&token, &yaml).await;
    let told = api.world.audit_lines(&api.cast.di).await;
    let saved = |name: &str| told.iter().any(|line| line.contains("version 2") && line.contains(name));
    assert!(saved("Production Deploy Gate") && saved("Cluster Care"), "{told:#?}");
}

#[tokio::test]
async fn policies_missing_from_the_file_are_archived_only_with_prune() {
    let shell = PolicyCliFixture::new().await;
    create_sample_policies(&shell.api).await;
    let token = shell.token(&shell.api.cast.di).await;
    let before = shell.policy(&token, &["export"]).await.expect(0);
    let file = shell.write_file("empty.yaml", "policies: []\nbindings: []\n");
    let refused = shell.policy(&token, &["apply", &file]).await;
    assert_eq!(refused.status, 13);
    assert!(refused.err.contains("Cluster Care, Production Deploy Gate, Wide"), "{}", refused.err);
    assert_eq!(shell.policy(&token, &["export"]).await.expect(0), before);
    let apply = ["apply", &file, "--prune", "--output", "json"];
    let pruned = shell.policy(&token, &apply).approved(&shell.api.world.system, &shell.api.cast.di).await.json(20);
    assert_eq!((&pruned["outcome"], pruned["plan"]["changes"].as_array().unwrap().len()), (&json!("pending"), 3));
    assert_eq!(shell.policy(&token, &["list"]).await.expect(0), "No policies.\n");
    let archived = shell.policy(&token, &["list", "--archived", "--output", "json"]).await.json(0);
    assert_eq!(archived.as_array().unwrap().len(), 3);
}

#[tokio::test]
async fn apply_fails_if_policies_changed_since_the_plan() {
    let shell = PolicyCliFixture::new().await;
    let PolicyCliFixture { api, .. } = &shell;
    let token = shell.token(&api.cast.di).await;
    let file = shell.write_file("empty.yaml", "policies: []\nbindings: []\n");
    let base = shell.policy(&token, &["plan", &file, "--output", "json"]).await.json(0)["base"].clone();
    create_sample_policies(api).await;
    let args = ["apply", &file, "--prune", "--base", base.as_str().unwrap()];
    let refused = shell.policy(&token, &args).await;
    assert_eq!(refused.status, 13);
    assert!(refused.err.contains("have changed since this plan"), "{}", refused.err);
}

#[tokio::test]
async fn unknown_references_are_reported_with_line_and_column() {
    let shell = PolicyCliFixture::new().await;
    let token = shell.token(&shell.api.cast.di).await;
    let text = "policies:\n- name: Gate\n  scope: environment\n  quorum:\n    requiredTeamIds: [SRE, SRF]\n\
        bindings:\n- policy: Gate\n  environment: api/prod\n";
    let file = shell.write_file("gates.yaml", text);
    for command in ["plan", "apply"] {
        let refused = shell.policy(&token, &[command, &file]).await;
        assert_eq!((refused.status, refused.out.as_str()), (13, ""));
        let team = format!("{file}:5:28: policies[0].quorum.requiredTeamIds: team `SRF` not found");
        let place = format!("{file}:8:16: bindings[0].environment: environment `api/prod` not found");
        let told = refused.err;
        assert!(told.contains(&team) && told.contains(&place), "{told}");
    }
}

/// Requires approval for policy changes in the project's environments.
async fn protect_policy_changes(api: &Api) {
    let di = api.person("di").await;
    let guard = json!({ "name": "Guard", "scope": "project", "actions": ["environment.policy_update"],
        "approvers": { "users": ["Ana"] }, "conditions": { "requireReason": true } });
    let guard = id(&api.post(&di, "/approval-policies", guard).await.expect(201));
    api.post(&di, "/policy-bindings", json!({ "policy": guard, "project": "api" })).await.expect(201);
}

#[tokio::test]
async fn repeated_apply_with_the_same_key_opens_no_second_request() {
    let api = api().await;
    create_sample_policies(&api).await;
    protect_policy_changes(&api).await;
    let di = api.person("di").await;
    let key = [(axum::http::HeaderName::from_static("idempotency-key"), "release-7")];
    let file = json!({ "policies": [], "bindings": [] });
    let put = async |path| api.send(&di, axum::http::Method::PUT, path, Some(file.clone()), &key).await;
    let first = put("/policy-set?prune=true&reason=over").await.expect(202);
    assert_eq!(put("/policy-set?prune=true&reason=over").await.expect(202), first);
    put("/policy-set?prune=true&reason=again").await.expect(409);
    for name in ["ana", "bo"] {
        api.approve(&api.person(name).await, first["request"].as_str().unwrap()).await;
    }
    assert_eq!(put("/policy-set?prune=true&reason=over").await.expect(200)["outcome"], "done");
}

#[tokio::test]
async fn only_the_whole_file_has_schedules_and_their_bindings() {
    let api = api().await;
    let di = api.person("di").await;
    let window = json!({ "kind": "deny", "start": "2026-12-24T00:00", "end": "2026-12-27T00:00" });
    let schedule = json!({ "name": "Holidays", "timezone": "UTC", "windows": [window] });
    api.post(&di, "/schedules", json!({ "schedule": schedule, "bindings": [{ "project": "api" }] })).await.expect(201);
    assert_eq!(api.get(&di, "/policy-set").await.expect(200), json!({ "policies": [], "bindings": [] }));
    let bindings = json!([{ "schedule": "Holidays", "project": "api" }]);
    let file = json!({ "schedules": [schedule], "policies": [], "bindings": bindings });
    assert_eq!(api.get(&di, "/policy-set/file").await.expect(200), file);
}

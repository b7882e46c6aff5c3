//! Custom actions that an organization defines, over REST and in the CLI.

use crate::world::changes::Approved;
use axum::http::{Method, header};
use insta::assert_json_snapshot;
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api};
use crate::rest::command::{countersign, listen};
use crate::rest::examples::deployment;

async fn update_action(api: &Api, auth: &TestAuth, body: Value) -> crate::rest::api::ApiResponse {
    api.send(auth, Method::PUT, "/actions/terraform.apply", Some(body), &[]).await
}

#[tokio::test]
async fn an_action_is_defined_changed_archived_and_restored() {
    let api = api().await;
    let di = api.person("di").await;
    let created = api.post(&di, "/actions", json!({ "key": "terraform.apply" })).await;
    assert_eq!(created.header(header::LOCATION), "/api/v1/actions/terraform.apply");
    assert_json_snapshot!(created.expect(201), @r#"
    {
      "archived": false,
      "blockedByFreeze": true,
      "builtIn": false,
      "description": "",
      "key": "terraform.apply",
      "name": "Terraform Apply",
      "replacesOlder": true,
      "risk": "high",
      "targets": [
        "environment"
      ],
      "type": "project",
      "verb": "Terraform Apply on"
    }
    "#);
    let schema = json!({ "type": "object", "required": ["plan"] });
    let changed = update_action(&api, &di, json!({ "risk": "critical", "payloadSchema": schema })).await.expect(200);
    assert_eq!((&changed["risk"], &changed["payloadSchema"]), (&json!("critical"), &schema));
    assert_eq!(api.get(&di, "/actions/terraform.apply").await.expect(200), changed);
    assert_eq!(api.get(&di, "/actions/release.deploy").await.expect(200)["builtIn"], true);
    assert_eq!(api.delete(&di, "/actions/terraform.apply").await.status, 204);
    assert_eq!(api.get(&di, "/actions/terraform.apply").await.expect(200)["archived"], true);
    let restored = api.post(&di, "/actions/terraform.apply/restoration", json!({})).await;
    assert_eq!(restored.expect(200), changed);
    assert_eq!(
        api.delete(&di, "/actions/release.deploy").await.expect(409)["detail"],
        "release.deploy is built in and can't be changed"
    );
    api.get(&di, "/actions/Terraform%20Apply").await.expect(404);
}

#[tokio::test]
async fn all_invalid_fields_are_reported_together() {
    let api = api().await;
    let di = api.person("di").await;
    let body = json!({ "key": "release.deploy", "risk": "huge", "targets": ["planet"], "payloadSchema": [] });
    assert_json_snapshot!(api.post(&di, "/actions", body).await.expect(422)["errors"], @r#"
    [
      {
        "field": "key",
        "message": "`release.deploy` is built in. Choose another key"
      },
      {
        "field": "risk",
        "message": "must be medium, high or critical"
      },
      {
        "field": "targets",
        "message": "must be organization, project, cluster or environment"
      },
      {
        "field": "payloadSchema",
        "message": "must be a JSON Schema, which is an object"
      }
    ]
    "#);
}

#[tokio::test]
async fn actions_are_paginated() {
    let api = api().await;
    let di = api.person("di").await;
    for key in ["b.c", "a"] {
        api.post(&di, "/actions", json!({ "key": key })).await.expect(201);
    }
    let (mut keys, mut next) = (Vec::new(), String::new());
    loop {
        let page = api.get(&di, &format!("/actions?limit=7{next}")).await.expect(200);
        keys.extend(page["items"].as_array().unwrap().iter().map(|action| action["key"].clone()));
        match page["next"].as_str() {
            Some(after) => next = format!("&after={after}"),
            None => break,
        }
    }
    assert_eq!((keys.len(), &keys[0], &keys[16..]), (18, &json!("release.deploy"), &[json!("a"), json!("b.c")][..]));
}

#[tokio::test]
async fn request_for_a_custom_action_is_validated_and_describes_the_action() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    let schema = json!({ "required": ["plan"] });
    let action =
        json!({ "key": "terraform.apply", "verb": "Apply plan to", "type": "release", "payloadSchema": schema });
    api.post(&di, "/actions", action).await.expect(201);
    let mut body = deployment();
    body["action"] = json!("terraform.apply");
    body["payload"] = json!({ "json": {} });
    let errors = api.post(&el, "/requests", body.clone()).await.expect(422)["errors"].clone();
    assert_eq!(errors, json!([{ "field": "payload.json", "message": "\"plan\" is a required property" }]));
    body["payload"] = json!({ "json": { "plan": "+ 3 resources" } });
    let request = api.post(&el, "/requests", body).await.expect(201);
    let told =
        ["action", "actionName", "verb", "type", "risk"].map(|field| request[field].as_str().unwrap().to_owned());
    assert_eq!(told, ["terraform.apply", "Terraform Apply", "Apply plan to", "release", "high"]);
}

const POLICY_FILE: &str = "\
actions:
- key: terraform.apply
  verb: Apply Terraform plan to
policies:
- name: Infrastructure
  scope: environment
  actions: [terraform.apply]
  quorum: { minApprovals: 1 }
bindings:
- { policy: Infrastructure, environment: api/production }
";

#[tokio::test]
async fn cli_defines_protects_lists_and_requests_custom_actions() {
    let api = api().await;
    let url = listen(&api).await;
    let scopes = ["policies.manage", "requests.read", "requests.open"];
    let TestAuth::Token(token) = api.token(&api.cast.di, &scopes).await else { panic!("it is a token") };
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("policies.yaml");
    std::fs::write(&file, POLICY_FILE).unwrap();
    let file = file.to_str().unwrap();
    let run = async |args: &[&str]| countersign(&url, &token, args).await.unwrap();

    let told = run(&["policy", "apply", file]).await.expect(0);
    assert!(told.contains("create action Terraform Apply (terraform.apply)"), "{told}");
    assert!(told.contains("1 action to create, 1 policy to create, 1 binding to add."), "{told}");
    run(&["policy", "plan", file, "--exit-code"]).await.expect(0);
    let told = run(&["policy", "actions"]).await.expect(0);
    assert!(told.lines().any(|line| line.starts_with("terraform.apply ") && line.contains("high risk")), "{told}");
    assert!(run(&["policy", "export"]).await.expect(0).starts_with("actions:\n- key: terraform.apply\n  verb: Apply"));
    for shell in ["bash", "zsh", "fish"] {
        assert!(run(&["completions", shell, "--own-actions"]).await.expect(0).contains("terraform.apply"), "{shell}");
    }

    let ask = ["request", "open", "--project", "api", "--environment", "production", "--action"];
    let typed = run(&[&ask[..], &["terraform.app"]].concat()).await;
    let says = "action: unknown action `terraform.app`. Did you mean `terraform.apply`?";
    assert!(typed.status == 13 && typed.err.contains(says), "{}", typed.err);
    let opened = run(&[&ask[..], &["terraform.apply", "--output", "json"]].concat()).await.json(0);
    assert_eq!((&opened["action"], &opened["gate"]), (&json!("terraform.apply"), &json!("pending")));

    // Actions that the file no longer lists are archived, but only with `--prune`.
    let without = POLICY_FILE.replace("actions: [terraform.apply]", "actions: [release.deploy]");
    let without =
        without.replace("actions:\n- key: terraform.apply\n  verb: Apply Terraform plan to\n", "actions: []\n");
    std::fs::write(file, without).unwrap();
    let refused = run(&["policy", "apply", file]).await;
    assert!(refused.status == 13 && refused.err.contains("terraform.apply would be archived"), "{}", refused.err);
    let told = run(&["policy", "apply", file, "--prune"]).approved(&api.world.system, &api.cast.di).await.expect(20);
    assert!(told.contains("archive action Terraform Apply"), "{told}");
    assert!(!run(&["completions", "bash", "--own-actions"]).await.expect(0).contains("terraform.apply"));
    assert!(run(&["policy", "actions", "--archived"]).await.expect(0).starts_with("terraform.apply"));
}

#[tokio::test]
async fn recursive_schema_validation_does_not_exhaust_memory() {
    let api = api().await;
    let di = api.person("di").await;
    let node = |kind: &str| json!({ "properties": { "child": { "$ref": "#" }, "kind": { "const": kind } } });
    let action = json!({ "key": "tree.change", "payloadSchema": { "anyOf": [node("a"), node("b")] } });
    api.post(&di, "/actions", action).await.expect(201);
    for (leaf, status) in [("c", 422), ("a", 201)] {
        let tree = (0..40).fold(json!({ "kind": leaf }), |child, _| json!({ "child": child, "kind": "a" }));
        let body = json!({ "action": "tree.change", "target": deployment()["target"], "payload": { "json": tree } });
        api.post(&di, "/requests", body).await.expect(status);
    }
}

#[tokio::test]
async fn action_errors_and_warnings_suggest_a_fix() {
    let api = api().await;
    let di = api.person("di").await;
    let misspelled = json!({ "key": "flag.change", "payloadSchema": { "require": ["flag"] } });
    let warnings = api.post(&di, "/actions", misspelled).await.expect(201)["warnings"].to_string();
    assert!(warnings.contains("Did you mean `required`?"), "{warnings}");
    for (path, body, says) in [
        ("/actions", json!({ "key": "1password.read" }), "starting with a letter"),
        ("/requests", json!({ "action": "database.migrate", "target": {} }), "isn't turned on"),
    ] {
        let errors = api.post(&di, path, body).await.expect(422)["errors"].to_string();
        assert!(errors.contains(says), "{errors}");
    }
}

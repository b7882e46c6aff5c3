//! Which targets need someone else's approval, over REST and in the command.

use crate::world::changes::Approved;
use axum::http::Method;
use governance::Place;
use serde_json::{Value, json};
use service::page::PageRequest;
use tempfile::TempDir;

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{countersign, listen};
use crate::rest::examples::{deployment, simple_policy};

async fn production(api: &Api, auth: &TestAuth) -> Value {
    let coverage = api.get(auth, "/coverage?action=release.deploy&environment=api/production").await.expect(200);
    assert_eq!(coverage["items"].as_array().unwrap().len(), 1, "{coverage}");
    coverage["items"][0].clone()
}

async fn secret(api: &Api) -> String {
    let scopes = ["policies.manage", "requests.read", "requests.open"];
    let TestAuth::Token(secret) = api.token(&api.cast.di, &scopes).await else { panic!("not a token") };
    secret
}

fn hours(name: &str, start: u8, end: u8) -> Value {
    let mut policy = simple_policy(name);
    policy["conditions"] = json!({ "startHour": start, "endHour": end });
    policy
}

#[tokio::test]
async fn day_and_night_add_up_and_the_simulator_confirms_each_gap() {
    let api = api().await;
    let di = api.person("di").await;
    for (next, need) in [(hours("Day", 6, 22), "never"), (hours("Night", 22, 6), "sometimes")] {
        let item = production(&api, &di).await;
        assert_eq!((&item["needsApproval"], &item["production"]), (&json!(need), &json!(true)), "{item}");
        let example =
            json!({ "action": "release.deploy", "target": deployment()["target"], "at": item["gap"]["exampleAt"] });
        assert_eq!(api.post(&di, "/simulations", example).await.expect(200)["gate"], "allowed");
        api.bind_policy(&di, next).await;
    }
    let item = production(&api, &di).await;
    assert_eq!(
        (&item["needsApproval"], &item["label"], item.get("gap")),
        (&json!("always"), &json!("1 approval"), None)
    );
}

#[tokio::test]
async fn coverage_names_the_last_success_and_refuses_unknown_names() {
    let api = api().await;
    let (di, pipeline) = (api.person("di").await, api.pipeline().await);
    assert_eq!(production(&api, &di).await.get("lastDeployed"), None);
    for (artifact, status) in [("api:1", "succeeded"), ("api:2", "succeeded"), ("api:3", "failed")] {
        let mut body = deployment();
        body["artifact"] = json!(artifact);
        let request = api.post(&pipeline, "/requests", body).await.expect(201);
        let (path, digest) = (format!("/requests/{}", id(&request)), &request["payload"]["digest"]);
        let claim = api.post(&pipeline, &format!("{path}/claim"), json!({ "payloadDigest": digest })).await.body;
        let result = json!({ "claimId": claim["claimId"], "status": status });
        api.post(&pipeline, &format!("{path}/result"), result).await.expect(200);
    }
    assert_eq!(production(&api, &di).await["lastDeployed"]["artifact"], "api:2");

    for (query, field) in
        [("project=apo", "project"), ("environment=prodution", "environment"), ("action=deploy", "action")]
    {
        assert_eq!(api.get(&di, &format!("/coverage?{query}")).await.expect(422)["errors"][0]["field"], field);
    }
}

#[tokio::test]
async fn command_fails_on_a_gap_and_a_plan_says_when_it_opens_one() {
    let api = api().await;
    let (di, url, token) = (api.person("di").await, listen(&api).await, secret(&api).await);
    let check = ["policy", "coverage", "--environment", "api/production", "--fail-on-gap"];
    let table = countersign(&url, &token, &check).await.unwrap().expect(1);
    assert!(table.contains("Unprotected"), "{table}");
    api.bind_policy(&di, simple_policy("Gate")).await;
    assert!(countersign(&url, &token, &check).await.unwrap().expect(0).contains("1 approval"));

    let exported = countersign(&url, &token, &["policy", "export", "--output", "json"]).await.unwrap();
    let (mut file, folder) = (exported.json(0), TempDir::new().unwrap());
    file["bindings"][0]["mode"] = json!("observe");
    let path = folder.path().join("policies.json");
    std::fs::write(&path, file.to_string()).unwrap();
    let plan = countersign(&url, &token, &["policy", "plan", path.to_str().unwrap()]).await.unwrap();
    assert!(plan.err.contains("Opens a gap") && plan.err.contains("api / production"), "{}", plan.err);
}

#[tokio::test]
async fn commands_take_targets_in_both_forms_and_days() {
    let api = api().await;
    let (url, token) = (listen(&api).await, secret(&api).await);
    let run = async |args: &[&str]| countersign(&url, &token, args).await.unwrap();
    let open = ["request", "open", "--action", "release.deploy", "--output", "json"];
    let staging = run(&[&open[..], &["--environment", "api/staging"]].concat()).await.json(0);
    let day = &staging["createdAt"].as_str().unwrap()[..10];
    let forms: [&[&str]; 3] = [
        &["--environment", "api/production"],
        &["--project", "api", "--environment", "production"],
        &["--project", "api", "--environment", "api/production"],
    ];
    for (earlier, target) in forms.into_iter().enumerate() {
        let opened = run(&[&open, target].concat()).await.json(0);
        assert_eq!(opened["target"]["resource"]["id"], json!(api.cast.production));
        let list =
            run(&[&["request", "list", "--from", day, "--until", day, "--output", "json"], target].concat()).await;
        assert_eq!(list.json(0).as_array().unwrap().len(), earlier + 1, "{target:?}");
        let export = run(&[&["request", "export", "--from", day, "--until", day], target].concat()).await.expect(0);
        assert_eq!(export.lines().count(), earlier + 2, "{export}");
        for command in [&["inbox"][..], &["schedule", "calendar"], &["policy", "coverage"]] {
            assert_eq!(run(&[command, target].concat()).await.err, "", "{command:?} {target:?}");
        }
    }
    assert_eq!(run(&["request", "list", "--until", "2020-01-01"]).await.expect(0), "No requests found.\n");

    let refused = run(&[&open[..], &["--environment", "api/prodution"]].concat()).await;
    assert!(
        refused.err.contains("--environment: ") && refused.err.contains("Did you mean `production`?"),
        "{}",
        refused.err
    );
    assert!(!refused.err.contains("target."), "{}", refused.err);
}

#[tokio::test]
async fn history_keeps_the_changes_that_removed_protection() {
    let api = api().await;
    let di = api.person("di").await;
    let path = format!("/approval-policies/{}", api.bind_policy(&di, simple_policy("Gate")).await);
    let mut narrowed = simple_policy("Gate");
    narrowed["conditions"] = json!({ "environments": ["staging"] });
    assert!(
        api.post(&di, &format!("{path}/versions"), json!({ "policy": narrowed }))
            .approved(&api.world.system, &api.cast.di)
            .await
            .status
            < 300
    );
    let binding = id(&api.get(&di, &path).await.expect(200)["bindings"][0]);
    assert!(
        api.delete(&di, &format!("/policy-bindings/{binding}")).approved(&api.world.system, &api.cast.di).await.status
            < 300
    );
    let windows = json!([{ "kind": "deny", "start": "2030-01-01T00:00", "end": "2030-01-02T00:00" }]);
    let schedule = json!({ "name": "Freeze", "windows": windows });
    let created =
        api.post(&di, "/schedules", json!({ "schedule": schedule, "bindings": [{ "project": "api" }] })).await;
    let (path, unbound) =
        (format!("/schedules/{}", id(&created.expect(201))), json!({ "schedule": schedule, "bindings": [] }));
    api.send(&di, Method::PUT, &path, Some(unbound), &[]).await.expect(200);

    let place = Place::Environment(api.cast.production);
    let events =
        service::coverage::history(&api.world.system, &api.cast.di, place, &PageRequest::first()).await.unwrap();
    let kinds: Vec<_> = events.items.iter().filter_map(|event| Some(event.kind?.key())).take(5).collect();
    assert_eq!(kinds, ["schedule.changed", "schedule.created", "binding.removed", "policy.changed", "binding.created"]);
}

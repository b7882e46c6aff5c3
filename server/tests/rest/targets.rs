//! Policies keep applying to a target, regardless of how the target is named or edited.

use crate::world::changes::Approved;
use axum::http::Method;
use governance::authoring::policy_file::PolicyFile;
use governance::wire::directory::EnvironmentBody;
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};
use service::Error;
use service::directory::environments;
use service::policies::ChangeReason;

use crate::rest::api::{Api, ApiResponse, TestAuth, api, id};
use crate::rest::examples::{deployment, simple_policy};

async fn put(api: &Api, auth: &TestAuth, path: &str, body: Value) -> ApiResponse {
    api.send(auth, Method::PUT, path, Some(body), &[]).await
}

async fn open_request(api: &Api, auth: &TestAuth, action: &str, target: Value) -> ApiResponse {
    api.post(auth, "/requests", json!({ "action": action, "target": target })).await
}

async fn api_with_any_target_action() -> (Api, TestAuth) {
    let api = api().await;
    let di = api.person("di").await;
    let action = json!({ "key": "secret.read", "targets": ["organization", "project", "cluster", "environment"] });
    api.post(&di, "/actions", action).await.expect(201);
    (api, di)
}

#[tokio::test]
async fn empty_target_name_is_refused_only_if_it_would_skip_a_policy() {
    let (api, di) = api_with_any_target_action().await;
    let widened = [
        ("secret.read", json!({ "project": "api", "environment": "" })),
        ("secret.read", json!({ "project": "api", "environment": " " })),
        ("secret.read", json!({ "project": "", "environment": "" })),
        ("command.execute", json!({ "cluster": "eu-1", "project": "", "environment": "" })),
    ];
    for (action, target) in &widened {
        assert_eq!(open_request(&api, &di, action, target.clone()).await.expect(201)["gate"], "allowed");
    }
    api.bind_policy(
        &di,
        json!({ "name": "Gate", "scope": "environment", "actions": ["secret.read", "command.execute"] }),
    )
    .await;
    for (action, target) in &widened {
        let refused = open_request(&api, &di, action, target.clone()).await.expect(422);
        assert!(refused["errors"].to_string().contains("would skip the policy Gate"), "{refused}");
        api.post(&di, "/simulations", json!({ "action": action, "target": target })).await.expect(422);
    }
    let harmless = [
        (json!({ "project": "api" }), "allowed"),
        (json!({ "project": "api", "environment": "staging", "cluster": "" }), "allowed"),
        (json!({ "project": "api", "environment": "production", "cluster": "" }), "pending"),
    ];
    for (target, gate) in harmless {
        assert_eq!(open_request(&api, &di, "secret.read", target).await.expect(201)["gate"], gate);
    }
}

#[tokio::test]
async fn an_empty_name_does_not_skip_a_freeze() {
    let (api, di) = api_with_any_target_action().await;
    let frozen = api.post(&di, &format!("/environments/{}/freeze", api.cast.staging), json!({})).await;
    assert!(frozen.status < 300, "{frozen:?}");
    let refused =
        open_request(&api, &di, "secret.read", json!({ "project": "api", "environment": "" })).await.expect(422);
    assert_eq!(refused["errors"][0]["field"], "target.environment");
    assert!(refused["errors"].to_string().contains("would skip the freeze"), "{refused}");
}

#[tokio::test]
async fn naming_the_hosting_cluster_gives_the_same_target() {
    let (short, long) =
        (deployment()["target"].clone(), json!({ "project": "api", "environment": "production", "cluster": "eu-1" }));
    for (first, second) in [(&short, &long), (&long, &short)] {
        let api = api().await;
        let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
        api.bind_policy(&di, simple_policy("Gate")).await;
        let deploy = async |target: &Value| open_request(&api, &el, "release.deploy", target.clone()).await.expect(201);
        let claim = async |request: &Value| {
            let body = json!({ "payloadDigest": request["payload"]["digest"] });
            api.post(&el, &format!("/requests/{}/claim", id(request)), body).await
        };
        let approved = deploy(first).await;
        api.approve(&ana, &id(&approved)).await;
        let (pending, newer) = (deploy(first).await, deploy(second).await);
        api.post(&ana, &format!("/requests/{}/reviews", id(&pending)), json!({ "verdict": "approve" }))
            .await
            .expect(409);
        api.approve(&ana, &id(&newer)).await;
        claim(&newer).await.expect(200);
        assert!(claim(&approved).await.expect(422)["violations"].to_string().contains("newer-released"));
    }
}

#[tokio::test]
async fn omitting_a_field_that_protection_depends_on_is_refused() {
    let api = api().await;
    let di = api.person("di").await;
    let (production, cluster) =
        (format!("/environments/{}", api.cast.production), format!("/clusters/{}", api.cast.eu_1));
    let by_cluster = json!({ "name": "On EU", "scope": "cluster", "actions": ["release.deploy"] });
    let by_name = json!({ "name": "Restarts", "scope": "cluster", "actions": ["cluster.restart"],
        "conditions": { "environments": ["production"] } });
    for policy in [by_cluster, by_name] {
        let policy = id(&api.post(&di, "/approval-policies", policy).await.expect(201));
        api.post(&di, "/policy-bindings", json!({ "policy": policy, "cluster": "eu-1" })).await.expect(201);
    }
    api.post(&di, "/actions", json!({ "key": "flag.change", "payloadSchema": { "type": "object" } })).await.expect(201);
    for (path, field, mut body) in [
        (production.as_str(), "cluster", json!({ "name": "production", "labels": { "team": "pay" } })),
        (cluster.as_str(), "environment", json!({ "slug": "eu-1", "name": "EU", "aliases": ["europe"] })),
        ("/actions/flag.change", "payloadSchema", json!({ "risk": "critical" })),
    ] {
        let before = api.get(&di, path).await.expect(200);
        let refused = put(&api, &di, path, body.clone()).await.expect(409)["detail"].to_string();
        assert!(refused.contains(&format!("`{field}` is left out")) && refused.contains("`null`"), "{refused}");
        assert_eq!(api.get(&di, path).await.expect(200), before);
        body[field] = Value::Null;
        assert!(put(&api, &di, path, body).approved(&api.world.system, &api.cast.di).await.status < 300);
        assert!(api.get(&di, path).await.expect(200)[field].is_null());
    }
}

#[tokio::test]
async fn omitted_field_is_cleared_if_no_policy_depends_on_it() {
    let api = api().await;
    let di = api.person("di").await;
    api.bind_policy(&di, simple_policy("Gate")).await;
    let path = format!("/environments/{}", api.cast.production);
    assert!(put(&api, &di, &path, json!({ "name": "production" })).await.expect(200)["cluster"].is_null());
}

#[tokio::test]
async fn policy_that_can_never_apply_is_not_reported_as_protection() {
    let api = api().await;
    let di = api.person("di").await;
    for conditions in ["environments: [production]", "labels: { tier: critical }"] {
        let file = format!(
            "policies:\n- {{ name: Keep, scope: organization, actions: [break_glass.initiate], conditions: {{ {conditions} }} }}\n\
             bindings:\n- {{ policy: Keep, organization: true }}\n"
        );
        let file = json!(PolicyFile::read(&file).unwrap());
        let plan = api.post(&di, "/policy-set/plan", file.clone()).await.expect(200).to_string();
        assert!(plan.contains("protects nothing") && !plan.contains("stronger"), "{plan}");
        assert!(put(&api, &di, "/policy-set", file).approved(&api.world.system, &api.cast.di).await.status < 300);
        let action = "break_glass.initiate".parse().unwrap();
        assert!(
            service::actions::protecting_policies(&api.world.system, &api.cast.di, action).await.unwrap().is_empty()
        );
    }
}

#[tokio::test]
async fn triggered_by_is_recognized_in_all_common_formats() {
    let api = api().await;
    let (di, ana, pipeline) = (api.person("di").await, api.person("ana").await, api.pipeline().await);
    api.bind_policy(&di, simple_policy("Gate")).await;
    put(&api, &ana, "/code-host-names", json!({ "github": "https://github.com/Ana-GH_acme" })).await.expect(200);
    for starter in ["GitHub:Ana-GH_acme", "@Ana-GH_acme", "Ana <ana@example.com>", "\"Doe, Ana\" <ANA@example.com>"] {
        let mut body = deployment();
        body["triggeredBy"] = json!(starter);
        let request = api.post(&pipeline, "/requests", body).await.expect(201);
        assert_eq!(request["requester"]["name"], "Ana", "{starter}");
        api.post(&ana, &format!("/requests/{}/reviews", id(&request)), json!({ "verdict": "approve" }))
            .await
            .expect(403);
    }
}

#[tokio::test]
async fn request_with_a_supersede_key_from_an_earlier_release_is_still_superseded() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Gate")).await;
    let target = json!({ "project": "api", "environment": "production", "cluster": "eu-1" });
    let older = id(&open_request(&api, &el, "release.deploy", target).await.expect(201));
    let tx = api.world.system.store.write().await.unwrap();
    let host = api.cast.eu_1.0.simple();
    let as_released =
        format!("UPDATE requests SET aim = substr(aim, 1, length(aim) - 1) || '{host}' WHERE state = 'pending'");
    assert_eq!(tx.execute_unprepared(&as_released).await.unwrap().rows_affected(), 1);
    tx.commit().await.unwrap();
    api.world.migrate_again_since("m0044_one_aim").await;
    let newer = api.deploy(&el).await;
    assert_eq!(api.get(&el, &format!("/requests/{older}")).await.expect(200)["supersededBy"]["id"], newer["id"]);
}

#[tokio::test]
async fn taking_an_environment_out_of_a_policy_needs_confirmation() {
    let api = api().await;
    let (system, di) = (&api.world.system, api.person("di").await);
    let policy = json!({ "name": "On EU", "scope": "cluster", "actions": ["release.deploy"] });
    let policy = id(&api.post(&di, "/approval-policies", policy).await.expect(201));
    api.post(&di, "/policy-bindings", json!({ "policy": policy, "cluster": "eu-1" })).await.expect(201);
    let save = async |confirmed| {
        let body =
            EnvironmentBody { name: "production".into(), cluster: Some(String::new()), ..EnvironmentBody::default() };
        environments::update(system, &api.cast.di, api.cast.production, body, &ChangeReason::new("", confirmed)).await
    };
    let Err(Error::Unconfirmed(impact)) = save(None).await else { panic!("it asks") };
    assert_eq!(impact.policies[0].name, "On EU");
    assert_eq!(api.deploy(&di).await["gate"], "pending");
    save(Some(impact.digest())).approved(&api.world.system, &api.cast.di).await.unwrap();
    assert_eq!(api.deploy(&di).await["gate"], "allowed");
}

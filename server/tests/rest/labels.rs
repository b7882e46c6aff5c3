//! Labels of environments and clusters, and policy conditions that match them.

use axum::http::Method;
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api};
use crate::rest::examples::simple_policy;

async fn put(api: &Api, auth: &TestAuth, path: &str, body: Value) -> crate::rest::api::ApiResponse {
    api.send(auth, Method::PUT, path, Some(body), &[]).await
}

#[tokio::test]
async fn labels_are_set_as_an_object_inherited_and_validated() {
    let api = api().await;
    let di = api.person("di").await;
    let cluster = format!("/clusters/{}", api.cast.eu_1);
    let labels = json!({ "tier": "critical", "region": "eu" });
    let body = json!({ "slug": "eu-1", "name": "EU", "labels": labels });
    assert_eq!(put(&api, &di, &cluster, body).await.expect(200)["labels"], labels);

    let production = format!("/environments/{}", api.cast.production);
    let body = json!({ "name": "production", "cluster": "eu-1", "labels": { "tier": "standard" } });
    put(&api, &di, &production, body).await.expect(200);
    let shown = api.get(&di, &production).await.expect(200);
    assert_eq!(
        (&shown["labels"], &shown["inheritedLabels"]),
        (&json!({ "tier": "standard" }), &json!({ "region": "eu" }))
    );

    for (labels, field, says) in [
        (json!({ "tier": "" }), "labels", "`tier` needs a value, such as `tier: yes`"),
        (json!({ "tier": 1 }), "labels.tier", "must be text"),
        (json!(["tier"]), "labels", "must be an object"),
    ] {
        let body = json!({ "name": "production", "cluster": "eu-1", "labels": labels });
        let errors = put(&api, &di, &production, body).await.expect(422)["errors"].clone();
        assert_eq!(errors, json!([{ "field": field, "message": says }]));
    }
}

#[tokio::test]
async fn conditions_take_one_value_or_a_list_for_each_label() {
    let api = api().await;
    let di = api.person("di").await;
    let mut policy = simple_policy("Critical");
    policy["scope"] = json!("organization");
    policy["conditions"] = json!({ "labels": { "tier": ["critical", "high"], "team": "payments" } });
    let created = api.post(&di, "/approval-policies", policy.clone()).await.expect(201);
    assert_eq!(created["policy"]["conditions"]["labels"], policy["conditions"]["labels"]);
    assert_eq!(created["conditionsSay"], "where team is payments and tier is critical or high");

    let body = json!({ "policy": created["id"], "organization": true });
    api.post(&di, "/policy-bindings", body).await.expect(201);
    let body = json!({ "name": "production", "labels": { "tier": "standard", "team": "payments" } });
    put(&api, &di, &format!("/environments/{}", api.cast.production), body).await.expect(200);
    let target = json!({ "project": "api", "environment": "production" });
    let simulated = json!({ "action": "release.deploy", "target": target });
    let simulated = api.post(&di, "/simulations", simulated).await.expect(200).to_string();
    let says = "needs label tier: critical or high; this environment has tier: standard";
    assert!(simulated.contains(says), "{simulated}");

    policy["conditions"] = json!({ "labels": { "tier": 1 } });
    let errors = api.post(&di, "/approval-policies", policy).await.expect(422)["errors"].clone();
    let says = json!([{ "field": "conditions.labels.tier", "message": "must be a text or a list of texts" }]);
    assert_eq!(errors, says);
}

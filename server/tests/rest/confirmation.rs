//! REST confirmation of changes that would make policies or pending requests impossible to satisfy.

use axum::http::Method;
use serde_json::json;

use crate::rest::api::{api, id};
use crate::rest::examples::production_policy;

#[tokio::test]
async fn change_that_makes_approval_impossible_returns_its_impact() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, production_policy()).await;
    let request = id(&api.deploy(&el).await);
    let everyone = ["ana", "bo", "cy"].map(|name| format!("{name}@example.com"));
    let team = json!({ "name": "SRE", "members": [] });
    let path = format!("/teams/{}", api.cast.sre);

    let answer = api.send(&di, Method::PUT, &path, Some(team.clone()), &[]).await.expect(409);
    assert_eq!(answer["type"], "/api/docs#problem-needs-confirmation");
    assert_eq!(answer["impact"]["requests"][0]["id"], request.as_str(), "{answer:#}");
    assert!(answer["impact"]["policies"][0]["reasons"][0].as_str().unwrap().contains("SRE"), "{answer:#}");
    let confirm = answer["confirm"].as_str().unwrap().to_owned();
    api.delete(&di, &path).await.expect(409);
    let put = async |confirm: &str, body: &serde_json::Value| {
        api.send(&di, Method::PUT, &format!("{path}?confirm={confirm}"), Some(body.clone()), &[]).await
    };
    put("true", &team).await.expect(422);
    let other = put(&format!("sha256:{}", "0".repeat(64)), &team).await.expect(409);
    assert_eq!(other["confirm"], confirm.as_str());

    let more = json!({ "name": "SRE", "members": everyone });
    api.send(&di, Method::PUT, &path, Some(more), &[]).await.expect(200);
    let later = id(&api.deploy(&el).await);
    let more = put(&confirm, &team).await.expect(409);
    assert_eq!(more["impact"]["requests"][1]["id"], later.as_str(), "it came after the confirmation: {more:#}");
    put(more["confirm"].as_str().unwrap(), &team).await.expect(200);
    let ana = format!("/members/{}", api.cast.ana.member);
    api.patch(&di, &ana, json!({ "active": false })).await.expect(200);
    assert_eq!(api.delete(&di, &path).await.status, 204, "nothing is left that it could make impossible");
}

#[tokio::test]
async fn binding_a_policy_that_locks_everyone_out_needs_confirmation() {
    let api = api().await;
    let di = api.person("di").await;
    let body =
        json!({ "name": "Nine eyes", "scope": "organization", "exceptActions": [], "quorum": { "minApprovals": 9 } });
    let policy = id(&api.post(&di, "/approval-policies", body.clone()).await.expect(201));
    let bind = json!({ "policy": policy, "organization": true });
    let asked = api.post(&di, "/policy-bindings", bind.clone()).await.expect(409);
    assert_eq!(asked["type"], "/api/docs#problem-needs-confirmation");
    assert!(asked["detail"].as_str().unwrap().contains("`confirm`"), "{asked:#}");
    let stuck = asked["impact"]["policies"][0]["reasons"][0].as_str().unwrap();
    assert_eq!(stuck, "no one could change or remove this policy, or start break-glass, until more people can approve");

    let mut open = body;
    open["exceptActions"] = json!(["break_glass.initiate"]);
    open["name"] = json!("Nine eyes, with a way out");
    let open = id(&api.post(&di, "/approval-policies", open).await.expect(201));
    api.post(&di, "/policy-bindings", json!({ "policy": open, "organization": true })).await.expect(201);

    let mut confirmed = bind;
    confirmed["confirm"] = asked["confirm"].clone();
    api.post(&di, "/policy-bindings", confirmed).await.expect(202);
}

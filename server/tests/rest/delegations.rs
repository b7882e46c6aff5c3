//! Delegations over REST: approving on behalf of a member who is away.

use serde_json::{Value, json};

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

fn policy_allowing_delegates() -> Value {
    let mut policy = simple_policy("Light");
    policy["approvers"] = json!({ "users": ["Ana"] });
    policy["allowDelegates"] = json!(true);
    policy
}

#[tokio::test]
async fn delegate_reviews_on_behalf_of_the_delegator() {
    let api = api().await;
    let (di, ana, cy) = (api.person("di").await, api.person("ana").await, api.person("cy").await);
    api.bind_policy(&di, policy_allowing_delegates()).await;
    let el = api.person("el").await;
    let request = format!("/requests/{}", id(&api.deploy(&el).await));
    let reviews = format!("{request}/reviews");
    let early = json!({ "verdict": "approve", "onBehalfOf": "Ana" });
    assert_eq!(api.post(&cy, &reviews, early).await.expect(422)["errors"][0]["field"], "onBehalfOf");

    let body = json!({ "delegate": "cy@example.com", "firstDay": "2026-01-07", "lastDay": "2026-01-09" });
    let made = api.post(&ana, "/delegations", body).await.expect(201);
    assert_eq!((&made["delegator"]["name"], &made["delegate"]["name"]), (&json!("Ana"), &json!("Cy")));
    assert_eq!((&made["active"], &made["lastDay"]), (&json!(true), &json!("2026-01-09")));
    assert_eq!(api.get(&cy, "/delegations").await.expect(200)["items"], json!([made]));

    let seen = api.get(&cy, &request).await.expect(200);
    assert_eq!(seen["canApprove"]["names"][0]["name"], "Ana");
    let away = &seen["policies"][0]["away"][0];
    assert_eq!((&away["member"]["name"], &away["until"]), (&json!("Ana"), &json!("2026-01-09")));
    assert_eq!(away["delegate"]["name"], "Cy");
    let approved = api.post(&cy, &reviews, json!({ "verdict": "approve" })).await.expect(201);
    let review = &approved["reviews"][0];
    assert_eq!((&review["by"]["name"], &review["onBehalfOf"]["name"]), (&json!("Cy"), &json!("Ana")));
    assert_eq!(approved["state"], "approved");

    let address = format!("/delegations/{}", id(&made));
    assert_eq!(api.delete(&cy, &address).await.status, 204);
    assert_eq!(api.delete(&cy, &address).await.status, 404);
}

#[tokio::test]
async fn allowing_delegates_is_opt_in_and_weakens_the_policy() {
    let api = api().await;
    let di = api.person("di").await;
    let created = api.post(&di, "/approval-policies", simple_policy("Plain")).await.expect(201);
    assert_eq!(created["policy"].get("allowDelegates"), None, "as programs know it");
    let address = format!("/approval-policies/{}", id(&created));
    let mut accepting = simple_policy("Plain");
    accepting["allowDelegates"] = json!(true);
    let compared = api.post(&di, &format!("{address}/comparison"), accepting.clone()).await.expect(200);
    assert_eq!(compared["change"], "weaker", "{compared}");
    api.post(&di, &format!("{address}/versions"), json!({ "policy": accepting })).await.expect(201);
    let shown = api.get(&di, &address).await.expect(200);
    assert_eq!(shown["policy"]["allowDelegates"], true);
}

#[tokio::test]
async fn invalid_date_error_shows_an_example() {
    let api = api().await;
    let di = api.person("di").await;
    let body = json!({ "delegate": "Ana", "firstDay": "26.12.2026", "lastDay": "2026-12-27" });
    for answer in [api.post(&di, "/delegations", body).await, api.get(&di, "/insights?until=26.12.2026").await] {
        assert_eq!(answer.expect(422)["errors"][0]["message"], "must be a day, such as 2026-01-31");
    }
}

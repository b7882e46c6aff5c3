//! Bodies and parameters are parsed strictly, so that a typo never weakens a policy.

use insta::assert_json_snapshot;
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api};
use crate::rest::examples::{deployment, production_policy};

async fn field_errors(api: &Api, auth: &TestAuth, path: &str, body: Value) -> Value {
    api.post(auth, path, body).await.expect(422)["errors"].clone()
}

#[tokio::test]
async fn unknown_nested_field_is_reported_with_its_path() {
    let api = api().await;
    let di = api.person("di").await;
    let mut policy = production_policy();
    policy["quorum"]["minApproval"] = json!(3);
    assert_json_snapshot!(field_errors(&api, &di, "/approval-policies", policy).await, @r#"
    [
      {
        "field": "quorum.minApproval",
        "message": "is unknown. Known: `minApprovals`, `minDistinctTeams`, `requiredUserIds`, `requiredTeamIds`, `requiredOrgRoles`"
      }
    ]
    "#);
    let mut request = deployment();
    request["payload"]["body"] = json!("x");
    assert_json_snapshot!(field_errors(&api, &di, "/requests", request).await, @r#"
    [
      {
        "field": "payload.body",
        "message": "is unknown. Known: `mediaType`, `text`, `json`, `before`"
      }
    ]
    "#);
}

#[tokio::test]
async fn missing_field_or_wrong_type_is_reported() {
    let api = api().await;
    let di = api.person("di").await;
    assert_json_snapshot!(field_errors(&api, &di, "/approval-policies", json!({ "scope": "project" })).await, @r#"
    [
      {
        "field": "name",
        "message": "is required"
      }
    ]
    "#);
    let mut policy = production_policy();
    policy["quorum"]["minApprovals"] = json!("two");
    assert_json_snapshot!(field_errors(&api, &di, "/approval-policies", policy).await, @r#"
    [
      {
        "field": "quorum.minApprovals",
        "message": "must be a whole number"
      }
    ]
    "#);
    policy = production_policy();
    policy["actions"] = json!(["release.deploy", 7]);
    assert_json_snapshot!(field_errors(&api, &di, "/approval-policies", policy).await, @r#"
    [
      {
        "field": "actions[1]",
        "message": "must be text"
      }
    ]
    "#);
    assert_json_snapshot!(field_errors(&api, &di, "/approval-policies", json!([])).await, @r#"
    [
      {
        "field": "body",
        "message": "must be an object"
      }
    ]
    "#);
}

#[tokio::test]
async fn all_errors_in_a_new_request_are_reported_together() {
    let api = api().await;
    let el = api.person("el").await;
    let body = json!({
        "action": "release.deplyo",
        "target": { "project": "shop", "cluster": "eu-9" },
        "payload": { "json": {}, "text": "" }
    });
    assert_json_snapshot!(field_errors(&api, &el, "/requests", body).await, @r#"
    [
      {
        "field": "action",
        "message": "unknown action `release.deplyo`. Did you mean `release.deploy`?"
      },
      {
        "field": "target.project",
        "message": "project `shop` not found. Check the spelling, or add it under Other names in the project's settings"
      },
      {
        "field": "target.cluster",
        "message": "cluster `eu-9` not found. Check the spelling, or add it as another name of a cluster in Settings → Clusters. Did you mean `eu-1`?"
      },
      {
        "field": "payload",
        "message": "needs either text or json"
      }
    ]
    "#);
}

#[tokio::test]
async fn unknown_or_invalid_query_parameter_is_refused() {
    let api = api().await;
    let di = api.person("di").await;
    let cases = [
        "/requests?state=pending",
        "/requests?status=done",
        "/requests?type=deploy",
        "/requests?canApprove=yes",
        "/requests?eligible=no",
        "/requests?limit=0",
        "/requests?limit=1000",
        "/requests?order=age",
        "/requests?after=x",
        "/requests?after=newest-7&order=risk",
        "/requests?q=a&q=b",
        "/audit-events?kind=request.opend",
        "/audit-events?from=yesterday",
        "/policy-bindings?policy=x",
        "/teams?page=2",
    ];
    let mut told = Vec::new();
    for case in cases {
        let error = api.get(&di, case).await.expect(422)["errors"][0].clone();
        told.push(format!("{case} -> {}: {}", error["field"].as_str().unwrap(), error["message"].as_str().unwrap()));
    }
    assert_json_snapshot!(told, @r#"
    [
      "/requests?state=pending -> state: is unknown. Known: `status`, `type`, `canApprove`, `needsMe`, `requester`, `project`, `cluster`, `environment`, `policy`, `stale`, `from`, `until`, `date`, `basis`, `number`, `q`, `order`, `after`, `limit`, `eligible`, `strict`",
      "/requests?status=done -> status: must be one of pending, decided, approved, executing, succeeded, failed, rejected, cancelled, expired",
      "/requests?type=deploy -> type: must be one of cluster, project, release, promotion, rollback, security",
      "/requests?canApprove=yes -> canApprove: must be true or false",
      "/requests?eligible=no -> eligible: must be true or false",
      "/requests?limit=0 -> limit: must be 1 to 200",
      "/requests?limit=1000 -> limit: must be 1 to 200",
      "/requests?order=age -> order: must be one of newest, oldest, risk",
      "/requests?after=x -> after: isn't the `next` of a page",
      "/requests?after=newest-7&order=risk -> after: belongs to a page in another order",
      "/requests?q=a&q=b -> q: appears more than once",
      "/audit-events?kind=request.opend -> kind: kind `request.opend` not found",
      "/audit-events?from=yesterday -> from: must be a time, such as 2026-01-31T12:00:00Z",
      "/policy-bindings?policy=x -> policy: must be an id (UUID)",
      "/teams?page=2 -> page: is unknown. Known: `after`, `limit`"
    ]
    "#);
}

#[tokio::test]
async fn year_with_two_digits_is_refused() {
    let api = api().await;
    let di = api.person("di").await;
    for path in ["/requests", "/requests/export", "/audit-events", "/audit-events/report", "/break-glass-sessions"] {
        let problem = api.get(&di, &format!("{path}?until=28-01-31T00:00:00Z")).await.expect(422);
        let expected = json!([{ "field": "until", "message": "must be a time, such as 2026-01-31T12:00:00Z" }]);
        assert_eq!(problem["errors"], expected, "{path}");
    }

    let mut request = deployment();
    request["notBefore"] = json!("27-01-20T18:00:00Z");
    assert_eq!(field_errors(&api, &di, "/requests", request).await[0]["field"], "notBefore");
}

#[tokio::test]
async fn imported_list_can_fill_its_limit_but_must_be_unicode() {
    let api = api().await;
    let di = api.person("di").await;
    let full = format!("project,note\nshop,{}", "\t".repeat(1_000_000));
    let import = api.post(&di, "/project-imports", json!({ "list": full, "dryRun": true })).await.expect(200);
    assert_eq!(import["projects"][0]["slug"], "shop");

    let garbled = json!({ "list": "project;team\nshop;Zesp\u{fffd}\u{fffd}" });
    let errors = field_errors(&api, &di, "/project-imports", garbled).await;
    assert_eq!(errors[0]["message"], "isn't UTF-8. Save it as CSV UTF-8");
}

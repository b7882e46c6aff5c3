//! Simulations of hypothetical requests, and replays of past requests against a policy.

use chrono::TimeDelta;
use serde_json::{Value, json};

use crate::rest::api::{api, id};
use crate::rest::examples::{production_policy, simple_policy};

fn simulation_body(reviews: Value) -> Value {
    json!({
        "actor": "El",
        "action": "release.deploy",
        "target": { "project": "api", "environment": "production" },
        "at": "2026-01-07T18:00:00Z",
        "reviews": reviews
    })
}

#[tokio::test]
async fn simulation_returns_the_outcome_with_every_reason() {
    let api = api().await;
    let di = api.person("di").await;
    api.bind_policy(&di, production_policy()).await;
    let answer =
        api.post(&di, "/simulations", simulation_body(json!([{ "by": "bo@example.com", "verdict": "approve" }]))).await;
    insta::assert_json_snapshot!(answer.to_snapshot(), @r#"
    {
      "body": {
        "action": "release.deploy",
        "actionName": "Release Deploy",
        "actor": {
          "id": "[id]",
          "name": "El"
        },
        "at": "2026-01-07T18:00:00Z",
        "finish": {
          "members": [
            {
              "id": "[id]",
              "name": "Ana"
            }
          ],
          "proven": true,
          "says": "Ana"
        },
        "gate": "pending",
        "payloadDigest": "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        "policies": [
          {
            "id": "[id]",
            "matched": true,
            "name": "Production Deploy Gate",
            "quorum": "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead",
            "standing": {
              "bindings": [
                {
                  "level": "environment",
                  "name": "api / production"
                }
              ],
              "eligible": [
                {
                  "ground": "member of SRE",
                  "id": "[id]",
                  "name": "Ana"
                },
                {
                  "ground": "member of SRE",
                  "id": "[id]",
                  "name": "Bo"
                },
                {
                  "ground": "can review requests",
                  "id": "[id]",
                  "name": "Cy"
                },
                {
                  "ground": "can review requests",
                  "id": "[id]",
                  "name": "Di"
                }
              ],
              "infeasible": [],
              "missing": [
                "approval from a tech-lead and another team"
              ],
              "mode": "enforce",
              "satisfied": false,
              "verdict": {
                "because": [
                  {
                    "holds": false,
                    "rule": "min-approvals",
                    "says": "1 of 2 approvals: needs 1 approval"
                  },
                  {
                    "holds": false,
                    "rule": "min-distinct-teams",
                    "says": "approvals from 1 of 2 different teams: needs approvals from 1 more team"
                  },
                  {
                    "holds": true,
                    "rule": "required-team",
                    "says": "1 of 1 approval from SRE: Bo"
                  },
                  {
                    "holds": false,
                    "rule": "required-org-role",
                    "says": "0 of 1 approval from a tech-lead"
                  }
                ],
                "holds": false,
                "rule": "quorum",
                "says": "Production Deploy Gate isn't satisfied yet"
              }
            },
            "version": 1,
            "why": {
              "because": [
                {
                  "holds": true,
                  "rule": "bound",
                  "says": "bound to api / production (environment)"
                },
                {
                  "holds": true,
                  "rule": "protects",
                  "says": "protects Deploy"
                }
              ],
              "holds": true,
              "rule": "policy",
              "says": "Production Deploy Gate applies"
            }
          }
        ],
        "reviews": [
          {
            "by": {
              "id": "[id]",
              "name": "Bo"
            },
            "received": "recorded",
            "verdict": "approve"
          }
        ],
        "says": "approval required by Production Deploy Gate",
        "state": "pending",
        "target": {
          "environment": "production",
          "name": "api / production",
          "project": "api",
          "resource": {
            "id": "[id]",
            "kind": "environment"
          }
        },
        "violations": []
      },
      "status": "200 OK"
    }
    "#);
}

#[tokio::test]
async fn simulation_supports_custom_actions() {
    let api = api().await;
    let di = api.person("di").await;
    api.post(&di, "/actions", json!({ "key": "terraform.apply", "name": "Terraform Rollout" })).await.expect(201);
    let mut policy = simple_policy("Infrastructure");
    policy["actions"] = json!(["terraform.apply"]);
    api.bind_policy(&di, policy).await;
    let simulate = async |reviews: Value| {
        let mut body = simulation_body(reviews);
        body["action"] = json!("terraform.apply");
        api.post(&di, "/simulations", body).await.expect(200)
    };
    let pending = simulate(json!([])).await;
    assert_eq!(pending["actionName"], "Terraform Rollout");
    assert_eq!(pending["says"], "approval required by Infrastructure");
    let approved = simulate(json!([{ "by": "Bo", "verdict": "approve" }])).await;
    assert_eq!(approved["state"], "approved");
}

#[tokio::test]
async fn members_can_simulate_but_tokens_need_a_scope() {
    let api = api().await;
    let el = api.person("el").await;
    api.post(&el, "/simulations", simulation_body(json!([]))).await.expect(200);
    let reader = api.token(&api.cast.di, &["requests.read"]).await;
    assert_eq!(api.post(&reader, "/simulations", simulation_body(json!([]))).await.expect(200)["gate"], "allowed");
    let auditor = api.token(&api.cast.di, &["audit.read"]).await;
    api.post(&auditor, "/simulations", simulation_body(json!([]))).await.expect(403);
}

#[tokio::test]
async fn simulation_reports_every_invalid_field() {
    let api = api().await;
    let di = api.person("di").await;
    let body = json!({
        "actor": "Zoe",
        "action": "release.deploy",
        "target": { "project": "api" },
        "reviews": [{ "by": "Yan", "verdict": "approve" }]
    });
    insta::assert_json_snapshot!(api.post(&di, "/simulations", body).await.expect(422)["errors"], @r#"
    [
      {
        "field": "actor",
        "message": "member `Zoe` not found"
      },
      {
        "field": "reviews[0].by",
        "message": "member `Yan` not found"
      },
      {
        "field": "target.environment",
        "message": "Release Deploy needs an environment"
      }
    ]
    "#);
}

#[tokio::test]
async fn replay_reports_what_a_policy_version_would_have_changed() {
    let api = api().await;
    let (di, el, bo) = (api.person("di").await, api.person("el").await, api.person("bo").await);
    let open = id(&api.deploy(&el).await);
    let policy = api.bind_policy(&di, simple_policy("Light")).await;
    let gated = id(&api.deploy(&el).await);
    api.world.clock.advance(TimeDelta::minutes(30));
    api.approve(&bo, &gated).await;
    let replay = format!("/approval-policies/{policy}/replay");

    // With the current version, only the request opened before the binding newly requires approval.
    let answer = api.post(&di, &replay, json!({})).await.expect(200);
    assert_eq!((&answer["requests"], &answer["gatedThen"], &answer["gatedNow"]), (&json!(3), &json!(1), &json!(2)));
    assert_eq!(answer["differences"][0]["difference"], "newlyGated");
    assert_eq!(answer["differences"][0]["requests"][0]["id"], open);
    assert_eq!(answer["waiting"]["totalMedianSeconds"], 30 * 60);

    let mut draft = simple_policy("Light");
    draft["approvers"] = json!({ "users": ["Ana"] });
    let answer = api.post(&di, &replay, json!({ "policy": draft })).await.expect(200);
    let changed = &answer["differences"][1];
    assert_eq!((&changed["difference"], &changed["requests"][0]["id"]), (&json!("asksOthers"), &json!(gated)));
    assert_eq!(changed["requests"][0]["gained"], json!([]));
    assert_eq!(changed["requests"][0]["lost"].as_array().unwrap().len(), 3);

    draft["conditions"] = json!({ "environments": ["staging"] });
    let answer = api.post(&di, &replay, json!({ "policy": draft })).await.expect(200);
    assert_eq!(answer["differences"][0]["difference"], "noLongerGated");

    let nowhere = json!({ "policy": simple_policy("New"), "places": [] });
    assert_eq!(api.post(&di, "/replays", nowhere).await.expect(200)["differences"], json!([]));
    let there = json!({ "policy": simple_policy("New"), "places": [{ "environment": "api/production" }] });
    let answer = api.post(&di, "/replays", there).await.expect(200);
    assert_eq!(answer["differences"][0]["count"], 1);
    assert_eq!(answer["differences"][1]["difference"], "gatedAlso");
}

#[tokio::test]
async fn replay_refuses_invalid_input() {
    let api = api().await;
    let di = api.person("di").await;
    let policy = api.bind_policy(&di, simple_policy("Light")).await;
    let replay = format!("/approval-policies/{policy}/replay");
    let mut told = Vec::new();
    for body in [
        json!({ "days": 0 }),
        json!({ "days": 366 }),
        json!({ "version": 2 }),
        json!({ "version": 1, "policy": simple_policy("Light") }),
        json!({ "places": [{ "project": "api" }] }),
        json!({ "places": [{ "environment": "api/nowhere" }, {}] }),
    ] {
        for error in api.post(&di, &replay, body).await.expect(422)["errors"].as_array().unwrap() {
            told.push(format!("{}: {}", error["field"].as_str().unwrap(), error["message"].as_str().unwrap()));
        }
    }
    insta::assert_json_snapshot!(told, @r#"
    [
      "days: must be 1 to 365",
      "days: must be 1 to 365",
      "version: version 2 not found",
      "version: must be a version or a draft, not both",
      "places[0]: must be of the policy's scope, environment",
      "places[0].environment: environment `nowhere` not found in this project. Check the spelling, or add it under Other names in the environment's settings",
      "places[1]: needs exactly one of organization, project, environment, cluster"
    ]
    "#);
}

#[tokio::test]
async fn simulation_takes_a_planned_start_and_names_an_invalid_option() {
    let api = api().await;
    let di = api.person("di").await;
    let mut body = simulation_body(json!([]));
    (body["artifact"], body["ticket"]) = (json!("v1"), json!("OPS-12"));
    body["notBefore"] = json!("2026-01-08T02:00:00Z");
    let simulation = api.post(&di, "/simulations", body.clone()).await.expect(200);
    assert_eq!(simulation["start"]["at"], "2026-01-08T02:00:00Z", "{simulation}");
    body["notBefore"] = json!("soon");
    let problem = api.post(&di, "/simulations", body).await.expect(422);
    assert_eq!(problem["errors"][0]["field"], "notBefore", "{problem}");
}

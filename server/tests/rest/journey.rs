//! Response snapshots for the whole life of one request, from opening to result.

use axum::http::header;
use insta::assert_json_snapshot;
use serde_json::{Value, json};

use crate::rest::api::{ApiResponse, api, id, redacted};
use crate::rest::examples::{deployment, production_policy};

/// Summarizes a request's state and the approval progress of each policy.
fn progress(request: &Value) -> Value {
    let policies = request["policies"].as_array().unwrap().iter();
    let policies = policies.map(|policy| {
        json!({ "satisfied": policy["satisfied"], "approvals": policy["approvals"], "missing": policy["missing"] })
    });
    json!({ "state": request["state"], "policies": policies.collect::<Vec<_>>() })
}

#[tokio::test]
async fn deployment_is_opened_approved_twice_claimed_once_and_reported() {
    let api = api().await;
    let (ana, bo, di, el) =
        (api.person("ana").await, api.person("bo").await, api.person("di").await, api.person("el").await);
    let pipeline = api.pipeline().await;
    api.bind_policy(&di, production_policy()).await;

    let opened = api.post(&pipeline, "/requests", deployment()).await;
    let request = id(&opened.body);
    assert_eq!(opened.header(header::LOCATION), format!("/api/v1/requests/{request}"));
    assert_json_snapshot!(opened.to_snapshot(), @r#"
    {
      "body": {
        "action": "release.deploy",
        "actionName": "Release Deploy",
        "canApprove": {
          "eligible": false,
          "reason": "API tokens can't review requests."
        },
        "canCancel": true,
        "createdAt": "2026-01-07T12:00:00Z",
        "expiresAt": "2026-01-14T12:00:00Z",
        "finish": {
          "members": [
            {
              "id": "[id]",
              "name": "Ana"
            },
            {
              "id": "[id]",
              "name": "Di"
            }
          ],
          "proven": true,
          "says": "Ana, and one of Bo, Cy or Di"
        },
        "gate": "pending",
        "id": "[id]",
        "number": 2,
        "observed": [],
        "payload": {
          "dangers": [],
          "digest": "sha256:ad028de9e4fef50fa6c77f41ea36871c7443159bf1c1fdfe8a2e77c933cd8cf9",
          "mediaType": "application/yaml",
          "summary": {
            "counts": {
              "add": 0,
              "apply": 0,
              "change": 1,
              "destroy": 0,
              "forget": 0,
              "import": 0,
              "move": 0
            },
            "dangers": [],
            "format": "values",
            "headline": "1.4.1 → 1.4.2. No other setting changed.",
            "lines": [
              {
                "count": 1,
                "dangers": [],
                "line": "A1",
                "text": "image 1.4.1 → 1.4.2"
              }
            ],
            "more": 0,
            "notes": []
          }
        },
        "policies": [
          {
            "approvals": 0,
            "bindings": [
              {
                "level": "environment",
                "name": "api / production"
              }
            ],
            "conditions": "always",
            "eligible": [
              {
                "id": "[id]",
                "name": "Di"
              },
              {
                "id": "[id]",
                "name": "Ana"
              },
              {
                "id": "[id]",
                "name": "Bo"
              },
              {
                "id": "[id]",
                "name": "Cy"
              }
            ],
            "finding": {
              "because": [
                {
                  "holds": false,
                  "rule": "min-approvals",
                  "says": "0 of 2 approvals: needs 2 approvals"
                },
                {
                  "holds": false,
                  "rule": "min-distinct-teams",
                  "says": "approvals from 0 of 2 different teams: needs approvals from 2 different teams"
                },
                {
                  "holds": false,
                  "rule": "required-team",
                  "says": "0 of 1 approval from SRE"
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
            },
            "id": "[id]",
            "infeasible": [],
            "missing": [
              "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead"
            ],
            "mode": "enforce",
            "name": "Production Deploy Gate",
            "quorum": "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead",
            "required": 2,
            "satisfied": false,
            "version": 1
          }
        ],
        "policyNotes": [
          {
            "description": "Two people look at every deployment.",
            "id": "[id]",
            "name": "Production Deploy Gate"
          }
        ],
        "reason": "Fix checkout",
        "requester": {
          "id": "[id]",
          "name": "El"
        },
        "reviews": [],
        "risk": "high",
        "since": "2026-01-07T12:00:00Z",
        "stale": false,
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
        "type": "release",
        "url": "https://countersign.example/approvals/[id]",
        "verb": "Deploy",
        "viaToken": true
      },
      "status": "201 Created"
    }
    "#);
    let path = format!("/requests/{request}");

    // The requester can't approve, either in person or through the token.
    assert_json_snapshot!(api.get(&el, &path).await.expect(200)["canApprove"], @r#"
    {
      "eligible": false,
      "reason": "You can't approve your own request."
    }
    "#);
    assert_json_snapshot!(api.post(&el, &format!("{path}/reviews"), json!({ "verdict": "approve" })).await.to_snapshot(), @r#"
    {
      "body": {
        "detail": "you are not an eligible approver for this request",
        "status": 403,
        "title": "Not an eligible approver",
        "type": "/api/docs#problem-not-eligible"
      },
      "status": "403 Forbidden"
    }
    "#);
    let by_token = api.post(&pipeline, &format!("{path}/reviews"), json!({ "verdict": "approve" })).await;
    assert_json_snapshot!(by_token.to_snapshot(), @r#"
    {
      "body": {
        "detail": "API tokens can't review requests",
        "status": 403,
        "title": "Not allowed with this token",
        "type": "/api/docs#problem-token-forbidden"
      },
      "status": "403 Forbidden"
    }
    "#);
    let digest = opened.body["payload"]["digest"].clone();
    let early = api.post(&pipeline, &format!("{path}/claim"), json!({ "payloadDigest": digest })).await;
    assert_json_snapshot!(early.to_snapshot(), @r#"
    {
      "body": {
        "detail": "this request isn't approved: it is pending",
        "status": 409,
        "title": "Not approved",
        "type": "/api/docs#problem-not-approved"
      },
      "status": "409 Conflict"
    }
    "#);

    assert_json_snapshot!(progress(&api.approve(&bo, &request).await), @r#"
    {
      "policies": [
        {
          "approvals": 1,
          "missing": [
            "approval from a tech-lead and another team"
          ],
          "satisfied": false
        }
      ],
      "state": "pending"
    }
    "#);
    let body = json!({ "verdict": "approve", "comment": "Looks right" });
    let reviewed = api.post(&ana, &format!("{path}/reviews"), body).await;
    assert_json_snapshot!(progress(&reviewed.expect(201)), @r#"
    {
      "policies": [
        {
          "approvals": 2,
          "missing": [],
          "satisfied": true
        }
      ],
      "state": "approved"
    }
    "#);

    let other = format!("sha256:{}", "0".repeat(64));
    let changed = api.post(&pipeline, &format!("{path}/claim"), json!({ "payloadDigest": other })).await;
    assert_json_snapshot!(changed.to_snapshot(), @r#"
    {
      "body": {
        "detail": "policy violations",
        "status": 422,
        "title": "Policy violations",
        "type": "/api/docs#problem-policy-violations",
        "violations": [
          {
            "code": "payload-mismatch",
            "message": "the payload isn't the one that was approved"
          }
        ]
      },
      "status": "422 Unprocessable Entity"
    }
    "#);
    let claim = api.post(&pipeline, &format!("{path}/claim"), json!({ "payloadDigest": digest })).await;
    assert_json_snapshot!(claim.to_snapshot(), @r#"
    {
      "body": {
        "claimId": "[id]"
      },
      "status": "200 OK"
    }
    "#);
    let second = api.post(&pipeline, &format!("{path}/claim"), json!({ "payloadDigest": digest })).await;
    assert_json_snapshot!(second.to_snapshot(), @r#"
    {
      "body": {
        "detail": "this request has already been claimed",
        "status": 409,
        "title": "Already claimed",
        "type": "/api/docs#problem-already-claimed"
      },
      "status": "409 Conflict"
    }
    "#);

    let result = json!({ "claimId": claim.body["claimId"], "status": "succeeded", "detail": "Rolled out to 3 pods" });
    let reported = api.post(&pipeline, &format!("{path}/result"), result.clone()).await.expect(200);
    assert_json_snapshot!(redacted(&json!({ "state": reported["state"], "claim": reported["claim"] })), @r#"
    {
      "claim": {
        "claimId": "[id]",
        "detail": "Rolled out to 3 pods",
        "since": "2026-01-07T12:00:00Z",
        "state": "succeeded"
      },
      "state": "succeeded"
    }
    "#);
    assert_eq!(api.post(&pipeline, &format!("{path}/result"), result).await.status, 409);

    assert_json_snapshot!(timeline(&api.get(&di, &format!("/audit-events?request={request}")).await), @r#"
    [
      "request.opened: El with pipeline requested approval",
      "request.reviewed: Bo approved",
      "request.reviewed: Ana approved",
      "request.approved: Countersign marked the request as approved: all requirements are met",
      "request.claim_refused: El with pipeline couldn't run the request: the payload isn't the one that was approved",
      "request.claimed: El with pipeline started running the request",
      "request.succeeded: El with pipeline reported success"
    ]
    "#);
}

/// Formats each event as one line, oldest first.
fn timeline(answer: &ApiResponse) -> Vec<String> {
    let events = answer.body["items"].as_array().unwrap().iter().rev();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    events
        .map(|event| {
            let actor = event["actor"]["name"].as_str().unwrap_or("Countersign");
            let with = event["token"].as_str().map(|token| format!(" with {token}")).unwrap_or_default();
            format!("{}: {actor}{with} {}", text(&event["kind"]), text(&event["sentence"]))
        })
        .collect()
}

//! The main writes. Each round leaves the company much as it was.

use super::Timings;
use super::company::{Company, access_for};
use crate::client::json_of;
use crate::demo::{Demo, id_of};
use anyhow::Result;
use hyper::Method;
use serde_json::{Value, json};

/// About 500 KB of manifests.
const MANIFESTS: usize = 1_700;

/// Times a whole release.
pub async fn release(demo: &Demo, company: &mut Company, timings: &mut Timings) -> Result<()> {
    let client = &mut company.client;
    let opened = timings.time("release: open", demo.open(client, 2)).await?;
    let id = id_of(&opened)?;
    for person in ["priya", "sofia"] {
        timings.time("release: review", demo.review(client, &id, person, "approve")).await?;
    }
    timings.time("release: gate", client.get(&format!("/api/v1/requests/{id}/gate"), Some(&demo.token))).await?;
    let claim = timings.time("release: claim", demo.claim(client, &json_of(&opened)?)).await?;
    timings.time("release: result", demo.report(client, &id, &claim)).await?;
    Ok(())
}

pub async fn changes(company: &mut Company, round: usize, timings: &mut Timings) -> Result<()> {
    let mut file = company.read("policy-set").await?;
    let policies = file["policies"].as_array_mut().into_iter().flatten();
    let mut draft = Value::Null;
    for policy in policies.filter(|policy| policy["name"] == "Releases of team 0") {
        policy["quorum"]["minApprovals"] = json!(3);
        draft = policy.clone();
    }
    let member = company.first("members?q=member1@").await?;
    let Company { client, owner, policy, project, cluster, .. } = company;
    let mut send = async |name: &str, method: Method, path: &str, body: Value| {
        let path = format!("/api/v1/{path}");
        let body = Some(&body).filter(|body| !body.is_null());
        timings.time(name, client.send(method, &path, Some(owner), false, body)).await
    };

    send("compare a draft", Method::POST, &format!("approval-policies/{policy}/comparison"), draft).await?;
    send("plan a file with one change", Method::POST, "policy-set/plan", file).await?;
    let simulation =
        json!({ "action": "release.deploy", "target": { "project": "app-0-0", "environment": "production" } });
    send("simulate", Method::POST, "simulations", simulation).await?;

    let labelled = json!({ "slug": "region-0", "name": "region-0", "labels": { "round": round.to_string() } });
    send("label a cluster", Method::PUT, &format!("clusters/{cluster}"), labelled).await?;
    for (name, active) in [("deactivate a member", false), ("reactivate a member", true)] {
        send(name, Method::PATCH, &format!("members/{member}"), json!({ "active": active })).await?;
    }
    let access = access_for([1, round % 2 + 2]);
    send("change a project's access", Method::PUT, &format!("projects/{project}/access"), access).await?;

    let preview = json!({ "project": "app-0-0", "name": format!("preview-{round}") });
    let preview = id_of(&send("create a preview", Method::POST, "environments", preview).await?)?;
    send("delete a preview", Method::DELETE, &format!("environments/{preview}"), Value::Null).await?;
    let name = format!("Round {round}");
    send("create a token", Method::POST, "tokens", json!({ "name": name, "scopes": ["requests.read"] })).await?;
    send("create a team", Method::POST, "teams", json!({ "name": name })).await?;
    Ok(())
}

/// Times opening a large release, and the first view of it.
pub async fn large_payload(demo: &Demo, company: &mut Company, round: usize, timings: &mut Timings) -> Result<()> {
    let payload = json!({ "mediaType": "application/yaml", "text": manifests(round + 1), "before": manifests(round) });
    let target = json!({ "project": "api", "environment": "bench-3" });
    let body = json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout", "payload": payload });
    let Company { client, owner, .. } = company;
    let opened =
        timings.time("open 500 KB of manifests", client.post("/api/v1/requests", Some(&demo.token), &body)).await?;
    let page = format!("/approvals/{}", id_of(&opened)?);
    timings
        .time("/approvals/:id, first view of 500 KB", client.send(Method::GET, &page, Some(owner), false, None))
        .await?;
    Ok(())
}

fn manifests(version: usize) -> String {
    let manifest = |number| {
        format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: worker-{number}\n  namespace: shop\nspec:\n  replicas: 2\n  \
             template:\n    spec:\n      containers:\n      - name: worker\n        image: registry.example/shop:1.{version}.0\n        \
             env:\n        - name: QUEUE\n          value: queue-{number}\n"
        )
    };
    (0..MANIFESTS).map(manifest).collect()
}

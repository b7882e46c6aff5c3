//! The main writes. Each round leaves the company much as it was.

use super::Timings;
use super::company::{Company, access_for};
use crate::client::json_of;
use crate::demo::{Demo, id_of};
use anyhow::{Context, Result};
use hyper::Method;
use serde_json::{Value, json};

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

    let session = json!({ "reason": "Checkout is down", "actions": ["release.deploy"], "scope": { "projects": ["checkout"] },
        "minutes": 30, "understood": true });
    let started = json_of(&send("start break-glass", Method::POST, "break-glass-sessions", session).await?)?;
    let session = started["session"]["id"].as_str().context("break-glass didn't start")?;
    let path = format!("break-glass-sessions/{session}/revocation");
    send("end break-glass", Method::POST, &path, json!({ "reason": "Checkout is back" })).await?;
    Ok(())
}

/// Times a request that changes every team's policy, and its page.
pub async fn whole_policy_file(company: &mut Company, timings: &mut Timings) -> Result<()> {
    let mut file = company.read("policy-set").await?;
    let policies = file["policies"].as_array_mut().into_iter().flatten();
    for policy in policies.filter(|policy| policy["name"].as_str().is_some_and(|name| name.starts_with("Releases of")))
    {
        policy["quorum"]["minApprovals"] = json!(3);
    }
    let Company { client, owner, .. } = company;
    let apply = client.put("/api/v1/policy-set?reason=Measuring", Some(owner), &file);
    let applied = json_of(&timings.time("apply a file that changes every policy", apply).await?)?;
    let request = applied["request"].as_str().context("changing every policy needs no approval")?;

    let page = format!("/approvals/{request}");
    timings.time("/approvals/:id, of that file", client.send(Method::GET, &page, Some(owner), false, None)).await?;
    client.post(&format!("/api/v1/requests/{request}/cancellation"), Some(owner), &json!({})).await?;
    Ok(())
}

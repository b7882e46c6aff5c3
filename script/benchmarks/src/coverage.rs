//! Measures both tabs of Environments and the home page with 500 projects, 1,500 environments and 50 policies.

use crate::client::{Client, json_of};
use crate::demo::{Demo, id_of};
use crate::server::Server;
use crate::statistics::{median, milliseconds, print_table};
use anyhow::Result;
use serde_json::json;
use std::path::Path;
use std::time::Instant;

const PROJECTS: usize = 500;
const POLICIES: usize = 50;
const ROUNDS: usize = 200;

/// Every this many rounds, a new project makes the server compute the coverage again.
const ROUNDS_PER_CHANGE: usize = 10;

pub async fn measure(demo: &Demo, previous: Option<&Demo>, folder: &Path) -> Result<()> {
    let mut sides = Vec::new();
    for (demo, name) in [(Some(demo), "coverage.db"), (previous, "coverage-previous.db")] {
        let Some(demo) = demo else { continue };
        demo.copy(&folder.join(name))?;
        let server = demo.serve(&folder.join(name))?;
        grow(demo, &server).await?;
        sides.push((demo, server));
    }
    let mut calls = vec![("inbox", 0, "/approvals"), ("board", 0, "/environments"), ("home", 0, "/")];
    calls.push(("protection", 0, "/environments?action=release.deploy"));
    calls.extend(previous.map(|_| ("home, previous release", 1, "/")));
    let mut clients = Vec::new();
    for (_, server) in &sides {
        server.settle().await?;
    }
    for (_, server) in &sides {
        clients.push(Client::connect(server.address).await?);
    }
    let mut times = vec![[Vec::new(), Vec::new()]; calls.len()];
    for round in 0..ROUNDS {
        for (index, (_, side, path)) in calls.iter().enumerate() {
            let (client, admin) = (&mut clients[*side], sides[*side].0.person("marcus"));
            let is_changed = round % ROUNDS_PER_CHANGE == 0;
            if is_changed {
                let slug = format!("new-{round}-{index}");
                client.post("/api/v1/projects", admin, &json!({ "slug": slug, "name": slug })).await?;
            }
            let start = Instant::now();
            client.get(path, admin).await?;
            times[index][usize::from(is_changed)].push(milliseconds(start.elapsed()));
        }
    }
    let times: Vec<[f64; 2]> = times.into_iter().map(|both| both.map(median)).collect();
    let row = |((name, ..), own): (&(&str, usize, &str), &[f64; 2])| {
        let cells = (0..2).flat_map(|kind| [own[kind], own[kind] / times[0][kind]]).map(|value| format!("{value:.2}"));
        [(*name).to_owned()].into_iter().chain(cells).collect()
    };
    let rows: Vec<Vec<String>> = calls.iter().zip(&times).map(row).collect();
    let columns = ["page", "ms", "of the inbox", "ms after a change", "of the inbox"];
    print_table("Coverage: an admin's pages, as medians.", &columns, &rows);
    Ok(())
}

/// Deploys once to each environment. Gives each production environment two policies with different hours, and a fifth of them a gap.
async fn grow(demo: &Demo, server: &Server) -> Result<()> {
    let (mut client, admin) = (Client::connect(server.address).await?, demo.person("marcus"));
    let mut policies = Vec::new();
    for number in 0..POLICIES {
        let hours = [number / 2 % 11 + 1, number / 2 % 7 + 14];
        let conditions = json!({ "startHour": hours[number % 2], "endHour": hours[1 - number % 2] });
        let policy = json!({ "name": format!("Hours {number}"), "scope": "project", "actions": ["release.deploy"],
            "quorum": { "minApprovals": number % 3 + 1 }, "conditions": conditions });
        policies.push(id_of(&client.post("/api/v1/approval-policies", admin, &policy).await?)?);
    }
    for number in 0..PROJECTS {
        let project = format!("app-{number}");
        client.post("/api/v1/projects", admin, &json!({ "slug": project, "name": project })).await?;
        for name in ["production", "staging", "development"] {
            client.post("/api/v1/environments", admin, &json!({ "project": project, "name": name })).await?;
            deploy(demo, &mut client, &project, name).await?;
        }
        let pair = &policies[number * 2 % POLICIES..][..if number % 5 == 0 { 1 } else { 2 }];
        for policy in pair {
            client.post("/api/v1/policy-bindings", admin, &json!({ "policy": policy, "project": project })).await?;
        }
    }
    Ok(())
}

async fn deploy(demo: &Demo, client: &mut Client, project: &str, environment: &str) -> Result<()> {
    let job = Some(&demo.token);
    let payload = json!({ "mediaType": "application/yaml", "text": "image: app:1.1.0", "before": "image: app:1.0.0" });
    let target = json!({ "project": project, "environment": environment });
    let body = json!({ "action": "release.deploy", "target": target, "reason": "Release", "payload": payload });
    let opened = json_of(&client.post("/api/v1/requests", job, &body).await?)?;
    let id = opened["id"].as_str().unwrap_or_default();
    // Outside office hours, the demo's policies ask for an approval.
    if opened["state"] == "pending" {
        demo.review(client, id, "priya", "approve").await?;
    }
    let claim = demo.claim(client, &opened).await?;
    demo.report(client, id, &claim).await.map(drop)
}

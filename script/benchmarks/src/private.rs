//! Measures the inbox with 10,000 pending requests in 200 projects, when those are private and when they're open.

use crate::client::Client;
use crate::demo::{Demo, id_of};
use crate::statistics::{median, milliseconds, print_table};
use anyhow::Result;
use serde_json::json;
use std::path::Path;
use std::time::Instant;

const PROJECTS: usize = 200;
const REQUESTS: usize = 10_000;
const ROUNDS: usize = 200;

/// Priya's role reads everything. Sofia's team is named by half of the projects' policy. Ethan's has a grant in every
/// hundredth project, which fills his pages.
const PEOPLE: [(&str, &str); 3] = [("priya", "reads all"), ("sofia", "named approver"), ("ethan", "in 2 projects")];

const PATHS: [&str; 3] = ["/approvals", "/approvals?view=pending", "/api/v1/requests"];

pub async fn measure(demo: &Demo, folder: &Path) -> Result<()> {
    let [open, private] = ["open.db", "private.db"].map(|name| folder.join(name));
    demo.copy(&open)?;
    let projects = grow(demo, &open).await?;
    std::fs::copy(&open, &private)?;
    let servers = [demo.serve(&open)?, demo.serve(&private)?];
    let mut admin = Client::connect(servers[1].address).await?;
    for (number, project) in projects.iter().enumerate() {
        let teams = ["platform", "SRE"].into_iter().chain((number % 100 == 0).then_some("payments"));
        let grants = Vec::from_iter(teams.map(|team| json!({ "team": team, "level": "request" })));
        let access = json!({ "mode": "private", "grants": grants });
        admin.put(&format!("/api/v1/projects/{project}/access"), demo.person("marcus"), &access).await?;
    }
    let mut clients = Vec::new();
    for server in &servers {
        server.settle().await?;
    }
    for server in &servers {
        clients.push(Client::connect(server.address).await?);
    }
    let mut rows = Vec::new();
    for ((person, role), path) in PEOPLE.into_iter().flat_map(|person| PATHS.map(|path| (person, path))) {
        let mut times = [Vec::new(), Vec::new()];
        for _ in 0..ROUNDS {
            for (client, times) in clients.iter_mut().zip(&mut times) {
                let start = Instant::now();
                client.get(path, demo.person(person)).await?;
                times.push(milliseconds(start.elapsed()));
            }
        }
        let [open, private] = times.map(median);
        let figures = [open, private, private / open].map(|value| format!("{value:.2}"));
        rows.push([role.to_owned(), path.to_owned()].into_iter().chain(figures).collect());
    }
    print_table("Private projects: medians.", &["reader", "path", "ms if open", "ms if private", "ratio"], &rows);
    Ok(())
}

/// Returns the ids of the new projects.
async fn grow(demo: &Demo, database: &Path) -> Result<Vec<String>> {
    let server = demo.serve(database)?;
    let (mut client, admin) = (Client::connect(server.address).await?, demo.person("marcus"));
    let mut policies = Vec::new();
    for (name, approvers) in [("Peers", None), ("Security", Some(json!({ "teams": ["security"] })))] {
        let policy = json!({ "name": name, "scope": "project", "actions": ["release.deploy"], "approvers": approvers });
        policies.push(id_of(&client.post("/api/v1/approval-policies", admin, &policy).await?)?);
    }
    let mut projects = Vec::new();
    for number in 0..PROJECTS {
        let slug = format!("app-{number}");
        projects.push(id_of(&client.post("/api/v1/projects", admin, &json!({ "slug": slug, "name": slug })).await?)?);
        client.post("/api/v1/environments", admin, &json!({ "project": slug, "name": "production" })).await?;
        client
            .post("/api/v1/policy-bindings", admin, &json!({ "policy": policies[number % 2], "project": slug }))
            .await?;
    }
    for number in 0..REQUESTS {
        let target = json!({ "project": format!("app-{}", number % PROJECTS), "environment": "production" });
        let request = json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout" });
        client.post("/api/v1/requests", Some(&demo.token), &request).await?;
    }
    drop(client);
    server.stop()?;
    Ok(projects)
}

//! Compares the latency of the next release on a target with few earlier deployments, and on one with many, whose project
//! also has many environments.

use crate::client::{Client, json_of};
use crate::demo::{Demo, id_of};
use crate::server::Server;
use crate::statistics::{median, milliseconds, print_table};
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use std::path::Path;
use std::time::{Duration, Instant};

const DEPLOYMENTS: [usize; 2] = [20, 4_000];
const PREVIEW_ENVIRONMENTS: usize = 1_000;
const WARM_UP_ROUNDS: usize = 5;
const ROUNDS: usize = 100;

/// The goal: the maximum ratio of a call's latency after many deployments to that after few.
const MAX_RATIO: f64 = 1.2;

/// The goal for the audit log's first page, as a multiple of the inbox.
const MAX_LOG_RATIO: f64 = 2.5;

/// The goal for the pages that list the deployments, as a multiple of their time after few.
const MAX_HISTORY_RATIO: f64 = 1.3;

const CALLS: [&str; 5] = ["open (REST)", "read (REST)", "request page", "owner's request page", "inbox"];

pub async fn measure(demo: &Demo, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let [few, many] = DEPLOYMENTS.map(|count| folder.join(format!("releases_{count}.db")));
    deploy(demo, &few, DEPLOYMENTS[0]).await?;
    deploy(demo, &many, DEPLOYMENTS[1]).await?;
    compare_history_pages(demo, [demo.serve(&few)?, demo.serve(&many)?]).await?;

    add_previews(demo, &many).await?;
    compare(demo, "SQLite", [demo.serve(&few)?, demo.serve(&many)?]).await?;
    let Some(postgres) = postgres else { return Ok(()) };
    let servers = [demo.serve_on_postgres(&few, postgres)?, demo.serve_on_postgres(&many, postgres)?];
    compare(demo, "PostgreSQL", servers).await
}

pub fn release(version: usize) -> Value {
    let manifests = include_str!("../../../server/src/demo/files/release.yaml");
    json!({
        "action": "release.deploy",
        "target": { "project": "api", "environment": "releases" },
        "reason": "Fix checkout",
        "payload": { "mediaType": "application/yaml", "text": manifests.replace("VERSION", &format!("2.{version}")) },
    })
}

/// Creates a database with this many approved deployments to a new environment.
async fn deploy(demo: &Demo, database: &Path, count: usize) -> Result<()> {
    eprintln!("Deploying {count} releases");
    demo.copy(database)?;
    let server = demo.serve(database)?;
    let mut client = Client::connect(server.address).await?;
    create_environment(demo, &mut client).await?;
    for version in 1..=count {
        let mut body = release(version);
        body["payload"]["before"] = release(version - 1)["payload"]["text"].take();
        ship(demo, &mut client, &body).await?;
    }
    compare_log_with_inbox(demo, &mut client, count).await?;
    drop(client);
    server.stop()
}

async fn add_previews(demo: &Demo, database: &Path) -> Result<()> {
    let server = demo.serve(database)?;
    let mut client = Client::connect(server.address).await?;
    let admin = demo.person("marcus");
    for number in 0..PREVIEW_ENVIRONMENTS {
        client
            .post("/api/v1/environments", admin, &json!({ "project": "api", "name": format!("preview-{number}") }))
            .await?;
    }
    drop(client);
    server.stop()
}

/// Creates the protected environment of [`release`].
pub async fn create_environment(demo: &Demo, client: &mut Client) -> Result<()> {
    let admin = demo.person("marcus");
    client.post("/api/v1/environments", admin, &json!({ "project": "api", "name": "releases" })).await?;
    let binding = json!({ "policy": "Production Deploy Gate", "environment": "api/releases", "reason": "Measuring" });
    client.post("/api/v1/policy-bindings", admin, &binding).await?;
    Ok(())
}

/// Opens, approves and claims a release, and reports its success. Returns the time of the report.
pub async fn ship(demo: &Demo, client: &mut Client, body: &Value) -> Result<Duration> {
    let job = Some(&demo.token);
    let opened = client.post("/api/v1/requests", job, body).await?;
    let id = id_of(&opened)?;
    for approver in ["priya", "sofia"] {
        demo.review(client, &id, approver, "approve").await?;
    }
    let claim = demo.claim(client, &json_of(&opened)?).await?;
    let start = Instant::now();
    demo.report(client, &id, &claim).await?;
    Ok(start.elapsed())
}

/// Measures the audit log while its first page has only releases.
async fn compare_log_with_inbox(demo: &Demo, client: &mut Client, count: usize) -> Result<()> {
    let mut samples = [Vec::new(), Vec::new()];
    for round in 0..WARM_UP_ROUNDS + ROUNDS {
        for (path, times) in ["/approvals", "/audit"].into_iter().zip(&mut samples) {
            let start = Instant::now();
            client.get(path, demo.person("olivia")).await?;
            times.extend((round >= WARM_UP_ROUNDS).then(|| milliseconds(start.elapsed())));
        }
    }
    let [inbox, log] = samples.map(median);
    let goal = if log / inbox > MAX_LOG_RATIO { "missed" } else { "met" };
    let title =
        format!("The audit log after {count} deployments. The goal is {MAX_LOG_RATIO} times the inbox at most.");
    let row = vec![format!("{inbox:.1}"), format!("{log:.1}"), format!("{:.2}", log / inbox), goal.to_owned()];
    print_table(&title, &["inbox", "log", "ratio", "goal"], &[row]);
    Ok(())
}

async fn compare_history_pages(demo: &Demo, servers: [Server; 2]) -> Result<()> {
    for server in &servers {
        server.settle().await?;
    }
    let mut clients = [Client::connect(servers[0].address).await?, Client::connect(servers[1].address).await?];

    let mut rows = Vec::new();
    for (page, path) in [("Home", "/"), ("audit log", "/audit")] {
        let mut samples = [Vec::new(), Vec::new()];
        for round in 0..WARM_UP_ROUNDS + ROUNDS {
            for (client, times) in clients.iter_mut().zip(&mut samples) {
                let start = Instant::now();
                client.get(path, demo.person("olivia")).await?;
                times.extend((round >= WARM_UP_ROUNDS).then(|| milliseconds(start.elapsed())));
            }
        }
        let [few, many] = samples.map(median);
        let goal = if many / few > MAX_HISTORY_RATIO { "missed" } else { "met" };
        let figures = [format!("{few:.1}"), format!("{many:.1}"), format!("{:.2}", many / few)];
        rows.push([page.to_owned()].into_iter().chain(figures).chain([goal.to_owned()]).collect());
    }

    let title = format!("Pages that list deployments, in milliseconds. The goal is {MAX_HISTORY_RATIO} times at most.");
    print_table(&title, &["page", "few", "many", "ratio", "goal"], &rows);
    drop(clients);
    servers.into_iter().try_for_each(Server::stop)
}

async fn compare(demo: &Demo, database: &str, servers: [Server; 2]) -> Result<()> {
    for server in &servers {
        server.settle().await?;
    }
    let mut clients = [Client::connect(servers[0].address).await?, Client::connect(servers[1].address).await?];
    let mut samples = [Vec::new(), Vec::new()];
    for round in 0..WARM_UP_ROUNDS + ROUNDS {
        for (client, samples) in clients.iter_mut().zip(&mut samples) {
            samples.push(time_round(demo, client, DEPLOYMENTS[1] + 1 + round).await?);
        }
    }
    let row = |(index, call): (usize, &str)| {
        let of_call = |rounds: &Vec<[f64; 5]>| rounds.iter().skip(WARM_UP_ROUNDS).map(|round| round[index]).collect();
        let [few, many] = samples.each_ref().map(of_call).map(median);
        let goal = if many / few > MAX_RATIO { "missed" } else { "met" };
        vec![call.to_owned(), format!("{few:.1}"), format!("{many:.1}"), format!("{:.2}", many / few), goal.to_owned()]
    };
    let [few, many] = DEPLOYMENTS;
    let title = format!(
        "Releases on {database}: milliseconds for a call, median of {ROUNDS}, after {few} and {many} deployments. The \
         goal is {MAX_RATIO} times at most."
    );
    let rows = Vec::from_iter(CALLS.into_iter().enumerate().map(row));
    print_table(&title, &["call", "few", "many", "ratio", "goal"], &rows);
    drop(clients);
    servers.into_iter().try_for_each(Server::stop)
}

/// Returns the milliseconds of each of [`CALLS`] for one release.
async fn time_round(demo: &Demo, client: &mut Client, version: usize) -> Result<[f64; 5]> {
    let (body, start) = (release(version), Instant::now());
    let opened = client.post("/api/v1/requests", Some(&demo.token), &body).await?;
    let mut times = [milliseconds(start.elapsed()), 0.0, 0.0, 0.0, 0.0];
    ensure!(json_of(&opened)?["comparison"].is_object(), "the release wasn't compared with the last deployment");
    let id = id_of(&opened)?;
    let calls = [
        (format!("/api/v1/requests/{id}"), Some(&demo.token)),
        (format!("/approvals/{id}"), demo.person("sofia")),
        (format!("/approvals/{id}"), demo.person("olivia")),
        ("/approvals".to_owned(), demo.person("sofia")),
    ];
    for (time, (path, caller)) in times[1..].iter_mut().zip(calls) {
        let start = Instant::now();
        client.get(&path, caller).await?;
        *time = milliseconds(start.elapsed());
    }
    // Close the request, so that each round has the same inbox.
    demo.review(client, &id, "sofia", "reject").await?;
    Ok(times)
}

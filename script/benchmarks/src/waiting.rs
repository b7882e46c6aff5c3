//! Measures the cost of waiting pipelines and open pages: idle CPU time, and the delay from approval to claim.

use crate::client::{Caller, Client, json_of};
use crate::demo::{Demo, ENVIRONMENTS, id_of};
use crate::server::Server;
use crate::statistics::{median, milliseconds, print_table};
use anyhow::{Context, Result, ensure};
use http_body_util::BodyExt;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use tokio::time::sleep;

const PIPELINES: u32 = 1_000;
const PAGES: u32 = 200;

/// The members with open pages, and whether the requests need their approval. Only those members' inboxes reload.
const READERS: [(&str, bool); 4] = [("priya", true), ("sofia", true), ("marcus", false), ("ruth", false)];

/// The long-poll timeout of `countersign run`.
const POLL_TIMEOUT: Duration = Duration::from_secs(25);

/// The maximum random delay before `public/live.js` reloads a page.
const MAX_JITTER: Duration = Duration::from_millis(1_500);

/// The number of delay measurements, after one that warms up.
const ROUNDS: usize = 15;

pub async fn measure(demo: &Demo, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let mut rows = vec![measure_table_row("SQLite", demo, folder, None).await?];
    if postgres.is_some() {
        rows.push(measure_table_row("PostgreSQL", demo, folder, postgres).await?);
    }
    let title = format!("Waiting: {PIPELINES} pipelines and {PAGES} pages");
    print_table(&title, &["database", "alone, ms", "among them, ms", "ratio", "idle CPU, % of a core"], &rows);
    Ok(())
}

async fn measure_table_row(name: &str, demo: &Demo, folder: &Path, postgres: Option<&str>) -> Result<Vec<String>> {
    let (alone, _) = serve(demo, &folder.join(format!("alone_{}.db", name.to_lowercase())), postgres).await?;
    let (crowded, pending) = serve(demo, &folder.join(format!("crowded_{}.db", name.to_lowercase())), postgres).await?;
    let mut crowd = JoinSet::new();
    for (number, id) in (0..).zip(pending) {
        crowd.spawn(simulate_pipeline(crowded.address, demo.token.clone(), id, POLL_TIMEOUT * number / PIPELINES));
    }
    for (number, (person, is_needed)) in (0..PAGES).zip(READERS.into_iter().cycle()) {
        let reader = demo.person(person).context("the reader is missing")?.clone();
        crowd.spawn(simulate_page(crowded.address, reader, is_needed.then_some(MAX_JITTER * number / PAGES)));
    }
    sleep(POLL_TIMEOUT).await;

    // Measure idle CPU time over two poll timeouts, so that each pipeline renews its long poll twice.
    let (before, start) = (crowded.cpu()?, Instant::now());
    sleep(2 * POLL_TIMEOUT).await;
    let idle = (crowded.cpu()? - before).as_secs_f64() / start.elapsed().as_secs_f64();

    let mut delays = [Vec::new(), Vec::new()];
    for round in 0..=ROUNDS {
        for (server, delays) in [&alone, &crowded].into_iter().zip(&mut delays) {
            let delay = start_delay(demo, server.address).await?;
            if round > 0 {
                delays.push(milliseconds(delay));
            }
            sleep(MAX_JITTER).await;
        }
    }
    // These tasks loop forever, so a finished one has failed.
    if let Some(ended) = crowd.try_join_next() {
        ended??;
    }
    let [alone, crowded] = delays.map(median);
    let figures = [alone, crowded, crowded / alone, idle * 100.0];
    Ok([name.to_owned()].into_iter().chain(figures.map(|figure| format!("{figure:.1}"))).collect())
}

/// Starts a server with one pending request for each pipeline.
async fn serve(demo: &Demo, database: &Path, postgres: Option<&str>) -> Result<(Server, Vec<String>)> {
    demo.copy(database)?;
    let server = match postgres {
        Some(postgres) => demo.serve_on_postgres(database, postgres)?,
        None => demo.serve(database)?,
    };
    let mut client = Client::connect(server.address).await?;
    let mut pending = Vec::new();
    // The first environment is left for the measured requests.
    for environment in (1..ENVIRONMENTS).cycle().take(PIPELINES as usize) {
        pending.push(id_of(&demo.open(&mut client, environment).await?)?);
    }
    server.settle().await?;
    Ok((server, pending))
}

fn long_poll_path(id: &str) -> String {
    format!("/api/v1/requests/{id}?wait={}&while=pending", POLL_TIMEOUT.as_secs())
}

async fn simulate_pipeline(address: SocketAddr, token: Caller, id: String, start: Duration) -> Result<()> {
    sleep(start).await;
    let mut client = Client::connect(address).await?;
    loop {
        client.get(&long_poll_path(&id), Some(&token)).await?;
    }
}

/// Listens to `/live` like an open page. If `reload` is set, reloads the inbox with that delay after each event.
async fn simulate_page(address: SocketAddr, reader: Caller, reload: Option<Duration>) -> Result<()> {
    let mut listener = Client::connect(address).await?;
    let mut updates = listener.events("/live", &reader).await?;
    loop {
        let frame = updates.frame().await.context("the news ended")??;
        let has_events = frame.data_ref().is_some_and(|data| String::from_utf8_lossy(data).contains("\"events\":[{"));
        if let Some(delay) = reload.filter(|_| has_events) {
            sleep(delay).await;
            Client::connect(address).await?.get("/approvals", Some(&reader)).await?;
        }
    }
}

/// Measures the time from sending the last approval until the pipeline has claimed the request.
async fn start_delay(demo: &Demo, address: SocketAddr) -> Result<Duration> {
    let (mut pipeline, mut approver) = (Client::connect(address).await?, Client::connect(address).await?);
    let id = id_of(&demo.open(&mut pipeline, 0).await?)?;
    demo.review(&mut approver, &id, "priya", "approve").await?;
    let approved = async {
        // Give the pages time to catch up with the first approval.
        sleep(2 * MAX_JITTER + Duration::from_millis(500)).await;
        let start = Instant::now();
        demo.review(&mut approver, &id, "sofia", "approve").await.map(|_| start)
    };
    let claimed = async {
        let request = json_of(&pipeline.get(&long_poll_path(&id), Some(&demo.token)).await?)?;
        ensure!(request["state"] == "approved", "the request is {}", request["state"]);
        demo.claim(&mut pipeline, &request).await?;
        Ok(Instant::now())
    };
    let (start, end) = tokio::try_join!(approved, claimed)?;
    Ok(end - start)
}

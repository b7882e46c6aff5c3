//! Compares reads right after many approvals, when the cache of open requests is stale, with the same reads later.

use crate::client::{Caller, Client};
use crate::demo::{Demo, ENVIRONMENTS, id_of};
use crate::statistics::{median, milliseconds, print_table};
use anyhow::Result;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const REQUESTS: usize = 960;
const CLIENTS: usize = 16;
const ROUNDS: usize = 5;
const PAUSE: Duration = Duration::from_secs(5);

/// The goal: the maximum ratio of the first reads' time to that of the later ones.
const MAX_RATIO: f64 = 1.2;

pub async fn measure(demo: &Demo, folder: &Path) -> Result<()> {
    let mut samples = [Vec::new(), Vec::new()];
    for round in 0..ROUNDS {
        let database = folder.join(format!("burst-{round}.db"));
        demo.copy(&database)?;
        let server = demo.serve(&database)?;
        let ids = open_and_approve(demo, server.address).await?;
        samples[0].push(time_reads(server.address, &demo.token, &ids).await?);
        tokio::time::sleep(PAUSE).await;
        samples[1].push(time_reads(server.address, &demo.token, &ids).await?);
        server.stop()?;
    }

    let [first, later] = samples.map(median);
    let goal = if first / later > MAX_RATIO { "missed" } else { "met" };
    let title = format!(
        "Milliseconds for {CLIENTS} clients to read {REQUESTS} approved requests, median of {ROUNDS}. The goal is \
         {MAX_RATIO} times at most."
    );
    let row = vec![format!("{first:.0}"), format!("{later:.0}"), format!("{:.2}", first / later), goal.to_owned()];
    print_table(&title, &["at once", "later", "ratio", "goal"], &[row]);
    Ok(())
}

async fn open_and_approve(demo: &Demo, address: SocketAddr) -> Result<Vec<String>> {
    let mut client = Client::connect(address).await?;
    let mut ids = Vec::new();
    for number in 0..REQUESTS {
        let id = id_of(&demo.open(&mut client, number % ENVIRONMENTS).await?)?;
        for approver in ["priya", "sofia"] {
            demo.review(&mut client, &id, approver, "approve").await?;
        }
        ids.push(id);
    }
    Ok(ids)
}

/// Returns the milliseconds until the clients have read each request once.
async fn time_reads(address: SocketAddr, token: &Caller, ids: &[String]) -> Result<f64> {
    let start = Instant::now();
    let mut running = JoinSet::new();
    for ids in ids.chunks(REQUESTS / CLIENTS) {
        let (ids, token) = (ids.to_vec(), token.clone());
        running.spawn(async move {
            let mut client = Client::connect(address).await?;
            for id in ids {
                client.get(&format!("/api/v1/requests/{id}"), Some(&token)).await?;
            }
            anyhow::Ok(())
        });
    }
    running.join_all().await.into_iter().collect::<Result<()>>()?;
    Ok(milliseconds(start.elapsed()))
}

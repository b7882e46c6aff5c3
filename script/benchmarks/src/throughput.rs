//! Measures complete request lifecycles per second: open, approve twice, claim and report.

use crate::client::{Client, json_of};
use crate::delay;
use crate::demo::{Demo, ENVIRONMENTS, id_of};
use crate::server::Server;
use crate::statistics::{median, print_table};
use anyhow::Result;
use serde_json::json;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// The numbers of concurrent clients to measure. Each client has its own environment.
const CLIENTS: [usize; 2] = [ENVIRONMENTS, 1];

/// The duration of each round. An extra first round warms up and isn't counted.
const ROUND_DURATION: Duration = Duration::from_secs(3);
const ROUNDS: usize = 7;

const WRITES_PER_LIFECYCLE: usize = 5;

struct MeasuredServer {
    name: &'static str,
    server: Server,
    /// `None` for the baseline server, `bare`.
    demo: Option<Arc<Demo>>,
}

pub async fn measure(
    demo: &Arc<Demo>,
    previous: Option<&Arc<Demo>>,
    folder: &Path,
    postgres: Option<&str>,
) -> Result<()> {
    let mut databases = vec![("SQLite".to_owned(), None)];
    if let Some(postgres) = postgres {
        databases.push(("PostgreSQL".to_owned(), Some(postgres.to_owned())));
        databases.push((format!("PostgreSQL with a delay of {:?}", delay::DELAY), Some(delay::start(postgres)?)));
    }

    for (number, (database, postgres)) in databases.iter().enumerate() {
        let file = |name: &str| folder.join(format!("throughput_{name}_{number}.db"));
        let mut contenders = vec![countersign("Countersign", demo, &file("current"), postgres.as_deref())?];
        if postgres.is_none() {
            contenders.push(MeasuredServer { name: "bare server", server: start_bare(&file("bare"))?, demo: None });
        }
        if let Some(previous) = previous {
            contenders.push(countersign("previous release", previous, &file("previous"), postgres.as_deref())?);
        }
        compare(database, contenders).await?;
    }
    Ok(())
}

async fn compare(database: &str, contenders: Vec<MeasuredServer>) -> Result<()> {
    let contenders: Vec<Arc<MeasuredServer>> = contenders.into_iter().map(Arc::new).collect();
    let mut rates = vec![[Vec::new(), Vec::new()]; contenders.len()];
    for round in 0..=ROUNDS {
        for (place, clients) in CLIENTS.into_iter().enumerate() {
            for (contender, rates) in contenders.iter().zip(&mut rates) {
                let rate = lifecycles_per_second(contender, clients).await?;
                if round > 0 {
                    rates[place].push(rate);
                }
            }
        }
    }
    let rates: Vec<[f64; 2]> = rates.into_iter().map(|rates| rates.map(median)).collect();
    let [many, one] = rates[0];
    let mut rows = Vec::new();
    for (contender, [rate_many, rate_one]) in contenders.iter().zip(&rates) {
        rows.push(vec![
            contender.name.to_owned(),
            format!("{rate_many:.1}"),
            format!("{:.2}", many / rate_many),
            format!("{rate_one:.1}"),
            format!("{:.2}", one / rate_one),
        ]);
    }
    let title = format!(
        "Throughput on {database}: rounds a second (open, approve twice, claim, report), median of {ROUNDS}. The ratio is that of \
         Countersign to the server."
    );
    let many = format!("{} clients", CLIENTS[0]);
    print_table(&title, &["server", &many, "ratio", "1 client", "ratio"], &rows);
    Ok(())
}

fn countersign(
    name: &'static str,
    demo: &Arc<Demo>,
    database: &Path,
    postgres: Option<&str>,
) -> Result<MeasuredServer> {
    demo.copy(database)?;
    Ok(MeasuredServer { name, server: demo.serve_on(database, postgres)?, demo: Some(demo.clone()) })
}

/// Starts the `bare` binary, which is built next to this one, with a new database.
pub fn start_bare(database: &Path) -> Result<Server> {
    let mut command = Command::new(std::env::current_exe()?.with_file_name("bare"));
    Server::start(command.arg(database), &database.with_extension("log"))
}

async fn lifecycles_per_second(contender: &Arc<MeasuredServer>, clients: usize) -> Result<f64> {
    let start = Instant::now();
    let mut tasks = JoinSet::new();
    for number in 0..clients {
        let contender = contender.clone();
        tasks.spawn(async move {
            let mut client = Client::connect(contender.server.address).await?;
            let mut lifecycles = 0_u32;
            while start.elapsed() < ROUND_DURATION {
                match &contender.demo {
                    Some(demo) => run_lifecycle(demo, &mut client, number).await?,
                    None => run_bare_writes(&mut client).await?,
                }
                lifecycles += 1;
            }
            anyhow::Ok(lifecycles)
        });
    }
    let mut lifecycles = 0_u32;
    while let Some(done) = tasks.join_next().await {
        lifecycles += done??;
    }
    Ok(f64::from(lifecycles) / start.elapsed().as_secs_f64())
}

async fn run_lifecycle(demo: &Demo, client: &mut Client, environment: usize) -> Result<()> {
    let opened = demo.open(client, environment).await?;
    let id = id_of(&opened)?;
    demo.review(client, &id, "priya", "approve").await?;
    demo.review(client, &id, "sofia", "approve").await?;
    let claim = demo.claim(client, &json_of(&opened)?).await?;
    demo.report(client, &id, &claim).await?;
    Ok(())
}

async fn run_bare_writes(client: &mut Client) -> Result<()> {
    for _ in 0..WRITES_PER_LIFECYCLE {
        client.post("/write", None, &json!("Fix checkout")).await?;
    }
    Ok(())
}

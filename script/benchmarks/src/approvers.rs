//! Compares writes with 12 and with 2,000 approvers, while the server notifies them of a burst of requests.

use crate::client::{Client, HttpResponse, json_of};
use crate::demo::{Demo, ENVIRONMENTS, id_of};
use crate::grow::{Size, grow};
use crate::server::Server;
use crate::statistics::{median, milliseconds, print_table, quantile};
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const MEMBERS: [i64; 2] = [12, 2_000];
const BURST_SIZE: usize = 30;
const ROUNDS: usize = 3;

/// The environment of the measured writes. The burst uses the later ones, so that it supersedes none of them.
const MEASURED_ENVIRONMENT: usize = 2;

/// The pause between two measured requests.
const PAUSE: Duration = Duration::from_millis(50);
/// Writes are measured for at least this long, because the server looks for due notifications once a second.
const MIN_DURATION: Duration = Duration::from_secs(2);
const NOTIFICATION_TIMEOUT: Duration = Duration::from_mins(1);

/// Times in milliseconds.
#[derive(Default)]
struct Samples {
    bursts: Vec<f64>,
    opens: Vec<f64>,
    approvals: Vec<f64>,
    rejections: Vec<f64>,
    notified: Vec<f64>,
}

impl Samples {
    fn figures(self) -> [(&'static str, f64); 6] {
        let writes = [&self.opens[..], &self.approvals, &self.rejections].concat();
        [
            ("the burst", median(self.bursts)),
            ("open, after the burst", median(self.opens)),
            ("approve, after the burst", median(self.approvals)),
            ("reject, after the burst", median(self.rejections)),
            ("95th percentile of these three", quantile(writes, 0.95)),
            ("until an approver has all notifications", median(self.notified)),
        ]
    }
}

/// `name` tells the databases of several programs apart.
pub async fn measure(demo: &Arc<Demo>, name: &str, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let files = MEMBERS.map(|members| folder.join(format!("approvers_{name}_{members}.db")));
    for (file, members) in files.iter().zip(MEMBERS) {
        demo.copy(file)?;
        grow(file, Size { members, pending: 100, decided: 1_000, events: 10_000 })?;
    }
    let [few, many] = &files;
    compare(demo, &format!("SQLite, {name} release"), [demo.serve(few)?, demo.serve(many)?]).await?;
    let Some(postgres) = postgres else { return Ok(()) };
    let servers = [demo.serve_on_postgres(few, postgres)?, demo.serve_on_postgres(many, postgres)?];
    compare(demo, &format!("PostgreSQL, {name} release"), servers).await
}

async fn compare(demo: &Arc<Demo>, setting: &str, servers: [Server; 2]) -> Result<()> {
    let mut samples = [Samples::default(), Samples::default()];
    for _ in 0..ROUNDS {
        for (server, samples) in servers.iter().zip(&mut samples) {
            for server in &servers {
                server.settle().await?;
            }
            run_round(demo, server, samples).await?;
        }
    }
    let [few, many] = samples.map(Samples::figures);
    let row = |((name, few), (_, many)): ((&str, f64), (&str, f64))| {
        vec![name.to_owned(), format!("{few:.1}"), format!("{many:.1}"), format!("{:.2}", many / few)]
    };
    let rows: Vec<_> = few.into_iter().zip(many).map(row).collect();
    let title = format!("Approvers on {setting}: milliseconds with a burst of {BURST_SIZE} requests, {ROUNDS} rounds.");
    let [few, many] = MEMBERS.map(|members| format!("{members} members"));
    print_table(&title, &["time of", &few, &many, "ratio"], &rows);
    servers.into_iter().try_for_each(Server::stop)
}

async fn run_round(demo: &Arc<Demo>, server: &Server, samples: &mut Samples) -> Result<()> {
    let mut client = Client::connect(server.address).await?;
    let start = Instant::now();
    let opened = timed(&mut samples.bursts, open_burst(demo, server)).await?;
    let mut unnotified = opened.iter().map(id_of).collect::<Result<BTreeSet<_>>>()?;
    while !unnotified.is_empty() || start.elapsed() < MIN_DURATION {
        if !unnotified.is_empty() {
            ensure!(start.elapsed() < NOTIFICATION_TIMEOUT, "{} notifications are missing", unnotified.len());
            // Priya's list would fill up with the results of the requests that she approves.
            let listed = json_of(&client.get("/api/v1/notifications?limit=200", demo.person("sofia")).await?)?;
            for notification in listed["items"].as_array().into_iter().flatten() {
                unnotified.remove(notification["request"]["id"].as_str().unwrap_or_default());
            }
            samples.notified.extend(unnotified.is_empty().then(|| milliseconds(start.elapsed())));
        }
        tokio::time::sleep(PAUSE).await;
        let id = id_of(&timed(&mut samples.opens, demo.open(&mut client, MEASURED_ENVIRONMENT)).await?)?;
        timed(&mut samples.approvals, demo.review(&mut client, &id, "priya", "approve")).await?;
        timed(&mut samples.rejections, demo.review(&mut client, &id, "sofia", "reject")).await?;
    }
    Ok(())
}

/// Opens all requests of a burst at once.
async fn open_burst(demo: &Arc<Demo>, server: &Server) -> Result<Vec<HttpResponse>> {
    let mut tasks = JoinSet::new();
    for environment in (MEASURED_ENVIRONMENT + 1..ENVIRONMENTS).cycle().take(BURST_SIZE) {
        let (demo, address) = (demo.clone(), server.address);
        tasks.spawn(async move { demo.open(&mut Client::connect(address).await?, environment).await });
    }
    tasks.join_all().await.into_iter().collect()
}

async fn timed<T>(samples: &mut Vec<f64>, call: impl Future<Output = Result<T>>) -> Result<T> {
    let start = Instant::now();
    let answer = call.await?;
    samples.push(milliseconds(start.elapsed()));
    Ok(answer)
}

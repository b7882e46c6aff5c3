//! Compares the latency of the same calls in a small and a large organization.

use crate::client::{Client, json_of};
use crate::demo::{Demo, id_of};
use crate::grow::{Size, grow};
use crate::server::Server;
use crate::statistics::{median, milliseconds, print_table};
use anyhow::{Result, bail, ensure};
use serde_json::json;
use std::path::Path;
use std::time::{Duration, Instant};

const SMALL: Size = Size { members: 12, pending: 100, decided: 1_000, events: 10_000 };
const LARGE: Size = Size { members: 2_000, pending: 10_000, decided: 100_000, events: 1_000_000 };

/// The goal: the maximum ratio of a call's latency in the large organization to that in the small one.
const MAX_RATIO: f64 = 1.5;

/// The number of unmeasured rounds before the measured ones.
const WARM_UP_ROUNDS: usize = 5;
const ROUNDS: usize = 60;

/// The time limit for the server to aggregate the large organization's events for insights.
const INSIGHTS_TIMEOUT_SECONDS: u32 = 1_200;

/// How long the server runs under load before its memory is measured.
const LOAD_MINUTES: u64 = 10;

enum Call {
    Get {
        person: &'static str,
        path: String,
    },
    Open,
    /// Gives the first of two approvals.
    Review,
}

/// A running server with a small or large organization.
struct Instance {
    server: Server,
    client: Client,
    /// The id of the most recently opened request.
    last_request: String,
}

impl Instance {
    async fn new(server: Server) -> Result<Self> {
        server.settle().await?;
        Ok(Self { client: Client::connect(server.address).await?, server, last_request: String::new() })
    }
}

pub async fn measure(demo: &Demo, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let (small, large) = (folder.join("small.db"), folder.join("large.db"));
    let large_instance = start_grown(demo, &large, LARGE).await?;
    compare(demo, "SQLite", [start_grown(demo, &small, SMALL).await?, large_instance]).await?;
    let Some(postgres) = postgres else { return Ok(()) };
    eprintln!("Copying both organizations to PostgreSQL");
    let large_instance = Instance::new(demo.serve_on_postgres(&large, postgres)?).await?;
    compare(demo, "PostgreSQL", [Instance::new(demo.serve_on_postgres(&small, postgres)?).await?, large_instance]).await
}

/// Prints the latencies of the small and the large instance, and stops their servers.
async fn compare(demo: &Demo, database: &str, mut instances: [Instance; 2]) -> Result<()> {
    let calls = calls(demo);
    let mut samples = vec![[Vec::new(), Vec::new()]; calls.len()];
    for round in 0..WARM_UP_ROUNDS + ROUNDS {
        for ((_, call), samples) in calls.iter().zip(&mut samples) {
            // Alternate between the instances, so that changes in machine speed affect both.
            for (instance, samples) in instances.iter_mut().zip(samples) {
                let time = time_call(call, demo, instance).await?;
                if round >= WARM_UP_ROUNDS {
                    samples.push(milliseconds(time));
                }
            }
        }
    }
    let mut rows = Vec::new();
    for ((name, _), samples) in calls.iter().zip(samples) {
        let [small, large] = samples.map(median);
        rows.push(comparison_row(name, small, large));
    }
    let title = format!(
        "Growth on {database}: milliseconds for a call, median of {ROUNDS}. {} members, {} pending and {} decided \
         requests, {} events; then {}, {}, {} and {}. The goal is {MAX_RATIO} times at most.",
        SMALL.members,
        SMALL.pending,
        SMALL.decided,
        SMALL.events,
        LARGE.members,
        LARGE.pending,
        LARGE.decided,
        LARGE.events
    );
    print_table(&title, &["call", "small", "large", "ratio", "goal"], &rows);
    instances.into_iter().try_for_each(|instance| instance.server.stop())
}

/// Prints the memory usage of the large organization's server after a period of load.
pub async fn memory(demo: &Demo, folder: &Path) -> Result<()> {
    let mut instance = start_grown(demo, &folder.join("memory.db"), LARGE).await?;
    let (calls, start) = (calls(demo), Instant::now());
    while start.elapsed() < Duration::from_mins(LOAD_MINUTES) {
        for (_, call) in &calls {
            time_call(call, demo, &mut instance).await?;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let title = format!("Memory: MB with {} members after {LOAD_MINUTES} minutes of use.", LARGE.members);
    print_table(&title, &["data", "program"], &[instance.server.memory()?.map(|size| format!("{size:.0}")).into()]);
    Ok(())
}

fn comparison_row(name: &str, small: f64, large: f64) -> Vec<String> {
    let ratio = large / small;
    let goal = if ratio > MAX_RATIO { "missed" } else { "met" };
    vec![name.to_owned(), format!("{small:.1}"), format!("{large:.1}"), format!("{ratio:.2}"), goal.to_owned()]
}

fn calls(demo: &Demo) -> Vec<(&'static str, Call)> {
    let get = |person, path: String| Call::Get { person, path };
    let simulated = "actor=ethan@northwind.example&action=release.deploy&environment";
    vec![
        ("inbox", get("sofia", "/approvals".to_owned())),
        ("request page", get("sofia", format!("/approvals/{}", demo.pending))),
        ("list of requests (REST)", get("sofia", "/api/v1/requests?limit=50".to_owned())),
        (
            "list of requests, eligible=false (REST)",
            get("sofia", "/api/v1/requests?limit=50&eligible=false".to_owned()),
        ),
        ("read a request (REST)", get("sofia", format!("/api/v1/requests/{}", demo.pending))),
        ("open (REST)", Call::Open),
        ("review (REST)", Call::Review),
        ("expired requests", get("sofia", "/approvals?view=decided&status=expired".to_owned())),
        ("simulator", get("marcus", format!("/simulator?{simulated}={}", demo.environment))),
        ("new policy", get("marcus", "/approval-policies/new".to_owned())),
        ("member page", get("marcus", format!("/settings/members/{}", demo.member))),
        ("teams", get("marcus", "/settings/teams".to_owned())),
        ("settings", get("sofia", "/settings".to_owned())),
        ("new service account", get("marcus", "/settings/service-accounts/new".to_owned())),
        ("search", get("sofia", "/search?q=deploy".to_owned())),
        ("search without a match", get("sofia", "/search?q=kangaroo".to_owned())),
        ("inbox, search without a match", get("sofia", "/approvals?q=kangaroo".to_owned())),
        ("home", get("marcus", "/".to_owned())),
        ("policy list", get("marcus", "/approval-policies".to_owned())),
        ("audit page", get("ruth", "/audit".to_owned())),
        ("insights", get("ruth", "/insights?period=quarter".to_owned())),
        ("requests behind a figure", get("ruth", "/insights/requests".to_owned())),
    ]
}

async fn start_grown(demo: &Demo, database: &Path, size: Size) -> Result<Instance> {
    eprintln!("Growing an organization to {} events", size.events);
    demo.copy(database)?;
    grow(database, size)?;
    let server = demo.serve(database)?;
    let mut client = Client::connect(server.address).await?;
    // Verify the log now. Otherwise the server would do it within a minute, during the measurement.
    let verified = client.post("/api/v1/audit-events/verification", demo.person("ruth"), &json!({})).await?;
    let verified = json_of(&verified)?;
    ensure!(verified["status"] == "intact", "the copied events don't continue the log: {verified}");
    wait_for_insights(&mut client, demo).await?;
    Instance::new(server).await
}

/// Waits until the server has aggregated the copied events for insights, which takes a few minutes.
async fn wait_for_insights(client: &mut Client, demo: &Demo) -> Result<()> {
    for _ in 0..INSIGHTS_TIMEOUT_SECONDS {
        if json_of(&client.get("/api/v1/insights", demo.person("ruth")).await?)?["counting"] == false {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    bail!("the events were not counted within {INSIGHTS_TIMEOUT_SECONDS} seconds")
}

async fn time_call(call: &Call, demo: &Demo, instance: &mut Instance) -> Result<Duration> {
    let start = Instant::now();
    match call {
        Call::Get { person, path } => {
            instance.client.get(path, demo.person(person)).await?;
            Ok(start.elapsed())
        }
        Call::Open => {
            let answer = demo.open(&mut instance.client, 2).await?;
            let took = start.elapsed();
            instance.last_request = id_of(&answer)?;
            Ok(took)
        }
        Call::Review => {
            demo.review(&mut instance.client, &instance.last_request, "priya", "approve").await?;
            let took = start.elapsed();
            // Close the request, so that it isn't pending when the next one is opened.
            demo.review(&mut instance.client, &instance.last_request, "sofia", "reject").await?;
            Ok(took)
        }
    }
}

//! The same calls in a small organization and in a large one.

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

/// The goal: a call takes at most so many times as long in the large one.
const MOST: f64 = 1.5;

/// How often each call is made before it counts, and then.
const WARM_UP: usize = 5;
const ROUNDS: usize = 60;

/// How long the server may take to count the events of the large one.
const COUNTING_SECONDS: u32 = 1_200;

/// How long a server is used before its memory is measured.
const USED_MINUTES: u64 = 10;

enum Call {
    Get {
        who: &'static str,
        path: String,
    },
    Open,
    /// The first of two approvals.
    Review,
}

/// A server with an organization of some size.
struct Side {
    server: Server,
    client: Client,
    /// The request that was opened last.
    opened: String,
}

impl Side {
    async fn of(server: Server) -> Result<Self> {
        server.settle().await?;
        Ok(Self { client: Client::connect(server.address).await?, server, opened: String::new() })
    }
}

pub async fn measure(demo: &Demo, folder: &Path, postgres: Option<&str>) -> Result<()> {
    let (small, large) = (folder.join("small.db"), folder.join("large.db"));
    let first = side(demo, &large, LARGE).await?;
    compare(demo, "SQLite", [side(demo, &small, SMALL).await?, first]).await?;
    let Some(postgres) = postgres else { return Ok(()) };
    eprintln!("Copying both organizations to PostgreSQL");
    let first = Side::of(demo.serve_on_postgres(&large, postgres)?).await?;
    compare(demo, "PostgreSQL", [Side::of(demo.serve_on_postgres(&small, postgres)?).await?, first]).await
}

/// Prints the times of the small side and the large one, and ends their servers.
async fn compare(demo: &Demo, database: &str, mut sides: [Side; 2]) -> Result<()> {
    let calls = calls(demo);
    let mut took = vec![[Vec::new(), Vec::new()]; calls.len()];
    for round in 0..WARM_UP + ROUNDS {
        for ((_, call), took) in calls.iter().zip(&mut took) {
            // In turn, so that a machine whose speed changes slows both.
            for (side, took) in sides.iter_mut().zip(took) {
                let time = make(call, demo, side).await?;
                if round >= WARM_UP {
                    took.push(milliseconds(time));
                }
            }
        }
    }
    let mut rows = Vec::new();
    for ((name, _), took) in calls.iter().zip(took) {
        let [small, large] = took.map(median);
        rows.push(row(name, small, large));
    }
    let title = format!(
        "Growth on {database}: milliseconds for a call, median of {ROUNDS}. {} members, {} pending and {} decided \
         requests, {} events; then {}, {}, {} and {}. The goal is {MOST} times at most.",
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
    sides.into_iter().try_for_each(|side| side.server.stop())
}

/// The memory that the server of the large organization holds after it was used for a while.
pub async fn memory(demo: &Demo, folder: &Path) -> Result<()> {
    let mut side = side(demo, &folder.join("memory.db"), LARGE).await?;
    let (calls, start) = (calls(demo), Instant::now());
    while start.elapsed() < Duration::from_mins(USED_MINUTES) {
        for (_, call) in &calls {
            make(call, demo, &mut side).await?;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let title = format!("Memory: MB with {} members after {USED_MINUTES} minutes of use.", LARGE.members);
    print_table(&title, &["data", "program"], &[side.server.memory()?.map(|size| format!("{size:.0}")).into()]);
    Ok(())
}

fn row(name: &str, small: f64, large: f64) -> Vec<String> {
    let ratio = large / small;
    let goal = if ratio > MOST { "missed" } else { "met" };
    vec![name.to_owned(), format!("{small:.1}"), format!("{large:.1}"), format!("{ratio:.2}"), goal.to_owned()]
}

fn calls(demo: &Demo) -> Vec<(&'static str, Call)> {
    let get = |who, path: String| Call::Get { who, path };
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

async fn side(demo: &Demo, database: &Path, size: Size) -> Result<Side> {
    eprintln!("Growing an organization to {} events", size.events);
    demo.copy(database)?;
    grow(database, size)?;
    let server = demo.serve(database)?;
    let mut client = Client::connect(server.address).await?;
    // The server does so by itself within a minute, but then it would read the whole log while calls are measured.
    let verified = client.post("/api/v1/audit-events/verification", demo.person("ruth"), &json!({})).await?;
    let verified = json_of(&verified)?;
    ensure!(verified["status"] == "intact", "the copied events don't continue the log: {verified}");
    counted(&mut client, demo).await?;
    Side::of(server).await
}

/// Waits until the server has counted the copied events for insights, which takes it some minutes.
async fn counted(client: &mut Client, demo: &Demo) -> Result<()> {
    for _ in 0..COUNTING_SECONDS {
        if json_of(&client.get("/api/v1/insights", demo.person("ruth")).await?)?["counting"] == false {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    bail!("the events were not counted within {COUNTING_SECONDS} seconds")
}

/// Makes a call and gives the time that it took.
async fn make(call: &Call, demo: &Demo, side: &mut Side) -> Result<Duration> {
    let start = Instant::now();
    match call {
        Call::Get { who, path } => {
            side.client.get(path, demo.person(who)).await?;
            Ok(start.elapsed())
        }
        Call::Open => {
            let answer = demo.open(&mut side.client, 2).await?;
            let took = start.elapsed();
            side.opened = id_of(&answer)?;
            Ok(took)
        }
        Call::Review => {
            demo.review(&mut side.client, &side.opened, "priya", "approve").await?;
            let took = start.elapsed();
            // So that none is pending when the next one is opened.
            demo.review(&mut side.client, &side.opened, "sofia", "reject").await?;
            Ok(took)
        }
    }
}

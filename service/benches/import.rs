//! Compares an import of 2,000 projects with one of 200. Each has three environments and a service account, and ten
//! share a team.
//!
//! `cargo bench -p service --bench import`

#![allow(clippy::unwrap_used, reason = "a benchmark may panic")]

#[path = "../tests/support/mod.rs"]
mod support;

use governance::wire::project_lists::ProjectListBody;
use service::directory::import::import;
use std::time::{Duration, Instant};

/// Number of runs per measurement. The fastest is reported.
const ROUNDS: usize = 3;

#[tokio::main]
async fn main() {
    let small = measure(200).await;
    let large = measure(2_000).await;
    println!(
        "200 rows: {small:.0?}. 2,000 rows: {large:.0?}, which is {:.1} times as long.",
        large.div_duration_f64(small)
    );
}

async fn measure(rows: usize) -> Duration {
    let lines = (0..rows).map(|row| format!("app-{row},Team {},prod-eu staging dev,ci-{row}\n", row / 10));
    let list = format!("project,team,environments,service account\n{}", String::from_iter(lines));
    let mut fastest = Duration::MAX;
    for _ in 0..ROUNDS {
        let (world, cast) = support::world_with_cast().await;
        let start = Instant::now();
        let result =
            import(&world.system, &cast.di, ProjectListBody { list: list.clone(), dry_run: false }).await.unwrap();
        fastest = fastest.min(start.elapsed());
        assert_eq!(result.projects.len(), rows);
    }
    fastest
}
